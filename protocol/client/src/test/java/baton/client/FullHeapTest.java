package baton.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FullHeapTest {
  /** Stands in for a heap that fills up while a reply is read. */
  private record FullAtReply(Authenticator real) implements Authenticator {
    @Override
    public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
      return real.seal(payload, audience);
    }

    @Override
    public CompletionStage<VerifyOutcome> verify(
        AuthSection section, int messageType, List<ByteBuffer> body) {
      throw new OutOfMemoryError("Java heap space");
    }

    @Override
    public void close() {
      real.close();
    }
  }

  @Test
  void aReplyThatDoesNotFitIsBlamedOnThisJvm() throws Exception {
    Authenticator full = new FullAtReply(Credentials.tokens(() -> "token").authenticator());
    Credentials credentials = new Credentials(full, Audience.anyone(), () -> false, false);
    Transport transport = new Transport(credentials, Duration.ofMinutes(1), Duration.ofMinutes(1));
    try (ScriptedController controller = new ScriptedController("22.05.8");
        Slurm slurm =
            new Slurm(new Controllers(List.of(controller.address()), transport, Duration.ZERO))) {
      String said = assertThrows(SlurmException.class, slurm::jobs).getMessage();
      assertTrue(said.contains("does not fit into this JVM"), said);
    }
  }
}
