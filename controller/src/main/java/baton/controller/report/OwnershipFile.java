package baton.controller.report;

import baton.controller.apply.change.Delta;
import baton.controller.model.ClusterState;
import baton.controller.model.Ownership;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code runs-cluster} in the data directory: it is there while the jobs of a cluster are
 * in these controllers and nowhere else, and holds the cluster's name. The scripts of the Debian
 * package look for it before they stop the service or delete the directory. The log has each change
 * of that.
 */
public final class OwnershipFile implements StateFollower<ClusterState, Delta> {
  private static final Logger LOG = LoggerFactory.getLogger(OwnershipFile.class);
  private static final String FILE = "runs-cluster";

  private final Path file;
  private Ownership written;

  public OwnershipFile(Path data) {
    this.file = data.resolve(FILE);
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    ClusterState state = current.state();
    Ownership ownership = state.facts().ownership();
    if (state.facts().bootTime() == null || ownership == written) {
      return; // the cluster has no configuration yet, or nothing has changed
    }
    try {
      if (ownership == Ownership.STANDBY) {
        Files.deleteIfExists(file);
      } else {
        Files.writeString(file, state.config().clusterName() + "\n");
      }
      if (written != null) {
        String mover = state.facts().move() == 0 ? "" : " (" + state.facts().mover() + ")";
        LOG.info("{}{}", inWords(ownership), mover);
      }
      written = ownership;
    } catch (IOException e) {
      // A full disk: the next change of the state tries again.
      LOG.debug("{} is not up to date", file, e);
    }
  }

  private static String inWords(Ownership ownership) {
    return switch (ownership) {
      case ACTIVE -> "these controllers run the cluster";
      case IMPORTING -> "takeover from slurmctld is in progress";
      case STANDBY -> "slurmctld runs the cluster; these controllers are on standby";
      case CLOSING -> "handback is in progress: these controllers accept no new work";
      case HANDED_BACK ->
          "no controller is running the cluster: its state is being handed back to slurmctld";
    };
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    loaded(current);
  }
}
