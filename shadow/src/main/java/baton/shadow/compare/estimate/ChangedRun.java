package baton.shadow.compare.estimate;

import baton.controller.lifecycle.job.JobLifecycle;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.List;

/** Does to a job that runs in the replay what people have done to the real one since its start. */
public final class ChangedRun {
  /** How long Slurm takes a job without a time limit to run. */
  private static final Duration UNLIMITED = Duration.ofDays(365);

  private ChangedRun() {}

  /** The replay's job, extended, suspended, resumed or shrunk as the real one is. */
  public static Job of(Job own, Job real) {
    if (!JobLifecycle.isRunning(real) && !JobLifecycle.isSuspended(real)) {
      return own.state() == JobState.RUNNING
          ? own
          : own.toBuilder().state(JobState.RUNNING).build();
    }
    Job.Builder next = own.toBuilder().state(real.state());
    long minutes = real.timeLimitMinutes();
    // with --time-min each scheduler chooses its own limit
    boolean isChosen =
        real.request().timeMinMinutes() != 0 && real.request().timeMinMinutes() != NoVal.NO_VAL;
    if (minutes != own.timeLimitMinutes()
        && minutes != NoVal.NO_VAL
        && !isChosen
        && own.startTime() != null) {
      Duration limit = minutes == NoVal.INFINITE ? UNLIMITED : Duration.ofMinutes(minutes);
      next.timeLimitMinutes(minutes).endTime(own.startTime().plus(limit));
    }
    if (real.resizeTime() != null && !real.allocation().isEmpty()) {
      Allocation held = own.allocation().get(0);
      int nodes = Math.min(held.nodes().size(), real.allocation().get(0).nodes().size());
      next.allocation(List.of(held.toBuilder().nodes(held.nodes().subList(0, nodes)).build()));
    }
    return next.build();
  }
}
