package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.Consumer;

/** Reboots requested from slurmctld that Baton cannot complete. */
final class SavedReboots {
  private SavedReboots() {}

  /**
   * Names the jobs whose nodes reboot for them ({@code --reboot}). Without power saving no node
   * counts as booting: such a job would start before the reboot, or fail when its node is back.
   */
  static List<Fault> awaited(ClusterState state) {
    if (PowerSaving.of(state).isPresent()) {
      return List.of();
    }
    return state.jobs().values().stream()
        .filter(
            job -> JobLifecycle.isRunningOrGangSuspended(job) && JobLifecycle.isConfiguring(job))
        .filter(job -> job.request().reboot() && boots(state, job))
        .map(
            job ->
                Fault.of(
                    StateFormats.JOBS.fileName(),
                    "job "
                        + job.id()
                        + " waits for its nodes to reboot, and would fail or start too early under Baton"))
        .toList();
  }

  private static boolean boots(ClusterState state, Job job) {
    return job.allocation().stream()
        .flatMap(held -> held.nodes().stream())
        .flatMap(share -> state.nodes().get(share.node()).stream())
        .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.POWERING_UP));
  }

  /**
   * The state without requests of {@code scontrol reboot}. After slurmctld's death a node that
   * looks idle may run a job that was not saved.
   */
  static ClusterState withoutRequests(ClusterState state, Consumer<Fault> changes) {
    ClusterState next = state;
    for (Node node : state.nodes().values()) {
      if (NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)) {
        long flags = node.flags() & ~NodeFlag.REBOOT_REQUESTED.bit();
        next = next.with(node.toBuilder().flags(flags).nextState(NoVal.NO_VAL).build());
        changes.accept(
            Fault.of(
                StateFormats.NODES.fileName(),
                "node "
                    + node.name()
                    + " will not get its requested reboot"
                    + (NodeLifecycle.has(node, NodeFlag.DRAIN) ? "; it stays drained" : "")));
      }
    }
    return next;
  }
}
