package baton.controller.scheduler.select.strategy;

import java.util.ArrayList;
import java.util.List;

/**
 * The default of select/cons_tres: required nodes first; then runs of consecutive nodes of equal
 * weight, lightest first, and among equals the tightest that suffices.
 *
 * @param firstFit whether a job that may have only one node gets the first that fits
 */
public record ConsecutiveStrategy(boolean firstFit) implements SelectionStrategy {
  /**
   * As with slurmctld, a run that begins at a change of weight matches no weight at first. Required
   * nodes at its start therefore do not attract their neighbours.
   */
  private static final long NO_NODES_WEIGHT = -2;

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    return tally.isMet() || chooseAmong(tally, runs(tally, offers));
  }

  @Override
  public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    return !tally.request().contiguous() && chooseAmong(tally, offers.runs());
  }

  /** Uses the runs up, the best one first. */
  private boolean chooseAmong(Tally tally, List<ConsecutiveNodes> runs) {
    NodeOffer first = firstFit && tally.taken().isEmpty() ? firstThatFits(tally, runs) : null;
    if (first != null) {
      tally.take(first);
    }
    while (!runs.isEmpty() && tally.nodesLeft() > 0) {
      ConsecutiveNodes best = best(tally, runs);
      if (best == null
          || (tally.request().contiguous() && !tally.suffice(best.members, best.cpus))) {
        break;
      }
      fill(tally, best);
      if (tally.isMet()) {
        return true;
      }
      runs.remove(best);
    }
    return tally.suffice(List.of(), 0);
  }

  /** Of the lightest nodes that suffice alone, the first; null if none does. */
  private static NodeOffer firstThatFits(Tally tally, List<ConsecutiveNodes> runs) {
    NodeOffer best = null;
    for (ConsecutiveNodes run : runs) {
      if (best == null
          || NodeOffer.withoutGpus(run.weight) < NodeOffer.withoutGpus(best.weight())) {
        NodeOffer found =
            run.first(tally.missingCpus(), offer -> tally.gresSuffice(List.of(offer)));
        best = found == null ? best : found;
      }
    }
    return best;
  }

  private static List<ConsecutiveNodes> runs(Tally tally, List<NodeOffer> offers) {
    List<ConsecutiveNodes> runs = new ArrayList<>();
    ConsecutiveNodes run = new ConsecutiveNodes(new ArrayList<>());
    int previous = -2;
    for (NodeOffer offer : offers) {
      boolean gap = offer.index() != previous + 1;
      boolean heavier =
          !tally.request().contiguous()
              && run.weight != ConsecutiveNodes.UNSET
              && offer.weight() != run.weight;
      if (gap || heavier) {
        close(runs, run);
        run = new ConsecutiveNodes(new ArrayList<>());
        run.weight = gap ? ConsecutiveNodes.UNSET : NO_NODES_WEIGHT;
      }
      previous = offer.index();
      if (tally.isRequired(offer)) {
        run.firstRequired = run.firstRequired < 0 ? offer.index() : run.firstRequired;
        continue;
      }
      run.members.add(offer);
      run.cpus += offer.cpus();
      run.weight = offer.weight();
    }
    close(runs, run);
    return runs;
  }

  private static void close(List<ConsecutiveNodes> runs, ConsecutiveNodes run) {
    if (!run.members.isEmpty()) {
      runs.add(run);
    }
  }

  static ConsecutiveNodes best(Tally tally, List<ConsecutiveNodes> runs) {
    ConsecutiveNodes best = null;
    boolean bestSuffices = false;
    boolean together = tally.request().contiguous() && !tally.required().isEmpty();
    for (ConsecutiveNodes run : runs) {
      if (together && run.firstRequired < 0) {
        continue;
      }
      boolean suffices = tally.suffice(run.members, run.cpus);
      boolean better =
          best == null
              || (best.firstRequired < 0 && run.firstRequired >= 0)
              || run.weight < best.weight;
      if (!better && run.weight == best.weight) {
        better =
            (suffices && !bestSuffices)
                || (suffices && run.cpus < best.cpus)
                || (!suffices && run.cpus > best.cpus);
      }
      // unlike in slurmctld, a lighter run that is too small does not displace one that suffices
      if (tally.request().contiguous() && suffices != bestSuffices) {
        better = suffices;
      }
      if (better) {
        best = run;
        bestSuffices = suffices;
      }
    }
    return together && runs.stream().filter(run -> run.firstRequired >= 0).count() > 1
        ? null
        : best;
  }

  private static void fill(Tally tally, ConsecutiveNodes run) {
    List<NodeOffer> order = run.members;
    if (run.firstRequired >= 0) {
      order = new ArrayList<>();
      run.members.stream().filter(offer -> offer.index() > run.firstRequired).forEach(order::add);
      List<NodeOffer> below =
          run.members.stream().filter(offer -> offer.index() < run.firstRequired).toList();
      for (int i = below.size() - 1; i >= 0; i--) {
        order.add(below.get(i));
      }
    } else if (tally.missingNodes() <= 1) {
      NodeOffer alone =
          run.smallest(tally.missingCpus(), offer -> tally.gresSuffice(List.of(offer)));
      order = alone == null ? order : List.of(alone);
    }
    for (NodeOffer offer : order) {
      if (tally.isDone()) {
        return;
      }
      boolean tooSmall =
          run.firstRequired < 0 && tally.nodesLeft() == 1 && offer.cpus() < tally.missingCpus();
      if (!tooSmall) {
        tally.take(offer);
      }
    }
  }
}
