package baton.shadow.takeover;

import baton.controller.auth.plugin.Authentication;
import baton.controller.dispatch.dbd.ConfiguredSlurmdbd;
import baton.controller.model.ClusterConfig;
import baton.protocol.auth.Audience;
import baton.protocol.auth.Authenticator;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Single messages to Slurm's daemons, as the user who runs this command: root or SlurmUser. */
final class RootMessages {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

  private RootMessages() {}

  /** Waits for the answer. */
  static SendOutcome send(Site site, InetSocketAddress to, Release release, Message message) {
    try (EventLoops loops = new EventLoops(1);
        Authenticator authenticator = authenticator(site);
        SlurmClient client = new SlurmClient(loops, authenticator, SlurmClient.Settings.DEFAULT)) {
      return client
          .send(to, release, message, SendOptions.to(Audience.anyone()).within(ANSWER_WITHIN))
          .toCompletableFuture()
          .join();
    }
  }

  /** Whether slurmdbd opens a session. It listens also while its database is down. */
  static boolean reachesSlurmdbd(Site site, ClusterConfig config) {
    try (Authenticator authenticator = authenticator(site)) {
      new ConfiguredSlurmdbd(() -> config, authenticator).connect().close();
      return true;
    } catch (IOException away) {
      return false;
    }
  }

  private static Authenticator authenticator(Site site) {
    return Authentication.of(site.conf()).authenticator();
  }
}
