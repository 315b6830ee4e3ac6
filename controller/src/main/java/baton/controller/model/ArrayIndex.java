package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.controller.model.collection.Table;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.ArrayTask;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which records belong to which array; derived from the jobs. An array is one record until its
 * tasks start or are changed one by one: each of those gets a record and an id of its own, and the
 * record with the array's id stands for the rest. The last task left keeps the array's id.
 *
 * @param tasks the records that are one task each
 * @param counts how those records of each array stand; absent where all have ended well
 * @param unsplitTasks tasks beyond the first that records of arrays stand for: with the number of
 *     records this makes the number of jobs
 */
public record ArrayIndex(
    SortedTable<ArrayTask, JobId> tasks, Table<JobId, Counts> counts, long unsplitTasks) {
  public static final ArrayIndex EMPTY = new ArrayIndex(SortedTable.empty(), Table.empty(), 0);

  /**
   * How many tasks are in which state. Those who wait for an array ask at each change of a task.
   *
   * @param running those that run or are suspended
   * @param open those that have not ended, or whose nodes still clean up
   * @param notGood those that have not ended well, so far or for good
   */
  public record Counts(int pending, int running, int open, int notGood) {
    public static final Counts NONE = new Counts(0, 0, 0, 0);

    /** Of one record. */
    public static Counts of(Job job) {
      boolean waits = job.state() == JobState.PENDING;
      boolean runs = job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED;
      boolean open = waits || runs || JobFlag.COMPLETING.isIn(job.stateFlags());
      boolean good = job.state() == JobState.COMPLETE && job.arrayHighestExit() == 0;
      return new Counts(waits ? 1 : 0, runs ? 1 : 0, open ? 1 : 0, good ? 0 : 1);
    }

    /** Those that have ended, and not well. */
    public int failed() {
      return notGood - pending - running;
    }

    public Counts plus(Counts other) {
      return new Counts(
          pending + other.pending,
          running + other.running,
          open + other.open,
          notGood + other.notGood);
    }

    private Counts minus(Counts other) {
      return plus(new Counts(-other.pending, -other.running, -other.open, -other.notGood));
    }
  }

  /** The index of these jobs. */
  public static ArrayIndex of(Iterable<Job> jobs) {
    ArrayIndex index = EMPTY;
    for (Job job : jobs) {
      index = index.with(null, job);
    }
    return index;
  }

  /** The index once {@code next} has replaced {@code old}; null stands for no such job. */
  public ArrayIndex with(Job old, Job next) {
    ArrayTask before = key(old);
    ArrayTask after = key(next);
    long unsplit = unsplitTasks + beyondFirst(next) - beyondFirst(old);
    if (before == null && after == null) {
      return unsplit == unsplitTasks ? this : new ArrayIndex(tasks, counts, unsplit);
    }
    SortedTable<ArrayTask, JobId> byTask = tasks;
    if (after == null) {
      byTask = byTask.without(before);
    } else if (before == null) {
      byTask = byTask.with(after, next.id());
    }
    Counts was = before == null ? Counts.NONE : Counts.of(old);
    Counts is = after == null ? Counts.NONE : Counts.of(next);
    if (was.equals(is)) {
      return new ArrayIndex(byTask, counts, unsplit);
    }
    JobId array = (after == null ? before : after).array();
    Counts sum = counts(array).minus(was).plus(is);
    return new ArrayIndex(
        byTask, sum.equals(Counts.NONE) ? counts.without(array) : counts.with(array, sum), unsplit);
  }

  /** The record of one task; empty if it has none of its own. */
  public Optional<JobId> task(JobId array, long task) {
    return tasks.get(new ArrayTask(array, task));
  }

  /** The records of an array that are one task each, in the order of the tasks. */
  public List<JobId> tasksOf(JobId array) {
    return new ArrayList<>(all(array).values());
  }

  /** The same for some of its tasks. Costs no more than the span that they cover. */
  public List<JobId> tasksOf(JobId array, BitSet wanted) {
    return span(array, wanted).entries().stream()
        .filter(entry -> wanted.get((int) entry.getKey().task()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Those of some tasks that have no record of their own. */
  public BitSet withoutRecords(JobId array, BitSet wanted) {
    BitSet left = (BitSet) wanted.clone();
    span(array, wanted).keys().forEach(key -> left.clear((int) key.task()));
    return left;
  }

  private SortedTable<ArrayTask, JobId> span(JobId array, BitSet wanted) {
    ArrayTask first = new ArrayTask(array, Math.max(0, wanted.nextSetBit(0)));
    return tasks.range(first, new ArrayTask(array, wanted.length()));
  }

  /** How many records of an array are one task each. */
  public int size(JobId array) {
    return all(array).size();
  }

  /** True if an array has records beside the one with its own id. */
  public boolean hasOthers(JobId array) {
    int seen = 0;
    for (JobId id : all(array).values()) {
      if (!id.equals(array)) {
        return true;
      }
      if (++seen > 1) {
        break;
      }
    }
    return false;
  }

  /** How many tasks of an array run or are suspended. */
  public int running(JobId array) {
    return counts(array).running();
  }

  /** How the records of an array stand that are one task each. */
  public Counts counts(JobId array) {
    return counts.get(array).orElse(Counts.NONE);
  }

  /** The record of the lowest task that has one. */
  public Optional<JobId> first(JobId array) {
    return all(array).firstKey().map(tasks::require);
  }

  private SortedTable<ArrayTask, JobId> all(JobId array) {
    return tasks.range(new ArrayTask(array, 0), new ArrayTask(array, NoVal.NO_VAL));
  }

  private static ArrayTask key(Job job) {
    return job == null || job.arrayTaskId() == NoVal.NO_VAL
        ? null
        : new ArrayTask(job.arrayJobId(), job.arrayTaskId());
  }

  private static long beyondFirst(Job job) {
    return job == null || job.arrayPendingTasks() == null
        ? 0
        : Math.max(0, job.arrayPendingTasks().cardinality() - 1);
  }
}
