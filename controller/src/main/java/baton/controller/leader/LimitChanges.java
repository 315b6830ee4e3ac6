package baton.controller.leader;

import baton.controller.apply.change.Delta;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the changes after which a plan may allow more than the limits do: other limits, or more
 * time for a running job. One thread tells of changes; any thread may ask.
 */
final class LimitChanges {
  private final AtomicLong count = new AtomicLong();
  private ClusterState seen = ClusterState.builder().build();

  long count() {
    return count.get();
  }

  void loaded(ClusterState state) {
    seen = state;
    count.incrementAndGet();
  }

  /** Returns whether these changes count. */
  boolean changed(ClusterState state, List<Delta> deltas) {
    boolean counts =
        !state.facts().remoteLicenses().equals(seen.facts().remoteLicenses())
            || deltas.stream().anyMatch(delta -> changesLimits(state, delta));
    if (counts) {
      count.incrementAndGet();
    }
    seen = state;
    return counts;
  }

  private boolean changesLimits(ClusterState state, Delta delta) {
    return delta.accounting()
        || delta.config()
        || !delta.partitions().isEmpty()
        || delta.jobs().stream().anyMatch(id -> runsLonger(state, id));
  }

  private boolean runsLonger(ClusterState state, JobId id) {
    Job before = seen.jobs().get(id).filter(JobLifecycle::isRunning).orElse(null);
    return before != null
        && state
            .jobs()
            .get(id)
            .filter(now -> now.timeLimitMinutes() > before.timeLimitMinutes())
            .isPresent();
  }
}
