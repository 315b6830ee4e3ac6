package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.setting.PowerAction;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Nodes that are powered up for the jobs that got them. */
public final class NodePowerUp {
  public static final long OFF = NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWERING_DOWN.bit();

  /** slurmd sleeps up to 128 seconds between attempts to register (22.05-26.05 slurmd.c). */
  private static final Duration REGISTRATION_RETRY = Duration.ofMinutes(3);

  private NodePowerUp() {}

  /** Powers up what a job has got; true if it must wait for some of its nodes. */
  public static boolean wake(Change change, JobId job, List<NodeName> nodes) {
    List<NodeName> off = new ArrayList<>();
    boolean waits = false;
    for (NodeName name : nodes) {
      Node node = change.node(name);
      waits |= NodeLifecycle.hasAny(node, NodeFlag.POWERED_DOWN, NodeFlag.POWERING_UP);
      if (NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)) {
        off.add(name);
        change.put(comingUp(node, change.now()));
      }
    }
    owe(change, PowerSettings.RESUME_PROGRAM, off, off.isEmpty() ? null : resumeFile(off, job));
    return waits;
  }

  /** True when all nodes of a job are up. A woken node must also have answered its fences. */
  public static boolean areUp(Change change, Job job) {
    boolean awaitsFences =
        JobFlag.POWER_UP_NODE.isIn(job.stateFlags())
            && change.follows(NodeRule.FENCED_NODES_ARE_WOKEN);
    return job.allocation().get(0).nodes().stream()
        .map(share -> change.node(share.node()))
        .noneMatch(node ->
            NodeLifecycle.hasAny(node, OFF | NodeFlag.POWERING_UP.bit())
                || (awaitsFences && change.isFenced(node.name())));
  }

  /**
   * True if what a slurmd says is about the time before its node was rebooted, or powered up or
   * down. A node that boots while it powers down has SuspendProgram still to come.
   */
  public static boolean isOutdated(Change change, Node node, Instant bootTime) {
    if (NodeLifecycle.has(node, NodeFlag.POWERING_DOWN)
        && node.powerTime() != null
        && change.follows(NodeRule.POWER_DOWNS_TAKE_THEIR_TIME)) {
      return true;
    }
    long moving =
        NodeFlag.POWERING_DOWN.bit() | NodeFlag.POWERING_UP.bit() | NodeFlag.REBOOT_ISSUED.bit();
    boolean moves = NodeLifecycle.hasAny(node, moving);
    return moves
        && node.powerTime() != null
        && bootTime != null
        && bootTime.isBefore(node.powerTime());
  }

  /**
   * Whether a booting node has timed out. An outage may have delayed its order or its registration,
   * so the timeout then restarts, and lasts at least until slurmd tries again. Asking the node
   * would not suffice: a cloud node may have no address until it registers.
   *
   * @param limit empty if the node may take any time
   * @param listeningSince the end of the last outage; null if unknown
   */
  public static boolean isOverdue(
      ClusterState state,
      Node node,
      Optional<Duration> limit,
      Instant now,
      Instant listeningSince) {
    if (limit.isEmpty()) {
      return false;
    }
    Duration timeout = limit.get();
    Instant ordered = node.powerTime();
    if (listeningSince != null
        && (ordered == null || ordered.isBefore(listeningSince))
        && NodeRule.OUTAGES_RESTART_BOOT_TIMEOUTS.holdsIn(state)) {
      return listeningSince.plus(timeout).isBefore(now)
          && listeningSince.plus(REGISTRATION_RETRY).isBefore(now);
    }
    return ordered == null || ordered.plus(timeout).isBefore(now);
  }

  /** Where nodes are not powered down any more, none is off for that reason. */
  public static void reconfigured(Change change) {
    if (PowerSaving.of(change.state()).isPresent()) {
      return;
    }
    PowerDownOnIdle.unmarkAll(change);
    for (Node node : List.copyOf(change.nodes().values())) {
      if (NodeLifecycle.hasAny(node, OFF | NodeFlag.POWERING_UP.bit())
          && !ChangeableFeatures.isRebooting(change.before(), node)) {
        change.put(withoutPowerSaving(change, node));
      }
    }
  }

  /**
   * A boot for a job goes on as a reboot, which has its timeout without power saving. Otherwise the
   * boot would count as unexpected, and end the job.
   */
  private static Node withoutPowerSaving(Change change, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.POWERING_UP)
        && node.powerTime() != null
        && !change.holdingsOn(node.name()).isEmpty()
        && change.follows(NodeRule.BOOTS_OUTLAST_POWER_SAVING)) {
      return node.toBuilder().flags(node.flags() | NodeFlag.REBOOT_ISSUED.bit()).build();
    }
    long flags = node.flags() & ~(OFF | NodeFlag.POWERING_UP.bit());
    return node.toBuilder().flags(flags).powerTime(null).registrationOwed(true).build();
  }

  /** Queues a power program, and uses up the actions that were requested for the nodes. */
  public static void owe(
      Change change, Setting<String> program, List<NodeName> nodes, String resumeFile) {
    if (nodes.isEmpty() || program.in(change.config()).isEmpty()) {
      return;
    }
    Map<String, List<NodeName>> byAction = new LinkedHashMap<>();
    for (NodeName name : nodes) {
      byAction
          .computeIfAbsent(takeAction(change, program, name), any -> new ArrayList<>())
          .add(name);
    }
    byAction.forEach(
        (action, some) -> change.owe(effect(change, program, action, some, resumeFile)));
  }

  /** An action counts only with its request: one left by a cancelled reboot must not power down. */
  private static String takeAction(Change change, Setting<String> program, NodeName name) {
    Node node = change.node(name);
    if (node.powerAction() == null) {
      return null;
    }
    change.put(node.toBuilder().powerAction(null).build());
    NodeFlag request =
        program.equals(PowerSettings.SUSPEND_PROGRAM) ? NodeFlag.POWER_DOWN : NodeFlag.POWER_UP;
    boolean requested =
        change
            .before()
            .nodes()
            .get(name)
            .filter(was -> NodeLifecycle.has(was, request))
            .isPresent();
    return requested ? node.powerAction() : null;
  }

  private static Effect.Builder effect(
      Change change,
      Setting<String> program,
      String requested,
      List<NodeName> nodes,
      String resumeFile) {
    Optional<PowerAction> action = PowerActions.find(change.state(), program, requested);
    if (action.isPresent() && !action.get().onController()) {
      return Effect.builder()
          .kind(EffectKind.POWER_ACTION)
          .jobId(JobId.of(0))
          .text(action.get().name())
          .nodes(nodes);
    }
    Effect.Builder effect = PowerActions.effect(program, requested, List.of(ranged(nodes)));
    return resumeFile == null
        ? effect
        : effect.environment(List.of("SLURM_CONF=", "SLURM_RESUME_FILE=" + resumeFile));
  }

  /** What ResumeProgram may read: up to 22.05 by some names, later by others. */
  public static String resumeFile(List<NodeName> nodes, JobId job) {
    String hosts = "\"" + ranged(nodes) + "\"";
    String jobs =
        job == null
            ? ""
            : "{\"job_id\":%s,\"nodes\":%s,\"nodes_alloc\":%s,\"nodes_resume\":%s}"
                .formatted(job, hosts, hosts, hosts);
    return "{\"all_nodes\":%s,\"all_nodes_resume\":%s,\"jobs\":[%s]}".formatted(hosts, hosts, jobs);
  }

  private static String ranged(List<NodeName> nodes) {
    return HostList.of(nodes.stream().map(NodeName::value).toList()).ranged();
  }

  public static Node comingUp(Node node, Instant now) {
    long flags = node.flags() & ~(NodeFlag.POWER_UP.bit() | NodeFlag.POWERED_DOWN.bit());
    return node.toBuilder()
        .flags(flags | NodeFlag.POWERING_UP.bit() | NodeFlag.NO_RESPOND.bit())
        .powerTime(now)
        .rebootInDoubt(false)
        .build();
  }
}
