package baton.shadow.running;

import baton.controller.auth.plugin.Authentication;
import baton.controller.conf.SlurmConf;
import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.MessageType;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tells a controller of this cluster from whoever else may listen at its port. Its answers prove
 * nothing from 23.02 on, but what it answers does: half of the questions come with a credential
 * that is spoiled, and only SlurmUser, for whom they are sealed, can tell which. Others must guess
 * twenty times.
 */
final class ControllerProof {
  private static final int QUESTIONS = 20;
  private static final int SIGNATURE_BYTES = 32;
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final SecureRandom RANDOM = new SecureRandom();

  private ControllerProof() {}

  /**
   * Asks for it; blocks.
   *
   * @param release one that it understands
   */
  static boolean isGiven(SlurmConf conf, InetSocketAddress address, Release release) {
    Authentication authentication = Authentication.of(conf);
    if (authentication.plugins().auth() == AuthPlugin.NONE) {
      return true; // nobody can prove anything, and two controllers are the greater harm
    }
    try (EventLoops loops = new EventLoops(1);
        Authenticator auth = authentication.authenticator(PATIENCE);
        SlurmClient sound = new SlurmClient(loops, auth, SlurmClient.Settings.DEFAULT);
        SlurmClient wrong =
            new SlurmClient(
                loops,
                new Spoiled(auth, authentication.plugins().auth()),
                SlurmClient.Settings.DEFAULT)) {
      SendOptions options = SendOptions.to(Audience.only(conf.slurmUser().uid())).within(PATIENCE);
      for (int i = 0; i < QUESTIONS; i++) {
        boolean isSound = RANDOM.nextBoolean();
        if (isAnswered(isSound ? sound : wrong, address, release, options) != isSound) {
          return false;
        }
      }
      return true;
    }
  }

  private static boolean isAnswered(
      SlurmClient client, InetSocketAddress address, Release release, SendOptions options) {
    Message question = new Message(MessageType.REQUEST_BUILD_INFO, BuildInfoRequest.DEFAULT);
    return client.send(address, release, question, options).toCompletableFuture().join()
            instanceof Replied reply
        && reply.body() instanceof ClusterConfiguration;
  }

  /** Spoils a credential where only its reader can see it. */
  private record Spoiled(Authenticator auth, AuthPlugin plugin) implements Authenticator {
    @Override
    public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
      if (plugin == AuthPlugin.SLURM) {
        // anybody can read a token and compare its digest
        return auth.seal(payload, audience).thenApply(Spoiled::withOtherSignature);
      }
      return auth.seal(
          () -> {
            byte[] bytes = payload.get().toByteArray();
            bytes[bytes.length - 1] ^= 1;
            return Bytes.owning(bytes);
          },
          audience);
    }

    private static SealOutcome withOtherSignature(SealOutcome outcome) {
      if (!(outcome instanceof AuthSection section)) {
        return outcome;
      }
      byte[] signature = new byte[SIGNATURE_BYTES];
      RANDOM.nextBytes(signature);
      String signed = section.token().substring(0, section.token().lastIndexOf('.') + 1);
      String token = signed + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
      return new AuthSection(section.plugin(), token, section.user());
    }

    @Override
    public CompletionStage<VerifyOutcome> verify(
        AuthSection section, int messageType, List<ByteBuffer> body) {
      return auth.verify(section, messageType, body);
    }

    /** The other one is closed by who made it. */
    @Override
    public void close() {}
  }
}
