package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.Consumer;

/** Reboots requested from slurmctld that Baton cannot complete. */
final class SavedReboots {
  private SavedReboots() {}

  /** Names the jobs that wait for a reboot, if the group's format has no reboots for jobs. */
  static List<Fault> awaited(ClusterState state, Format format) {
    if (format.atLeast(Format.V5)) {
      return List.of();
    }
    return state.jobs().values().stream()
        .filter(job -> awaitsReboot(state, job))
        .map(job ->
            Fault.of(
                StateFormats.JOBS.fileName(),
                "job "
                    + job.id()
                    + " waits for a reboot, and could start without it until all Baton controllers are upgraded"))
        .toList();
  }

  private static boolean awaitsReboot(ClusterState state, Job job) {
    if (JobLifecycle.isPending(job)) {
      return job.request().reboot();
    }
    return JobLifecycle.isRunningOrGangSuspended(job)
        && JobLifecycle.isConfiguring(job)
        && job.allocation().stream()
            .flatMap(held -> held.nodes().stream())
            .flatMap(share -> state.nodes().get(share.node()).stream())
            .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED));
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
