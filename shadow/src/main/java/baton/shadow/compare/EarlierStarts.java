package baton.shadow.compare;

import baton.controller.apply.StateMachine;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Setting;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import baton.shadow.compare.estimate.RuntimeEstimates;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sorts the jobs that Baton would start while slurmctld lets them wait. Some are by design:
 * slurmctld's backfill keeps whole nodes for a waiting job, rounds times to bf_resolution and stops
 * at a depth, so it misses gaps that Baton uses.
 */
final class EarlierStarts {
  private static final String FITS_GAP = "fitsGap";
  private static final String BEYOND_BACKFILL = "beyondBackfill";

  /** No cycle of backfill runs out of time before so many jobs. */
  private static final int CERTAIN_DEPTH = 100;

  /** The default of bf_max_job_array_resv: each of so many tasks counts as a job. */
  private static final int TASKS_OF_AN_ARRAY = 20;

  /** For so many of the first jobs it is checked that they are not delayed; each takes a plan. */
  private static final int MOST_CHECKED = 10;

  private static final Set<JobReason> WAITS_FOR_TURN =
      EnumSet.of(JobReason.NONE, JobReason.PRIORITY, JobReason.RESOURCES);

  private final ClusterState real;
  private final Instant now;
  private final Map<JobId, List<JobStart>> starts;
  private final Set<JobId> early;

  /**
   * @param starts what Baton would start now
   */
  EarlierStarts(ClusterState real, Instant now, List<JobStart> starts) {
    this.real = real;
    this.now = now;
    this.starts = starts.stream().collect(Collectors.groupingBy(JobStart::jobId));
    this.early = this.starts.keySet();
  }

  /** The kind of difference for each job: slurmctld's reason, unless it is by design. */
  Map<JobId, String> kinds(Budget budget) {
    List<Job> queue =
        real.pendingJobs().stream()
            .filter(job -> job.priority() != 0 || early.contains(job.id()))
            .sorted(order())
            .toList();
    boolean isHarmless = !delaysAny(queue, budget);
    double perUser =
        depth(
            List.of(
                SchedulerParameters.BF_MAX_JOB_USER,
                SchedulerParameters.BF_MAX_JOB_USER_PART,
                SchedulerParameters.BF_MAX_JOB_ASSOC));
    double inAll =
        depth(List.of(SchedulerParameters.BF_MAX_JOB_TEST, SchedulerParameters.BF_MAX_JOB_PART));
    Map<JobId, String> kinds = new TreeMap<>();
    Map<Uid, Integer> ofUsers = new HashMap<>();
    Set<PartitionName> blocked = new HashSet<>();
    Set<NodeName> wanted = new HashSet<>();
    int examined = 0;
    for (Job job : queue) {
      Uid user = job.request().userId();
      boolean waitsForTurn = waitsForTurn(job);
      if (early.contains(job.id())) {
        boolean isPlausible = isHarmless && job.priority() != 0 && !entersReservation(job);
        String kind = job.reason().toString();
        if (isPlausible
            && waitsForTurn
            && HetGroups.withOthers(real, job).stream()
                .flatMap(this::nodes)
                .anyMatch(wanted::contains)) {
          kind = FITS_GAP;
        } else if (isPlausible && (examined >= inAll || ofUsers.getOrDefault(user, 0) >= perUser)) {
          kind = BEYOND_BACKFILL; // so its reason may be outdated
        }
        kinds.put(job.id(), kind);
      }
      boolean isKeptFor =
          early.contains(job.id())
              ? isByDesign(kinds.get(job.id()))
              : waitsForTurn || job.reason() == JobReason.LICENSES;
      if (isKeptFor) {
        job.request().partitions().stream()
            .flatMap(name -> real.partitions().get(name).stream())
            .filter(one -> blocked.add(one.name()))
            .forEach(one -> wanted.addAll(one.members()));
      }
      if (waitsForTurn) {
        int entries =
            Math.min(TASKS_OF_AN_ARRAY, JobArrays.jobCount(job))
                * job.request().partitions().size();
        examined += entries;
        ofUsers.merge(user, entries, Integer::sum);
      }
    }
    return kinds;
  }

  static boolean isByDesign(String kind) {
    return FITS_GAP.equals(kind) || BEYOND_BACKFILL.equals(kind);
  }

  /** slurmctld's, by its own priorities. */
  private Comparator<Job> order() {
    return Comparator.comparing((Job job) -> job.request().reservation() != null)
        .thenComparingLong(this::tier)
        .thenComparingLong(Job::priority)
        .reversed()
        .thenComparing(Job::id);
  }

  private long tier(Job job) {
    return partitions(job).mapToLong(Partition::priorityTier).max().orElse(0);
  }

  /** Those that it waits in; of an early job, the one where it would start. */
  private Stream<Partition> partitions(Job job) {
    Stream<PartitionName> names =
        early.contains(job.id())
            ? starts.get(job.id()).stream().map(JobStart::partition)
            : job.request().partitions().stream();
    return names.flatMap(name -> real.partitions().get(name).stream());
  }

