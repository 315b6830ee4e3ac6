package baton.controller.check;

import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepShare;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the auditor knows of one step that was committed. */
final class StepBook {
  /** The step on one node, as that node says. */
  static final class Part {
    BitSet cores = new BitSet();
    boolean runs;

    /** Its tasks have ended, or could not start. */
    boolean isOver;

    /** Its slurmstepd is there. That outlives the tasks until it has reported their end. */
    boolean isPresent;

    /** It may count as ended while it runs, as after srun's report of a failed launch. */
    boolean isDisowned;

    /** The job has lost the node, or the node has lost its power. */
    boolean isLost;

    boolean gotTimeLimit;

    /** A later run got this node beside the slurmstepd, and no controller could know that. */
    boolean isUnseen;
  }

  final SrunBook srun;
  final int port;
  final StepKey key;
  final long startSeconds;
  final List<String> nodes;
  final Map<String, Part> parts = new TreeMap<>();
  long suspendedSeconds;
  boolean isTimedOut;

  /** Its user has signalled it, or its srun has found a fault of its own. */
  boolean mayBeKilled;

  /** For how long it has been in the state and on no node. */
  long emptyNanos;

  /** For how long its nodes have not been told that its time is up. */
  long overdueNanos;

  StepBook(SrunBook srun, Step step) {
    this.srun = srun;
    this.port = step.request().port();
    this.key = StepKey.of(step);
    this.startSeconds = step.startTime().getEpochSecond();
    this.nodes = step.shares().stream().map(StepShare::node).map(node -> node.value()).toList();
    nodes.forEach(node -> parts.put(node, new Part()));
  }

  /** Whether its srun may still launch it, or waits for its tasks. */
  boolean isHeld() {
    return srun.port == port;
  }

  boolean hasLostANode() {
    return parts.values().stream().anyMatch(part -> part.isLost);
  }

  @Override
  public String toString() {
    return "step " + srun.job + "." + key.stepId() + " of run " + srun.run;
  }
}
