package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.UnansweredReports;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Who is answered when, by a controller that may not be up to date. */
final class MemberGateTest {
  private static final Answer STANDBY = Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_MODE);

  private final List<Duration> patience = new ArrayList<>();
  private CompletableFuture<Boolean> current = new CompletableFuture<>();
  private boolean configured = true;
  private boolean recovering;
  private int count = 3;
  private boolean first;
  private Duration slurmctldTimeout = Duration.ofMinutes(2);
  private int handled;
  private final MemberGate gate =
      new MemberGate(
          time -> {
            patience.add(time);
            return current;
          },
          () -> configured,
          () -> recovering,
          () ->
              new MemberGate.Controllers(
                  new UnansweredReports.Search(Duration.ofSeconds(10), slurmctldTimeout, count),
                  first),
          Runnable::run);

  @Test
  void aRequestWaitsUntilTheStateIsCurrent() {
    CompletionStage<Answer> answer = ask(MessageType.REQUEST_JOB_INFO);
    assertEquals(0, handled);
    assertFalse(answer.toCompletableFuture().isDone());
    current.complete(true);
    assertEquals(Answer.success(), answer.toCompletableFuture().join());
    assertEquals(1, handled);
  }

  @Test
  void afterAPauseANodeMustSayAgainThatAScriptEnded() {
    current.complete(true);
    recovering = true;
    assertEquals(Answer.none(), answer(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT));
    assertEquals(0, handled);
    assertEquals(Answer.success(), answer(MessageType.REQUEST_JOB_INFO));
  }

  @Test
  void aClientIsToldBeforeItGivesUp() {
    var _ = ask(MessageType.REQUEST_JOB_INFO);
    assertEquals(List.of(Duration.ofSeconds(6)), patience);
  }

  @Test
  void withoutAMajorityItIsAStandby() {
    current.complete(false);
    assertEquals(STANDBY, answer(MessageType.REQUEST_JOB_INFO));
    configured = false;
    current = CompletableFuture.completedFuture(true);
    assertEquals(STANDBY, answer(MessageType.REQUEST_SUBMIT_BATCH_JOB));
    assertEquals(0, handled);
  }

  @Test
  void theFirstControllerSendsToTheNext() {
    current.complete(false);
    first = true;
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_USE_BACKUP),
        answer(MessageType.REQUEST_JOB_INFO));
  }

  @Test
  void theOnlyControllerSaysNothingRatherThanALastWord() {
    count = 1;
    current.complete(false);
    assertEquals(Answer.none(), answer(MessageType.REQUEST_JOB_INFO));
    assertEquals(Answer.none(), answer(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT));
    assertEquals(Answer.none(), answer(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT));
  }

  @Test
  void aNodesReportIsSentOnOnlyWhenItHasJustBegunAnew() {
    current.complete(false);
    for (MessageType report :
        List.of(
            MessageType.REQUEST_COMPLETE_BATCH_SCRIPT,
            MessageType.REQUEST_STEP_COMPLETE,
            MessageType.REQUEST_COMPLETE_PROLOG)) {
      assertEquals(Answer.none(), answer(report));
      assertEquals(STANDBY, answer(report));
      assertEquals(Answer.none(), answer(report));
    }
    slurmctldTimeout = Duration.ofSeconds(20);
    for (int i = 0; i < 4; i++) {
      assertEquals(Answer.none(), answer(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT));
    }
  }

  @Test
  void whetherTheProcessLivesIsToldAtAnyTime() {
    assertEquals(Answer.success(), ask(MessageType.REQUEST_PING).toCompletableFuture().join());
    assertEquals(List.of(), patience);
  }

  private Answer answer(MessageType type) {
    return ask(type).toCompletableFuture().join();
  }

  private CompletionStage<Answer> ask(MessageType type) {
    Request request =
        new Request(
            Release.V22_05,
            type,
            null,
            new Caller(Uid.of(2001), Gid.of(2001), Optional.empty()),
            InetSocketAddress.createUnresolved("login", 1),
            Optional.empty(),
            0);
    return gate.pass(
        request,
        () -> {
          handled++;
          return CompletableFuture.completedStage(Answer.success());
        });
  }
}
