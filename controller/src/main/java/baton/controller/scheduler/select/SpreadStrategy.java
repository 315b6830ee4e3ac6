package baton.controller.scheduler.select;

import java.util.Comparator;
import java.util.List;

/** {@code --spread-job}: takes node after node, the lightest first. */
final class SpreadStrategy implements SelectionStrategy {
  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    tally.takeInOrder(offers.stream().sorted(Comparator.comparingLong(NodeOffer::weight)).toList());
    return tally.hasMinimum();
  }
}
