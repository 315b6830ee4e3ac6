package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobTransition;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.jobcomp.JobCompRecords;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.Objects;
import java.util.TreeSet;

/** Queues a job completion record for each job that a command has ended, requeued or resized. */
public final class JobCompEvents {
  private static final String TASK = "queueing the completion record of job";

  private final Change change;
  private final boolean recordsStarts;

  private JobCompEvents(Change change, JobCompType type) {
    this.change = change;
    this.recordsStarts =
        type.recordsStarts() && JobCompSettings.ENABLE_JOB_START.in(change.config());
  }

  public static void update(Change change) {
    JobCompType type = JobCompSettings.TYPE.in(change.config()).orElse(null);
    if (type == null
        || !change.follows(AccountingRule.JOBS_GET_COMPLETION_RECORDS)
        || DbdRecords.restores(change)) {
      return;
    }
    JobCompEvents events = new JobCompEvents(change, type);
    change.each(TASK, change.transitions(), one -> one.to().id(), events::became);
    change.each(TASK, new TreeSet<>(change.changedJobs()), id -> id, events::changed);
  }

  private void became(JobTransition transition) {
    Job from = transition.from();
    Job to = RunRecords.latest(change, transition.to());
    if (BackedUpRuns.isKnownBetter(change.facts(), to)) {
      return;
    }
    if (transition.requeues() && JobLifecycle.isFinished(from)) {
      requeuedAfterEnd(from, transition.to());
    } else if (from != null && RunRecords.isOver(from)) {
      return; // cancelled while its requeued run, which has a record, is cleaned up
    } else if (transition.starts() && recordsStarts) {
      JobCompQueue.add(change, JobCompRecords.started(change.state(), to));
    } else if (transition.ends()) {
      ended(to, transition.outcome());
    } else if (transition.requeues()) {
      ended(RunRecords.run(change, from, to, transition.outcome()), transition.outcome());
    }
  }

  private void ended(Job run, JobState outcome) {
    JobCompQueue.add(
        change, JobCompRecords.ended(change.state(), LastSize.of(change, run), outcome));
  }

  /** Older releases record such a run a second time, unless its exit code requeues it. */
  private void requeuedAfterEnd(Job ended, Job next) {
    boolean cleaning = JobLifecycle.isCompleting(ended);
    if ((cleaning && !JobLifecycle.isCompleting(next))
        || Behaviour.MANUAL_REQUEUES_KEEP_ENDED_RECORDS.in(EmulatedRelease.of(change.config()))) {
      return;
    }
    Job run = cleaning ? ended : ended.toBuilder().endTime(change.now()).build();
    JobCompQueue.add(
        change,
        JobCompRecords.ended(change.state(), run, JobState.PENDING)
            .nodeCount(ended.completingNodes().size()));
  }

  private void changed(JobId id) {
    Job job = change.job(id);
    Job before = change.jobBefore(id);
    if (job != null
        && before != null
        && JobLifecycle.isActive(job)
        && JobLifecycle.isActive(before)
        && !Objects.equals(before.resizeTime(), job.resizeTime())) {
      JobCompQueue.add(change, JobCompRecords.resized(change.before(), before, change.now()));
    }
  }
}
