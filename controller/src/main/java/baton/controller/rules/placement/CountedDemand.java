package baton.controller.rules.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A demand for numbers of idle nodes and CPUs, where no allocation has to be worked out. */
public final class CountedDemand implements Demand<CountedDemand.IdleNode> {
  /** A node that nobody uses. */
  public record IdleNode(int index, int cpus, long weight) implements Candidate {}

  private final Set<Integer> required;
  private final int minNodes;
  private final int maxNodes;
  private final long minCpus;
  private final Predicate<IntStream> hasGres;
  private final Map<Integer, Integer> taken = new TreeMap<>();
  private int missingNodes;
  private int nodesLeft;
  private long missingCpus;
  private boolean isLastSegment;

  /**
   * @param hasGres tests whether the nodes at some places have the generic resources; null if none
   *     are needed
   */
  public CountedDemand(
      Set<Integer> required,
      int minNodes,
      int maxNodes,
      long minCpus,
      Predicate<IntStream> hasGres) {
    this.required = required;
    this.minNodes = minNodes;
    this.maxNodes = maxNodes;
    this.minCpus = minCpus;
    this.hasGres = hasGres;
    restart(minNodes);
  }

  @Override
  public Set<Integer> required() {
    return required;
  }

  @Override
  public int minNodes() {
    return minNodes;
  }

  @Override
  public Map<Integer, Integer> taken() {
    return taken;
  }

  @Override
  public int missingNodes() {
    return missingNodes;
  }

  @Override
  public long missingCpus() {
    return missingCpus;
  }

  @Override
  public int nodesLeft() {
    return nodesLeft;
  }

  @Override
  public boolean enoughNodes(int available) {
    return available >= missingNodes;
  }

  @Override
  public boolean findsGres(Supplier<List<IdleNode>> nodes) {
    return hasGres == null
        || !isLastSegment
        || hasGres.test(
            IntStream.concat(
                taken.keySet().stream().mapToInt(Integer::intValue),
                nodes.get().stream().mapToInt(IdleNode::index)));
  }

  @Override
  public boolean isMet() {
    return missingNodes <= 0 && missingCpus <= 0;
  }

  @Override
  public boolean hasMinimum() {
    return isMet();
  }

  @Override
  public void take(IdleNode node) {
    taken.put(node.index(), node.cpus());
    missingCpus -= node.cpus();
    missingNodes--;
    nodesLeft--;
  }

  @Override
  public void restart(int mostWanted) {
    taken.clear();
    beginSegment(0, 1);
  }

  @Override
  public void beginSegment(int number, int count) {
    isLastSegment = number == count - 1;
    missingNodes = minNodes / count;
    nodesLeft = maxNodes / count;
    missingCpus = minCpus / count;
  }
}
