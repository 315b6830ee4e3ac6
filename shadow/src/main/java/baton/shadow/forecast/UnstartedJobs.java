package baton.shadow.forecast;

import baton.controller.command.JobWait;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Judges the jobs that still wait at the end of a forecast.
 *
 * <p>Much can keep a job waiting under either controller: jobs without a time limit, a budget that
 * others use up, drained nodes, reservations. slurmctld also shows Priority or Reservation for an
 * impossible job until it tries to start it. So a job counts against Baton only if it would not
 * start even alone on a repaired cluster, for a reason that slurmctld has ruled out.
 */
final class UnstartedJobs {
  /** A job with one of these reasons has its turn some day. */
  private static final Set<JobReason> WAITS_FOR_TURN =
      EnumSet.of(
          JobReason.NONE,
          JobReason.PRIORITY,
          JobReason.RESOURCES,
          JobReason.LICENSES,
          JobReason.RESERVATION,
          JobReason.ARRAY_TASK_LIMIT);

  /** slurmctld saves what slurmdbd has told it minutes late. */
  private static final Set<JobReason> SAVED_LATE =
      EnumSet.of(
          JobReason.LICENSES,
          JobReason.INVALID_QOS,
          JobReason.INVALID_ACCOUNT,
          JobReason.QOS_NOT_ALLOWED);

  /** Longer than any time limit. */
  private static final Duration ENDLESS = Duration.ofDays(800);

  private final ClusterState first;
  private final Instant from;

  /** The first state without jobs and reservations, and with all nodes in service. */
  private final ClusterState empty;

  private final NodePool inService;
  private final NodePool repaired;

  UnstartedJobs(ClusterState first, Instant from, ClusterState last, Instant until) {
    this.first = first;
    this.from = from;
    this.empty = repair(withoutJobs(first)).toBuilder().reservations(OrderedTable.empty()).build();
    this.inService = new NodePool(withoutJobs(last), until);
    this.repaired = new NodePool(repair(withoutJobs(last)), until);
  }

  private static ClusterState withoutJobs(ClusterState state) {
    return state.toBuilder()
        .jobs(SortedTable.empty())
        .steps(SortedTable.empty())
        .effects(SortedTable.empty())
        .build();
  }

  private static ClusterState repair(ClusterState state) {
    ClusterState next = state;
    for (Node node : state.nodes().values()) {
      next = next.with(node.toBuilder().baseState(NodeState.IDLE).flags(0).build());
    }
    return next;
  }

  /**
   * What keeps a job waiting even alone; empty if it would start, or if slurmctld names an obstacle
   * too.
   *
   * @param job as slurmctld saved it
   */
  Optional<JobReason> obstacle(Job job) {
    if (!WAITS_FOR_TURN.contains(job.reason())) {
      return Optional.empty();
    }
    Plan plan = Scheduler.plan(alone(job), from, Budget.unlimited());
    return plan.starts().isEmpty()
        ? Optional.of(
            plan.waits().stream()
                .map(JobWait::reason)
                .findFirst()
                .orElse(JobReason.BAD_CONSTRAINTS))
        : Optional.empty();
  }

  /**
   * slurmctld checks access to a reservation at submission, nodes when it plans a start, and some
   * limits only at the start itself.
   */
  static boolean isRuledOut(JobReason obstacle, Job saved) {
    return saved.request().reservation() == null
        ? saved.expectedStart() != null
            && obstacle.limit() == null
            && !SAVED_LATE.contains(obstacle)
        : obstacle == JobReason.RESERVATION;
  }

  private ClusterState alone(Job job) {
    ClusterState alone = empty;
    for (Job component : HetGroups.withOthers(first, job)) {
      JobRequest request = component.request().toBuilder().beginTime(null).dependency(null).build();
      alone =
          alone.with(
              component.toBuilder()
                  .request(request)
                  .reason(JobReason.NONE)
                  .eligibleTime(from)
                  .stateFlags(component.stateFlags() & ~JobFlag.COMPLETING.bit())
                  .allocation(List.of())
                  .completingNodes(List.of())
                  .build());
      for (Reservation own : reservationsOf(request)) {
        alone = alone.with(own.toBuilder().start(from).end(from.plus(ENDLESS)).build());
      }
    }
    return alone;
  }

  private List<Reservation> reservationsOf(JobRequest request) {
    List<String> names =
        request.reservation() == null ? List.of() : List.of(request.reservation().split(",", -1));
    return first.reservations().values().stream()
        .filter(one -> names.contains(one.name().value()))
        .toList();
  }

  /**
   * Why a job waits in the end. Priority or Resources would hide that its nodes are out of service.
   */
  JobReason reason(Job job) {
    List<Partition> partitions =
        job.request().partitions().stream()
            .flatMap(name -> first.partitions().get(name).stream())
            .toList();
    boolean lacksNodes =
        WAITS_FOR_TURN.contains(job.reason())
            && partitions.stream().noneMatch(one -> NodeSelector.find(inService, job, one) != null)
            && partitions.stream().anyMatch(one -> NodeSelector.find(repaired, job, one) != null);
    return lacksNodes ? JobReason.NODE_NOT_AVAILABLE : job.reason();
  }
}
