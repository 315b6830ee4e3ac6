package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Feasibility.Infeasible;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.List;

/**
 * Whether a job could run on the nodes of its reservation if they were idle.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c and job_scheduler.c.
 */
public record ReservationFit(ClusterState state, Instant now) {
  private static final Infeasible OUTSIDE = refusal(Reservations.PROBLEM);
  private static final Infeasible OVERLAPPED = refusal("Required nodes outside of the reservation");

  private static Infeasible refusal(String text) {
    return new Infeasible(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, text, true);
  }

  /** Why a new job is refused, or null. Nodes that other reservations take do not count. */
  public Infeasible ofNew(Job job, Partition partition) {
    if (Reservations.namesOf(job.request()).size() != 1) {
      return check(job.request(), partition, ReservedNodes.NONE);
    }
    ReservedNodes left = ReservedNodes.forTimeLimit(state, job, partition, now, now);
    Infeasible unfit = check(job.request(), partition, left);
    boolean awaitsOthers = left.hindrance() == JobReason.NODE_NOT_AVAILABLE;
    return awaitsOthers && !OUTSIDE.equals(unfit) ? null : unfit;
  }

  /** The reason of a pending job that does not fit; null if it fits. */
  public JobReason reason(Job job, Partition partition) {
    Infeasible unfit = check(job.request(), partition, ReservedNodes.NONE);
    if (unfit == null) {
      return null;
    }
    if (holds(unfit) && !PartitionList.existsFor(job)) {
      return JobReason.BAD_CONSTRAINTS;
    }
    if (unfit.equals(OUTSIDE)) {
      return JobReason.RESERVATION;
    }
    return unfit.nowhere() ? JobReason.BAD_CONSTRAINTS : JobReason.RESOURCES;
  }

  /** True if a pending job without a list of partitions is to be held. */
  public boolean holds(JobRequest request, Partition partition) {
    Infeasible unfit = check(request, partition, ReservedNodes.NONE);
    return unfit != null && holds(unfit);
  }

  /** No release lets a job wait for its reservation after an error of a topology. */
  private boolean holds(Infeasible unfit) {
    return holdsUnfitJobs() || unfit.isOfTopology();
  }

  /** If not, such a job starts by itself once its reservation is large enough. */
  public boolean holdsUnfitJobs() {
    return !Behaviour.UNFIT_JOBS_AWAIT_THEIR_RESERVATION.in(EmulatedRelease.of(state.config()));
  }

  private Infeasible check(JobRequest request, Partition partition, ReservedNodes left) {
    Infeasible last = null;
    for (Reservation one : Reservations.namedBy(state.reservations(), request).toList()) {
      last = check(request, partition, one, left);
      if (last == null) {
        break;
      }
    }
    return last;
  }

  /** Any job fits a reservation that has not begun, because its nodes may still change. */
  private Infeasible check(
      JobRequest request, Partition partition, Reservation one, ReservedNodes left) {
    boolean flexible = Reservations.has(one, ReservationFlag.FLEXIBLE);
    boolean anywhere = flexible || Reservations.has(one, ReservationFlag.ANY_NODES);
    if (!(flexible || Reservations.isActive(one, now)) || (one.nodes().isEmpty() && !anywhere)) {
      return null;
    }
    List<NodeName> required =
        RequiredNodes.of(request).all().hosts().stream().map(NodeName::of).toList();
    if (!anywhere && !required.isEmpty() && !LargeSets.copyOf(one.nodes()).containsAll(required)) {
      return OUTSIDE;
    }
    if (!required.stream().allMatch(left::isOpen)) {
      return OVERLAPPED;
    }
    if (anywhere && !left.keepsSome()) {
      return new Feasibility(state).check(request, partition);
    }
    List<NodeName> open =
        (anywhere ? partition.members() : one.nodes())
            .stream()
                .filter(node -> state.has(partition.name(), node) && left.isOpen(node))
                .toList();
    // With every node taken by other reservations, the job waits for them.
    return anywhere && open.isEmpty()
        ? null
        : new Feasibility(state).check(request, partition, open);
  }
}
