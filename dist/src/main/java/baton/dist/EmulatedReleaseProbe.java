package baton.dist;

import baton.controller.conf.SlurmConf;
import baton.controller.main.Controller;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.SlurmVersion;
import baton.dist.host.InstalledSlurm;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects which Slurm version a standby controller emulates if none is configured. It uses the data
 * directory, the running slurmctld or its saved state. slurmctld may start after the controller, or
 * be upgraded during standby.
 */
final class EmulatedReleaseProbe {
  private static final Logger LOG = LoggerFactory.getLogger(EmulatedReleaseProbe.class);
  private static final long LOOK_SECONDS = 10;

  private final Path data;
  private final ConfOption slurmConf;

  /** What something told; empty while the version is assumed, which is not kept. */
  private Optional<String> known;

  private String version;

  EmulatedReleaseProbe(Path data, ConfOption slurmConf) throws IOException {
    this.data = data;
    this.slurmConf = slurmConf;
    Optional<String> remembered = SlurmVersion.rememberedIn(data);
    Optional<SlurmConf> conf = remembered.isPresent() ? Optional.empty() : slurmConf.tryAny();
    this.known =
        remembered
            .or(() -> conf.flatMap(EmulatedReleaseProbe::running))
            .or(() -> conf.flatMap(EmulatedReleaseProbe::saved));
    this.version = known.orElseGet(InstalledSlurm::version);
  }

  /** What is known now. */
  String version() {
    return version;
  }

  /** Whether nothing has told the version yet, so that it is only this host's. */
  boolean isAssumed() {
    return known.isEmpty();
  }

  /** Keeps to it for as long as the controller stands by. */
  void follow(Controller controller) {
    Thread watch = new Thread(() -> watch(controller), "slurmctld-version");
    watch.setDaemon(true);
    watch.start();
  }

  private void watch(Controller controller) {
    try {
      remember();
      while (true) {
        TimeUnit.SECONDS.sleep(LOOK_SECONDS);
        Optional<String> now =
            controller.standsBy()
                ? slurmConf.tryAny().flatMap(EmulatedReleaseProbe::running)
                : Optional.empty();
        if (now.isPresent() && !now.equals(known) && controller.standsBy()) {
          known = now;
          if (!now.get().equals(version)) {
            version = now.get();
            LOG.info("slurmctld is {}: this controller will emulate that version", version);
            controller.emulate(version).toCompletableFuture().join();
          }
          remember();
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** Once the cluster is Baton's, nobody else tells it any more. */
  private void remember() {
    if (known.isEmpty()) {
      return;
    }
    try {
      SlurmVersion.remember(data, version);
    } catch (IOException e) {
      LOG.warn("cannot save the emulated Slurm version: {}", e.getMessage());
    }
  }

  private static Optional<String> running(SlurmConf conf) {
    return RunningController.look(
            conf, saved(conf).flatMap(ControllerOptions::releaseOf).orElse(Release.OLDEST))
        .live()
        .flatMap(RunningController.Response::configuration)
        .map(ClusterConfiguration::version)
        .filter(version -> ControllerOptions.releaseOf(version).isPresent());
  }

  private static Optional<String> saved(SlurmConf conf) {
    Path state = Path.of(conf.values().text("StateSaveLocation", Release.NEWEST));
    return StateDirectory.open(StateSource.of(state))
        .map(StateDirectory::release)
        .map(release -> release + ".0");
  }
}
