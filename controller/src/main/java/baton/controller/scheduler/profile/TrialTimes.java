package baton.controller.scheduler.profile;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The times at which one search for a slot tries a selection. A large cluster has thousands of job
 * ends, and no table can rule them out for every kind of job. So the steps grow once many
 * selections have failed, and the search bisects its last step (ADR 0053).
 */
public final class TrialTimes {
  /** So many failures are followed by the very next change. */
  private static final int SINGLE_STEPS = 32;

  /** A later step is this many times shorter than the distance already covered. */
  private static final int STEPS_PER_DISTANCE = 8;

  private final NavigableSet<Instant> changes;
  private final Supplier<Stream<Instant>> lastStarts;
  private final boolean triesAll;
  private final List<Instant> skipped = new ArrayList<>();

  /**
   * The last change up to the job's expected start. No step passes over it, so that the job keeps a
   * narrow gap that an earlier plan has found. Null if there is none ahead.
   */
  private Instant expected;

  /** In changes. */
  private int distance;

  /**
   * @param changes the times at which resources become free
   * @param lastStarts the times after which reservations leave the job fewer nodes
   * @param expectedStart what the previous plan found for the job; null for nothing
   */
  public TrialTimes(
      NavigableSet<Instant> changes,
      Supplier<Stream<Instant>> lastStarts,
      Instant expectedStart,
      boolean triesAll) {
    this.changes = changes;
    this.lastStarts = lastStarts;
    this.triesAll = triesAll;
    this.expected = expectedStart == null ? null : changes.floor(expectedStart);
  }

  /** The time to try after a failure; null if no change is left until {@code last}. */
  public Instant after(Instant failed, Instant last) {
    if (expected != null && !failed.isBefore(expected)) {
      // the slot may only have moved a little
      expected = null;
      distance = 0;
    }
    int step = triesAll || distance < SINGLE_STEPS ? 1 : distance / STEPS_PER_DISTANCE;
    skipped.clear();
    Instant until = step == 1 ? last : endOfGap(failed, last);
    for (Instant change : changes.subSet(failed, false, until, true)) {
      distance++;
      if (skipped.size() == step - 1 || change.equals(expected)) {
        return change;
      }
      skipped.add(change);
    }
    return skipped.isEmpty() ? null : skipped.removeLast();
  }

  /**
   * The last start for which reservations leave as much as at the next change. A step must end
   * there, or it could pass over the whole gap.
   */
  private Instant endOfGap(Instant failed, Instant last) {
    Instant next = changes.higher(failed);
    return lastStarts
        .get()
        .filter(start -> next != null && !start.isBefore(next) && start.isBefore(last))
        .min(Comparator.naturalOrder())
        .orElse(last);
  }

  /** A success at a time that the last step skipped, or else {@code found}. */
  public <T> T earliest(T found, Function<Instant, T> trial) {
    T earlier = bisect(skipped, trial);
    return earlier == null ? found : earlier;
  }

  /**
   * The earliest success, provided that the trial also succeeds at all later times; null for none.
   *
   * @param trial returns null if it fails
   */
  public static <T> T bisect(List<Instant> times, Function<Instant, T> trial) {
    T earliest = null;
    int low = 0;
    int high = times.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      T result = trial.apply(times.get(middle));
      if (result == null) {
        low = middle + 1;
      } else {
        earliest = result;
        high = middle;
      }
    }
    return earliest;
  }
}
