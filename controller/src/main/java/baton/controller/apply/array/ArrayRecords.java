package baton.controller.apply.array;

import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/** The records that a job id, or tasks of it, mean while a command is applied. */
public final class ArrayRecords {
  private ArrayRecords() {}

  /** True if the id is that of an array, whatever is left of it. */
  public static boolean isArray(Change change, JobId id) {
    Job job = change.job(id);
    return job == null ? change.arrays().size(id) > 0 : JobArrays.isHead(job);
  }

  /** All records of an array: its first one, then the others, the latest first. */
  public static List<JobId> all(Change change, JobId array) {
    List<Job> others = new ArrayList<>();
    for (JobId id : change.arrays().tasksOf(array)) {
      if (!id.equals(array)) {
        others.add(change.job(id));
      }
    }
    others.sort(Comparator.comparing(JobSubsets::place).reversed());
    List<JobId> all = new ArrayList<>();
    if (change.job(array) != null) {
      all.add(array);
    }
    others.forEach(job -> all.add(job.id()));
    return all;
  }

  /** The first of {@link #all}. */
  public static Job first(Change change, JobId array) {
    Job head = change.job(array);
    return head == null ? change.job(all(change, array).get(0)) : head;
  }

  /** The tasks asked for; null if the text names none. */
  public static BitSet tasks(Change change, String text) {
    BitSet tasks = JobArrays.tasks(text, change.config().maxArraySize());
    return tasks == null || tasks.isEmpty() ? null : tasks;
  }

  /** The tasks that the array's first record stands for. */
  public static BitSet unsplit(Change change, JobId array) {
    Job head = change.job(array);
    return head == null || !JobArrays.isUnsplit(head)
        ? new BitSet()
        : head.arrayPendingTasks().toBitSet();
  }

  /** Those of these tasks that the array does not have. */
  public static BitSet unknown(Change change, JobId array, BitSet tasks) {
    BitSet unknown = (BitSet) tasks.clone();
    unknown.andNot(unsplit(change, array));
    return change.arrays().withoutRecords(array, unknown);
  }

  /** The record of a known task: its own, or the one that stands for it. */
  public static JobId record(Change change, JobId array, int task) {
    return change.arrays().task(array, task).orElse(array);
  }
}
