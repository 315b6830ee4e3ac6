package baton.controller.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** What really uses a node, as the node itself says. */
final class NodeBook {
  /** A script, from its start until its node has cleaned up after it. */
  static final class Use {
    final long job;
    final int restartCount;
    final BitSet cores;
    final long memoryMiB;
    boolean over;
    boolean stopped;

    /** For how long it has been stopped or running against the state, since it last switched. */
    long astrayNanos;

    /** For how long it has run on another running script's cores, without a break. */
    long crowdedNanos;

    /** The cluster had given the node up while this was there: its epilog is not awaited. */
    boolean orphan;

    Use(long job, int restartCount, BitSet cores, long memoryMiB) {
      this.job = job;
      this.restartCount = restartCount;
      this.cores = cores;
      this.memoryMiB = memoryMiB;
    }

    boolean runs() {
      return !over && !stopped;
    }
  }

  final String name;
  final List<Use> uses = new ArrayList<>();
  private final Set<Long> givenUp = new HashSet<>();

  NodeBook(String name) {
    this.name = name;
  }

  /** The cluster has given this node up with a job. */
  void giveUp(long job) {
    givenUp.add(job);
    uses.stream().filter(use -> use.job == job).forEach(use -> use.orphan = true);
  }

  boolean hasGivenUp(long job) {
    return givenUp.contains(job);
  }

  Use find(long job, int restartCount) {
    for (Use use : uses) {
      if (use.job == job && use.restartCount == restartCount) {
        return use;
      }
    }
    return null;
  }

  /** True if a script and another one run on the same core, and both should take turns. */
  boolean isCrowded(Use use, Predicate<Use> takesTurns) {
    return use.runs()
        && takesTurns.test(use)
        && uses.stream()
            .filter(takesTurns)
            .anyMatch(other -> other != use && other.runs() && other.cores.intersects(use.cores));
  }

  /** A use that stands in the way of another, or null. */
  Use inTheWay(Use next, long memoryOfNode, BiPredicate<Use, Use> mayShare) {
    long memory = next.memoryMiB;
    for (Use use : uses) {
      if (!(use.orphan && use.over)) {
        memory += use.memoryMiB;
        if ((use.cores.intersects(next.cores) && !mayShare.test(use, next))
            || memory > memoryOfNode) {
          return use;
        }
      }
    }
    return null;
  }
}
