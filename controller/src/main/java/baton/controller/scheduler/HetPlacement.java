package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.queue.TurnPriorities;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds places for all components of a heterogeneous job, or for none. As with slurmctld, no two
 * components share a node. Lives within one planning.
 */
final class HetPlacement {
  /** Orders of the components that are tried for one moment. */
  private static final int MOST_ATTEMPTS = 5;

  /** What one component gets. */
  record ComponentStart(Job job, Partition partition, Allocation allocation) {}

  /**
   * What came of it.
   *
   * @param places one for each component, or none
   * @param components all of them
   * @param reason why they wait; null if they need not
   * @param open partitions whose nodes they wait for; none if nodes would not help
   */
  record Attempt(
      List<ComponentStart> places, List<Job> components, JobReason reason, List<Partition> open) {
    Attempt because(JobReason obstacle) {
      return new Attempt(List.of(), components, obstacle, open);
    }
  }

  /** What a job can have of a partition at some moment. */
  interface Chooser {
    /** Null for nothing. */
    Allocation find(Job job, Partition partition);
  }

  private final ClusterState snapshot;
  private final Instant now;
  private final ExtraFilter extra;
  private final PartitionFilter partitionFilter;
  private final TurnPriorities priorities;

  HetPlacement(ClusterState snapshot, Instant now, PartitionFilter partitionFilter) {
    this.snapshot = snapshot;
    this.now = now;
    this.extra = new ExtraFilter(snapshot);
    this.partitionFilter = partitionFilter;
    this.priorities = new TurnPriorities(snapshot, now);
  }

  ClusterConfig config() {
    return snapshot.config();
  }

  /** Finds the components and the partitions that admit them, without looking at nodes. */
  Attempt examine(Job component) {
    List<Job> components =
        HetGroups.withOthers(snapshot, component).stream()
            .map(extra::narrowed)
            .map(this::withUsableQos)
            .toList();
    if (!HetGroups.isLeader(components.get(0))) {
      return new Attempt(List.of(), components, JobReason.NONE, List.of());
    }
    for (Job job : components) {
      JobReason notYet =
          Eligibility.isWaiting(job)
              ? Eligibility.reason(snapshot.config(), job, now)
              : JobReason.NONE;
      if (notYet != null) {
        return new Attempt(List.of(), components, notYet, List.of());
      }
    }
    // If only some await a reservation, the others need a slot. The job could miss it otherwise.
    if (components.stream().allMatch(this::awaitsReservation)) {
      return new Attempt(List.of(), components, JobReason.RESERVATION, List.of());
    }
    List<Partition> open = new ArrayList<>();
    for (Job job : components) {
      List<Partition> own = partitionsOf(job);
      if (own.isEmpty()) {
        Partition first = JobQueue.partition(snapshot, job, job.request().partitions().get(0));
        return new Attempt(List.of(), components, partitionFilter.of(job, first), List.of());
      }
      if (!awaitsReservation(job)) {
        open.addAll(own);
      }
    }
    return new Attempt(List.of(), components, JobReason.RESOURCES, open);
  }

  /**
   * Looks for places that are free now; nothing is set aside.
   *
   * @param blocked partitions that another job waits for in front
   */
  Attempt find(Attempt examined, Predicate<Partition> blocked, Chooser chooser) {
    List<Job> components = examined.components();
    List<Partition> open = examined.open();
    List<ComponentStart> places =
        places(components, (job, where) -> blocked.test(where) ? null : chooser.find(job, where));
    JobReason reason = open.stream().anyMatch(blocked) ? JobReason.PRIORITY : JobReason.RESOURCES;
    return new Attempt(places, components, places.isEmpty() ? reason : null, open);
  }

  /** What keeps a component out of the queue before any partition or limit; null for nothing. */
  JobReason notYet(Job component) {
    JobReason reason = Eligibility.reason(snapshot.config(), component, now);
    return reason == null && awaitsReservation(component) ? JobReason.RESERVATION : reason;
  }

  /** True if the reservation that it has asked for has not begun, or has no nodes. */
  boolean awaitsReservation(Job component) {
    return !Reservations.areUsable(snapshot.reservations(), component.request(), now);
  }

