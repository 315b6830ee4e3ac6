package baton.controller.scheduler.queue;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.priority.FifoOrder;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.select.ExpectedTimes;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The order in which waiting jobs are looked at: expedited ones first, then those in reservations,
 * then partition tier, priority, submit time, id and task. A job for several partitions or with
 * several QOS stands there once for each, with its priority there, and once more for each
 * reservation that draws it in.
 */
public final class JobQueue {
  /** What is done for each job, as a failure names it. */
  public static final String TASK = "planning job";

  private JobQueue() {}

  /**
   * A job's turn.
   *
   * @param job the job as the state has it, or with another of its QOS, or as if it had named a
   *     reservation that draws it in
   * @param asked the job as nodes are selected for it, for example with its soft time limit
   * @param prefers whether {@code asked} has what it prefers (--prefer) for its constraint
   * @param partition where it is looked at; null if there is no such partition any more
   */
  public record Entry(
      Job job,
      Job asked,
      boolean prefers,
      PartitionName name,
      Partition partition,
      long priority,
      int tier) {

    Entry(
        Job job,
        Job asked,
        boolean prefers,
        PartitionName name,
        Partition partition,
        long priority) {
      this(
          job,
          asked,
          prefers,
          name,
          partition,
          priority,
          partition == null ? 0 : partition.priorityTier());
    }

    /** The same turn with a lower time limit for its selection. */
    public Entry shortened(long minutes) {
      return new Entry(
          job,
          asked.toBuilder().timeLimitMinutes(minutes).build(),
          prefers,
          name,
          partition,
          priority,
          tier);
    }

    /** False for a turn in a reservation, which comes before all others. */
    private boolean isForAll() {
      return job.request().reservation() == null;
    }

    private Entry narrowed(ExtraFilter extra) {
      return new Entry(job, extra.narrowed(asked), prefers, name, partition, priority, tier);
    }

    private Entry ranked(HetRank rank) {
      return new Entry(job, asked, prefers, name, partition, rank.priority(), rank.tier());
    }
  }

  /**
   * The turns of those of these jobs that wait.
   *
   * @param failures takes those that have none because of a bug
   */
  public static List<Entry> of(
      ClusterState snapshot, Collection<Job> jobs, Instant now, Failures failures) {
    TurnPriorities priorities = new TurnPriorities(snapshot, now);
    boolean fifo = FifoOrder.applies(snapshot);
    MagneticReservations magnetic = fifo ? null : MagneticReservations.of(snapshot);
    ExtraFilter extra = new ExtraFilter(snapshot);
    List<Entry> waiting = new ArrayList<>();
    for (Job job : jobs) {
      int before = waiting.size();
      try {
        addTurns(waiting, snapshot, priorities, magnetic, job, now);
        if (ExtraFilter.concerns(snapshot, job)) {
          waiting.subList(before, waiting.size()).replaceAll(turn -> turn.narrowed(extra));
        }
      } catch (RuntimeException | StackOverflowError cause) {
        waiting.subList(before, waiting.size()).clear();
        failures.add(TASK, job.id(), job, cause);
      }
    }
    waiting.sort(fifo ? oldestFirst(snapshot) : JobQueue::compare);
    // even there, older jobs must not take the room for which victims have ended
    return PreemptorsFirst.order(
        snapshot, waiting, now, fifo ? PreemptionPolicy::awaitsRoom : job -> true);
  }

  /** Ids above the next one were given out before the ids wrapped. */
  private static Comparator<Entry> oldestFirst(ClusterState snapshot) {
    JobId next = snapshot.facts().nextJobId();
    return Comparator.comparing((Entry one) -> first(one.job()).compareTo(next) < 0)
        .thenComparing(JobQueue::compareIds);
  }

  /** Written out, since every plan sorts the whole queue and chained comparators inline badly. */
  private static int compare(Entry one, Entry other) {
    int order =
        Boolean.compare(
            ExpeditedRequeue.isUnderWay(other.job()), ExpeditedRequeue.isUnderWay(one.job()));
    order = order != 0 ? order : Boolean.compare(one.isForAll(), other.isForAll());
    order = order != 0 ? order : Integer.compare(other.tier(), one.tier());
    order = order != 0 ? order : Long.compare(other.priority(), one.priority());
    order = order != 0 ? order : one.job().submitTime().compareTo(other.job().submitTime());
    return order != 0 ? order : compareIds(one, other);
  }

  private static int compareIds(Entry one, Entry other) {
    int order = first(one.job()).compareTo(first(other.job()));
    return order != 0 ? order : Long.compare(one.job().arrayTaskId(), other.job().arrayTaskId());
  }

