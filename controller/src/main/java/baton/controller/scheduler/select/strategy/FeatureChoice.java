package baton.controller.scheduler.select.strategy;

import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.rules.fit.Constraints;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Chooses nodes where the constraint says more than which nodes will do: how many of a kind there
 * must be, or that all are of one kind. In slurmctld's order: first the nodes that counts want,
 * then those and the rest, of the first alternative that has enough.
 */
public final class FeatureChoice {
  private final Function<Node, Set<String>> features;
  private final Constraints wanted;
  private final boolean exclusive;
  private final SelectionStrategy strategy;
  private final List<NodeOffer> offers;

  /**
   * @param features what a node has
   * @param offers nodes that the job may have, in the cluster's node order
   */
  public FeatureChoice(
      Function<Node, Set<String>> features,
      Constraints wanted,
      boolean exclusive,
      SelectionStrategy strategy,
      List<NodeOffer> offers) {
    this.strategy = strategy;
    this.features = features;
    this.wanted = wanted;
    this.exclusive = exclusive;
    this.offers = offers;
  }

  /**
   * Places in the cluster of the nodes that counts want; null if there are too few.
   *
   * @param offersTo what the nodes offer to one count's part of the request
   */
  public Set<Integer> counted(
      JobRequest request, int most, Function<JobRequest, List<NodeOffer>> offersTo) {
    Set<Integer> all = new HashSet<>();
    Set<Integer> needed = new HashSet<>();
    for (Constraints.Count count : wanted.counts()) {
      JobRequest part = count.partOf(request);
      List<NodeOffer> fit =
          offersTo.apply(part).stream()
              .filter(offer -> count.accepts(features.apply(offer.node())))
              .filter(offer -> !(count.apart() && all.contains(offer.index())))
              .toList();
      int nodes = count.nodes();
      Map<Integer, Integer> taken = among(fit, part, needed, nodes, most, nodes, false);
      if (taken == null) {
        return null;
      }
      all.addAll(taken.keySet());
      if (!count.endsApart()) {
        needed.addAll(taken.keySet());
      }
    }
    return all;
  }

  /**
   * Chooses all nodes of the job.
   *
   * @param required nodes that must be among them, by their place in the cluster
   * @return CPUs by place in the cluster; null if the offers do not suffice
   */
  public Map<Integer, Integer> choose(
      JobRequest request, Set<Integer> required, int least, int most, int wish) {
    return among(offers, request, required, least, most, wish, wanted.isApart());
  }

  private Map<Integer, Integer> among(
      List<NodeOffer> some,
      JobRequest request,
      Set<Integer> required,
      int least,
      int most,
      int wish,
      boolean mixed) {
    if (wanted.alternatives() == 0 || mixed) {
      return new NodeChoice(strategy, new Tally(request, exclusive, required, least, most, wish))
          .choose(some);
    }
    List<Set<String>> ofRequired =
        some.stream()
            .filter(offer -> required.contains(offer.index()))
            .map(offer -> features.apply(offer.node()))
            .toList();
    for (int alternative : wanted.alternativesWith(ofRequired)) {
      List<NodeOffer> fit =
          some.stream()
              .filter(offer ->
                  required.contains(offer.index())
                      || wanted.isOf(alternative, features.apply(offer.node())))
              .toList();
      NodeChoice choice =
          new NodeChoice(strategy, new Tally(request, exclusive, required, least, most, wish));
      Map<Integer, Integer> taken = choice.choose(fit);
      if (taken != null) {
        return taken;
      }
    }
    return null;
  }
}
