package baton.controller.apply.accounting;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.TrialSize;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.NodeRanges;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;

/**
 * Keeps the counts that a job stores beside its request and allocation: its requested TRES, the
 * TRES of its last run, and the size of its last trial selection.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, node_scheduler.c;
 * src/plugins/sched/backfill/backfill.c.
 */
public final class StoredCounts {
  private StoredCounts() {}

  /** Later defaults, weights and partitions do not change what a job has requested. */
  public static void submitted(Change change, Job.Builder job) {
    if (areKept(change)) {
      job.requestedTres(JobTres.asked(change.state(), job.build()).stored());
    }
  }

  /** Notes that slurmctld would have selected nodes for the job by now. */
  public static void tried(Change change, Job.Builder next) {
    if (areKept(change) && next.trialNodes() == 0) {
      count(change, next, false);
    }
  }

  /**
   * A job at the head of the queue is tried anew, as is one that comes to lack available nodes. One
   * at a TRES limit gets its first trial. A component takes the size of its place in backfill.
   */
  public static void waits(Change change, Job.Builder next) {
    if (isPlacedComponent(next) && areKept(change)) {
      next.trialNodes(HostList.extent(next.expectedNodes()).hosts());
    } else if (isComponentWithoutPlace(next) && areKept(change)) {
      if (next.trialNodes() == 0) {
        count(change, next, next.reason() == JobReason.RESOURCES);
      }
    } else if (next.reason() == JobReason.RESOURCES && areKept(change)) {
      count(change, next, true);
    } else if (beginsToLackNodes(change, next) && areKept(change)) {
      count(change, next, false);
    } else if (next.reason() == JobReason.NODE_NOT_AVAILABLE
        || (StartLimits.isOnTres(next.reason()) && !asksForTooManyNodes(change, next))) {
      tried(change, next);
    }
  }

  /**
   * slurmctld tries a job at a limit on TRES in each pass. Baton counts only when the request has
   * changed. If the new one fits nowhere, the last size stays.
   */
  public static void updated(Change change, Job before, Job.Builder next) {
    if (!areKept(change)
        || next.trialNodes() == 0
        || !StartLimits.followsSelection(next.reason())
        || next.request().equals(before.request())) {
      return;
    }
    Partition partition = change.partition(next.partition());
    if (partition != null && change.feasibility().check(next.request(), partition) == null) {
      count(change, next, false);
    }
  }

  /** slurmctld selects nothing for a job whose lowest number of nodes exceeds a limit. */
  private static boolean asksForTooManyNodes(Change change, Job.Builder next) {
    return areKept(change)
        && next.trialNodes() == 0
        && SubmitLimits.allowFewerNodes(
            change.state(), next.build(), next.partition(), change.now());
  }

  /** That place may spread over partly used nodes, and so exceed a trial on idle ones. */
  private static boolean isPlacedComponent(Job.Builder next) {
    return next.expectedNodes() != null
        && (next.reason() == JobReason.RESOURCES || next.reason() == JobReason.PRIORITY)
        && HetGroups.isComponent(next.build());
  }

  /**
   * slurmctld's main scheduler tries no component, so one without a place in backfill keeps its
   * size. A first component that waits for resources usually has a place of its own there.
   */
  private static boolean isComponentWithoutPlace(Job.Builder next) {
    if (next.reason() != JobReason.RESOURCES && next.reason() != JobReason.NODE_NOT_AVAILABLE) {
      return false;
    }
    Job job = next.build();
    return HetGroups.isComponent(job)
        && !(job.reason() == JobReason.RESOURCES && HetGroups.isLeader(job));
  }

  /** An update ends this reason, so the next plan brings the updated job here again. */
  private static boolean beginsToLackNodes(Change change, Job.Builder next) {
    Job before = change.jobBefore(next.id());
    return next.reason() == JobReason.NODE_NOT_AVAILABLE
        && (before == null || before.reason() != JobReason.NODE_NOT_AVAILABLE);
  }

  private static void count(Change change, Job.Builder next, boolean hasFailedToStart) {
    Job job = next.build();
    if ((hasFailedToStart || job.trialNodes() != 0) && NodeTrial.getsNoTrial(change.state(), job)) {
      return;
    }
    if (hasFailedToStart && NodeTrial.foundTooFewNodes(job)) {
      return;
    }
    Partition partition = JobsPartition.of(change.state(), job, change.partition(job.partition()));
    if (job.trialNodes() != 0 && (partition == null || !NodeTrial.isAffordable(partition))) {
      return; // Baton would count among the same nodes again.
    }
    if (partition != null && endsAtNamedNode(change, job, partition)) {
      return;
    }
    if (HetGroups.isComponent(job)
        && partition != null
        && NodeTrial.isAffordable(partition)
        && new Feasibility(change.state()).check(job.request(), partition) != null) {
      return; // A component shows Resources even if it never fits, and so has no trial.
    }
    next.trialNodes(
        TrialSize.of(
            change.state(),
            job.request(),
            partition == null ? null : NodeRanges.within(change.state(), job, partition),
            NodeRanges.takesFewest(job),
            job.trialNodes(),
            () ->
                new NodeTrial(change.state(), job, partition, change.now())
                    .selectableNodes(hasFailedToStart)));
  }

  /**
   * slurmctld gives up before it selects nodes if a required one is unavailable. It has settled the
   * job's sharing by then. Only a stored size records that, so a job that would show it gets one.
   */
  private static boolean endsAtNamedNode(Change change, Job job, Partition partition) {
    return job.request().requiredNodes() != null
        && NodeTrial.isAffordable(partition)
        && (job.trialNodes() != 0 || !ShownSharing.revealsTrial(change.config(), partition))
        && new NodeTrial(change.state(), job, partition, change.now()).missesNamedNode();
  }

  public static void started(Change change, Job.Builder running) {
    if (areKept(change)) {
      running
          .trialNodes(running.allocation().get(0).nodes().size())
          .startMaxShare(change.partition(running.partition()).maxShare())
          .lastRunTres(null)
          .lastRunNodes(0);
    }
  }

  /** slurmctld selects a task's nodes on the array's record, so the other tasks keep that size. */
  public static void taskStarted(Change change, Job.Builder rest, Allocation allocation) {
    if (areKept(change)) {
      rest.trialNodes(allocation.nodes().size());
    }
  }

  /** Prices the new allocation, which from 23.11 also becomes the job's requested TRES. */
  public static Job.Builder resized(Change change, Job.Builder next) {
    JobTres.priced(change.state(), next);
    return areKept(change)
            && Behaviour.RESIZED_JOBS_ASKED_FOR_IT.in(EmulatedRelease.of(change.config()))
        ? next.requestedTres(JobTres.held(change.state(), next.build()).stored())
        : next;
  }

  /**
   * slurmctld forgets a run's TRES only when the cleanup of a requeued job ends. There, nodes fail
   * one at a time, so the failure of a job's second node is part of such a cleanup.
   */
  public static void requeued(Change change, Job run, Job.Builder next) {
    if (areKept(change) && !run.allocation().isEmpty()) {
      Job before = change.jobBefore(run.id());
      int nodes = run.allocation().get(0).nodes().size();
      boolean hasCleanedUp =
          before == null
              || JobLifecycle.isCompleting(before)
              || (JobLifecycle.isActive(before) && nodes > 1);
      next.lastRunTres(hasCleanedUp ? null : JobTres.held(change.state(), run).stored())
          .lastRunNodes(nodes);
    }
  }

  private static boolean areKept(Change change) {
    return change.follows(JobUpdateRule.JOBS_STORE_THEIR_COUNTS);
  }
}
