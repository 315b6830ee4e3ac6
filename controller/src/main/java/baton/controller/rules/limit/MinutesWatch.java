package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.Instants;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Knows when the next running job will have used up what limits on minutes leave it, so that no
 * second costs a look at what each job has. For the one thread that looks at the time.
 */
public final class MinutesWatch {
  /** A job as it was looked at, and when it will have used up what each job has. */
  private record Known(Job job, Instant end) {}

  private ClusterState seen = ClusterState.empty();
  private SpentLimits limits;
  private Map<JobId, Known> running = Map.of();

  /** When the first of them will have; the first moment of all if one has. */
  private Instant next = Instant.MAX;

  /** True if there is a job that has used up what it had. */
  @SuppressWarnings("ReferenceEquality") // a table that nobody changed is the same one
  public boolean areSpent(ClusterState state, Instant now) {
    boolean sameLimits =
        state.config() == seen.config()
            && state.accounting() == seen.accounting()
            && state.partitions() == seen.partitions();
    boolean sameUsage = sameLimits && state.usages() == seen.usages();
    if (!sameUsage) {
      limits = SpentLimits.of(state, now).orElse(null);
    }
    if (!sameUsage || state.jobs() != seen.jobs()) {
      next = limits == null ? Instant.MAX : next(state, sameLimits ? running : Map.of());
    }
    seen = state;
    return !next.isAfter(now);
  }

  @SuppressWarnings("ReferenceEquality") // another reference is a change
  private Instant next(ClusterState state, Map<JobId, Known> before) {
    Instant first = Instant.MAX;
    Map<JobId, Known> found = new HashMap<>();
    for (Job job : state.index().subsets().timed().values()) {
      if (SpentLimits.applyTo(state, job)) {
        Known known = before.get(job.id());
        if (known == null || known.job() != job) {
          known = new Known(job, limits.ownEnd(job));
        }
        found.put(job.id(), known);
        Instant end = limits.areSpentByAll(job) ? Instant.MIN : known.end();
        first = Instants.earlier(first, end);
      }
    }
    running = found;
    return first;
  }
}
