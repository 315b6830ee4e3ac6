package baton.importer.map;

import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.state.SavedArray;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * What belongs to an array as a whole. slurmctld keeps it in one record of the array; in the model
 * each record knows the throttle, and the first one what became of tasks that are forgotten. Filled
 * with all records, then asked for each. For one thread.
 */
final class ArrayFacts {
  /** The highest MaxArraySize that slurmctld takes. */
  private static final long MOST_TASKS = 4_000_001;

  private final Map<JobId, SavedArray> arrays = new HashMap<>();
  private final Map<JobId, Integer> ended = new HashMap<>();
  private final Map<JobId, NavigableSet<JobId>> records = new HashMap<>();

  /**
   * The tasks that a record stands for beside itself; null for none.
   *
   * @throws Unmappable if the mask is none
   */
  static BitString pendingTasks(SavedArray saved, long arrayTaskId) {
    boolean unsplit =
        saved.bitCount() != NoVal.NO_VAL && saved.bitCount() != 0 && arrayTaskId == NoVal.NO_VAL;
    if (!unsplit) {
      return null;
    }
    String mask = Objects.requireNonNullElse(saved.taskIds(), "");
    if (mask.isEmpty() && saved.bitCount() <= MOST_TASKS) {
      // all that waited were cancelled; jobs that depend on the array still need the record
      return BitString.of((int) saved.bitCount(), new BitSet());
    }
    try {
      return BitString.parseHex(Math.toIntExact(saved.bitCount()), mask);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new Unmappable("has an unreadable list of array tasks: " + e.getMessage());
    }
  }

  /** Takes notice of a record. */
  void note(Job job, SavedArray saved) {
    if (!JobArrays.isPart(job)) {
      return;
    }
    records.computeIfAbsent(job.arrayJobId(), array -> new TreeSet<>()).add(job.id());
    if (saved.bitCount() != NoVal.NO_VAL) {
      arrays.put(job.arrayJobId(), saved);
    }
    if (JobLifecycle.isFinished(job)) {
      ended.merge(job.arrayJobId(), 1, Integer::sum);
    }
  }

  /** The record with what its array has in common, once all records are known. */
  Job complete(Job job) {
    SavedArray array = JobArrays.isPart(job) ? arrays.get(job.arrayJobId()) : null;
    if (array == null) {
      return job;
    }
    Job.Builder next = job.toBuilder().arrayThrottle(array.maxRunTasks()).listedAs(place(job));
    long forgotten = array.totalCompletedTasks() - ended.getOrDefault(job.arrayJobId(), 0);
    if (JobArrays.isHead(job) && forgotten > 0) {
      next.arrayForgottenTasks(forgotten)
          .arrayLowestExit(array.minExitCode())
          .arrayHighestExit(array.maxExitCode());
    }
    return next.build();
  }

  /**
   * Where slurmctld lists a record. Each task that left the array's record took its place and sent
   * it to the end, so the records are rotated by one. Positions in the file would say the same, but
   * shift with every purge, and a takeover sends each changed job again.
   */
  private JobId place(Job job) {
    NavigableSet<JobId> ids = records.get(job.arrayJobId());
    if (ids.size() < 2) {
      return job.listedAs();
    }
    return Objects.requireNonNullElse(ids.lower(job.id()), ids.last());
  }
}
