package baton.controller.rules.fit;

import baton.controller.model.Node;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.placement.NodeCounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether nodes, all idle, suffice for a job with its constraint on their features. */
final class FeatureFit {
  /** A node that is large enough for a part of the job. */
  private record Candidate(Node node, Set<String> features, int cpus, int order) {
    String name() {
      return node.name().value();
    }

    long weight() {
      return node.definition().weight();
    }
  }

  private final Constraints wanted;
  private final Set<String> required;
  private final NodeCounts listed;
  private final List<Candidate> candidates = new ArrayList<>();
  private final boolean anyWillDo;
  private final long mostCounted;

  private final boolean contiguous;
  private final boolean namesLimitAlternatives;

  /** The first candidate of the last run. Unless the job is contiguous, all are one run. */
  private int runStart;

  private LargestSum cpusSoFar;

  /**
   * @param required names of nodes that the job must have
   * @param listed the numbers of nodes that it may have; null for any
   * @param mostCounted of how many nodes the CPUs count together
   * @param contiguous whether the job's nodes must follow each other in the cluster's order
   * @param namesLimitAlternatives whether required nodes rule out the alternatives that a selection
   *     would not try
   */
  FeatureFit(
      Constraints wanted,
      Set<String> required,
      NodeCounts listed,
      long mostCounted,
      boolean contiguous,
      boolean namesLimitAlternatives) {
    this.namesLimitAlternatives = namesLimitAlternatives;
    this.contiguous = contiguous && wanted.counts().isEmpty();
    this.mostCounted = mostCounted;
    this.cpusSoFar = new LargestSum(mostCounted);
    this.listed = listed;
    this.wanted = wanted;
    this.required = required;
    this.anyWillDo =
        listed == null
            && required.isEmpty()
            && wanted.counts().isEmpty()
            && wanted.alternatives() == 0;
  }

  /**
   * Adds a node.
   *
   * @param cpus that the job can use there
   * @param order the node's place in the cluster
   */
  void add(Node node, int cpus, int order) {
    if (contiguous && !candidates.isEmpty() && candidates.getLast().order() != order - 1) {
      runStart = candidates.size();
      cpusSoFar = new LargestSum(mostCounted);
    }
    cpusSoFar.add(cpus);
    Set<String> features = wanted.isNone() ? Set.of() : NodeLifecycle.activeFeatures(node);
    candidates.add(new Candidate(node, features, cpus, order));
  }

  boolean isEmpty() {
    return candidates.isEmpty();
  }

  /** True if the nodes so far are enough whatever else there is: most jobs are small. */
  boolean sufficesAlready(long leastNodes, long minCpus) {
    return anyWillDo && candidates.size() - runStart >= leastNodes && cpusSoFar.sum() >= minCpus;
  }

  /** True if the nodes are enough. */
  boolean suffices(long leastNodes, long mostNodes, long minCpus) {
    Set<String> counted = counted();
    if (counted == null || (counted.isEmpty() && required.size() > mostNodes)) {
      return false;
    }
    Set<String> all = new HashSet<>(required);
    all.addAll(counted);
    long least = counted.isEmpty() ? leastNodes : Math.max(leastNodes, all.size());
    if (!counted.isEmpty() && least > mostNodes) {
      return false;
    }
    long cpus = counted.isEmpty() ? minCpus : Math.max(minCpus, all.size());
    if (wanted.alternatives() == 0 || wanted.isApart()) {
      return anyRunHolds(candidates, all, least, mostNodes, cpus);
    }
    for (int alternative : triedAlternatives()) {
      List<Candidate> fit =
          candidates.stream()
              .filter(one -> all.contains(one.name()) || wanted.isOf(alternative, one.features()))
              .toList();
      if (anyRunHolds(fit, all, least, mostNodes, cpus)) {
        return true;
      }
    }
    return false;
  }

  /** Counts require further nodes, which depend on what is busy. Any alternative may then do. */
  private List<Integer> triedAlternatives() {
    boolean limited = namesLimitAlternatives && wanted.counts().isEmpty();
    return wanted.alternativesWith(
        candidates.stream()
            .filter(one -> limited && required.contains(one.name()))
            .map(Candidate::features)
            .toList());
  }

