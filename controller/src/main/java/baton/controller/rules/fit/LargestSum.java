package baton.controller.rules.fit;

import java.util.PriorityQueue;

/** The sum of the largest amounts so far, as a job may have only so many nodes. */
final class LargestSum {
  private final long most;
  private final PriorityQueue<Long> amounts = new PriorityQueue<>();
  private long sum;

  /**
   * @param most how many amounts count together
   */
  LargestSum(long most) {
    this.most = most;
  }

  void add(long amount) {
    sum += amount;
    amounts.add(amount);
    if (amounts.size() > most) {
      sum -= amounts.remove();
    }
  }

  long sum() {
    return sum;
  }
}
