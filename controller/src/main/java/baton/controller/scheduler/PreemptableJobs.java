package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.PreemptType;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.NodeExclusivity.Tenant;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The running jobs that preemption may cancel or requeue, in the order in which they are tried, and
 * the jobs that are leaving anyway. Lives within one planning.
 */
final class PreemptableJobs {
  private final ClusterState snapshot;
  private final Instant now;
  private final PreemptionPolicy policy;
  private final NodeExclusivity exclusivity;
  private final List<Candidate> candidates = new ArrayList<>();

  /** The preemptable jobs of mode SUSPEND, in order; empty unless the first candidate decides. */
  private final List<Candidate> suspendable = new ArrayList<>();

  private final Set<JobId> leaving = new HashSet<>();
  private final List<Job> leavingWithLicenses = new ArrayList<>();
  private final BitSet vacatedNodes = new BitSet();
  private final boolean hasOwners;
  private Instant nextChange = Instant.MAX;

  /** A job, or a heterogeneous job with all its components. */
  static final class Candidate {
    final Job job;
    final List<Job> components;

    /** Its nodes, by their places in the cluster's order. */
    final int[] places;

    private Candidate(ClusterState snapshot, List<Job> components) {
      this.job = components.get(0);
      this.components = components;
      this.places =
          components.stream()
              .flatMap(one -> one.allocation().get(0).nodes().stream())
              .mapToInt(share -> snapshot.order().indexOf(share.node()))
              .filter(place -> place >= 0)
              .toArray();
    }

    int countIn(BitSet nodes) {
      int count = 0;
      for (int place : places) {
        count += nodes.get(place) ? 1 : 0;
      }
      return count;
    }
  }

  PreemptableJobs(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.policy = PreemptionPolicy.of(snapshot);
    for (Job job : snapshot.jobs().values()) {
      if (!job.allocation().isEmpty() && !JobLifecycle.isCompleted(job)) {
        classify(job);
      }
    }
    Comparator<Candidate> order = Comparator.comparing(one -> one.job, policy.victimOrder());
    candidates.sort(order);
    suspendable.sort(order);
    this.exclusivity = new NodeExclusivity(snapshot);
    this.hasOwners =
        candidates.stream()
            .flatMap(one -> one.components.stream())
            .flatMap(one -> Holding.onFirstNode(one).stream())
            .anyMatch(exclusivity::ownsNode);
  }

  private void classify(Job job) {
    if (policy.isLeaving(job, now)) {
      Instant patience = PreemptionPolicy.awaitedUntil(job, now);
      if (patience.isAfter(now)) {
        leave(new Candidate(snapshot, List.of(job)));
        retryAt(PreemptionPolicy.outlastsGraceTime(job) ? job.endTime() : patience);
      }
    } else if (!JobLifecycle.isPending(job)) {
      if (policy.endsForRoom(job)) {
        addIfPreemptable(candidates, job);
      } else if (policy.modeOf(job) == PreemptMode.SUSPEND
          && policy.type() == PreemptType.QOS
          && !SelectPlugin.isLinear(snapshot.config())) {
        addIfPreemptable(suspendable, job);
      }
    }
  }

  private void addIfPreemptable(List<Candidate> list, Job job) {
    if (!policy.isPreemptable(job, now)) {
      retryAt(policy.eligibleTime(job));
    } else if (!HetGroups.isFollower(job)) {
      list.add(new Candidate(snapshot, HetGroups.of(snapshot, job)));
    }
  }

  /**
   * True if a job may end no other, because its first candidate has the mode SUSPEND. That job need
   * only be on a node of the partition, and not in the way.
   *
   * <p>Source of the behaviour: 22.05 select/cons_common, 24.11-26.05 select/cons_tres, job_test.c.
   */
  boolean allowOnlySuspension(Job preemptor, Partition partition) {
    Optional<Job> first = firstFor(suspendable.stream(), preemptor, partition);
    return first.isPresent()
        && firstFor(remaining(), preemptor, partition)
            .filter(ending -> policy.victimOrder().compare(ending, first.get()) < 0)
            .isEmpty();
  }

  private Optional<Job> firstFor(Stream<Candidate> order, Job preemptor, Partition partition) {
    return order
        .filter(one -> policy.prevails(preemptor, partition, one.job) && isIn(partition, one))
        .map(one -> one.job)
        .findFirst();
  }

  private boolean isIn(Partition partition, Candidate candidate) {
    return candidate.components.stream()
        .flatMap(one -> one.allocation().get(0).nodes().stream())
        .anyMatch(share -> snapshot.has(partition.name(), share.node()));
  }

  /** True if the preemptor may not take the candidate's nodes, which are another tenant's. */
  boolean isShielded(Candidate candidate, Job preemptor, Partition partition) {
    return candidate.components.stream()
        .allMatch(one -> exclusivity.shields(one, preemptor.request(), partition));
  }

  /** Equal for preemptors from which the same candidates are shielded. */
  Tenant tenantOf(Job preemptor, Partition partition) {
    Tenant own = exclusivity.tenantOf(preemptor.request(), partition);
    return hasOwners || own.ownsNode() ? own : new Tenant(null, own.label(), false);
  }

  /** The candidates that this plan has not preempted yet, in order. */
  Stream<Candidate> remaining() {
    return candidates.stream().filter(one -> !isLeaving(one.job.id()));
  }

  void leave(Candidate victim) {
    for (Job job : victim.components) {
      if (leaving.add(job.id()) && job.heldLicenses() != null) {
        leavingWithLicenses.add(job);
      }
    }
    Arrays.stream(victim.places).forEach(vacatedNodes::set);
  }

  boolean isLeaving(JobId id) {
    return leaving.contains(id);
  }

  /** Callers must not change the set. */
  Set<JobId> leaving() {
    return leaving;
  }

  List<Job> leavingWithLicenses() {
    return leavingWithLicenses;
  }

  /** The nodes of jobs that are leaving. Callers must not change the set. */
  BitSet vacatedNodes() {
    return vacatedNodes;
  }

  void retryAt(Instant time) {
    if (time.isAfter(now) && time.isBefore(nextChange)) {
      nextChange = time;
    }
  }

  /** When time alone may allow another preemption; {@link Instant#MAX} for never. */
  Instant nextChange() {
    return nextChange;
  }
}
