package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.submission.HetJobs;
import baton.controller.command.JobChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.Function;

/** SchedulerParameters=whole_hetjob: a signal, hold or release of one component reaches all. */
final class WholeHetJob {
  private WholeHetJob() {}

  /** The signal for the leader, if the option applies; otherwise the same signal. */
  static SignalJob widened(Change change, SignalJob command) {
    boolean isForJob = command.stepId() == NoVal.NO_VAL && command.arrayTasks() == null;
    Job leader = isForJob ? leader(change, command.jobId()) : null;
    return leader == null ? command : command.toBuilder().jobId(leader.id()).build();
  }

  /** Updates one record. If that holds or releases it, the other components follow. */
  static Reply update(Change change, UpdateJob command) {
    Job before = change.job(command.jobId());
    Reply reply = JobUpdates.update(change, command);
    Job leader = leader(change, command.jobId());
    if (leader == null || isHeld(before) == isHeld(change.job(before.id()))) {
      return reply;
    }
    JobChanges hold =
        JobChanges.builder()
            .priority(command.changes().priority())
            .hold(command.changes().hold())
            .build();
    for (Job other : HetGroups.of(change.state(), leader)) {
      if (isHeld(other) == isHeld(before)) {
        // a refusal leaves that component as it is: its owner cannot lift an administrator's hold
        JobUpdates.update(change, command.toBuilder().jobId(other.id()).changes(hold).build());
      }
    }
    return reply;
  }

  /**
   * The last component's answer is the reply, but its refusal does not undo the others' updates.
   */
  static Reply updateAll(Change change, JobId leader, Function<JobId, Reply> one) {
    List<Job> before = HetGroups.of(change.state(), change.job(leader));
    Reply last = HetJobs.all(change, leader, one);
    return last instanceof Reply.Rejected refused
            && change.follows(JobUpdateRule.RECORDS_ARE_UPDATED_SEPARATELY)
            && before.stream().anyMatch(job -> job.version() != change.job(job.id()).version())
        ? new Reply.Accepted(refused.error())
        : last;
  }

  private static boolean isHeld(Job job) {
    return job.priority() == 0;
  }

  /** Null unless the option is set and the job is a component. */
  private static Job leader(Change change, JobId id) {
    boolean isSet =
        SchedulerParameters.WHOLE_HETJOB.in(change.config())
            || SchedulerParameters.WHOLE_PACK.in(change.config());
    Job job = isSet && change.follows(HetJobRule.WHOLE_HETJOB_IS_HONOURED) ? change.job(id) : null;
    return job != null && HetGroups.isComponent(job) ? change.job(job.hetJobId()) : null;
  }
}
