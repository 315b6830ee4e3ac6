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
        && (job.eligibleTime() != null
            || !job.request().deadline().isAfter(now)
            || isJudgedBeforeEligible(state, job, now));
  }

  private static boolean isJudgedBeforeEligible(ClusterState state, Job job, Instant now) {
    return JobRule.DEADLINES_HOLD_BEFORE_RESERVATIONS.holdsIn(state)
        && (Behaviour.DEADLINES_ARE_CHECKED_PERIODICALLY.in(EmulatedRelease.of(state.config()))
            || Reservations.haveBegun(state.reservations(), job.request(), now));
  }
}
