package baton.controller.sim;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.check.Auditor;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.dispatch.dbd.Slurmdbd;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.journal.ClusterLog;
import baton.controller.leader.SchedulerWorker.Planner;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.ReplicatedState;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A bug that is planted to see that the simulation finds it: each method wraps one part of a
 * controller, and leaves it as it is unless the bug is there.
 */
interface Plant {
  /** No bug. */
  Plant NONE = new Plant() {};

  /** What a run must have for the bug to show. */
  default Set<Feature> needs() {
    return Set.of();
  }

  /** What runs the site's programs. */
  default ScriptRunner programs(ScriptRunner sound, ControllerLife from) {
    return sound;
  }

  /** The cluster's configuration. */
  default ClusterConfig config(ClusterConfig sound) {
    return sound;
  }

  /** The cluster's slurmdbd, if the bug needs one. */
  default Optional<Slurmdbd> slurmdbd() {
    return Optional.empty();
  }

  /** The disk of a machine. */
  default Disk disk(Chance chance) {
    return new Disk();
  }

  /** What entries do to the state, on a machine with that clock. */
  default ReplicatedState<ClusterState, Reply, Delta> replicated(
      ReplicatedState<ClusterState, Reply, Delta> sound, TimeSource clock) {
    return sound;
  }

  /** The scheduler. */
  default Planner planner(Planner sound) {
    return sound;
  }

  /** The log as the agents see it. */
  default ClusterLog log(ControllerLife life) {
    return life;
  }

  /** The log as one of the agents sees it, by its role. */
  default ClusterLog logOf(String role, ClusterLog log) {
    return log;
  }

  /** The way to the nodes. */
  default NodeChannel channel(NodeChannel sound, ControllerLife from) {
    return sound;
  }

  /** How what a client asks for gets into the log. */
  default CompletionStage<CommitOutcome<Reply>> propose(ControllerLife life, Command command) {
    return life.propose(command);
  }

  /** Whether the connection of a launch is reset when its sender ends, or gives it up. */
  default boolean resetsLaunches() {
    return true;
  }

  /** Whether entries for another term are void. */
  default boolean checksStamps() {
    return true;
  }

  /** Whether the bug may keep a job from coming to its end; all others must come to it. */
  default boolean holdsUp(Job job) {
    return false;
  }

  /** The cluster is at rest with the bug in it: looks for what the auditor does not know of. */
  default void judge(Auditor auditor) {}

  /** The bug goes, as with a new version: from now on it keeps nobody from anything. */
  default void mend() {}

  /** How often a controller has named something that the bug is about. */
  default int named() {
    return 0;
  }

  /** A controller has survived a fault: nothing throws but what was planted. */
  default void reported(String what, Throwable cause) {
    throw new IllegalStateException(what, cause);
  }

  /** Whether the bug keeps an effect from completing. An abort can outlive its job's record. */
  default boolean holdsUpEffect(Effect effect) {
    return false;
  }
}
