package baton.controller.apply.update;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.Requeueing;
import baton.controller.command.RequeueJob;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;

/**
 * The record of an array whose remaining tasks were all cancelled by number. It stands for no task,
 * so a requeue would run the script without SLURM_ARRAY_TASK_ID.
 */
final class EmptiedArrays {
  private EmptiedArrays() {}

  /** Requeues any other record. The usual refusals come first. */
  static Reply requeue(Change change, RequeueJob command) {
    if (!isEmptied(change, command.jobId())) {
      return Requeueing.requeue(change, command);
    }
    return change.undoneIfRefused(() -> {
      Reply reply = Requeueing.requeue(change, command);
      return JobLifecycle.isPending(change.job(command.jobId()))
          ? Reply.rejected(SlurmError.ESLURM_DISABLED)
          : reply;
    });
  }

  /** True if an answer by task would be empty, and so hide the refusal. */
  static boolean isAllThatIsLeft(Change change, JobId array) {
    return isEmptied(change, array) && ArrayRecords.all(change, array).size() == 1;
  }

  private static boolean isEmptied(Change change, JobId id) {
    Job job = change.job(id);
    return job != null
        && JobArrays.isUnsplit(job)
        && JobLifecycle.isFinished(job)
        && job.arrayPendingTasks().cardinality() == 0
        && change.follows(ArrayRule.EMPTIED_ARRAYS_ARE_NOT_REQUEUED);
  }
}
