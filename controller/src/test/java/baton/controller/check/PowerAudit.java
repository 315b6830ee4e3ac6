package baton.controller.check;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Holds what the state says of power against what the site's programs did. */
public final class PowerAudit {
  private final BiConsumer<String, String> found;
  private final Set<String> forceAsked = new HashSet<>();

  /** Nodes that no program has reached since the state began to power them down, or up. */
  private final Set<String> owedSuspend = new HashSet<>();

  private final Set<String> owedResume = new HashSet<>();
  private ClusterState newest;
  private int wakes;

  PowerAudit(BiConsumer<String, String> found) {
    this.found = found;
  }

  /** How often ResumeProgram has reached a node. */
  public int wakes() {
    return wakes;
  }

  /** An administrator is about to power a node down by force. */
  public void forceAsked(String node) {
    forceAsked.add(node);
  }

  /** A controller that has this state starts a program that switches the node off. */
  public void aimed(ClusterState seen, String program, String name) {
    Node node = seen.nodes().require(NodeName.of(name));
    if (node.baseState() != NodeState.DOWN
        && !has(node, NodeFlag.POWERING_DOWN)
        && !has(node, NodeFlag.POWERED_DOWN)) {
      found.accept("power", program + " is started for " + name + ", which is in service");
    }
  }

  /** SuspendProgram has switched a node off. A forced power-down ends the jobs before that. */
  public void suspended(String node) {
    owedSuspend.remove(node);
    for (Job job : activeOn(newest, node)) {
      found.accept("power", "SuspendProgram switches off " + node + " under job " + job.id());
    }
  }

  /** ResumeProgram has reached a node. */
  public void resumed(String node) {
    wakes++;
    owedResume.remove(node);
  }

  /** The cluster is at rest. */
  public void judge(String node, boolean isOff) {
    if (!isOff && has(newest.nodes().require(NodeName.of(node)), NodeFlag.POWERED_DOWN)) {
      found.accept("owed", node + " counts as off, and is left on");
    }
  }

  @SuppressWarnings("ReferenceEquality") // the same table has no news
  void check(ClusterState before, ClusterState after) {
    newest = after;
    if (before.nodes() == after.nodes()) {
      return;
    }
    for (Node node : after.nodes().values()) {
      Node was = before.nodes().get(node.name()).orElse(node);
      checkPrograms(was, node);
      if (gains(was, node, NodeFlag.POWER_DOWN) && !forceAsked.contains(node.name().value())) {
        String name = node.name().value();
        if (activeOn(after, name).size() < activeOn(before, name).size()) {
          found.accept("kill", "a power-down of " + name + " ends a job without force");
        }
      }
    }
  }

  private void checkPrograms(Node was, Node node) {
    String name = node.name().value();
    if (gains(was, node, NodeFlag.POWERING_DOWN)) {
      owedSuspend.add(name);
    } else if (gains(was, node, NodeFlag.POWERING_UP)) {
      owedResume.add(name);
    } else if (gains(was, node, NodeFlag.POWERED_DOWN)) {
      if (has(was, NodeFlag.POWERING_DOWN) && owedSuspend.contains(name)) {
        found.accept("owed", name + " counts as off before SuspendProgram has reached it");
      }
      boolean timedOut =
          has(was, NodeFlag.POWERING_UP)
              && node.baseState() == NodeState.DOWN
              && !has(node, NodeFlag.POWER_UP);
      if (timedOut && owedResume.contains(name)) {
        found.accept("owed", name + " misses ResumeTimeout before ResumeProgram has reached it");
      }
    }
  }

  private static List<Job> activeOn(ClusterState state, String node) {
    return state.jobs().values().stream()
        .filter(job -> job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED)
        .filter(job ->
            job.allocation().get(0).nodes().stream()
                .anyMatch(share -> share.node().value().equals(node)))
        .toList();
  }

  private static boolean gains(Node was, Node node, NodeFlag flag) {
    return !has(was, flag) && has(node, flag);
  }

  private static boolean has(Node node, NodeFlag flag) {
    return flag.isIn(node.flags());
  }
}
