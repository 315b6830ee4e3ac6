package baton.controller.rules.reservation.trial;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * When slurmctld looks for room for a reservation, if it takes what is free soonest whatever the
 * reservation's start: now, and then as jobs end.
 *
 * <p>Source of the behaviour: 24.11 src/plugins/select/cons_tres/job_test.c.
 */
public final class TrialMoments {
  private static final long FIRST_WINDOW_SECONDS = 30;

  private TrialMoments() {}

  /**
   * The moments in order; none if the release looks only at the start. Ends count together within a
   * window that doubles, so there are few moments however many jobs run.
   */
  public static List<Instant> on(ClusterState state, List<NodeName> nodes) {
    if (!Behaviour.RESERVATIONS_TAKE_THE_SOONEST_ROOM.in(EmulatedRelease.of(state.config()))) {
      return List.of();
    }
    NavigableSet<Instant> ends = new TreeSet<>();
    for (NodeName name : nodes) {
      state.holdingsOn(name).forEach(holding -> ends.add(end(state, holding.jobId())));
    }
    ends.remove(Instant.MAX);
    // Even a job that is past its limit has not ended at the first moment.
    List<Instant> moments = new ArrayList<>(List.of(Instant.MIN));
    for (long window = FIRST_WINDOW_SECONDS; !ends.isEmpty(); window *= 2) {
      Instant last = ends.floor(ends.first().plusSeconds(FIRST_WINDOW_SECONDS + window));
      if (last.isAfter(moments.getLast())) {
        moments.add(last);
      }
      if (last.equals(ends.last())) {
        break;
      }
    }
    return Collections.unmodifiableList(moments);
  }

  /** True if the job's time is up at that moment. */
  public static boolean hasEnded(ClusterState state, JobId id, Instant moment) {
    return !end(state, id).isAfter(moment);
  }

  private static Instant end(ClusterState state, JobId id) {
    return state.jobs().get(id).map(Job::endTime).orElse(Instant.MAX);
  }
}
