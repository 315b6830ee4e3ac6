package baton.controller.rules;

import java.time.Instant;

/** Chooses between two times. The second may be null, as Slurm's unset times are. */
public final class Instants {
  private Instants() {}

  public static Instant later(Instant time, Instant other) {
    return other != null && other.isAfter(time) ? other : time;
  }

  public static Instant earlier(Instant time, Instant other) {
    return other != null && other.isBefore(time) ? other : time;
  }
}
