package baton.controller.scheduler.profile;

import java.util.List;

/**
 * The least that a job needs of all its nodes together.
 *
 * @param each a node with less contributes nothing
 * @param mostNodes how many nodes may contribute
 */
public record TotalDemand(NodeDemand each, long mostNodes, List<Total> totals) {
  /** Only the number of nodes that each have the need. */
  public static TotalDemand ofNodes(NodeDemand each) {
    return new TotalDemand(each, each.nodes(), List.of(Total.ofNodes(each.nodes())));
  }

  /** A positive amount, such as a count of CPUs, and what a node contributes to it. */
  public record Total(long amount, Measure measure) {
    public static Total ofNodes(int count) {
      return new Total(count, (cores, memoryMiB, gres) -> 1);
    }
  }

  /** Turns what is left of a node into the units of a total. It must never be too low. */
  @FunctionalInterface
  public interface Measure {
    long of(int cores, long memoryMiB, long gres);
  }
}
