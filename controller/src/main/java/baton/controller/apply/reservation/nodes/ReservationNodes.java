package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.ReservationOverlap;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Which nodes a reservation gets: those that are named, or as many as are asked for. */
public final class ReservationNodes {
  private static final Pattern COMMA_OUTSIDE_BRACKETS = Pattern.compile(",(?![\\d,-]*+\\])");

  private ReservationNodes() {}

  /**
   * A reservation's nodes after a change: those that are named, or its own with those added that
   * have + in front, and without those that have -. Null if the text names nodes wrongly.
   */
  public static List<NodeName> changed(Change change, Reservation reservation, String text) {
    if (!hasSign(text) || !change.follows(ReservationRule.RESERVED_NODES_ARE_ADDED_AND_REMOVED)) {
      return named(change, reservation, text);
    }
    Set<NodeName> nodes = new HashSet<>(reservation.nodes());
    for (String item : COMMA_OUTSIDE_BRACKETS.split(text, -1)) {
      List<NodeName> meant = hasSign(item) ? listed(change, item.substring(1)) : null;
      if (meant == null || meant.isEmpty()) {
        return null;
      }
      if (item.startsWith("+")) {
        nodes.addAll(meant);
      } else {
        meant.forEach(nodes::remove);
      }
    }
    return ordered(change, nodes);
  }

  /** True for what scontrol makes of {@code Nodes+=} and {@code Nodes-=}. */
  public static boolean hasSign(String text) {
    return text.startsWith("+") || text.startsWith("-");
  }

  /** Nodes that were named; null if there is none of that name. */
  public static List<NodeName> named(Change change, Reservation reservation, String text) {
    if (text.equalsIgnoreCase("ALL")) {
      Partition partition = change.partition(reservation.partition());
      boolean ofPartition = Reservations.has(reservation, ReservationFlag.PARTITION_NODES);
      return ofPartition && partition != null ? partition.members() : change.order().names();
    }
    return listed(change, text);
  }

  private static List<NodeName> listed(Change change, String text) {
    Set<NodeName> nodes = new HashSet<>();
    HostList hosts = NamedNodes.hosts(text);
    if (hosts == null) {
      return null;
    }
    for (String host : hosts.hosts()) {
      if (change.node(NodeName.of(host)) == null) {
        return null;
      }
      nodes.add(NodeName.of(host));
    }
    return ordered(change, nodes);
  }

  /**
   * Changes how many nodes a reservation has: idle ones go first, and those that nobody uses come
   * first.
   *
   * @return null if there are not enough
   */
  public static List<NodeName> resized(Change change, Reservation reservation, long count) {
    List<NodeName> nodes = new ArrayList<>(reservation.nodes());
    if (nodes.size() > count) {
      List<NodeName> idle =
          nodes.stream().filter(name -> change.holdingsOn(name).isEmpty()).toList();
      nodes.removeAll(
          new HashSet<>(idle.subList(0, (int) Math.min(idle.size(), nodes.size() - count))));
      return nodes.size() > count ? List.copyOf(nodes.subList(0, (int) count)) : nodes;
    }
    long missing = count - nodes.size();
    boolean ignores = Reservations.has(reservation, ReservationFlag.IGNORE_JOBS);
    List<Candidate> candidates = candidates(change, reservation);
    List<Candidate> taken =
        candidates.stream().filter(one -> ignores || !one.used()).limit(missing).toList();
    if (taken.size() < missing) {
      taken = ignores ? candidates : unusedTiers(candidates);
      if (taken.isEmpty() || !mayGetFewer(change, reservation)) {
        return null;
      }
    }
    List<NodeName> near =
        taken.size() == missing ? near(change, reservation, candidates, taken) : null;
    if (near != null && near.isEmpty()) {
      return null;
    }
    if (near != null) {
      nodes.addAll(near);
    } else if (taken.size() == missing && fitsTightly(change, reservation, taken)) {
      nodes.addAll(tightest(change, candidates, taken));
    } else {
      taken.forEach(one -> nodes.add(one.name()));
    }
    return ordered(change, new HashSet<>(nodes));
  }

  /** See {@link NearNodes#take}. A topology chooses only among idle nodes of one tier. */
  private static List<NodeName> near(
      Change change, Reservation wanted, List<Candidate> candidates, List<Candidate> first) {
    Predicate<Candidate> isAsGood = one -> !one.used() && one.tier() == first.get(0).tier();
    if (first.isEmpty()
        || !change.follows(ReservationRule.COUNTED_NODES_FOLLOW_THE_TOPOLOGY)
        || !first.stream().allMatch(isAsGood)) {
      return null;
    }
    return NearNodes.take(
        change,
        wanted,
        candidates.stream().filter(isAsGood).map(Candidate::name).toList(),
        first.size());
  }

  private static boolean fitsTightly(Change change, Reservation wanted, List<Candidate> first) {
    boolean isFirstFit =
        first.size() == 1
            && Behaviour.SINGLE_NODES_ARE_FIRST_FIT.in(EmulatedRelease.of(change.config()));
    return change.follows(ReservationRule.COUNTED_NODES_FIT_TIGHTLY)
        && ReservedNodes.goByWeight(change.config(), wanted)
        && !isFirstFit
        && !first.isEmpty()
        && first.stream().noneMatch(Candidate::used);
  }

