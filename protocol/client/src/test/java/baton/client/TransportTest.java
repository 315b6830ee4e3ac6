package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthScheme;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
      List<Thread> callers = new ArrayList<>();
      while (callers.size() <= CONNECTIONS) {
        Thread caller = new Thread(new FutureTask<>(slurm::jobs));
        callers.add(caller);
        caller.start();
        while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
          Thread.sleep(1);
        }
      }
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
