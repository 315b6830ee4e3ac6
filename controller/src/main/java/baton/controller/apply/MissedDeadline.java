package baton.controller.apply;

import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import java.time.Instant;

/** When the timer fails a pending job for its --deadline. */
final class MissedDeadline {
  private MissedDeadline() {}

  static boolean isDue(ClusterState state, Job job, Instant now) {
    boolean waits =
        JobLifecycle.isCompleting(job) && JobRule.DEADLINES_AWAIT_THE_CLEANUP.holdsIn(state);
    return !waits
        && StartDeadline.isMissed(job, now)
        && (StartDeadline.hasPassed(job, now) || isChecked(state, job, now));
  }

  /** Before 23.11 only the schedulers check, so a job that they skip may still be shortened. */
  private static boolean isChecked(ClusterState state, Job job, Instant now) {
    if (job.priority() != 0 && job.eligibleTime() != null && !job.eligibleTime().isAfter(now)) {
      return true;
    }
    return JobRule.DEADLINES_HOLD_BEFORE_ELIGIBILITY.holdsIn(state)
        && (Behaviour.DEADLINES_ARE_CHECKED_PERIODICALLY.in(EmulatedRelease.of(state.config()))
            || isLetInByReservation(state, job, now));
  }

  /** The scheduler may see a reservation begin before its jobs have been made eligible. */
  private static boolean isLetInByReservation(ClusterState state, Job job, Instant now) {
    Instant begin = job.request().beginTime();
    return job.priority() != 0
        && job.request().reservation() != null
        && job.dependencySatisfied()
        && (begin == null || !begin.isAfter(now))
        && Reservations.areUsable(state.reservations(), job.request(), now);
  }
}
