package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.health.FeatureReboots;
import baton.controller.apply.health.LostReboots;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.PowerDownOnIdle;
import baton.controller.apply.health.PowerRates;
import baton.controller.apply.job.JobLaunch;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.UnknownWork;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Nodes are powered down when nobody has used them for a while, and up again for the jobs that get
 * them. The site's programs do it; a leader that comes while one runs elsewhere runs it again.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/power_save.c, node_mgr.c, job_mgr.c.
 */
public final class NodePower {
  private static final long IN_MOTION =
      NodePowerUp.OFF
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.COMPLETING.bit();

  private NodePower() {}

  /** What time alone does to nodes. */
  private record Due(
      List<Node> idle, List<Node> off, List<Node> late, List<Node> lost, List<Node> asked) {
    boolean any() {
      return !Stream.of(idle, off, late, lost, asked).allMatch(List::isEmpty);
    }
  }

  /** True if some node is to be powered up or down, or has been. */
  public static boolean isDue(ClusterState state, Instant now, Instant listeningSince) {
    Optional<PowerSaving> saving = PowerSaving.of(state);
    return saving.isPresent()
        && due(saving.get(), state, now, listeningSince, rule -> rule.holdsIn(state)).any();
  }

  private static Due due(
      PowerSaving saving,
      ClusterState state,
      Instant now,
      Instant listeningSince,
      Predicate<NodeRule> follows) {
    Collection<Node> nodes = state.nodes().values();
    boolean knowsSetsAndJobs = follows.test(NodeRule.EXCLUSIONS_KNOW_SETS_AND_JOBS);
    List<Node> idle = new ArrayList<>();
    List<Node> off = new ArrayList<>();
    List<Node> late = new ArrayList<>();
    List<Node> lost = new ArrayList<>();
    List<Node> asked = new ArrayList<>();
    Set<NodeName> usable = new HashSet<>();
    Set<NodeName> busy = new HashSet<>();
    for (Node node : nodes) {
      boolean free = state.holdingsOn(node.name()).isEmpty();
      if (NodeLifecycle.isAvailable(state, node) && !NodeLifecycle.hasAny(node, IN_MOTION)) {
        (free ? usable : busy).add(node.name());
      }
      if (NodeLifecycle.has(node, NodeFlag.POWERING_DOWN)) {
        if (hasGoneDown(saving, node, now, listeningSince, follows)) {
          off.add(node);
        }
      } else if (NodeLifecycle.has(node, NodeFlag.POWERING_UP)) {
        if (NodePowerUp.isOverdue(state, node, saving.upTime(node.name()), now, listeningSince)) {
          (LostReboots.mayHaveLostResume(state, node) ? lost : late).add(node);
        }
      } else if (NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)) {
        if (NodeLifecycle.has(node, NodeFlag.POWER_UP)) {
          asked.add(node);
        }
        if (free && goesDownAgain(node, follows)) {
          idle.add(node);
        }
      } else if (free && isIdle(saving, node, now) && !isSpared(state, node, now, follows)) {
        idle.add(node);
      }
    }
    Setting<Long> resumeRate =
        follows.test(NodeRule.RESUME_RATE_DEFAULTS_TO_300)
            ? PowerSettings.RESUME_RATE
            : PowerSettings.RESUME_RATE_BEFORE_V5;
    asked = PowerRates.atMost(asked, saving.rate(resumeRate), state, NodeFlag.POWERING_UP, now);
    // A node with both requests goes up first, if ResumeRate lets it.
    Set<NodeName> waking = new HashSet<>(names(asked));
    idle.removeIf(node -> waking.contains(node.name()));
    if (!idle.isEmpty() && poweredDownWithin(saving.minInterval(), nodes, now)) {
      idle.clear();
    }
    if (!idle.isEmpty()) {
      Set<NodeName> excluded =
          saving.excluded(nodes, usable, knowsSetsAndJobs ? busy : Set.of(), knowsSetsAndJobs);
      idle.removeIf(
          node -> excluded.contains(node.name()) && !NodeLifecycle.has(node, NodeFlag.POWER_DOWN));
    }
    idle =
        PowerRates.atMost(
            idle, saving.rate(PowerSettings.SUSPEND_RATE), state, NodeFlag.POWERING_DOWN, now);
    return new Due(idle, off, late, lost, asked);
  }

  /**
   * The node waits, not its SuspendProgram: a late program could hit a node that is in use again.
   */
  private static boolean poweredDownWithin(Duration interval, Collection<Node> nodes, Instant now) {
    return !interval.isZero()
        && nodes.stream()
            .filter(
                node -> NodeLifecycle.has(node, NodeFlag.POWERING_DOWN) && node.powerTime() != null)
            .anyMatch(node -> node.powerTime().plus(interval).isAfter(now));
  }

  private static boolean isSpared(
      ClusterState state, Node node, Instant now, Predicate<NodeRule> follows) {
    return (UnknownWork.mayRunOn(state.facts(), node)
            || UnknownWork.mayBeUp(state.facts(), node, now))
        && (!NodeLifecycle.has(node, NodeFlag.POWER_DOWN)
            || PowerDownOnIdle.appliesTo(state, node.name()))
        && follows.test(NodeRule.UNKNOWN_WORK_KEEPS_NODES_UP);
  }

  /**
   * SuspendProgram may start, or start again, when an outage ends. It would then switch off a node
   * that a job has woken.
   */
  private static boolean hasGoneDown(
      PowerSaving saving,
      Node node,
      Instant now,
      Instant listeningSince,
      Predicate<NodeRule> follows) {
    Instant since = node.powerTime();
    if (since == null) {
      return true;
    }
    boolean restarts =
        listeningSince != null
            && listeningSince.isAfter(since)
            && follows.test(NodeRule.POWER_DOWNS_TAKE_THEIR_TIME);
    return (restarts ? listeningSince : since).plus(saving.downTime(node.name())).isBefore(now);
  }

  private static boolean goesDownAgain(Node off, Predicate<NodeRule> follows) {
    return NodeLifecycle.has(off, NodeFlag.POWER_DOWN)
        && isSteady(off, IN_MOTION & ~NodeFlag.POWERED_DOWN.bit())
        && follows.test(NodeRule.REPEATED_POWER_DOWNS_KEEP_NODES_OFF);
  }

  private static boolean isSteady(Node node, long motion) {
    return (node.baseState() == NodeState.IDLE || node.baseState() == NodeState.DOWN)
        && !NodeLifecycle.hasAny(node, motion);
  }

  private static boolean isIdle(PowerSaving saving, Node node, Instant now) {
    Optional<Duration> time = saving.idleTime(node.name());
    boolean unused =
        time.isPresent()
            && node.lastBusy() != null
            && node.lastBusy().plus(time.get()).isBefore(now);
    return isSteady(node, IN_MOTION) && (unused || NodeLifecycle.has(node, NodeFlag.POWER_DOWN));
  }

  public static void timePassed(Change change, Instant listeningSince) {
    Optional<PowerSaving> saving = PowerSaving.of(change.state());
    if (saving.isEmpty()) {
      return;
    }
    Due due = due(saving.get(), change.state(), change.now(), listeningSince, change::follows);
    change.each("powering down node", due.off(), Node::name, node -> isOff(change, node));
    change.each(
        "timing out the power-up of node", due.late(), Node::name, node -> isLate(change, node));
    change.each(
        "repeating the boot of node",
        due.lost(),
        Node::name,
        node -> LostReboots.resumeAgain(change, change.node(node.name())));
    due.idle().forEach(node -> goDown(change, node));
    due.asked().forEach(node -> change.put(NodePowerUp.comingUp(node, change.now())));
    PowerRates.count(change, due.idle().size(), due.asked().size());
    NodePowerUp.owe(change, PowerSettings.RESUME_FAIL_PROGRAM, names(due.late()), null);
    NodePowerUp.owe(change, PowerSettings.SUSPEND_PROGRAM, names(due.idle()), null);
    NodePowerUp.owe(
        change,
        PowerSettings.RESUME_PROGRAM,
        names(due.asked()),
        NodePowerUp.resumeFile(names(due.asked()), null));
  }

  static void isOff(Change change, Node node) {
    long silent =
        change.follows(NodeRule.POWER_AND_REBOOT_STATES_END) ? NodeFlag.NO_RESPOND.bit() : 0;
    long flags =
        node.flags()
            & ~(NodeFlag.POWERING_DOWN.bit() | NodeFlag.INVALID_REGISTRATION.bit() | silent);
    Node off =
        NodeAddresses.poweredDown(change, node).toBuilder()
            .featuresActive(ReportedFeatures.activeWhileOff(change, node))
            .flags(flags | NodeFlag.POWERED_DOWN.bit())
            .lastBusy(null)
            .powerTime(null)
            .build();
    change.put(NodeDevices.poweredDown(change, off));
  }

  private static void isLate(Change change, Node late) {
    Node node = FeatureReboots.end(change, late);
    boolean endsSilence =
        change.follows(NodeRule.FAILED_RESUMES_END_SILENCE)
            && Behaviour.FAILED_RESUMES_END_SILENCE.in(EmulatedRelease.of(change.config()));
    long gone = NodeFlag.DRAIN.bit() | NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERING_UP.bit();
    long flags = node.flags() & ~gone & ~(endsSilence ? NodeFlag.NO_RESPOND.bit() : 0);
    change.put(
        NodeAddresses.withoutInstance(change, node).toBuilder()
            .featuresActive(ReportedFeatures.activeWhileOff(change, node))
            .flags(flags | NodeFlag.POWERED_DOWN.bit())
            .reason(null)
            .lastBusy(null)
            .powerTime(null)
            .build());
    NodeTransitions.down(change, node.name(), "ResumeTimeout reached");
  }

  private static void goDown(Change change, Node node) {
    // one that was drained so that it could be powered down has nothing else against it
    boolean asked = NodeLifecycle.has(node, NodeFlag.POWER_DOWN);
    boolean anew =
        change.follows(NodeRule.POWER_GOES_AT_ONCE)
            && SlurmctldParameters.IDLE_ON_NODE_SUSPEND.in(change.config());
    long gone =
        NodeFlag.POWER_DOWN.bit()
            | NodeFlag.POWERED_DOWN.bit()
            | NodeFlag.NO_RESPOND.bit()
            | (asked || anew ? NodeFlag.DRAIN.bit() : 0)
            | (anew ? NodeFlag.FAIL.bit() : 0);
    Node.Builder next =
        node.toBuilder()
            .flags((node.flags() & ~gone) | NodeFlag.POWERING_DOWN.bit())
            .powerTime(change.now());
    if (anew && NodeLifecycle.isDown(node)) {
      NodeTransitions.bring(change, next, NodeState.IDLE);
    } else {
      change.put(next.build());
    }
  }

  private static List<NodeName> names(List<Node> nodes) {
    return nodes.stream().map(Node::name).toList();
  }

  /** A node has come up: jobs that wait for nothing else begin. */
  static void cameUp(Change change, NodeName name) {
    change.each(
        "continuing after power-up with job",
        List.copyOf(change.holdingsOn(name)),
        Holding::jobId,
        holding -> {
          Job job = change.job(holding.jobId());
          // the other components may have waited for the batch host's registration
          boolean all = UnsavedLaunches.mayBeLaunched(change, job);
          for (Job one : all ? HetGroups.withOthers(change.state(), job) : List.of(job)) {
            if (JobLifecycle.isRunning(one) && JobLifecycle.isConfiguring(one)) {
              JobLaunch.configured(change, change.job(one.id()));
            }
          }
          if (all && HetGroups.isLeader(job)) {
            JobLaunch.catchUp(change, change.job(job.id()));
          }
        });
  }
}