  /** True if the component is in no queue, so that the job must have its turn with another. */
  boolean leavesTurnToOthers(Job component) {
    return awaitsReservation(component)
        && !HetGroups.withOthers(snapshot, component).stream().allMatch(this::awaitsReservation);
  }

  /** Why no partition admits a component; empty if one does. */
  Optional<PendingJob> denial(Job job) {
    return partitionsOf(job).isEmpty()
        ? Optional.of(partitionFilter.waiting(job))
        : Optional.empty();
  }

  /**
   * The reason that one partition leaves on a component that another admits; null for none. Only
   * slurmctld's main scheduler would replace it, and that gives components no turn.
   */
  PendingReasons.Shown leftByOtherPartition(Job job) {
    if (!PendingJob.hasSeveralPartitions(job)
        || JobQueue.byTier(snapshot, job).stream()
            .anyMatch(partition -> partitionFilter.exclusion(job, partition) != null)) {
      return null;
    }
    PendingJob told = partitionFilter.waiting(job);
    return told.reason() == null ? null : new PendingReasons.Shown(told.reason(), told.text());
  }

  /** The limit that a component with a {@link #denial} meets first; null for none. */
  JobReason limitBeforeDenial(Job job) {
    return priorities.partitions(job).stream()
        .filter(partition -> partitionFilter.isQueuedIn(job, partition))
        .findFirst()
        .map(partition -> partitionFilter.limitBeforeExclusion(job, partition))
        .orElse(null);
  }

  /** A component with several QOS takes the first that a partition admits and no limit holds. */
  private Job withUsableQos(Job job) {
    for (QosId qos : JobQos.choices(snapshot, job.request())) {
      Job one = WallLimits.under(snapshot, job, qos, job.partition());
      if (partitionsOf(one).stream().anyMatch(where -> partitionFilter.fitsWhenIdle(one, where))) {
        return one;
      }
    }
    return job;
  }

  /**
   * The partitions that admit a component, in the order in which it tries them. Of several, only
   * those that can run it, if any can.
   */
  List<Partition> partitionsOf(Job job) {
    List<Partition> admitting =
        priorities.partitions(job).stream()
            .filter(partition -> partitionFilter.of(job, partition) == null)
            .toList();
    if (admitting.size() < 2) {
      return admitting;
    }
    List<Partition> usable =
        admitting.stream()
            .filter(partition -> partitionFilter.fitsWhenIdle(job, partition))
            .toList();
    return usable.isEmpty() ? admitting : usable;
  }

  /** A new component with the constraint that slurmctld's trial takes for it. */
  Job askedAtSubmission(Job job) {
    if (job.request().prefer() != null && isTriedWithPreference(job)) {
      return JobQueue.preferring(job);
    }
    return Constraints.areUnchecked(config())
        ? job.toBuilder().request(job.request().toBuilder().features(null).build()).build()
        : job;
  }

  private boolean isTriedWithPreference(Job job) {
    if (!SchedulerParameters.IGNORE_PREFER_VALIDATION.in(config())) {
      return true;
    }
    Job preferring = JobQueue.preferring(job);
    return Behaviour.UNCHECKED_PREFERENCES_ARE_TRIED.in(EmulatedRelease.of(config()))
        && !partitionFilter.neverFits(preferring, triedAtSubmission(preferring));
  }

  /**
   * Where slurmctld's trial of a new component stops: in the first partition that could run it if
   * all nodes were up and free. Some partition must admit the component.
   */
  Partition triedAtSubmission(Job job) {
    List<Partition> admitting =
        JobQueue.byTier(snapshot, job).stream()
            .filter(partition -> partitionFilter.of(job, partition) == null)
            .toList();
    return admitting.stream()
        .filter(partition -> admitting.size() == 1 || !partitionFilter.neverFits(job, partition))
        .findFirst()
        .orElse(admitting.getLast());
  }

  /** The partition whose MaxTime and priority a pending component shows; null if it has one. */
  PartitionName triedLast(Job job) {
    if (job.request().partitions().size() < 2) {
      return null;
    }
    return priorities.partitions(job).stream()
        .filter(partition -> partitionFilter.of(job, partition) == null)
        .reduce((earlier, later) -> later)
        .map(Partition::name)
        .orElse(null);
  }

