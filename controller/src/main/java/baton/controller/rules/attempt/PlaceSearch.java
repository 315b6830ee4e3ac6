package baton.controller.rules.attempt;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.EligibleTime;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Whether slurmctld would have found a place for a waiting job, be it on busy nodes. The job's
 * reason tells how far it has come, and each scheduler has its own rule for the rest.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/sched/backfill/backfill.c and
 * src/plugins/sched/builtin/builtin.c.
 */
record PlaceSearch(ClusterState state, Job job, Partition partition, Instant now) {

  boolean succeeds() {
    if (!JobLifecycle.isPending(job)) {
      return false;
    }
    // select/linear counts CPUs in every trial, even in that at submission
    boolean followsTrials = job.restartCount() == 0 && SelectPlugin.isLinear(config());
    if (StartLimits.followsSelection(job.reason()) || (followsTrials && job.trialNodes() != 0)) {
      return true;
    }
    boolean isFound = SchedulerParameters.isBuiltin(config()) ? byBuiltin() : byBackfill();
    return isFound && !(followsTrials && NodeTrial.staysUntried(state, job));
  }

  /** Backfill checks a partition's QOS before it searches, and the other access lists after. */
  private boolean byBackfill() {
    return switch (job.reason()) {
      case RESOURCES -> !isTriedOnlyOnce() && !lacksNodesWithinWindow();
      case PRIORITY -> !isTriedOnlyOnce();
      case NODE_NOT_AVAILABLE ->
          !state.reservations().isEmpty()
              && (isTriedOnlyOnce()
                  ? findsFreeNodesAfterPostponement()
                  : looksBehindReservations());
      case PARTITION_CONFIG, ACCOUNT_NOT_ALLOWED ->
          denialByLists().filter(reason -> reason != JobReason.QOS_NOT_ALLOWED).isPresent();
      default -> false;
    };
  }

  /** Backfill looks for no later place if a job is too young, or ranks too low, to keep one. */
  private boolean isTriedOnlyOnce() {
    return SchedulerParameters.hasBackfill(config())
        && !SelectPlugin.isLinear(config())
        && !(EligibleTime.isOldEnoughForSlot(config(), job, now)
            && StartLimits.reachesThreshold(state, job));
  }

  /** Expected nodes show that the reservations end within bf_window. */
  private boolean looksBehindReservations() {
    return job.expectedNodes() != null || !has(Behaviour.NO_TRIALS_BEHIND_LONG_RESERVATIONS);
  }

  /**
   * The job's reason names only busy nodes, but reservations would leave it too few anyway. This
   * counts reserved nodes, which would cost too much for each job further back in the queue.
   */
  private boolean lacksNodesWithinWindow() {
    return !state.reservations().isEmpty()
        && !looksBehindReservations()
        && ReservedNodes.leaveTooFew(state, job, partition, now, windowEnd());
  }

  private Instant windowEnd() {
    return now.plus(SchedulerParameters.BF_WINDOW.in(config()));
  }

  /**
   * A reservation that postpones a job moves even its only trial. That trial waits for no running
   * job, so it succeeds only in releases that try the free nodes first for a later start.
   */
  private boolean findsFreeNodesAfterPostponement() {
    Instant horizon = has(Behaviour.NO_TRIALS_BEHIND_LONG_RESERVATIONS) ? windowEnd() : Instant.MAX;
    return has(Behaviour.BACKFILL_PREFERS_FREE_NODES)
        && postponement().filter(end -> !end.isAfter(horizon)).isPresent()
        && new NodeTrial(state, job, partition, now).hasNodesAfterReservations();
  }

  /** sched/builtin checks no access list for its estimates, and has no bf_window. */
  private boolean byBuiltin() {
    boolean isTried =
        switch (job.reason()) {
          case RESOURCES, PRIORITY -> true;
          case NODE_NOT_AVAILABLE -> !state.reservations().isEmpty();
          case PARTITION_CONFIG, ACCOUNT_NOT_ALLOWED, QOS_NOT_ALLOWED ->
              denialByLists().isPresent();
          default -> false;
        };
    return isTried && !lacksUnreservedNodes();
  }

  /**
   * sched/builtin makes one trial, on the whole cluster's unreserved nodes. It looks beyond a
   * reservation only if that postpones the job.
   */
  private boolean lacksUnreservedNodes() {
    if (state.reservations().isEmpty()
        || job.request().reservation() != null
        || SelectPlugin.isLinear(config())
        || postponement().isPresent()) {
      return false;
    }
    ReservedNodes reserved = ReservedNodes.forEstimate(state, job, partition, now, now);
    Set<NodeName> closed = reserved.heldByOthers(isExclusive());
    return state.nodes().size() - closed.size() < Math.max(1, job.request().minNodes())
        || namedNodes().stream().anyMatch(closed::contains);
  }

  /** A reserved node postpones only an exclusive job that names it. Other jobs just lack it. */
  private Optional<Instant> postponement() {
    List<NodeName> awaited = isExclusive() ? namedNodes() : List.of();
    return ReservedNodes.postponement(state, job, partition, awaited, now);
  }

  private List<NodeName> namedNodes() {
    return RequiredNodes.needed(state, job.request());
  }

  private boolean isExclusive() {
    return NodeCapacity.isExclusive(job.request(), partition);
  }

  /** Empty unless the partition's groups, accounts or QOS are all that keeps the job out. */
  private Optional<JobReason> denialByLists() {
    PartitionAdmission admission = new PartitionAdmission(state);
    PartitionAdmission.Denial denial =
        admission.denial(
            PartitionAdmission.Candidate.of(state, job), JobsPartition.of(state, job, partition));
    return Optional.ofNullable(denial)
        .filter(admission::isFoundLate)
        .map(PartitionAdmission.Denial::reason);
  }

  private boolean has(Behaviour behaviour) {
    return behaviour.in(EmulatedRelease.of(config()));
  }

  private ClusterConfig config() {
    return state.config();
  }
}
