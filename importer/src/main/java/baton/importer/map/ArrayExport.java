package baton.importer.map;

import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.state.SavedArray;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** What became of arrays: slurmctld keeps it in the record with the array's own id. Immutable. */
final class ArrayExport {
  /** Tasks with records of their own: those that hold nodes, and how the others ended. */
  private record Tally(long running, long ended, long lowestExit, long highestExit) {
    static final Tally NONE = new Tally(0, 0, 0, 0);

    Tally with(Job task) {
      if (JobLifecycle.isActive(task)) {
        return new Tally(running + 1, ended, lowestExit, highestExit);
      }
      return JobLifecycle.isFinished(task) ? with(1, endOf(task), endOf(task)) : this;
    }

    Tally with(long tasks, long lowest, long highest) {
      boolean first = ended == 0;
      return new Tally(
          running,
          ended + tasks,
          first ? lowest : Math.min(lowest, lowestExit),
          first ? highest : Math.max(highest, highestExit));
    }

    private static long endOf(Job task) {
      return JobArrays.endStatus(task);
    }
  }

  private final Map<JobId, Tally> tallies = new HashMap<>();

  /**
   * @param failures is told which tasks could not be counted
   */
  ArrayExport(Collection<Job> jobs, Failures failures) {
    failures.each(
        "is not counted in its array",
        jobs,
        Job::id,
        job -> {
          if (JobArrays.isPart(job)) {
            tallies.merge(job.arrayJobId(), Tally.NONE.with(job), (tally, one) -> tally.with(job));
          }
        });
  }

  /**
   * What a record says of its array.
   *
   * @param was as it was saved; the defaults for a record that was not
   */
  SavedArray of(Job now, SavedArray was) {
    if (!JobArrays.isPart(now) || !JobArrays.isHead(now)) {
      return was;
    }
    Tally tally = tallies.getOrDefault(now.arrayJobId(), Tally.NONE);
    if (now.arrayForgottenTasks() > 0) {
      tally = tally.with(now.arrayForgottenTasks(), now.arrayLowestExit(), now.arrayHighestExit());
    }
    SavedArray.Builder saved =
        was.toBuilder().maxRunTasks(now.arrayThrottle()).totalRunTasks(tally.running());
    if (tally.ended() != was.totalCompletedTasks()) {
      saved
          .totalCompletedTasks(tally.ended())
          .minExitCode(tally.lowestExit())
          .maxExitCode(tally.highestExit());
    }
    BitString pending = now.arrayPendingTasks();
    if (pending == null) {
      saved.bitCount(0).taskIds(null);
    } else if (!pending.equals(ArrayFacts.pendingTasks(was, NoVal.NO_VAL))) {
      saved.bitCount(pending.size()).taskIds(pending.toHex());
    }
    return saved.build();
  }
}
