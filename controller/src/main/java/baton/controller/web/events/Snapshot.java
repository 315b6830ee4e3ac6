package baton.controller.web.events;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobSelector;
import baton.protocol.type.JobId;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What one watcher gets first: the records of one state, made as its client reads them. */
final class Snapshot {
  /** Each watcher has its own copy, for minutes if it reads slowly. */
  private static final int MOST_COPIED_TASKS = 1_000;

  private final ClusterState state;
  private final EventFilter filter;
  private final Sight sight;
  private final Set<JobId> named;
  private final Set<JobSelector> unknown;
  private final Iterator<ShownJob> ended;
  private final Iterator<Job> jobs;
  private final Iterator<NodeName> nodes;

  Snapshot(ClusterState state, Collection<ShownJob> forgotten, EventFilter filter, Sight sight) {
    this.state = state;
    this.filter = filter;
    this.sight = sight;
    this.unknown = new LinkedHashSet<>(filter.selectors());
    this.named = filter.selectors().stream().map(JobSelector::job).collect(Collectors.toSet());
    Collection<Job> live = namesFew() ? candidates() : state.jobs().values();
    this.jobs = filter.wantsJobs() ? live.iterator() : Collections.emptyIterator();
    this.ended =
        filter.wantsJobs() && filter.wantsEnded()
            ? forgotten.iterator()
            : Collections.emptyIterator();
    this.nodes =
        filter.wantsNodes() ? state.order().names().iterator() : Collections.emptyIterator();
    for (JobSelector selector : filter.selectors()) {
      selector.candidates(state).stream()
          .takeWhile(any -> unknown.contains(selector))
          .forEach(job -> found(ShownJob.of(job)));
    }
    for (Iterator<ShownJob> old = forgotten.iterator(); !unknown.isEmpty() && old.hasNext(); ) {
      found(old.next());
    }
  }

  private boolean namesFew() {
    return filter.hasIds()
        && filter.selectors().stream()
                .filter(selector -> selector.task() == null)
                .mapToLong(selector -> state.arrays().size(selector.job()))
                .sum()
            <= MOST_COPIED_TASKS;
  }

  /** False for the records that no id can select, without making their events. */
  private boolean mayBeNamed(Job job) {
    return named.isEmpty()
        || named.contains(job.id())
        || named.contains(job.arrayJobId())
        || named.contains(job.hetJobId());
  }

  private Collection<Job> candidates() {
    Map<JobId, Job> records = new TreeMap<>();
    for (JobSelector selector : filter.selectors()) {
      selector.candidates(state).forEach(job -> records.put(job.id(), job));
    }
    return records.values();
  }

  private void found(ShownJob job) {
    List<JobSelector> selectors = filter.selecting(job.event());
    if (!selectors.isEmpty() && sight.shows(job, true)) {
      selectors.forEach(unknown::remove);
    }
  }

  /** The ids that name no job that the viewer may see. */
  List<String> unknown() {
    return unknown.stream().map(JobSelector::toString).toList();
  }

  boolean hasNext() {
    return ended.hasNext() || jobs.hasNext() || nodes.hasNext();
  }

  /** The event of the next record; empty if the watcher does not get that one. */
  Optional<byte[]> next() {
    if (ended.hasNext()) {
      return Optional.of(ended.next()).filter(job -> !isReused(job.event())).flatMap(this::frame);
    }
    if (jobs.hasNext()) {
      return Optional.of(jobs.next())
          .filter(job -> mayBeNamed(job) && filter.mayMatch(job))
          .map(ShownJob::of)
          .flatMap(this::frame);
    }
    return Optional.of(nodes.next())
        .filter(name -> sight.shows(name, filter))
        .flatMap(name -> NodeEvents.of(state, name))
        .filter(node -> filter.hasState(node.state(), node.flags()))
        .map(node -> Frames.of("node", node));
  }

  /** After job ids have wrapped, or while a restart applies the log again. */
  private boolean isReused(JobEvent old) {
    return old.jobId() != null && state.jobs().contains(JobId.of(old.jobId()));
  }

  private Optional<byte[]> frame(ShownJob job) {
    return filter.matches(job.event(), false) && sight.shows(job, filter.reachesHiddenPartitions())
        ? Optional.of(Frames.of("job", job.event()))
        : Optional.empty();
  }
}
