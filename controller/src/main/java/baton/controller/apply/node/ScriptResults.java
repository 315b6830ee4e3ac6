package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.health.LostReboots;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.command.ScriptEnded;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Uid;

/** What became of PrologSlurmctld and EpilogSlurmctld. */
public final class ScriptResults {
  private ScriptResults() {}

  public static Reply ended(Change change, ScriptEnded command) {
    Effect effect = change.effect(command.effectId());
    if (effect == null) {
      return Reply.ACCEPTED;
    }
    change.settle(effect.id());
    if (command.lost()) {
      LostReboots.doubtProgram(change, effect);
    }
    Job job = change.job(effect.jobId());
    if (job == null) {
      return Reply.ACCEPTED;
    }
    if (effect.kind() == EffectKind.RUN_EPILOG) {
      JobEnd.epilogRan(change, job);
    }
    boolean waits =
        effect.kind() == EffectKind.RUN_PROLOG
            && job.restartCount() == effect.restartCount()
            && JobLifecycle.isConfiguring(job);
    if (waits && command.failed() && hasNodes(change, job)) {
      failed(change, job);
    } else if (waits && JobLifecycle.isRunning(job)) {
      JobLaunch.configured(change, job);
    }
    return Reply.ACCEPTED;
  }

  private static boolean hasNodes(Change change, Job job) {
    return JobLifecycle.isRunning(job)
        || (JobLifecycle.isSuspended(job) && change.follows(JobRule.SUSPENDED_JOBS_LOSE_NOTHING));
  }

  /** A job whose prolog failed is queued again, or cancelled if it may not be. */
  private static void failed(Change change, Job prepared) {
    boolean told = change.follows(JobRule.CLIENTS_HEAR_OF_FAILED_PROLOGS);
    // a heterogeneous job starts again, or ends, as a whole
    Job leader = told && HetGroups.isComponent(prepared) ? change.job(prepared.hetJobId()) : null;
    Job job = leader != null && hasNodes(change, leader) ? leader : prepared;
    if (job.request().batch() && RequeueOption.allows(change, job)) {
      Requeueing.afterFailedProlog(change, job);
      return;
    }
    if (told) {
      ClientNotices.owe(
          change,
          job,
          EffectKind.CLIENT_MESSAGE,
          job.request().otherPort(),
          Effect.builder().text("PrologSlurmctld failed, job killed"));
    }
    Job cancelled = job.toBuilder().requesterUid(Uid.ROOT).build();
    JobEnd.end(change, cancelled, JobState.CANCELLED, EffectKind.TERMINATE_JOB);
  }
}
