package baton.controller.rules.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The node states that SuspendExcStates may name. */
enum ExcludedStates {
  CLOUD,
  DRAIN,
  DOWN,
  DYNAMIC_FUTURE,
  DYNAMIC_NORM,
  INVALID_REG,
  FAIL,
  MAINTENANCE,
  RESERVED,
  NOT_RESPONDING,
  PLANNED;

  /**
   * Matches the nodes in any of these states. The words are upper case; unknown ones are ignored.
   */
  static Predicate<Node> matching(ClusterState state, List<String> words) {
    return words.stream()
        .flatMap(word -> Arrays.stream(values()).filter(one -> one.isNamed(state, word)).limit(1))
        .distinct()
        .map(one -> one.nodes(state))
        .reduce(node -> false, Predicate::or);
  }

  /** slurmctld also takes "maint" and "drained". Formats before 5 knew five exact words. */
  private boolean isNamed(ClusterState state, String word) {
    return state.facts().format().atLeast(Format.V5)
        ? name().startsWith(word) || word.startsWith(name())
        : name().equals(word) && List.of(CLOUD, DRAIN, DOWN, FAIL, NOT_RESPONDING).contains(this);
  }

  private Predicate<Node> nodes(ClusterState state) {
    return switch (this) {
      case CLOUD -> flagged(NodeFlag.CLOUD);
      case DRAIN -> flagged(NodeFlag.DRAIN);
      case DOWN -> NodeLifecycle::isDown;
      case DYNAMIC_FUTURE -> flagged(NodeFlag.DYNAMIC_FUTURE);
      case DYNAMIC_NORM -> flagged(NodeFlag.DYNAMIC_NORM);
      case INVALID_REG -> flagged(NodeFlag.INVALID_REGISTRATION);
      case FAIL -> flagged(NodeFlag.FAIL);
      case NOT_RESPONDING -> flagged(NodeFlag.NO_RESPOND);
      case MAINTENANCE -> reserved(state, one -> ReservationFlag.MAINTENANCE.isIn(one.flags()));
      case RESERVED -> reserved(state, one -> true);
      case PLANNED -> planned(state);
    };
  }

  private static Predicate<Node> flagged(NodeFlag flag) {
    return node -> NodeLifecycle.has(node, flag);
  }

  private static Predicate<Node> reserved(ClusterState state, Predicate<Reservation> counts) {
    Set<NodeName> names = new HashSet<>();
    state.reservations().values().stream()
        .filter(one -> one.begun() || !one.start().isAfter(state.facts().now()))
        .filter(counts)
        .forEach(one -> names.addAll(one.nodes()));
    return node -> names.contains(node.name());
  }

  private static Predicate<Node> planned(ClusterState state) {
    BitSet places = new BitSet();
    state.index().subsets().planned().values().stream()
        .map(Job::expectedNodes)
        .distinct()
        .forEach(list -> places.or(NodeLists.bits(state.order(), list).toBitSet()));
    return node -> places.get(state.order().indexOf(node.name()));
  }
}
