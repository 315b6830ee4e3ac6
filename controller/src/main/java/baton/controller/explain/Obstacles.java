package baton.controller.explain;

import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.jobcomp.ReasonText;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * All that keeps one job record waiting. The scheduler gives a job a turn for each of its
 * partitions and QOS, and one turn that succeeds is enough.
 *
 * @param ready a partition in which nothing holds it; null for none
 */
record Obstacles(
    List<Condition> conditions,
    Outlook outlook,
    List<Explanation.Place> places,
    PartitionName ready) {

  static Obstacles of(Inquiry inquiry, Job job) {
    List<Condition> own = new OwnConditions(inquiry, job).all();
    LimitConditions limits = new LimitConditions(inquiry);
    QueuePlaces queue = new QueuePlaces(inquiry, job);
    Map<PartitionName, Set<Condition>> byPartition = new LinkedHashMap<>();
    Set<Explanation.Place> places = new LinkedHashSet<>();
    List<JobQueue.Entry> turns = turns(inquiry, job);
    Outlook best = turns.isEmpty() ? Outlook.YES : Outlook.NEVER;
    PartitionName ready = null;
    for (JobQueue.Entry turn : turns) {
      List<Condition> found = inTurn(inquiry, limits, turn);
      best = best.or(worst(found));
      // what it prefers, and a reservation that draws it in, are only further chances
      if (turn.prefers()
          || !Objects.equals(turn.job().request().reservation(), job.request().reservation())) {
        continue;
      }
      if (Eligibility.isWaiting(job)
          && !HetGroups.isFollower(job)
          && worst(own).and(worst(found)) == Outlook.YES
          && Eligibility.reason(inquiry.state.config(), job, inquiry.now) == null) {
        QueuePlaces.Standing standing = queue.in(turn.name());
        // to be first means nothing while a limit holds it
        boolean isLimited = found.stream().anyMatch(one -> one.limit() != null);
        Optional.ofNullable(standing.place())
            .filter(place -> !isLimited || place.position() > 1)
            .ifPresent(places::add);
        Optional.ofNullable(standing.behind()).ifPresent(found::add);
      }
      if (ready == null && own.isEmpty() && found.isEmpty()) {
        ready = turn.name();
      }
      byPartition.computeIfAbsent(turn.name(), name -> new LinkedHashSet<>()).addAll(found);
    }
    Set<Condition> all = new LinkedHashSet<>(own);
    byPartition.forEach((name, found) ->
        found.forEach(one ->
            all.add(
                byPartition.values().stream().allMatch(other -> other.contains(one))
                    ? one
                    : one.in(name.value()))));
    return new Obstacles(List.copyOf(all), worst(own).and(best), List.copyOf(places), ready);
  }

  /** The outlook of {@link #of}, without the cost of places in the queue. */
  static Outlook outlookOf(Inquiry inquiry, Job job) {
    LimitConditions limits = new LimitConditions(inquiry);
    Outlook best =
        turns(inquiry, job).stream()
            .map(turn -> worst(inTurn(inquiry, limits, turn)))
            .reduce(Outlook::or)
            .orElse(Outlook.YES);
    return worst(new OwnConditions(inquiry, job).all()).and(best);
  }

  /** A component has one turn in the queue, but may start in any of its partitions. */
  private static List<JobQueue.Entry> turns(Inquiry inquiry, Job job) {
    if (!HetGroups.isComponent(job)) {
      return JobQueue.of(inquiry.state, List.of(job), inquiry.now, new Failures());
    }
    return JobQueue.byTier(inquiry.state, job).stream()
        .map(one ->
            new JobQueue.Entry(
                job, job, false, one.name(), one, job.priority(), one.priorityTier()))
        .toList();
  }

  private static List<Condition> inTurn(
      Inquiry inquiry, LimitConditions limits, JobQueue.Entry turn) {
    Job job = turn.job();
    Partition partition = turn.partition();
    List<Condition> found = new ArrayList<>();
    if (partition == null) {
      found.add(
          Inquiry.condition(
              JobReason.PARTITION_CONFIG,
              "Partition %s no longer exists.".formatted(turn.name().value())));
      return found;
    }
    found.addAll(new PartitionConditions(inquiry, job, partition).all());
    // a job that is too wide for the partition fits none of its nodes, which says nothing new
    String tooWide = ReasonText.of(JobReason.PARTITION_NODE_LIMIT);
    boolean skipsNodes = found.stream().anyMatch(one -> one.reason().equals(tooWide));
    NodeConditions nodes = new NodeConditions(inquiry, turn.asked(), partition);
    found.addAll(limits.of(job, partition, nodes.free()));
    found.addAll(LicenseConditions.of(inquiry, job, partition));
    found.addAll(skipsNodes ? List.of() : nodes.all(job));
    return found;
  }

  private static Outlook worst(List<Condition> conditions) {
    return conditions.stream().map(Condition::waitingHelps).reduce(Outlook.YES, Outlook::and);
  }
}
