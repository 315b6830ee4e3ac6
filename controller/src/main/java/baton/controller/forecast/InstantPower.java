package baton.controller.forecast;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.Dependents;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Nodes power up and down in no time. Nothing tells how long a boot takes, and without its end
 * ResumeTimeout would set the node down. The records are changed directly, because a registration
 * would have to invent the devices of a node that has never run.
 */
final class InstantPower {
  private InstantPower() {}

  static boolean isAwaited(ClusterState state) {
    return state.nodes().values().stream()
            .anyMatch(
                node -> NodeLifecycle.hasAny(node, NodeFlag.POWERING_UP, NodeFlag.POWERING_DOWN))
        || state.index().subsets().timed().values().stream().anyMatch(InstantPower::awaitsBoot);
  }

  static ClusterState poweredDown(ClusterState state, Work work) {
    ClusterState next = state;
    for (Node node : nodes(state, NodeFlag.POWERING_DOWN, work)) {
      long flags = without(node, NodeFlag.POWERING_DOWN) | NodeFlag.POWERED_DOWN.bit();
      next = next.with(node.toBuilder().flags(flags).powerTime(null).build());
    }
    return next;
  }

  static ClusterState booted(ClusterState state, Instant now, Work work) {
    ClusterState next = state;
    for (Node node : nodes(state, NodeFlag.POWERING_UP, work)) {
      long flags = without(node, NodeFlag.POWERING_UP) & ~NodeFlag.REBOOT_ISSUED.bit();
      next = next.with(node.toBuilder().flags(flags).powerTime(null).lastBusy(now).build());
    }
    List<Job> begun =
        state.index().subsets().timed().values().stream()
            .filter(InstantPower::awaitsBoot)
            .map(job -> begun(job, now))
            .toList();
    for (Job job : begun) {
      next = next.with(job);
      work.changed(0);
    }
    // Others may wait for their start, and no command has told them.
    Change change = new Change(next, now);
    begun.forEach(job -> Dependents.again(change, job));
    return change.state();
  }

  private static boolean awaitsBoot(Job job) {
    return JobLifecycle.isRunning(job) && JobFlag.POWER_UP_NODE.isIn(job.stateFlags());
  }

  /** Its time limit counts from the end of the boot. */
  private static Job begun(Job job, Instant now) {
    Duration waited = Duration.between(job.startTime(), now);
    return job.toBuilder()
        .stateFlags(job.stateFlags() & ~(JobFlag.POWER_UP_NODE.bit() | JobFlag.CONFIGURING.bit()))
        .startTime(now)
        .endTime(job.endTime() == null ? null : job.endTime().plus(waited))
        .build();
  }

  private static List<Node> nodes(ClusterState state, NodeFlag flag, Work work) {
    List<Node> nodes =
        state.nodes().values().stream().filter(node -> NodeLifecycle.has(node, flag)).toList();
    if (!nodes.isEmpty()) {
      work.changed(nodes.size());
    }
    return nodes;
  }

  private static long without(Node node, NodeFlag flag) {
    return node.flags() & ~(flag.bit() | NodeFlag.NO_RESPOND.bit());
  }
}
