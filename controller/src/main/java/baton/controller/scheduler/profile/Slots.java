package baton.controller.scheduler.profile;

import java.time.Duration;
import java.time.Instant;

/**
 * The time that a plan looks ahead, in slots of equal length.
 *
 * @param now when the first one begins
 * @param seconds how long each is
 * @param count how many there are
 */
public record Slots(Instant now, long seconds, int count) {
  private static final long LEAST_SECONDS = 60;
  private static final long MOST = 5000;

  /**
   * As many slots as the window has minutes; in a window of more than three days they are longer.
   */
  public static Slots of(Instant now, Duration window) {
    long seconds = Math.max(LEAST_SECONDS, (window.toSeconds() + MOST - 1) / MOST);
    return new Slots(now, seconds, (int) (window.toSeconds() / seconds) + 1);
  }

  /** The slot that a moment lies in; {@code count} for what is later than all. */
  public int at(Instant moment) {
    long passed = moment.getEpochSecond() - now.getEpochSecond();
    return within((moment.getNano() < now.getNano() ? passed - 1 : passed) / seconds);
  }

  /** False for a moment that is later than all slots. */
  public boolean reach(Instant moment) {
    return at(moment) < count;
  }

  /** The first slot that does not begin before the moment. */
  public int from(Instant moment) {
    long passed = moment.getEpochSecond() - now.getEpochSecond();
    long begun = moment.getNano() > now.getNano() ? passed + 1 : passed;
    return within((begun + seconds - 1) / seconds);
  }

  private int within(long slot) {
    return (int) Math.max(0, Math.min(count, slot));
  }

  /** How many slots a time takes at least, wherever it begins. */
  public int within(Duration time) {
    return within((time.toSeconds() + seconds - 1) / seconds);
  }

  /** When a slot begins. */
  public Instant begin(int slot) {
    return now.plusSeconds(slot * seconds);
  }
}
