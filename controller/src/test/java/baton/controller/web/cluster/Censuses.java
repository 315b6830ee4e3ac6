package baton.controller.web.cluster;

import baton.controller.clock.TimeSource;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.query.tally.Tallies;
import java.time.Instant;

/** A census whose clock stands still, so that it counts every new state. */
public final class Censuses {
  private static final TimeSource STILL =
      new TimeSource() {
        @Override
        public Instant now() {
          return Instant.EPOCH;
        }

        @Override
        public long monotonicNanos() {
          return 0;
        }
      };

  private Censuses() {}

  public static Census exact() {
    return new Census(STILL, quarantine(), new Tallies());
  }

  static Quarantine quarantine() {
    return new Quarantine(new ProcessFaultHandler(), () -> 0);
  }
}
