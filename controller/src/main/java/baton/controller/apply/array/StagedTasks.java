package baton.controller.apply.array;

import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobTransition;
import baton.controller.model.Job;
import baton.controller.model.StateIndex;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The next tasks of an array with {@code --bb} or {@code aftercorr} have their own records and job
 * ids while they wait. slurmctld makes these to stage data, even if it has no burst buffer plugin,
 * and to judge each task's dependency.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c.
 */
public final class StagedTasks {
  /** The default of bb_array_stage_cnt and correspond_after_task_cnt. */
  private static final int PENDING_RECORDS = 10;

  private StagedTasks() {}

  /**
   * Splits tasks off the arrays in which this command changed a job's state.
   *
   * @param judge brings a job's own dependency up to date
   */
  public static void update(Change change, Consumer<Job> judge) {
    List<JobId> arrays =
        change.transitions().stream()
            .map(JobTransition::to)
            .filter(JobArrays::isPart)
            .map(Job::arrayJobId)
            .distinct()
            .filter(id -> needsRecords(change, change.job(id)))
            .toList();
    change.each(
        "splitting the array",
        arrays,
        id -> id,
        id -> {
          judgeSingleton(change.job(id), judge);
          if (needsRecords(change, change.job(id))) {
            split(change, change.job(id));
          }
        });
  }

  /** Tasks that copied a singleton which is already met would wait for their own array. */
  private static void judgeSingleton(Job head, Consumer<Job> judge) {
    String open = StateIndex.openDependency(head);
    if (open != null && open.contains(DependencyTerm.Kind.SINGLETON.word())) {
      judge.accept(head);
    }
  }

  private static boolean needsRecords(Change change, Job head) {
    return head != null
        && JobArrays.isUnsplit(head)
        && JobLifecycle.isPending(head)
        && (isStaged(change, head) || awaitsCorrespondingTasks(change, head));
  }

  /** With a plugin the array waits for a handback, and only slurmctld can prepare its tasks. */
  private static boolean isStaged(Change change, Job head) {
    return head.request().burstBuffer() != null
        && change.follows(ArrayRule.BURST_BUFFERS_SPLIT_ARRAYS)
        && !Settings.HAS_BURST_BUFFER.in(change.config());
  }

  private static boolean awaitsCorrespondingTasks(Change change, Job head) {
    String open = StateIndex.openDependency(head);
    return open != null
        && open.contains(DependencyTerm.Kind.AFTER_CORRESPONDING.word())
        && change.follows(ArrayRule.CORRESPONDING_TASKS_WAIT_IN_RECORDS)
        && !(head.request().burstBuffer() != null && Settings.HAS_BURST_BUFFER.in(change.config()));
  }

  private static void split(Change change, Job head) {
    int missing = PENDING_RECORDS - change.state().arrays().counts(head.id()).pending();
    if (missing > 0) {
      BitSet next = new BitSet();
      head.arrayPendingTasks().toBitSet().stream().limit(missing).forEach(next::set);
      ArraySplit.split(change, head, next);
    }
  }
}
