package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthScheme;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TransportTest {
  private static final int CONNECTIONS = 32;

  @Test
  void aCallWaitsForAConnectionBeforeItsRequestIsUnderWay() throws Exception {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    try (ScriptedController controller = new ScriptedController("26.05.1");
        Slurm slurm = ScriptedController.connect(controller)) {
      controller.script = request -> answer.join();
      List<Thread> callers = waitingCallers(CONNECTIONS + 1, slurm::jobs);
      callers.get(CONNECTIONS).interrupt();
      callers.get(CONNECTIONS).join();
      answer.complete(Answer.success());
      for (Thread caller : callers) {
        caller.join();
      }
      slurm.cancel(JobId.of(7));
      assertEquals(CONNECTIONS + 1, controller.received.size());
    }
  }

  @Test
  void aControllerThatHangsLeavesConnectionsForTheOthers() throws Exception {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    Message question = new Message(MessageType.REQUEST_JOB_INFO, JobInfoRequest.DEFAULT);
    Duration patience = Duration.ofMinutes(1);
    try (ScriptedController hung = new ScriptedController("26.05.1");
        ScriptedController sound = new ScriptedController("26.05.1");
        Transport transport =
            new Transport(Credentials.tokens(() -> "token"), patience, patience)) {
      hung.script = request -> answer.join();
      List<Thread> callers =
          waitingCallers(
              CONNECTIONS, () -> transport.send(hung.address(), Release.NEWEST, question));
      SendOutcome outcome = transport.send(sound.address(), Release.NEWEST, question);
      long stillWaiting = callers.stream().filter(Thread::isAlive).count();
      answer.complete(Answer.success());
      assertInstanceOf(Replied.class, outcome);
      assertEquals(CONNECTIONS, stillWaiting);
    }
  }

  private static List<Thread> waitingCallers(int count, Callable<?> call)
      throws InterruptedException {
    List<Thread> callers = new ArrayList<>();
    while (callers.size() < count) {
      Thread caller = new Thread(new FutureTask<>(call));
      callers.add(caller);
      caller.start();
      while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
        Thread.sleep(1);
      }
    }
    return callers;
  }

  /** munged stops between a request and its reply. */
  private static final class CannotVerify implements AuthScheme {
    @Override
    public AuthPlugin plugin() {
      return AuthPlugin.JWT;
    }

    @Override
    public SealOutcome seal(Supplier<Bytes> payload, Audience audience) {
      return new AuthSection(AuthPlugin.JWT, "token", Optional.empty());
    }

    @Override
    public VerifyOutcome verify(AuthSection section, int messageType, List<ByteBuffer> body) {
      return new AuthRefusal(AuthRefusal.Reason.UNAVAILABLE, "munged is down");
    }
  }

  @Test
  void aReplyThatCannotBeVerifiedIsNoRefusal() throws Exception {
    Credentials credentials =
        new Credentials(
            new LocalAuthenticator(new CannotVerify(), 1, 1),
            Audience.anyone(),
            () -> false,
            false);
    Transport transport = new Transport(credentials, Duration.ofMinutes(1), Duration.ofMinutes(1));
    try (ScriptedController controller = new ScriptedController("22.05.8");
        Slurm slurm =
            new Slurm(new Controllers(List.of(controller.address()), transport, Duration.ZERO))) {
      assertThrows(UnavailableException.class, () -> slurm.cancel(JobId.of(7)));
    }
  }
}
