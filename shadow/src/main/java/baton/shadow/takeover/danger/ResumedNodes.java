package baton.shadow.takeover.danger;

import baton.controller.conf.SlurmConf;
import baton.controller.conf.node.ConfiguredNodeState;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Jobs on nodes that are in service although slurm.conf declares them DOWN. Without {@code -R}, a
 * starting slurmctld sets these nodes down again, and kills their jobs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c, read_config.c.
 */
public final class ResumedNodes {
  private ResumedNodes() {}

  /**
   * Finds them.
   *
   * @param conf as slurmctld would read it now
   */
  public static Optional<Danger> of(ClusterState state, SlurmConf conf) {
    List<NodeName> nodes =
        declaredDown(conf).filter(node -> jobsOn(state, node).findAny().isPresent()).toList();
    List<String> jobs =
        nodes.stream()
            .flatMap(node -> jobsOn(state, node))
            .distinct()
            .map(JobId::toString)
            .toList();
    return Danger.ifAny(
        jobs,
        "slurmctld would end them at any start without -R: slurm.conf sets State=DOWN for "
            + HostList.of(nodes.stream().map(NodeName::value).toList()).ranged(),
        "remove that state from slurm.conf, or drain the nodes and let these jobs finish");
  }

  private static Stream<NodeName> declaredDown(SlurmConf conf) {
    return conf.lines().initialStates().entrySet().stream()
        .filter(node -> node.getValue().state() == ConfiguredNodeState.DOWN)
        .map(node -> NodeName.of(node.getKey()));
  }

  private static Stream<JobId> jobsOn(ClusterState state, NodeName node) {
    return state.holdingsOn(node).stream()
        .map(Holding::jobId)
        .filter(id -> JobLifecycle.isActive(state.jobs().require(id)));
  }
}
