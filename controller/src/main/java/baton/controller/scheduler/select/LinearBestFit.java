package baton.controller.scheduler.select;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The choice of select/linear without a topology: the tightest run of consecutive nodes that
 * suffices, else the largest runs. If small nodes would raise the job's node count, it takes the
 * largest nodes wherever they are.
 */
final class LinearBestFit implements SelectionStrategy {
  /** Among equal nodes, select/cons_tres makes the same choice. */
  @Override
  public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    return new ConsecutiveStrategy(false).selectCached(tally, offers);
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    boolean contiguous = tally.request().contiguous();
    if (!contiguous && needsLargeNodes(tally, offers)) {
      tally.takeInOrder(
          offers.stream()
              .sorted(
                  Comparator.comparingInt(NodeOffer::cpus)
                      .thenComparingInt(NodeOffer::index)
                      .reversed())
              .toList());
      return tally.hasMinimum();
    }
    List<ConsecutiveNodes> runs = runs(tally, offers);
    while (!tally.isDone()) {
      ConsecutiveNodes best = ConsecutiveStrategy.best(tally, runs);
      if (best == null) {
        break;
      }
      tally.takeInOrder(
          best.members.stream().filter(offer -> offer.index() > best.firstRequired).toList());
      tally.takeInOrder(
          best.members.stream()
              .filter(offer -> offer.index() < best.firstRequired)
              .sorted(Comparator.comparingInt(NodeOffer::index).reversed())
              .toList());
      if (contiguous) {
        break;
      }
      runs.remove(best);
    }
    return tally.hasMinimum();
  }

  private static boolean needsLargeNodes(Tally tally, List<NodeOffer> offers) {
    long fewest = offers.stream().mapToInt(NodeOffer::cpus).min().orElse(0);
    return tally.missingCpus() > fewest * tally.missingNodes()
        && offers.stream().anyMatch(offer -> offer.cpus() > fewest);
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
      ConsecutiveNodes run = runs.get(runs.size() - 1);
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
