package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.StepRule;
import baton.controller.command.StepCompleted;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepUsage;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.StepRecords;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.message.MessageType;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Set;

/** Tells slurmdbd how steps ended, and what they used. */
public final class StepEnds {
  private StepEnds() {}

  /** A step of srun is over. */
  public static void ended(Change change, Job job, Step step) {
    if (BackedUpRuns.isKnownBetter(change.facts(), job)) {
      return;
    }
    boolean alone = !ExternalStep.isMade(change.config());
    Job counted = counted(change, job, step.usage(), alone);
    if (!StepStarts.hasRecord(change, step)) {
      return;
    }
    boolean wasZero =
        step.exitCode() == NoVal.NO_VAL
            && !change.follows(StepRule.UNREPORTED_STEPS_DID_NOT_SUCCEED);
    Step told = wasZero ? step.toBuilder().exitCode(0).build() : step;
    tell(change, job, StepRecords.complete(change.state(), counted, told, change.now()));
  }

  /** A batch script is over. */
  public static void batchEnded(Change change, Job job, long waitStatus, StepUsage usage) {
    Job counted = counted(change, job, usage, false);
    tell(
        change,
        job,
        StepRecords.batchComplete(change.state(), counted, waitStatus, usage, change.now()));
  }

  /** The external step is over on some of the job's nodes. */
  public static void externEnded(Change change, Job job, StepCompleted command) {
    if (!isTold(change) || job.allocation().isEmpty()) {
      return;
    }
    int nodes = externNodes(change, job);
    BitSet exited = externExited(job);
    if (command.firstNode() > command.lastNode() || command.lastNode() >= nodes) {
      return;
    }
    if (isRepeated(change, exited, command)) {
      return;
    }
    exited.set((int) command.firstNode(), (int) command.lastNode() + 1);
    StepUsage usage = StepUsages.plus(job.externUsage(), command.usage());
    change.put(job.toBuilder().externExited(BitString.of(nodes, exited)).externUsage(usage));
    if (exited.cardinality() == nodes) {
      Job counted = counted(change, change.job(job.id()), usage, true);
      tell(
          change,
          job,
          StepRecords.externComplete(
              change.state(), counted, command.waitStatus(), usage, change.now()));
    }
  }

  /** slurmstepd reports again if it gets no answer, as in a failover. */
  public static boolean isRepeated(Change change, BitSet exited, StepCompleted command) {
    return change.follows(StepRule.REPEATED_ENDS_COUNT_ONCE)
        && exited.nextClearBit((int) command.firstNode()) > command.lastNode();
  }

  /** Nodes report by the ranks that they had before the job lost any. */
  private static int externNodes(Change change, Job job) {
    return job.externExited() != null && change.follows(StepRule.STEPS_GET_OVER_LOST_NODES)
        ? job.externExited().size()
        : job.allocation().get(0).nodes().size();
  }

  private static BitSet externExited(Job job) {
    return job.externExited() == null ? new BitSet() : job.externExited().toBitSet();
  }

  /** The ranks on which the external step is over when a running job loses these nodes. */
  public static BitString externWithout(Job job, Set<NodeName> gone) {
    BitSet before = externExited(job);
    BitSet exited = (BitSet) before.clone();
    int rank = -1;
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      rank = before.nextClearBit(rank + 1);
      exited.set(rank, gone.contains(share.node()));
    }
    return BitString.of(Math.max(rank + 1, exited.length()), exited);
  }

  /**
   * Closes the records of a run's script and external step, if no node will report their ends: it
   * is lost, or never started the script.
   */
  public static void givenUp(Change change, Job job) {
    if (!isTold(change)) {
      return;
    }
    boolean lost =
        job.allocation().get(0).nodes().stream()
            .map(share -> change.node(share.node()))
            .anyMatch(node -> node == null || NodeLifecycle.isDown(node));
    Node host = job.batchHost() == null ? null : change.node(job.batchHost());
    boolean silent = lost && (host == null || NodeLifecycle.isDown(host));
    boolean unreported =
        LaunchLifecycle.awaitsEnd(job)
            && HetGroups.hasScript(job)
            && change.follows(AccountingRule.UNSTARTED_SCRIPTS_ARE_CLOSED);
    if (job.request().batch() && (silent || unreported) && job.launchState() != LaunchState.ENDED) {
      batchEnded(change, job, NoVal.NO_VAL, null);
    }
    if (!lost) {
      return;
    }
    int exited = job.externExited() == null ? 0 : job.externExited().cardinality();
    if (ExternalStep.isMade(change.config()) && exited < externNodes(change, job)) {
      tell(
          change,
          job,
          StepRecords.externComplete(
              change.state(), job, NoVal.NO_VAL, job.externUsage(), change.now()));
    }
  }

  /**
   * The job with what its step consumed.
   *
   * @param counts whether that is the job's: the external step measures for all others
   */
  private static Job counted(Change change, Job job, StepUsage usage, boolean counts) {
    boolean isItsOwn = counts || !change.follows(AccountingRule.JOULES_ARE_COUNTED_ONCE);
    if (!isTold(change) || usage == null || !isItsOwn) {
      return job;
    }
    long joules = StepUsages.joules(job.consumedJoules(), usage.consumedJoules());
    if (joules != job.consumedJoules()) {
      change.put(job.toBuilder().consumedJoules(joules));
    }
    return change.job(job.id());
  }

  private static void tell(Change change, Job job, DbdStepComplete record) {
    if (isTold(change) && !DbdRecords.restores(change)) {
      SuspendRecords.outsidePause(
          change, job.id(), () -> DbdQueue.tell(change, MessageType.DBD_STEP_COMPLETE, record));
    }
  }

  private static boolean isTold(Change change) {
    return change.follows(AccountingRule.SLURMDBD_IS_TOLD)
        && AccountingSettings.recordsSteps(change.config());
  }
}
