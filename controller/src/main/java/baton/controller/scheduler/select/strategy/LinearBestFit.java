package baton.controller.scheduler.select.strategy;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.NavigableMap;

/**
 * The choice of select/linear without a topology: the tightest run of consecutive nodes that
 * suffices, else the largest runs. If small nodes would raise the job's node count, it takes the
 * largest nodes wherever they are.
 */
public final class LinearBestFit implements SelectionStrategy {
  /** The same choice as {@link #select}, among some cached offers and without a pass over them. */
  public boolean selectAmong(Tally tally, ConsecutiveNodeCache offers, BitSet open) {
    NavigableMap<Long, BitSet> bySize = offers.bySize(open);
    if (needsLargeNodes(tally, bySize.firstKey(), bySize.lastKey())) {
      for (BitSet places : bySize.descendingMap().values()) {
        for (int at = places.length() - 1;
            at >= 0 && !tally.isDone();
            at = places.previousSetBit(at - 1)) {
          tally.take(offers.at(at));
        }
      }
      return tally.hasMinimum();
    }
    List<ConsecutiveNodes> runs = new ArrayList<>();
    for (int first = open.nextSetBit(0); first >= 0; ) {
      int end = open.nextClearBit(first);
      runs.add(offers.run(first, end));
      first = open.nextSetBit(end);
    }
    return takeRuns(tally, runs);
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    IntSummaryStatistics cpus = offers.stream().mapToInt(NodeOffer::cpus).summaryStatistics();
    if (needsLargeNodes(tally, cpus.getMin(), cpus.getMax())) {
      tally.takeInOrder(
          offers.stream()
              .sorted(
                  Comparator.comparingInt(NodeOffer::cpus)
                      .thenComparingInt(NodeOffer::index)
                      .reversed())
              .toList());
      return tally.hasMinimum();
    }
    return takeRuns(tally, runs(tally, offers));
  }

  private static boolean takeRuns(Tally tally, List<ConsecutiveNodes> runs) {
    while (!tally.isDone()) {
      ConsecutiveNodes best = ConsecutiveStrategy.best(tally, runs);
      if (best == null) {
        break;
      }
      int below = 0;
      while (below < best.members.size() && best.members.get(below).index() < best.firstRequired) {
        below++;
      }
      tally.takeInOrder(best.members.subList(below, best.members.size()));
      for (int i = below - 1; i >= 0 && !tally.isDone(); i--) {
        tally.take(best.members.get(i));
      }
      if (tally.request().contiguous()) {
        break;
      }
      runs.remove(best);
    }
    return tally.hasMinimum();
  }

  private static boolean needsLargeNodes(Tally tally, long fewestCpus, long mostCpus) {
    return !tally.request().contiguous()
        && mostCpus > fewestCpus
        && tally.missingCpus() > fewestCpus * tally.missingNodes();
  }

  /** A change of weight does not end a run. */
  private static List<ConsecutiveNodes> runs(Tally tally, List<NodeOffer> offers) {
    List<ConsecutiveNodes> runs = new ArrayList<>();
    int next = -1;
    for (NodeOffer offer : offers) {
      if (offer.index() != next) {
        runs.add(new ConsecutiveNodes(new ArrayList<>()));
      }
      next = offer.index() + 1;
      ConsecutiveNodes run = runs.getLast();
      if (!tally.isRequired(offer)) {
        run.members.add(offer);
        run.cpus += offer.cpus();
      } else if (run.firstRequired < 0) {
        run.firstRequired = offer.index();
      }
    }
    runs.removeIf(run -> run.members.isEmpty());
    return runs;
  }
}
