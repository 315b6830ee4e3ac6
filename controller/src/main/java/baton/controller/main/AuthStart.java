package baton.controller.main;

import baton.controller.auth.plugin.Authentication;
import baton.controller.auth.sack.SackRequests;
import baton.controller.auth.sack.SackSocket;
import baton.controller.auth.slurm.KeyRing;
import baton.controller.auth.slurm.SlurmTokens;
import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.conf.SlurmConf;
import baton.controller.dispatch.credential.IdentitySource;
import baton.controller.dispatch.credential.NameService;
import baton.controller.host.MungeWatch;
import baton.controller.host.StartRefused;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.MungeTrust;
import baton.protocol.auth.AuthPlugin;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts what the plugins of AuthType and CredType need on a controller. */
final class AuthStart {
  private static final Logger LOG = LoggerFactory.getLogger(AuthStart.class);
  private static final long KEY_SECONDS = 2;

  private final LoadedConfiguration configuration;
  private final Authentication authentication;
  private final Consumer<AutoCloseable> toClose;

  /** Call it as SlurmUser, whom the credentials name. */
  AuthStart(LoadedConfiguration configuration, Consumer<AutoCloseable> toClose) {
    this.configuration = configuration;
    this.authentication = Authentication.of(configuration.conf());
    this.toClose = toClose;
  }

  /** Does what needs root, before the process becomes SlurmUser. */
  static void prepare(SlurmConf conf) {
    try {
      if (Authentication.servesSack(conf)) {
        SackSocket.prepareDirectory(conf.slurmUser().uid());
      }
    } catch (IOException failure) {
      LOG.debug("no directory for the sack socket", failure); // SackSocket warns
    }
  }

  Authentication authentication() {
    return authentication;
  }

  /**
   * Returns when credentials can be made. Nobody could be asked or answered before, and nothing
   * else would say so.
   *
   * @param say told what is waited for
   */
  void await(Consumer<String> say) throws StartRefused, InterruptedException {
    Optional<String> problem = authentication.tokens().flatMap(tokens -> tokens.ring().problem());
    if (problem.isPresent()) {
      throw new StartRefused(true, List.of(problem.get()));
    }
    if (authentication.plugins().uses(AuthPlugin.MUNGE)) {
      try (MungeTrust munge = munge()) {
        munge.await(say);
      }
    }
    warnOfNone();
    configuration.onReload(this::warnOfNone);
    authentication.tokens().map(SlurmTokens::ring).ifPresent(this::followKeys);
    if (Authentication.servesSack(configuration.conf())) {
      startSack();
    }
  }

  private void warnOfNone() {
    if (authentication.plugins().auth() == AuthPlugin.NONE) {
      LOG.error(
          "AuthType=auth/none: NOBODY IS AUTHENTICATED. Whoever reaches this controller can act as"
              + " root on the whole cluster. Use it only for tests");
    }
    if (authentication.plugins().cred() == AuthPlugin.NONE) {
      LOG.error(
          "CredType=cred/none: JOB CREDENTIALS ARE NOT SIGNED. Any user can start tasks on any"
              + " node. Use it only for tests");
    }
  }

  private void startSack() {
    // A name service of its own: the shared one answers from earlier tokens.
    Optional<IdentitySource> users =
        authentication.usesClientIds()
            ? Optional.of(new NameService(TimeSource.system(), () -> true))
            : Optional.empty();
    SackSocket sack =
        new SackSocket(
            SackSocket.PATH, new SackRequests(authentication.tokens().orElseThrow(), users));
    toClose.accept(sack);
    sack.start();
  }

  private void followKeys(KeyRing ring) {
    configuration.onReload(() -> {
      ring.reload();
      ring.problem().ifPresent(why -> LOG.error("{}. The old keys stay in use", why));
    });
    ScheduledExecutorService timer = Background.timer("slurm-keys");
    toClose.accept(timer::shutdownNow);
    var _ =
        timer.scheduleWithFixedDelay(
            () -> ring.refresh(TimeSource.system().now()),
            KEY_SECONDS,
            KEY_SECONDS,
            TimeUnit.SECONDS);
  }

  /** Empty for a cluster without munge. The arguments are those of {@link MungeWatch}. */
  Optional<MungeWatch> watchMunge(TimeSource time, Consumer<Boolean> changed, Runnable handOver) {
    if (!authentication.plugins().uses(AuthPlugin.MUNGE)) {
      return Optional.empty();
    }
    MungeTrust munge = munge();
    toClose.accept(munge);
    MungeWatch watch = new MungeWatch(munge, time, changed, handOver);
    toClose.accept(watch);
    watch.start();
    return Optional.of(watch);
  }

  private MungeTrust munge() {
    return new MungeTrust(
        authentication.mungeInfo(), configuration.conf().slurmUser().uid().value());
  }
}
