package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.Draining;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.apply.outage.LostCompletions;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesResponded;
import baton.controller.command.NodesSilent;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.Instants;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnsavedBoot;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Nodes that answer, fall silent, are drained, or go down. */
public final class NodeHealth {

  private NodeHealth() {}

  public static Reply responded(Change change, NodesResponded command) {
    change.each(
        "recording a response from node",
        command.nodes(),
        NodeResponse::node,
        response -> {
          Node node = change.node(response.node());
          if (node != null) {
            heard(change, node, response);
          }
        });
    return change.accepted();
  }

  /** A node answered something: it is there. */
  static void heard(Change change, NodeName name) {
    Node node = change.node(name);
    if (node != null) {
      heard(change, node, NodeResponse.builder().node(name).build());
    }
  }

  private static void heard(Change change, Node node, NodeResponse response) {
    Node.Builder next = node.toBuilder().lastResponse(change.now());
    if (response.cpuLoad() != NoVal.NO_VAL) {
      if (LostCompletions.beforeContact(change, node)) {
        next.registrationOwed(true);
      }
      next.cpuLoad(response.cpuLoad()).memoryLoadTime(change.now());
    }
    if (response.freeMemoryMiB() != NoVal.NO_VAL64) {
      next.freeMemoryMiB(response.freeMemoryMiB());
    }
    if (response.energy() != null) {
      next.energy(response.energy());
    }
    boolean wasSilent = NodeLifecycle.has(node, NodeFlag.NO_RESPOND);
    boolean unknown = node.baseState() == NodeState.UNKNOWN;
    next.flags(node.flags() & ~NodeFlag.NO_RESPOND.bit()).silentSince(null).rejecting(false);
    if (wasSilent && unknown) {
      // Its state is told by a registration, not by a ping.
      next.registrationOwed(true);
    }
    if (!NodeLifecycle.isDown(node) || !returns(change, node)) {
      change.put(next.build());
      return;
    }
    boolean serves = (node.flags() & (NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit())) == 0;
    next = returning(change, next);
    NodeTransitions.bring(change, serves ? NodeReasons.up(change, next) : next, NodeState.IDLE);
  }

  /** Of a down node that returns by itself: its ResumeAfter would undo a later drain or failure. */
  static Node.Builder returning(Change change, Node.Builder next) {
    return change.follows(NodeRule.RETURNS_END_RESUME_AFTER) ? next.resumeAfter(null) : next;
  }

  /** ReturnToService: a node that answers comes back, always or only from silence. */
  private static boolean returns(Change change, Node node) {
    // it may answer once more before it goes down for its reboot
    boolean reboots =
        NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)
            && change.follows(NodeRule.POWER_AND_REBOOT_STATES_END);
    if (reboots || NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION)) {
      return false;
    }
    int mode = change.config().returnToService();
    return mode == 2 || (mode == 1 && Draining.NOT_RESPONDING.equals(node.reason()));
  }

  public static Reply silent(Change change, NodesSilent command) {
    change.each(
        "recording a missed response from node",
        command.nodes(),
        NodeSilence::node,
        silence -> silent(change, silence));
    return change.accepted();
  }

  private static void silent(Change change, NodeSilence silence) {
    Node node = change.node(silence.node());
    if (node == null || heardSince(node, silence.askedTime()) || isNeverAsked(change, node)) {
      return;
    }
    if (isOff(change, node)) {
      releaseIfSavedAsOff(change, node);
      return;
    }
    boolean rejects =
        silence.rejected() && change.follows(NodeRule.REJECTING_NODES_KEEP_THEIR_JOBS);
    // a later answer would hide the boot
    boolean stays = rejects && !NodeLifecycle.isBootExpected(node);
    Node.Builder next =
        node.toBuilder().flags(node.flags() | NodeFlag.NO_RESPOND.bit()).rejecting(stays);
    boolean begins = !NodeLifecycle.has(node, NodeFlag.NO_RESPOND) || (node.rejecting() && !stays);
    if (change.follows(NodeRule.SILENCE_BEGINS_WITH_A_QUESTION) && begins) {
      next.silentSince(silence.askedTime());
    }
    if (stays) {
      // its jobs need neither munged nor the right time
      next.lastResponse(change.now());
    }
    change.put(next.build());
    if (rejects) {
      DroppedPrologs.rejected(change, node.name());
      ReportedWork.checkJobsOn(change, node.name(), job -> releaseIfAbandoned(change, job));
    }
  }

  /**
   * A rejecting node neither confirms a run's end nor goes down. If the script never started, a
   * fence replaces the wait. A rejection has no credential, so it takes as long as silence does.
   */
  private static void releaseIfAbandoned(Change change, Job job) {
    int timeout = change.config().slurmdTimeoutSeconds();
    if (timeout == 0
        || job.abandonTime() == null
        || change.now().isBefore(job.abandonTime().plusSeconds(timeout))
        || HetGroups.withOthers(change.state(), job).stream()
            .anyMatch(LaunchLifecycle::mayRunAfterAll)) {
      return;
    }
    List<NodeName> rejecting =
        job.completingNodes().stream().filter(name -> change.node(name).rejecting()).toList();
    JobEnd.fence(change, job, rejecting);
    JobEnd.cleanedUp(change, job, Set.copyOf(rejecting));
  }

  /**
   * A node that a crashed slurmctld had saved as off never goes down. Jobs that were saved as
   * completing there wait for it as long as for any other silent node. It may be up at an address
   * that only slurmctld knew, so a job that may run there again is held.
   */
  private static void releaseIfSavedAsOff(Change change, Node node) {
    int timeout = change.config().slurmdTimeoutSeconds();
    if (timeout == 0
        || !change.follows(ClusterRule.UNSAVED_RESTARTS_ARE_SPARED)
        || !UnsavedBoot.mayBeAwake(change.state(), node, null)) {
      return;
    }
    Instant since = Instants.later(change.facts().unsavedAt(), node.lastResponse());
    if (since.plusSeconds(timeout).isBefore(change.now())) {
      ReportedWork.checkJobsOn(
          change,
          node.name(),
          job -> {
            if (JobLifecycle.isCompleting(job)) {
              UnsavedWork.found(change, job.id(), job);
              NodeFailure.take(change, job.id(), node.name());
            }
          });
    }
  }

  /** Takes back the silence that an update gave a node which could never end it. */
  static void stateUpdated(Change change, Node node) {
    if (isNeverAsked(change, node) && NodeLifecycle.has(node, NodeFlag.NO_RESPOND)) {
      change.put(node.toBuilder().flags(node.flags() & ~NodeFlag.NO_RESPOND.bit()).build());
    }
  }

  private static boolean isNeverAsked(Change change, Node node) {
    return node.baseState() == NodeState.FUTURE
        && change.follows(NodeRule.FUTURE_NODES_ARE_NEVER_SILENT);
  }

  /** It was asked before it was powered down. */
  private static boolean isOff(Change change, Node node) {
    return NodeLifecycle.hasAny(node, NodePowerUp.OFF)
        && change.follows(NodeRule.POWER_AND_REBOOT_STATES_END);
  }

  /** A node may register while a message that it was not up for yet is still being given up. */
  private static boolean heardSince(Node node, Instant asked) {
    return asked != null && node.lastResponse() != null && !node.lastResponse().isBefore(asked);
  }
}