  private Stream<NodeName> nodes(Job job) {
    return starts.getOrDefault(job.id(), List.of()).stream()
        .flatMap(start -> start.allocation().nodes().stream())
        .map(NodeAllocation::node);
  }

  /** Whether a job without a reservation would run into one of whole nodes. */
  private boolean entersReservation(Job job) {
    Instant end = now.plusSeconds(Math.max(1, RuntimeEstimates.limit(job)));
    return job.request().reservation() == null
        && real.reservations().values().stream()
            .filter(one ->
                one.cores().isEmpty()
                    && !Reservations.hasAny(
                        one, ReservationFlag.MAGNETIC, ReservationFlag.FLOATING))
            .filter(one -> one.start().isBefore(end) && one.end().isAfter(now))
            .anyMatch(one -> Reservations.hasAny(one, nodes(job).toList()));
  }

  private double depth(List<Setting<Long>> limits) {
    return limits.stream()
        .mapToDouble(limit -> limit.in(real.config()).doubleValue())
        .filter(depth -> depth > 0)
        .reduce(CERTAIN_DEPTH, Math::min);
  }

  /** slurmctld also calls nodes unavailable that it keeps for a job of another partition. */
  private boolean waitsForTurn(Job job) {
    if (job.reason() != JobReason.NODE_NOT_AVAILABLE) {
      return WAITS_FOR_TURN.contains(job.reason()) || hasOutdatedReason(job);
    }
    return !String.valueOf(job.stateDescription()).contains("maintenance")
        && nodes(job)
            .map(real.nodes()::require)
            .noneMatch(
                node -> NodeLifecycle.isDown(node) || NodeLifecycle.has(node, NodeFlag.DRAIN));
  }

  /** Backfill plans a job whose obstacle has passed, and may leave its reason as it was. */
  private boolean hasOutdatedReason(Job job) {
    boolean passes =
        job.reason() == JobReason.ARRAY_TASK_LIMIT
            || job.reason() == JobReason.LICENSES
            || job.reason().limit() != null;
    return passes && job.expectedStart() != null && job.expectedStart().isAfter(now);
  }

  /**
   * Whether a waiting job misses its planned start once the early ones behind it run. It is then
   * planned alone, so the check does not rest on the backfill that it checks.
   */
  private boolean delaysAny(List<Job> queue, Budget budget) {
    Map<JobId, Job> running = new HashMap<>();
    real.jobs().values().stream()
        .filter(job -> !JobLifecycle.isPending(job))
        .forEach(job -> running.put(job.id(), job));
    ClusterState base = real.toBuilder().jobs(SortedTable.copyOf(running)).build();
    ClusterState withAhead = base;
    Set<JobId> behind = new TreeSet<>(early);
    int checked = 0;
    for (Job job : queue) {
      behind.remove(job.id());
      if (behind.isEmpty() || checked == MOST_CHECKED || !budget.allowsAnother()) {
        break;
      }
      withAhead = withUnplanned(withAhead, job);
      // a job of several tiers may not be ahead in the one where it is planned
      if (!early.contains(job.id())
          && waitsForTurn(job)
          && partitions(job).allMatch(one -> one.priorityTier() == tier(job))) {
        checked++;
        Instant planned = plannedStart(withAhead, job.id());
        if (planned.isAfter(now)
            && plannedStart(withUnplanned(started(base, behind), job), job.id()).isAfter(planned)) {
          return true;
        }
      }
    }
    return false;
  }

  /** With all components, and without planned starts: a plan tells only what differs from them. */
  private ClusterState withUnplanned(ClusterState state, Job job) {
    ClusterState next = state;
    for (Job component : HetGroups.withOthers(real, job)) {
      next = next.with(component.toBuilder().expectedStart(null).build());
    }
    return next;
  }

  private ClusterState started(ClusterState base, Set<JobId> ids) {
    ClusterState state = base;
    for (JobId id : ids) {
      state = state.with(real.jobs().require(id));
    }
    List<JobStart> all = ids.stream().flatMap(id -> starts.get(id).stream()).toList();
    state = StateMachine.apply(state, ApplyPlan.builder().time(now).starts(all).build()).next();
    for (Job rest : List.copyOf(state.pendingJobs())) {
      state = state.without(rest.id());
    }
    return state;
  }

  /**
   * {@link Instant#MAX} if it gets no nodes in the plan; now if something else than nodes is in its
   * way.
   */
  private Instant plannedStart(ClusterState state, JobId id) {
    Plan plan = Scheduler.plan(state, now, Budget.unlimited());
    Optional<JobWait> wait =
        plan.waits().stream().filter(one -> one.jobId().equals(id)).findFirst();
    boolean isForNodes =
        plan.starts().stream().noneMatch(start -> start.jobId().equals(id))
            && wait.filter(
                    one -> one.reason().limit() != null || one.reason() == JobReason.LICENSES)
                .isEmpty();
    return isForNodes ? wait.map(JobWait::expectedStart).orElse(Instant.MAX) : now;
  }
}
