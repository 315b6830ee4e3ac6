package baton.controller.scheduler.select.strategy;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * CPUs or devices that a job's nodes must have together.
 *
 * @param offered the most that a node can give
 */
public record Amount(long needed, ToLongFunction<NodeOffer> offered) {
  /** With fewer nodes, the required ones included, it is not reached; MAX_VALUE if not with all. */
  public int fewestNodes(List<NodeOffer> offers, Set<Integer> required) {
    long missing = needed;
    long[] others = new long[offers.size()];
    int left = 0;
    for (NodeOffer offer : offers) {
      if (required.contains(offer.index())) {
        missing -= offered.applyAsLong(offer);
      } else {
        others[left++] = offered.applyAsLong(offer);
      }
    }
    Arrays.sort(others, 0, left);
    while (missing > 0 && left > 0) {
      missing -= others[--left];
    }
    return missing > 0 ? Integer.MAX_VALUE : offers.size() - left;
  }

  /** Without the nodes that fall short even if the job's other nodes are like the largest. */
  List<NodeOffer> useful(List<NodeOffer> offers, int maxNodes) {
    long largest = offers.stream().mapToLong(offered).max().orElse(0);
    // counts of some resources are large enough to overflow
    double least = needed - (double) largest * (maxNodes - 1);
    return offers.stream().filter(offer -> offered.applyAsLong(offer) >= least).toList();
  }
}
