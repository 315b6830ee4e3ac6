package baton.dist;

import baton.controller.access.StoppedController;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.SlurmVersion;
import baton.importer.read.StateSource;
import baton.shadow.takeover.ClusterImport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes a controller's data directory of what slurmctld saved. */
final class DataImport {
  /** The data directory has jobs already. */
  static final class NotEmpty extends Exception {
    private static final long serialVersionUID = 1;

    NotEmpty(String why) {
      super(why);
    }
  }

  private DataImport() {}

  /**
   * Imports all.
   *
   * @param slurmVersion what controllers that start there stand in for
   */
  static ClusterImport run(
      StateSource source,
      Path slurmConf,
      Path data,
      String slurmVersion,
      ClusterImport.Manner manner)
      throws StartRefused, NotEmpty, IOException, InterruptedException {
    ControllerOptions options = options(slurmConf, data, slurmVersion);
    try (StoppedController target = StoppedController.open(options, new ProcessFaultHandler())) {
      Optional<String> obstacle = ClusterImport.obstacle(target.state());
      if (obstacle.isPresent()) {
        throw new NotEmpty(data + ": " + obstacle.get());
      }
      target.configure();
      ClusterImport made =
          ClusterImport.run(
              target, target.state(), source, manner, ClusterImport.nothingAhead(), () -> {});
      SlurmVersion.remember(data, slurmVersion);
      target.takeSnapshot();
      return made;
    }
  }

  /** Options of a controller that neither listens nor has others. */
  static ControllerOptions options(Path slurmConf, Path data, String slurmVersion) {
    return new ControllerOptions(
        slurmConf.toAbsolutePath(),
        data.toAbsolutePath(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        ReplicationSettings.SNAPSHOT_COMMANDS,
        ReplicationSettings.ELECTION_MILLIS,
        false,
        conf -> List.of(),
        slurmVersion,
        false);
  }
}
