package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.importer.map.NodeTable;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import baton.protocol.state.SavedNode;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;

/**
 * Jobs whose script slurmctld would take for lost. It notes a script as alive only when the job's
 * first node reports it, and judges that when the script's node registers. The two differ where the
 * node order has changed since the job started, as it can with SwitchAsNodeRank.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
public final class DisplacedScripts {
  private DisplacedScripts() {}

  /**
   * Finds them.
   *
   * @param kept the files that slurmctld had saved when the cluster was imported
   * @param release of the slurmctld that is to load
   */
  public static Optional<Danger> of(ClusterState state, StateSource kept, Release release) {
    List<SavedNode> saved = StateDirectory.of(kept, release).read(StateFormats.NODES).records();
    List<JobId> jobs = NodeTable.withDisplacedScripts(state, release, saved);
    return jobs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Danger(
                jobs.stream().map(JobId::toString).toList(),
                "slurmctld would kill such a job within half an hour: it counts the job's nodes in"
                    + " another order, and looks for the script on the wrong one",
                "wait for the job to finish, and keep new multi-node jobs from starting"
                    + " meanwhile"));
  }
}