  private static void addTurns(
      List<Entry> waiting,
      ClusterState snapshot,
      TurnPriorities priorities,
      MagneticReservations magnetic,
      Job job,
      Instant now) {
    if (!Eligibility.isWaiting(job)) {
      return;
    }
    // they are sorted by these
    Objects.requireNonNull(first(job));
    Objects.requireNonNull(job.submitTime());
    if (HetGroups.isComponent(job)) {
      ofComponent(snapshot, priorities, job).ifPresent(waiting::add);
      return;
    }
    List<PartitionName> names = withItsNodes(snapshot, job);
    List<Job> each = JobQos.each(snapshot, job);
    for (PartitionName name : names) {
      for (Job choice : each) {
        Job one = WallLimits.under(snapshot, job, choice.qosId(), name);
        Partition partition = partition(snapshot, one, name);
        long priority = priorities.in(one, partition, each.size());
        if (partition != null && magnetic != null && !magnetic.isEmpty()) {
          for (Job drawn : magnetic.drawn(one, now.plus(RequestShape.time(one, partition)))) {
            add(waiting, drawn, drawn, name, partition, priority);
          }
        }
        Job asked =
            withSoftLimit(snapshot, untilDeadline(snapshot, one, partition, now), partition, now);
        add(waiting, one, asked, name, partition, priority);
      }
    }
  }

  /**
   * Those of a job's partitions that have all nodes that it names; all if none has. In another it
   * would wait for these nodes, and so keep them from itself.
   */
  private static List<PartitionName> withItsNodes(ClusterState snapshot, Job job) {
    JobRequest request = job.request();
    List<PartitionName> all = TierOrder.tried(job);
    if (all.size() < 2 || request.requiredNodes() == null) {
      return all;
    }
    List<NodeName> named = RequiredNodes.needed(snapshot, request);
    List<PartitionName> fitting =
        all.stream()
            .filter(name -> named.stream().allMatch(node -> snapshot.has(name, node)))
            .toList();
    return fitting.isEmpty() ? all : fitting;
  }

  /** The partition as it is for this job; null if it is gone. */
  public static Partition partition(ClusterState snapshot, Job job, PartitionName name) {
    return JobsPartition.of(snapshot, job, snapshot.partitions().get(name).orElse(null));
  }

  /** A job may overrun its soft limit, so its full time counts if a reservation begins in it. */
  private static Job withSoftLimit(
      ClusterState snapshot, Job job, Partition partition, Instant now) {
    if (partition == null || !ExpectedTimes.hasSoftLimit(snapshot.config(), job)) {
      return job;
    }
    long minutes = job.request().timeMinMinutes();
    Instant soft = now.plus(Duration.ofMinutes(minutes));
    Instant hard = now.plus(RequestShape.time(job, partition));
    boolean keepsFullTime =
        !soft.isBefore(hard)
            || job.request().reservation() != null
            || hasReservationBetween(snapshot, now, soft, hard);
    return keepsFullTime ? job : job.toBuilder().timeLimitMinutes(minutes).build();
  }

  /** A job ends at its deadline, so a reservation that begins later must not keep it waiting. */
  private static Job untilDeadline(
      ClusterState snapshot, Job job, Partition partition, Instant now) {
    Instant deadline = job.request().deadline();
    boolean matters =
        deadline != null
            && partition != null
            && hasReservationBetween(
                snapshot, now, deadline, now.plus(RequestShape.time(job, partition)));
    return matters
        ? job.toBuilder()
            .timeLimitMinutes(Math.max(1, Duration.between(now, deadline).toMinutes()))
            .build()
        : job;
  }

  private static boolean hasReservationBetween(
      ClusterState snapshot, Instant now, Instant from, Instant until) {
    return snapshot.reservations().values().stream()
        .map(one -> Reservations.span(one, now))
        .anyMatch(span -> span.overlaps(now, until) && !span.overlaps(now, from));
  }

  /** What is preferred is tried right before what is required. */
  private static void add(
      List<Entry> waiting,
      Job job,
      Job asked,
      PartitionName name,
      Partition partition,
      long priority) {
    if (job.request().prefer() != null) {
      waiting.add(new Entry(job, preferring(asked), true, name, partition, priority));
    }
    waiting.add(new Entry(job, asked, false, name, partition, priority));
  }

  /** Partitions in the order in which one job tries them; those that are gone are left out. */
  public static List<Partition> byTier(ClusterState snapshot, Job job) {
    List<Partition> partitions = new ArrayList<>();
    for (PartitionName name : TierOrder.tried(job)) {
      Partition partition = partition(snapshot, job, name);
      if (partition != null) {
        partitions.add(partition);
      }
    }
    partitions.sort(TierOrder.PARTITIONS);
    return partitions;
  }

  public static Job preferring(Job job) {
    String prefer = job.request().prefer();
    return job.toBuilder().request(job.request().toBuilder().features(prefer).build()).build();
  }

  /** A component has its turn with the partition where it ranks highest. */
  private static Optional<Entry> ofComponent(
      ClusterState snapshot, TurnPriorities priorities, Job job) {
    Entry best = null;
    for (PartitionName name : TierOrder.tried(job)) {
      Partition partition = partition(snapshot, job, name);
      Entry entry = new Entry(job, job, false, name, partition, priorities.in(job, partition));
      best = best == null || compare(entry, best) < 0 ? entry : best;
    }
    return Optional.ofNullable(best)
        .map(own -> HetRank.of(snapshot, priorities, job).map(own::ranked).orElse(own));
  }

  /** Tasks of an array stand together, those without a record of their own last. */
  private static JobId first(Job job) {
    return JobArrays.isPart(job) ? job.arrayJobId() : job.id();
  }
}
