package baton.controller.scheduler.select.strategy;

import baton.controller.model.JobRequest;
import baton.controller.rules.placement.SmallNodes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Chooses a job's nodes: runs a {@link SelectionStrategy} until the {@link Tally} is met. */
public final class NodeChoice {
  private final SelectionStrategy strategy;
  private final Tally tally;

  public NodeChoice(SelectionStrategy strategy, Tally tally) {
    this.strategy = strategy;
    this.tally = tally;
  }

  /**
   * Chooses.
   *
   * @param offers in the cluster's node order
   * @return CPUs by place in the cluster; null if the offers do not suffice
   */
  public Map<Integer, Integer> choose(List<NodeOffer> offers) {
    if (offers.size() < tally.minNodes() || !offersRequired(offers)) {
      return null;
    }
    return attempt(offers) || (mayRetry(offers) && findsLargerNodes(offers)) ? tally.taken() : null;
  }

  /** Leaves out ever more nodes with few devices, and each time ever more with few CPUs. */
  private boolean findsLargerNodes(List<NodeOffer> failed) {
    List<NodeOffer> rest = failed;
    while (rest != null && mayHold(rest)) {
      if (findsMoreCpus(rest)) {
        return true;
      }
      rest = withMoreDevices(rest);
      if (rest != null && attempt(rest)) {
        return true;
      }
    }
    return false;
  }

  private boolean findsMoreCpus(List<NodeOffer> failed) {
    List<NodeOffer> rest = withMoreCpus(failed);
    while (rest != null && !attempt(rest)) {
      rest = mayHold(rest) ? withMoreCpus(rest) : null;
    }
    return rest != null;
  }

  private boolean mayRetry(List<NodeOffer> offers) {
    return strategy.retriesWithoutSmallNodes() && offers.stream().noneMatch(NodeOffer::isNear);
  }

  /** False if no choice of these nodes does. A busy cluster has many sizes, each worth a retry. */
  private boolean mayHold(List<NodeOffer> offers) {
    List<Amount> amounts = Stream.concat(Stream.of(cpus()), tally.gres().amounts()).toList();
    List<NodeOffer> useful = offers;
    for (Amount amount : amounts) {
      useful = amount.useful(useful, tally.maxNodes());
    }
    for (Amount amount : amounts) {
      if (amount.fewestNodes(useful, tally.required()) > tally.maxNodes()) {
        return false;
      }
    }
    return true;
  }

  private Amount cpus() {
    JobRequest request = tally.request();
    return new Amount(
        request.minCpus(), offer -> Math.max(offer.cpus(), offer.cpusOfDevices(request)));
  }

  /** Keeps the small nodes that a job with a range of nodes needs beside the large ones. */
  private List<NodeOffer> withMoreCpus(List<NodeOffer> offers) {
    int kept = Math.max(tally.minNodes(), cpus().fewestNodes(offers, tally.required()));
    return SmallNodes.without(offers, NodeOffer::cpus, tally.required(), kept);
  }

  /**
   * Light nodes with few devices can use up the job's node limit; null if that is not the cause.
   */
  private List<NodeOffer> withMoreDevices(List<NodeOffer> offers) {
    GresQuota gres = tally.gres();
    return gres.isNone()
        ? null
        : SmallNodes.without(offers, gres::offeredBy, tally.required(), tally.maxNodes());
  }

  /**
   * Chooses among offers that stand already, for a request that only numbers matter of: no nodes
   * that it must have, nothing about which nodes stand together.
   *
   * @return CPUs by place in the cluster; null if the first choice of nodes does not do
   */
  public Map<Integer, Integer> choose(ConsecutiveNodeCache offers) {
    tally.begin();
    return strategy.selectCached(tally, offers) && tally.taken().size() >= tally.minNodes()
        ? tally.taken()
        : null;
  }

  private boolean offersRequired(List<NodeOffer> offers) {
    return tally.required().isEmpty()
        || offers.stream().filter(offer -> tally.isRequired(offer)).count()
            == tally.required().size();
  }

  private boolean attempt(List<NodeOffer> offers) {
    tally.begin();
    return tally.required().size() <= tally.maxNodes() && strategy.select(tally, offers);
  }
}
