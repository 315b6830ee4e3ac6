package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import java.util.Comparator;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Which record stands for an array where only one can be shown: one of the earliest {@link Phase},
 * and of those the record of several tasks, or else the lowest task.
 */
public final class ArrayLead {
  /** The task number of a record that is not one task's. */
  public static final long SEVERAL_TASKS = -1;

  /** The least record stands for the array. */
  public static final Comparator<Job> ORDER =
      order(ArrayLead::phase, job -> JobArrays.isTask(job) ? job.arrayTaskId() : SEVERAL_TASKS);

  /** So an array has ended only if all its tasks have, and has completed only if all did. */
  public enum Phase {
    RUNNING,
    SUSPENDED,
    PENDING,
    COMPLETING,
    UNSUCCESSFUL,
    COMPLETED
  }

  private ArrayLead() {}

  /** {@link #ORDER} for what is kept of records in another form. */
  public static <T> Comparator<T> order(Function<T, Phase> phase, ToLongFunction<T> task) {
    return Comparator.comparing(phase).thenComparingLong(task);
  }

  private static Phase phase(Job job) {
    if (JobLifecycle.isActive(job)) {
      return JobLifecycle.isSuspended(job) ? Phase.SUSPENDED : Phase.RUNNING;
    }
    if (JobLifecycle.isCompleting(job)) {
      return Phase.COMPLETING;
    }
    if (JobLifecycle.isPending(job)) {
      return Phase.PENDING;
    }
    return job.state() == JobState.COMPLETE ? Phase.COMPLETED : Phase.UNSUCCESSFUL;
  }
}
