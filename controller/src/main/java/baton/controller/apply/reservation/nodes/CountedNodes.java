package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.ReservationOverlap;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.reservation.trial.TrialNodes;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses further nodes for a reservation with a NodeCnt.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class CountedNodes {
  /** Each attempt adds a tier to those before it. */
  private enum Tier {
    FREE,
    /** Held only by reservations that share their nodes. */
    SHARED,
    /** Needs MAINT or OVERLAP. */
    RESERVED,
    /** Needs MAINT, as does the next. */
    DRAINED,
    DOWN
  }

  /**
   * @param firstJob the lowest id of the jobs that are in the way; 0 for none
   */
  private record Candidate(NodeName name, Tier tier, long firstJob) {
    boolean isIdle() {
      return firstJob == 0;
    }
  }

  private final Change change;
  private final Reservation wanted;
  private final boolean ignoresJobs;
  private final List<Candidate> candidates;

  CountedNodes(Change change, Reservation wanted) {
    this.change = change;
    this.wanted = wanted;
    this.ignoresJobs = Reservations.has(wanted, ReservationFlag.IGNORE_JOBS);
    this.candidates = candidates();
  }

  /**
   * Returns no node if there are too few. Up to 23.02 it may return fewer instead.
   *
   * @param byCores see {@link TrialNodes}
   */
  List<NodeName> take(long count, boolean byCores) {
    if (!change.follows(ReservationRule.COUNTED_NODES_FOLLOW_THE_RELEASE)) {
      return idleFirst(count);
    }
    if (lacksFeatures(count)) {
      return List.of();
    }
    boolean allAtOnce =
        wanted.features() != null
            || Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(change.config()));
    Set<NodeName> taken = new LinkedHashSet<>();
    for (Tier tier : EnumSet.range(Tier.FREE, lastTier())) {
      List<Candidate> open =
          candidates.stream()
              .filter(one -> one.tier().compareTo(tier) <= 0 && !taken.contains(one.name()))
              .toList();
      int share = (int) Math.min(count - taken.size(), open.size());
      if (share > 0 && (share == count || !allAtOnce)) {
        taken.addAll(chooseBesideFewJobs(open, share, byCores));
      }
    }
    return List.copyOf(taken);
  }

  /** True if too few nodes have the reservation's features, whether or not they are busy. */
  boolean lacksFeatures(long count) {
    return change.follows(ReservationRule.COUNTED_NODES_FOLLOW_THE_RELEASE)
        && wanted.features() != null
        && !wanted.features().contains("[")
        && candidates.size() < count;
  }

  /** The choice before format 5. */
  private List<NodeName> idleFirst(long count) {
    List<Candidate> usable =
        candidates.stream()
            .filter(one -> ignoresJobs || one.isIdle())
            .sorted(Comparator.comparing(one -> !one.isIdle()))
            .toList();
    return usable.size() < count ? List.of() : names(usable.stream().limit(count));
  }

  /** Chooses among the idle nodes, and with IGNORE_JOBS those of the oldest jobs that it needs. */
  private List<NodeName> chooseBesideFewJobs(List<Candidate> open, int count, boolean byCores) {
    if (!ignoresJobs) {
      return choose(open, 0, count, byCores);
    }
    long[] jobs =
        open.stream().mapToLong(Candidate::firstJob).sorted().skip(count - 1L).distinct().toArray();
    List<NodeName> best = choose(open, jobs[0], count, byCores);
    // Enough nodes may still lie on separate switches. Bisection avoids a trial for each job.
    int tooFew = 0;
    int enough = best.isEmpty() ? jobs.length : 0;
    while (enough - tooFew > 1) {
      int middle = (tooFew + enough) / 2;
      List<NodeName> chosen = choose(open, jobs[middle], count, byCores);
      if (chosen.isEmpty()) {
        tooFew = middle;
      } else {
        enough = middle;
        best = chosen;
      }
    }
    return best;
  }

  private List<NodeName> choose(List<Candidate> open, long lastJob, int count, boolean byCores) {
    List<NodeName> usable = names(open.stream().filter(one -> one.firstJob() <= lastJob));
    return new TrialNodes(change.state(), wanted, byCores)
        .take(usable, count, free -> NearNodes.take(change, wanted, free, count));
  }

  private static List<NodeName> names(Stream<Candidate> some) {
    return some.map(Candidate::name).toList();
  }

  /** Further nodes of its partition with its features, busy or not. */
  private List<Candidate> candidates() {
    Constraints features = Constraints.of(wanted.features());
    Map<NodeName, Tier> reserved = reservedTiers();
    Set<NodeName> own = new HashSet<>(wanted.nodes());
    Tier last = lastTier();
    Partition partition = change.partition(wanted.partition());
    List<Candidate> found = new ArrayList<>();
    for (NodeName name : partition == null ? List.<NodeName>of() : partition.members()) {
      Node node = change.node(name);
      if (node != null
          && !own.contains(name)
          && (features.isNone() || features.accepts(NodeLifecycle.activeFeatures(node)))) {
        found.add(new Candidate(name, tier(node, reserved), firstJob(name)));
      }
    }
    return found.stream().filter(one -> one.tier().compareTo(last) <= 0).toList();
  }

  private Tier tier(Node node, Map<NodeName, Tier> reserved) {
    if (NodeLifecycle.isAvailable(change.state(), node)) {
      return reserved.getOrDefault(node.name(), Tier.FREE);
    }
    return node.baseState() == NodeState.IDLE ? Tier.DRAINED : Tier.DOWN;
  }

  private long firstJob(NodeName name) {
    return change.holdingsOn(name).stream()
        .filter(this::isInTheWay)
        .mapToLong(holding -> holding.jobId().value())
        .min()
        .orElse(0);
  }

  /** Unlike for named nodes, suspended jobs and the reservation's own count too. */
  private boolean isInTheWay(Holding holding) {
    if (!change.follows(ReservationRule.COUNTED_NODES_FOLLOW_THE_RELEASE)) {
      return NodeConflicts.isInTheWay(change, wanted, holding);
    }
    Job job = change.job(holding.jobId());
    return JobLifecycle.isActive(job)
        && job.endTime().isAfter(Reservations.span(wanted, change.now()).start());
  }

  /** The tier of each node that another reservation has at that time. */
  private Map<NodeName, Tier> reservedTiers() {
    long sharing = ReservedNodes.sharingFlags(change.config());
    Map<NodeName, Tier> tiers = new HashMap<>();
    for (Reservation other : change.reservations().values()) {
      if (NodeConflicts.counts(change, wanted, other, 0)
          && ReservationOverlap.meet(change.state(), wanted, other, change.now())) {
        if (Reservations.hasAny(other, sharing)) {
          other.nodes().forEach(name -> tiers.putIfAbsent(name, Tier.SHARED));
        } else {
          other.nodes().forEach(name -> tiers.put(name, Tier.RESERVED));
        }
      }
    }
    return tiers;
  }

  private Tier lastTier() {
    if (!change.follows(ReservationRule.COUNTED_NODES_MAY_OVERLAP)) {
      return Tier.FREE;
    }
    if (Reservations.has(wanted, ReservationFlag.MAINTENANCE)) {
      return Tier.DOWN;
    }
    return Reservations.has(wanted, ReservationFlag.OVERLAP) ? Tier.RESERVED : Tier.SHARED;
  }
}
