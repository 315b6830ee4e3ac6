package baton.controller.web.jobs;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rules.access.McsPrivacy;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The jobs of one state, sorted and filtered on demand. Viewers who may see the same jobs share the
 * work. Thread-safe.
 */
final class QueueSnapshot {
  private static final int MOST_SELECTIONS = 64;

  /** Many times what sorting costs, so that a changing queue takes a small share of one core. */
  private static final Duration LIFE_PER_JOB = Duration.ofNanos(20_000);

  private static final Duration LONGEST_LIFE = Duration.ofSeconds(2);

  /** Everything that decides which jobs a viewer sees. The ids are null where they do not. */
  private record Audience(boolean operator, Uid uid, Gid gid, Set<String> groups) {}

  private record Question(Audience audience, JobFilter filter, JobOrder order) {}

  private final ClusterState state;
  private final long madeNanos;
  private final long mostBytes;
  private final Map<JobOrder, List<Job>> sorted = new HashMap<>();

  /** The least recently used comes first. */
  private final Map<Question, Selection> selections =
      new LinkedHashMap<>(MOST_SELECTIONS, 0.75f, true);

  /**
   * @param mostBytes for the selections that it keeps; the newest stays in any case
   */
  QueueSnapshot(ClusterState state, long madeNanos, long mostBytes) {
    this.mostBytes = mostBytes;
    this.state = state;
    this.madeNanos = madeNanos;
  }

  ClusterState state() {
    return state;
  }

  /** Jobs may be a moment old. The rules about who sees them may not. */
  @SuppressWarnings("ReferenceEquality") // an unchanged part of the state is the same object
  boolean serves(ClusterState current, long nowNanos) {
    long lifeNanos = Math.min(LONGEST_LIFE.toNanos(), LIFE_PER_JOB.toNanos() * state.jobs().size());
    return state.config() == current.config()
        && state.partitions() == current.partitions()
        && state.accounting() == current.accounting()
        && (!isBehind(current) || nowNanos - madeNanos < lifeNanos);
  }

  @SuppressWarnings("ReferenceEquality")
  boolean isBehind(ClusterState current) {
    return state.jobs() != current.jobs();
  }

  synchronized Selection select(Requester requester, JobFilter filter, JobOrder order) {
    Visibility visibility = new Visibility(state, requester);
    Audience audience =
        visibility.jobsArePersonal() || McsPrivacy.applies(state.config())
            ? new Audience(
                requester.operator(), requester.uid(), requester.gid(), requester.groups())
            : new Audience(requester.operator(), null, null, Set.of());
    boolean named = !filter.partitions().isEmpty() || !filter.array().isEmpty();
    Predicate<Job> visible = job -> visibility.shows(job, named);
    long now = requester.now().getEpochSecond();
    Selection selection =
        selections.computeIfAbsent(
            new Question(audience, filter, order),
            any -> new Selection(jobs(order, now), visible, filter));
    while (selections.size() > MOST_SELECTIONS || (selections.size() > 1 && weight() > mostBytes)) {
      selections.remove(selections.keySet().iterator().next());
    }
    return selection;
  }

  private long weight() {
    return selections.values().stream().mapToLong(Selection::weight).sum();
  }

  private List<Job> jobs(JobOrder order, long now) {
    return sorted.computeIfAbsent(order, any -> order.sorted(state.jobs().values(), now));
  }
}
