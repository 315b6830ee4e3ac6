package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Which base state of a node may follow which, what follows from that, and what its state and flags
 * mean for the work that it may get.
 */
public final class NodeLifecycle {
  /** How far two controllers may disagree on a boot, as each computes it from the node's uptime. */
  public static final Duration BOOT_DRIFT = Duration.ofSeconds(15);

  private static final long NO_NEW_WORK =
      NodeFlag.DRAIN.bit()
          | NodeFlag.FAIL.bit()
          | NodeFlag.NO_RESPOND.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.INVALID_REGISTRATION.bit();

  private NodeLifecycle() {}

  /**
   * What follows when a node comes to another state, or is told to be in the one that it has.
   *
   * @throws IllegalStateException if it cannot come there from where it is
   */
  public static NodeConsequence consequence(Node node, NodeState to) {
    NodeState from = node.baseState();
    boolean serves = from == NodeState.IDLE || from == NodeState.DOWN;
    boolean comes = from == NodeState.UNKNOWN || from == NodeState.FUTURE;
    NodeConsequence consequence =
        switch (to) {
          case DOWN -> NodeConsequence.LOSES_JOBS;
          case IDLE -> serves || comes ? NodeConsequence.IS_IDLE_ANEW : null;
          case FUTURE -> serves ? NodeConsequence.IS_LEFT_ALONE : null;
          case UNKNOWN, ALLOCATED, ERROR, MIXED -> null;
        };
    if (consequence == null) {
      throw new IllegalStateException(
          "node " + node.name() + " cannot go from " + from + " to " + to);
    }
    return consequence;
  }

  /**
   * True if new work may be placed there as far as the node's own state goes. A node that is
   * powered down is powered up for it, and nobody expects an answer of one that comes up.
   */
  public static boolean isAvailable(Node node) {
    long expected = has(node, NodeFlag.POWERING_UP) ? NodeFlag.NO_RESPOND.bit() : 0;
    return node.baseState() == NodeState.IDLE && (node.flags() & NO_NEW_WORK & ~expected) == 0;
  }

  /** The same, except that a node that waits to power down takes more jobs while one runs there. */
  public static boolean isAvailable(ClusterState state, Node node) {
    boolean staysUp =
        has(node, NodeFlag.POWER_DOWN)
            && state.facts().format().atLeast(Format.V5)
            && state.holdingsOn(node.name()).stream()
                .flatMap(holding -> state.jobs().get(holding.jobId()).stream())
                .anyMatch(job -> job.state() == JobState.RUNNING);
    return isAvailable(
        staysUp ? node.toBuilder().flags(node.flags() & ~NodeFlag.POWER_DOWN.bit()).build() : node);
  }

  /**
   * True if no job may get the node until it has answered a fence. A node that is off can answer
   * only after a job has woken it, so there the job's launch waits instead.
   */
  public static boolean isBarredByFence(ClusterState state, Node node) {
    return state.isFenced(node.name())
        && !(isOff(node) && state.facts().format().atLeast(Format.V5));
  }

  /** Features in force there. */
  public static Set<String> activeFeatures(Node node) {
    return node.featuresActive() == null
        ? Set.of()
        : new HashSet<>(Arrays.asList(node.featuresActive().split(",", -1)));
  }

  public static boolean isDown(Node node) {
    return node.baseState() == NodeState.DOWN;
  }

  public static boolean has(Node node, NodeFlag flag) {
    return flag.isIn(node.flags());
  }

  public static boolean hasAny(Node node, NodeFlag... flags) {
    for (NodeFlag flag : flags) {
      if (has(node, flag)) {
        return true;
      }
    }
    return false;
  }

  /** The same for a mask of {@link NodeFlag} bits. */
  public static boolean hasAny(Node node, long mask) {
    return (node.flags() & mask) != 0;
  }

  /** True if nothing runs there that could be ended: a job may have got it before it is up. */
  public static boolean isOff(Node node) {
    return hasAny(node, NodeFlag.POWERED_DOWN, NodeFlag.POWERING_UP);
  }

  /** Whether the node is off or has been told to reboot. */
  public static boolean isBootExpected(Node node) {
    return isOff(node) || has(node, NodeFlag.REBOOT_ISSUED);
  }

  /** The protocol version that its slurmd spoke last; empty if nobody has heard it yet. */
  public static OptionalInt protocolVersion(Node node) {
    if (!node.registration().isEmpty()) {
      return OptionalInt.of(node.registration().get(0).protocolVersion());
    }
    int imported = node.importedProtocolVersion();
    return imported == 0 ? OptionalInt.empty() : OptionalInt.of(imported);
  }

  /** The release of its slurmd; the emulated one if nobody has heard it yet. */
  public static Release release(ClusterConfig config, Node node) {
    return Release.of(protocolVersion(node).orElse(0)).orElseGet(() -> EmulatedRelease.of(config));
  }
}
