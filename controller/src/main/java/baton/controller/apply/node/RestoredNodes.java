package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.Resizing;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.TemporaryDrain;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Any node may have got a job since the backup, so its power and reboot orders are outdated. */
public final class RestoredNodes {
  private RestoredNodes() {}

  /** Cancels those orders, and restarts the nodes' timeouts. */
  public static void restored(Change change) {
    if (!change.follows(NodeRule.UNKNOWN_WORK_KEEPS_NODES_UP)) {
      return;
    }
    for (Effect effect : List.copyOf(change.effectsOf(JobId.of(0)))) {
      if (effect.kind() == EffectKind.REBOOT
          || effect.kind() == EffectKind.POWER_ACTION
          || effect.kind() == EffectKind.RUN_POWER_PROGRAM) {
        change.settle(effect.id());
      }
    }
    for (Node saved : List.copyOf(change.nodes().values())) {
      Reboots.cancel(change, saved);
      Node node = change.node(saved.name());
      // SuspendTime counts from lastBusy, which the next registration sets.
      Node.Builder next = node.toBuilder().lastBusy(null).rebootInDoubt(false);
      if (NodeLifecycle.has(node, NodeFlag.POWER_DOWN)) {
        // The power-down would have ended the drain too.
        next.flags(node.flags() & ~(NodeFlag.POWER_DOWN.bit() | NodeFlag.DRAIN.bit()))
            .reason(NodeLifecycle.isDown(node) ? node.reason() : null);
      }
      change.put(next.powerTime(node.powerTime() == null ? null : change.now()).build());
      if (NodeLifecycle.hasAny(node, NodeFlag.POWERING_UP, NodeFlag.POWERING_DOWN)
          && change.holdingsOn(node.name()).isEmpty()) {
        // It keeps its address, so that it can be asked to register if it is up after all.
        NodePower.isOff(change, next.flags(next.flags() & ~NodeFlag.POWERING_UP.bit()).build());
        change.put(change.node(node.name()).toBuilder().definition(node.definition()).build());
      }
    }
  }

  /** Restarts a node's timeout once more when the restored controller starts. */
  public static Node atStart(Change change, Node node) {
    return node.powerTime() != null && UnknownWork.mayBeUp(change.facts(), node, change.now())
        ? node.toBuilder().powerTime(change.now()).build()
        : node;
  }

  /**
   * Finds the silent nodes that power saving has probably turned off since the backup. As DOWN
   * nodes, nothing would wake them.
   *
   * @return those that are now POWERED_DOWN
   */
  public static Set<NodeName> markPoweredDown(Change change, List<NodeName> silent) {
    if (change.facts().restoredAt() == null || silent.isEmpty()) {
      return Set.of();
    }
    Optional<PowerSaving> saving = PowerSaving.of(change.state());
    if (saving.isEmpty()) {
      return Set.of();
    }
    // Without nodes, SuspendExcStates matches none. Their present states come from the restore.
    Set<NodeName> alwaysOn = saving.get().excluded(List.of(), Set.of(), Set.of(), true);
    List<NodeName> off =
        silent.stream()
            .filter(name -> UnknownWork.isUnheardSinceRestore(change.facts(), change.node(name)))
            .filter(name -> saving.get().idleTime(name).isPresent() && !alwaysOn.contains(name))
            .toList();
    for (NodeName name : off) {
      Node node = change.node(name);
      Node.Builder next = node.toBuilder().silentSince(null);
      if (TemporaryDrain.RESTORE.isReasonOf(node)) {
        next.flags(node.flags() & ~NodeFlag.DRAIN.bit()).reason(null);
      }
      NodePower.isOff(change, next.build());
    }
    for (Holding holding :
        off.stream().flatMap(name -> change.holdingsOn(name).stream()).toList()) {
      Job job = change.job(holding.jobId());
      if (JobLifecycle.isActive(job)
          && (job.restored() || isLostComponent(change, job, holding.node()))) {
        // Not as a node failure, which would overwrite the true end in slurmdbd.
        Requeueing.lost(change, job.toBuilder().restored(true).build());
      }
    }
    NodeFailure.endJobsOn(change, off);
    return Set.copyOf(off);
  }

  /** A component counts as confirmed by its leader's script, although it may have ended. */
  private static boolean isLostComponent(Change change, Job job, NodeName off) {
    boolean hasNodeLeft =
        Holding.heldBy(job).stream()
            .anyMatch(held -> !NodeLifecycle.isOff(change.node(held.node())));
    return HetGroups.isFollower(job) && !(hasNodeLeft && Resizing.survives(change, job, off));
  }
}