  /**
   * For components that are alike but for their number of nodes, a job that stands for all of them
   * together. It tells quickly when there are too few nodes for all, though enough for each.
   */
  List<Job> leastTogether(List<Job> components) {
    Map<RequestShape, Job> sums = new LinkedHashMap<>();
    for (Job job : components) {
      List<Partition> own = partitionsOf(job);
      if (own.size() == 1 && job.request().requiredNodes() == null) {
        long nodes = job.request().minNodes();
        sums.merge(
            RequestShape.of(onNodes(job, 1), own.get(0)),
            onNodes(onlyIn(job, own.get(0)), nodes),
            (sum, more) -> onNodes(sum, sum.request().minNodes() + nodes));
      }
    }
    return sums.values().stream().filter(sum -> !partitionsOf(sum).isEmpty()).toList();
  }

  /** A sum of components is larger than each, and might otherwise suit another partition. */
  private static Job onlyIn(Job job, Partition partition) {
    return job.toBuilder()
        .request(job.request().toBuilder().partitions(List.of(partition.name())).build())
        .build();
  }

  /** The job on so many nodes, with no more than what it needs of each. */
  private static Job onNodes(Job job, long nodes) {
    JobRequest.Builder request =
        job.request().toBuilder()
            .minNodes(nodes)
            .maxNodes(0)
            .nodeCounts(null)
            .minCpus(nodes)
            .maxCpus(NoVal.NO_VAL)
            .taskCount(NoVal.NO_VAL);
    return job.toBuilder().request(request.build()).build();
  }

  /**
   * A place for each component, or none at all. They choose in their order in the queue. One that
   * finds none chooses first in the next attempt: those before it may have taken the only nodes
   * that it can use.
   */
  List<ComponentStart> places(List<Job> components, Chooser chooser) {
    List<Job> order = ranked(components);
    for (int attempt = 0; attempt < Math.min(components.size(), MOST_ATTEMPTS); attempt++) {
      List<ComponentStart> places = placeInOrder(order, chooser);
      if (places.size() == order.size()) {
        places.sort(Comparator.comparingLong(place -> place.job().hetOffset()));
        return places;
      }
      if (places.isEmpty()) {
        break;
      }
      order.add(0, order.remove(places.size()));
    }
    return List.of();
  }

  /** A new list in the queue's order. bf_hetjob_prio does not affect the order within one job. */
  List<Job> ranked(List<Job> components) {
    List<Job> ranked = new ArrayList<>(components);
    ranked.sort(
        Comparator.comparing((Job job) -> job.request().reservation() != null)
            .thenComparingInt(this::highestTier)
            .thenComparingLong(this::priority)
            .reversed());
    return ranked;
  }

  /** The priority with which a component has its first turn. */
  long priority(Job component) {
    return priorities.first(component);
  }

  private int highestTier(Job job) {
    return JobQueue.byTier(snapshot, job).stream()
        .mapToInt(Partition::priorityTier)
        .max()
        .orElse(0);
  }

  /** Places up to the first component that finds none. */
  private List<ComponentStart> placeInOrder(List<Job> components, Chooser chooser) {
    List<ComponentStart> places = new ArrayList<>();
    List<String> taken = new ArrayList<>();
    for (Job job : components) {
      ComponentStart place = place(job, taken, chooser);
      if (place == null) {
        break;
      }
      for (NodeAllocation share : place.allocation().nodes()) {
        taken.add(share.node().value());
      }
      places.add(place);
    }
    return places;
  }

  private ComponentStart place(Job job, List<String> taken, Chooser chooser) {
    JobRequest request = job.request();
    List<String> excluded = new ArrayList<>(taken);
    if (request.excludedNodes() != null) {
      excluded.add(request.excludedNodes());
    }
    Job apart =
        job.toBuilder()
            .request(
                request.toBuilder()
                    .excludedNodes(excluded.isEmpty() ? null : String.join(",", excluded))
                    .build())
            .build();
    for (Partition partition : partitionsOf(job)) {
      Allocation found = chooser.find(apart, partition);
      if (found != null) {
        return new ComponentStart(job, partition, found);
      }
    }
    return null;
  }
}