  /**
   * False if the nodes of a count cannot be selected, which happens before the job's others. Asks
   * only what holds for every choice of them: busy nodes may change that choice.
   *
   * @param together whether the job's method obeys --contiguous
   * @param haveGres whether some nodes have the GRES of a count's part of the job
   */
  boolean holdsEachCount(boolean together, BiPredicate<Constraints.Count, Stream<Node>> haveGres) {
    boolean needsRun = together;
    for (Constraints.Count count : wanted.counts()) {
      List<Candidate> own =
          candidates.stream().filter(one -> count.accepts(one.features())).toList();
      if ((needsRun && runs(own).stream().allMatch(run -> run.size() < count.nodes()))
          || !haveGres.test(count, own.stream().map(Candidate::node))) {
        return false;
      }
      // a later count requires these nodes, and required nodes may have gaps
      needsRun &= count.endsApart();
    }
    return true;
  }

  private static List<List<Candidate>> runs(List<Candidate> some) {
    List<Candidate> sorted =
        some.stream().sorted(Comparator.comparingInt(Candidate::order)).toList();
    List<List<Candidate>> runs = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      if (end == sorted.size() || sorted.get(end).order() != sorted.get(end - 1).order() + 1) {
        runs.add(sorted.subList(start, end));
        start = end;
      }
    }
    return runs;
  }

  private boolean anyRunHolds(
      List<Candidate> some, Set<String> all, long least, long most, long minCpus) {
    if (!contiguous) {
      return holds(some, all, least, most, minCpus);
    }
    if (runs(some).stream().anyMatch(run -> holds(run, all, least, most, minCpus))) {
      return true;
    }
    // An update may name nodes with gaps. If they suffice, the job gets them wherever they are.
    List<Candidate> named = some.stream().filter(one -> all.contains(one.name())).toList();
    return holds(named, all, least, most, minCpus);
  }

  private boolean holds(
      List<Candidate> some, Set<String> all, long least, long most, long minCpus) {
    if (listed != null && !holdsListed(some, Math.max(least, all.size()), most, minCpus)) {
      return false;
    }
    long cpus = cpusWithRequired(some);
    long found = some.stream().filter(one -> all.contains(one.name())).count();
    return some.size() >= least && cpus >= minCpus && found == all.size();
  }

  /** True if the largest listed number that these nodes allow gives enough CPUs. */
  private boolean holdsListed(List<Candidate> some, long least, long most, long minCpus) {
    int count = listed.largestUpTo(Math.min(most, some.size()));
    return count >= least && cpusOfLargest(some, count) >= minCpus;
  }

  /** A required node uses up one of the job's nodes, however small it is. */
  private long cpusWithRequired(List<Candidate> some) {
    Map<Boolean, List<Candidate>> named =
        some.stream().collect(Collectors.partitioningBy(one -> required.contains(one.name())));
    return cpusOfLargest(named.get(true), mostCounted)
        + cpusOfLargest(named.get(false), mostCounted - named.get(true).size());
  }

  private static long cpusOfLargest(List<Candidate> some, long count) {
    return some.stream()
        .mapToLong(Candidate::cpus)
        .sorted()
        .skip(Math.max(0, some.size() - count))
        .sum();
  }

  /** The nodes that counts would take, the lightest first; null if there are too few. */
  private Set<String> counted() {
    Set<String> all = new HashSet<>();
    Set<String> needed = new HashSet<>();
    List<Candidate> order = new ArrayList<>(candidates);
    order.sort(Comparator.comparingLong(Candidate::weight).thenComparingInt(Candidate::order));
    for (Constraints.Count count : wanted.counts()) {
      Set<String> taken = new HashSet<>();
      Set<String> missing = new HashSet<>(needed);
      for (Candidate one : order) {
        boolean fits =
            count.accepts(one.features()) && !(count.apart() && all.contains(one.name()));
        boolean room = taken.size() + missing.size() < count.nodes();
        if (fits && (missing.remove(one.name()) || room)) {
          taken.add(one.name());
        }
      }
      if (!missing.isEmpty() || taken.size() < count.nodes()) {
        return null;
      }
      all.addAll(taken);
      if (!count.endsApart()) {
        needed.addAll(taken);
      }
    }
    return all;
  }
}