  /** The first candidates, but with the best fit among all that are as good as the last of them. */
  private static List<NodeName> tightest(
      Change change, List<Candidate> candidates, List<Candidate> first) {
    Candidate last = first.get(first.size() - 1);
    Predicate<Candidate> isAsGood =
        one -> one.tier() == last.tier() && !one.used() && one.weight() == last.weight();
    List<NodeName> chosen =
        new ArrayList<>(first.stream().filter(isAsGood.negate()).map(Candidate::name).toList());
    List<NodeName> equals = candidates.stream().filter(isAsGood).map(Candidate::name).toList();
    chosen.addAll(TightestRuns.take(change, equals, first.size() - chosen.size()));
    return chosen;
  }

  /** Why {@link #resized} found too few nodes. */
  public static SlurmError shortage(Change change, Reservation wanted, long count) {
    boolean lacksFeatures =
        change.follows(ReservationRule.COUNTED_NODES_MAY_BE_FEWER)
            && wanted.features() != null
            && !wanted.features().contains("[")
            && wanted.nodes().size() + candidates(change, wanted).size() < count;
    return lacksFeatures
        ? SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE
        : SlurmError.ESLURM_NODES_BUSY;
  }

  private static boolean mayGetFewer(Change change, Reservation wanted) {
    return change.follows(ReservationRule.COUNTED_NODES_MAY_BE_FEWER)
        && wanted.features() == null
        && !Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(change.config()));
  }

  /** slurmctld takes all or nothing of a tier that is too small, and none after a busy one. */
  private static List<Candidate> unusedTiers(List<Candidate> candidates) {
    Tier busy =
        candidates.stream().filter(Candidate::used).map(Candidate::tier).findFirst().orElse(null);
    return candidates.stream().takeWhile(one -> one.tier() != busy).toList();
  }

  /**
   * How gladly a node is taken, the best first. Source: 22.05-26.05 reservation.c, _select_nodes.
   */
  private enum Tier {
    FREE,
    /** Only reservations with MAINT or OVERLAP have it. */
    SHARED,
    /** For one with MAINT or OVERLAP. */
    RESERVED,
    /** For one with MAINT. */
    OUT_OF_ORDER
  }

  /** The tier of each node that another reservation has at that time. */
  private static Map<NodeName, Tier> reservedTiers(Change change, Reservation wanted) {
    boolean areShared = ReservedNodes.areShared(change.config());
    Map<NodeName, Tier> tiers = new HashMap<>();
    for (Reservation other : change.reservations().values()) {
      if (NodeConflicts.counts(change, wanted, other, true)
          && ReservationOverlap.meet(change.state(), wanted, other, change.now())) {
        if (areShared && !NodeConflicts.counts(change, wanted, other, false)) {
          other.nodes().forEach(name -> tiers.putIfAbsent(name, Tier.SHARED));
        } else {
          other.nodes().forEach(name -> tiers.put(name, Tier.RESERVED));
        }
      }
    }
    return tiers;
  }

  private static Tier lastTier(Change change, Reservation wanted) {
    if (!change.follows(ReservationRule.COUNTED_NODES_MAY_OVERLAP)) {
      return Tier.FREE;
    }
    if (Reservations.has(wanted, ReservationFlag.MAINTENANCE)) {
      return Tier.OUT_OF_ORDER;
    }
    return Reservations.has(wanted, ReservationFlag.OVERLAP) ? Tier.RESERVED : Tier.SHARED;
  }

  private record Candidate(NodeName name, Tier tier, boolean used, long weight) {}

  /** Further nodes of its partition with its features, busy or not, the best first. */
  private static List<Candidate> candidates(Change change, Reservation wanted) {
    Constraints features = Constraints.of(wanted.features());
    Map<NodeName, Tier> reserved = reservedTiers(change, wanted);
    boolean byWeight =
        change.follows(ReservationRule.COUNTED_NODES_GO_BY_WEIGHT)
            && ReservedNodes.goByWeight(change.config(), wanted);
    List<Candidate> found = new ArrayList<>();
    Partition partition = change.partition(wanted.partition());
    List<NodeName> members = partition == null ? List.of() : partition.members();
    for (NodeName name : members) {
      Node node = change.node(name);
      if (node != null
          && (features.isNone() || features.accepts(NodeLifecycle.activeFeatures(node)))) {
        Tier tier =
            NodeLifecycle.isAvailable(change.state(), node)
                ? reserved.getOrDefault(name, Tier.FREE)
                : Tier.OUT_OF_ORDER;
        long weight = byWeight ? node.weight() : 0;
        found.add(
            new Candidate(name, tier, NodeConflicts.isUsed(change, wanted, List.of(name)), weight));
      }
    }
    Tier last = lastTier(change, wanted);
    Set<NodeName> own = new HashSet<>(wanted.nodes());
    return found.stream()
        .filter(one -> one.tier().compareTo(last) <= 0 && !own.contains(one.name()))
        .sorted(
            Comparator.comparing(Candidate::tier)
                .thenComparing(Candidate::used)
                .thenComparingLong(Candidate::weight))
        .toList();
  }

  public static List<NodeName> ordered(Change change, Set<NodeName> nodes) {
    return nodes.stream().sorted(Comparator.comparingInt(change.order()::indexOf)).toList();
  }

  /** What scontrol gives for a number that was not. */
  public static boolean isGiven(long number) {
    return number != NoVal.NO_VAL && number != 0;
  }

  /** True if the change is about its nodes. */
  public static boolean isChanged(ReservationChanges wanted) {
    return wanted.nodes() != null || isGiven(wanted.nodeCount());
  }
}
