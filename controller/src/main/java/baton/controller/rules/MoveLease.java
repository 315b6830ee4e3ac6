package baton.controller.rules;

import baton.controller.model.ClusterFacts;
import java.time.Duration;
import java.time.Instant;

/** The lease of a takeover or handback, which its command renews while it runs. */
public final class MoveLease {
  private static final Duration HEARD_WITHIN = Duration.ofSeconds(30);

  private MoveLease() {}

  public static boolean isHeld(ClusterFacts facts, Instant now) {
    return facts.move() != 0 && facts.moverHeard().plus(HEARD_WITHIN).isAfter(now);
  }
}
