package baton.controller.replication.membership;

import baton.controller.clock.GroupTime;
import baton.controller.clock.Worker;
import baton.controller.replication.control.ControlField;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the other members' clocks once a second and warns if the local clock is wrong. */
public final class ClockWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();

  private final ControllerGroup group;
  private final GroupTime time;
  private long roundNanos;
  private boolean wrong;

  public ClockWatch(ControllerGroup group, GroupTime time) {
    this.group = group;
    this.time = time;
    this.roundNanos = time.monotonicNanos();
  }

  @Override
  public String roleName() {
    return "clock-watch";
  }

  @Override
  public int doWork() {
    if (time.monotonicNanos() - roundNanos < 0) {
      return 0;
    }
    List<String> others = group.others();
    if (others.isEmpty()) {
      time.alone();
    } else {
      tell(time.compare(ahead(others)));
    }
    roundNanos = time.monotonicNanos() + ROUND_NANOS;
    return 1;
  }

  /** How far their clocks are ahead of this machine's, of those that say so. */
  private List<Duration> ahead(List<String> others) {
    List<Duration> ahead = new ArrayList<>();
    for (String member : others) {
      try {
        Instant own = time.ownTime();
        long asked = time.monotonicNanos();
        String said = group.probe(member, ControlField.TIME);
        if (!said.isEmpty()) { // one of an earlier version does not tell
          long half = (time.monotonicNanos() - asked) / 2;
          Instant its = Instant.ofEpochMilli(Long.parseLong(said));
          ahead.add(Duration.between(own.plusNanos(half), its));
        }
      } catch (IOException | NumberFormatException e) {
        LOG.debug("{} did not report its time", member, e);
      }
    }
    return ahead;
  }

  private void tell(Duration ahead) {
    if (ahead.isZero() && wrong) {
      LOG.info("the clock of this machine is in sync again");
    } else if (!ahead.isZero() && !wrong) {
      LOG.warn(
          "the clock of this machine is {} s {} those of the other controllers. Baton uses"
              + " their time. Correct this clock (chronyc tracking, timedatectl)",
          ahead.abs().toSeconds(),
          ahead.isNegative() ? "ahead of" : "behind");
    }
    wrong = !ahead.isZero();
  }
}
