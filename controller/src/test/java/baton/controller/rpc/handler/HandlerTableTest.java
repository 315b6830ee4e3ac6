package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.conf.NameServiceFailure;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A handler that throws: who asked is told so, and a node says it again. */
final class HandlerTableTest {
  private static final MessageHandler BROKEN =
      request -> {
        throw new IllegalStateException("planted");
      };

  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final HandlerTable table =
      HandlerTable.builder()
          .on(MessageType.REQUEST_NODE_INFO, BROKEN)
          .on(
              MessageType.REQUEST_SUBMIT_BATCH_JOB,
              request ->
                  CompletableFuture.supplyAsync(() -> {
                    throw new NameServiceFailure("planted");
                  }))
          .on(
              MessageType.REQUEST_UPDATE_JOB,
              request -> CompletableFuture.failedStage(new NotCommitted("no controller leads")))
          .onReport(MessageType.MESSAGE_EPILOG_COMPLETE, BROKEN)
          .build(Gate.OPEN, new Quarantine(faults, System::nanoTime));

  private Answer ask(MessageType type) {
    Request request =
        new Request(
            Release.V24_11,
            type,
            null,
            new Caller(Uid.ROOT, Gid.of(0), Optional.empty()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711),
            Optional.empty(),
            0);
    return table.handle(request).toCompletableFuture().join();
  }

  @Test
  void aClientIsToldThatThereIsABug() {
    for (int i = 0; i < 10; i++) {
      assertEquals(
          Answer.returnCode(SlurmError.ESLURM_INTERNAL).messages(),
          ask(MessageType.REQUEST_NODE_INFO).messages());
    }
    assertEquals(1, faults.reportedFaults().size(), "the log has it once");
  }

  /** sbatch says so, waits, and submits it again. */
  @Test
  void aClientIsToldToTryAgainWhileTheNameServiceIsSilent() {
    assertEquals(
        Answer.returnCode(SlurmError.EAGAIN).messages(),
        ask(MessageType.REQUEST_SUBMIT_BATCH_JOB).messages());
    assertEquals(List.of(), faults.reportedFaults(), "it is no bug");
  }

  /** A failed answer would count as a bug, and cost the log a stack trace for each request. */
  @Test
  void whatIsNotCommittedGetsNoAnswerAndIsNoBug() {
    assertEquals(Answer.none(), ask(MessageType.REQUEST_UPDATE_JOB));
    assertEquals(List.of(), faults.reportedFaults());
  }

  @Test
  void aNodeGetsNoAnswer() {
    assertEquals(0, ask(MessageType.MESSAGE_EPILOG_COMPLETE).messages().size());
  }
}
