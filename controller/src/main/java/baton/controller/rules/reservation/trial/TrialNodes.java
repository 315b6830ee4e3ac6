package baton.controller.rules.reservation.trial;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;

/**
 * Chooses among the nodes that a reservation may have. From 23.11, slurmctld gives it the nodes of
 * a trial job. That job asks for whole nodes if the reservation is new and has no TRES, and
 * otherwise for one core of each. The reservation gets whole nodes either way.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class TrialNodes {
  private final ClusterState state;
  private final Reservation wanted;
  private final boolean asksForCores;

  public TrialNodes(ClusterState state, Reservation wanted, boolean asksForCores) {
    this.state = state;
    this.wanted = wanted;
    this.asksForCores = asksForCores;
  }

  /** What the trial job for so many nodes asks for, as far as it decides the placement. */
  public static JobRequest request(int count) {
    return JobRequest.builder().minNodes(count).maxNodes(count).minCpus(count).build();
  }

  /** Takes {@code count} of the nodes, without regard to a topology; none if there are too few. */
  public List<NodeName> take(List<NodeName> usable, int count) {
    return take(usable, count, open -> null);
  }

  /**
   * The same under a topology.
   *
   * @param near the topology's choice: null if it makes none, empty if it finds too few
   */
  public List<NodeName> take(List<NodeName> usable, int count, UnaryOperator<List<NodeName>> near) {
    if (SelectPlugin.isLinear(state.config())) {
      return usable.size() < count ? List.of() : linear(usable, count, near);
    }
    List<Instant> moments = new ArrayList<>(TrialMoments.on(state, usable));
    moments.add(Instant.MAX);
    for (Instant moment : moments) {
      List<NodeName> open = usable.stream().filter(name -> hasRoom(name, moment)).toList();
      List<NodeName> taken = open.size() < count ? List.of() : near.apply(open);
      if (taken == null) {
        return lightest(open, count, moment);
      }
      if (!taken.isEmpty()) {
        return taken;
      }
    }
    return List.of();
  }

  /** select/linear reads no weights here, and prefers no node within a run. */
  private List<NodeName> linear(
      List<NodeName> usable, int count, UnaryOperator<List<NodeName>> near) {
    if (!ReservedNodes.goByTrial(state.config(), wanted)) {
      return Objects.requireNonNullElse(near.apply(usable), usable.subList(0, count));
    }
    Partition partition = state.partitions().require(wanted.partition());
    List<NodeName> open = new LinearRoom(state, partition).soonest(usable, count);
    List<NodeName> taken = near.apply(open);
    if (taken == null) {
      return new TightestRuns(state.order(), this::linearCpus).takeFirst(open, count);
    }
    return taken.isEmpty() ? near.apply(usable) : taken;
  }

  private long linearCpus(NodeName name) {
    return state.nodes().require(name).definition().cpus();
  }

  private List<NodeName> lightest(List<NodeName> open, int count, Instant moment) {
    if (!ReservedNodes.goByTrial(state.config(), wanted)) {
      return open.subList(0, count);
    }
    ToDoubleFunction<NodeName> rank = rank(count, moment);
    if (rank != null) {
      return open.stream()
          .sorted(Comparator.comparingLong(this::weight).thenComparingDouble(rank))
          .limit(count)
          .toList();
    }
    long weight = open.stream().mapToLong(this::weight).sorted().toArray()[count - 1];
    List<NodeName> equals = open.stream().filter(name -> weight(name) == weight).toList();
    if (count == 1 && Behaviour.SINGLE_NODES_ARE_FIRST_FIT.in(EmulatedRelease.of(state.config()))) {
      return equals.subList(0, 1);
    }
    List<NodeName> chosen =
        new ArrayList<>(open.stream().filter(name -> weight(name) < weight).toList());
    TightestRuns runs = new TightestRuns(state.order(), name -> size(name, moment));
    chosen.addAll(runs.take(equals, count - chosen.size()));
    return Collections.unmodifiableList(chosen);
  }

  /** How LLN or pack_serial_at_end orders nodes of equal weight; null if neither applies. */
  private ToDoubleFunction<NodeName> rank(int count, Instant moment) {
    Partition partition = state.partitions().require(wanted.partition());
    return switch (new PlacementPolicy(state).method(request(count), partition, false)) {
      case LEAST_LOADED -> name -> -freeShare(name, moment);
      case SERIAL_AT_END -> name -> -state.order().indexOf(name);
      default -> null;
    };
  }

  private double freeShare(NodeName name, Instant moment) {
    NodeDefinition node = state.nodes().require(name).definition();
    return freeCores(name, moment) / (double) NodeResources.coreCount(node);
  }

  private long weight(NodeName name) {
    return state.nodes().require(name).weight();
  }

  private boolean hasRoom(NodeName name, Instant moment) {
    return holdings(name, moment).isEmpty() || (asksForCores && size(name, moment) > 0);
  }

  /** What the trial job could use. Specialized cores do not count, because no job gets them. */
  private long size(NodeName name, Instant moment) {
    return asksForCores
        ? freeCores(name, moment)
        : NodeResources.effectiveCpus(state.nodes().require(name).definition());
  }

  private long freeCores(NodeName name, Instant moment) {
    NodeDefinition node = state.nodes().require(name).definition();
    long used =
        holdings(name, moment).stream()
            .flatMapToInt(holding -> holding.taken().cores().indices())
            .distinct()
            .count();
    return NodeResources.coreCount(node) - NodeResources.keptCoreCount(node) - used;
  }

  private List<Holding> holdings(NodeName name, Instant moment) {
    return state.holdingsOn(name).stream()
        .filter(holding -> !TrialMoments.hasEnded(state, holding.jobId(), moment))
        .toList();
  }
}
