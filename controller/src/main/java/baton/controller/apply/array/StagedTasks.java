package baton.controller.apply.array;

import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobTransition;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.List;

/**
 * The next tasks of an array with {@code --bb} have their own records and job ids while they wait.
 * slurmctld makes these to stage data, even if it has no burst buffer plugin.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c.
 */
public final class StagedTasks {
  /** The default of bb_array_stage_cnt. */
  private static final int PENDING_RECORDS = 10;

  private StagedTasks() {}

  /** Splits tasks off the arrays in which this command changed a job's state. */
  public static void update(Change change) {
    if (!change.follows(ArrayRule.BURST_BUFFERS_SPLIT_ARRAYS)) {
      return;
    }
    List<JobId> arrays =
        change.transitions().stream()
            .map(JobTransition::to)
            .filter(job -> job.request().burstBuffer() != null && JobArrays.isPart(job))
            .map(Job::arrayJobId)
            .distinct()
            .toList();
    // With a plugin the array waits for a handback, and only slurmctld can prepare its tasks.
    if (!arrays.isEmpty() && !Settings.HAS_BURST_BUFFER.in(change.config())) {
      change.each("splitting the array", arrays, id -> id, id -> split(change, change.job(id)));
    }
  }

  private static void split(Change change, Job head) {
    if (head == null || !JobArrays.isUnsplit(head) || !JobLifecycle.isPending(head)) {
      return;
    }
    int missing = PENDING_RECORDS - change.state().arrays().counts(head.id()).pending();
    if (missing > 0) {
      BitSet next = new BitSet();
      head.arrayPendingTasks().toBitSet().stream().limit(missing).forEach(next::set);
      ArraySplit.split(change, head, next);
    }
  }
}
