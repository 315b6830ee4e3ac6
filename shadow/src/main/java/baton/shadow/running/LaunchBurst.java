package baton.shadow.running;

import baton.protocol.message.SchedulingStatistics;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits while slurmctld starts jobs. When it is stopped it drops the launches that it has not sent,
 * and it skips its last save if a thread that sends one holds a lock.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/agent.c, controller.c.
 */
public final class LaunchBurst {
  /** A cluster may start jobs without rest. */
  public static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

  private LaunchBurst() {}

  /** Lets time pass, and says how much has passed since the wait began. */
  @FunctionalInterface
  public interface Pause {
    Duration take(Duration time) throws InterruptedException;

    /** By the clock of this host, from now on. */
    static Pause fromNow() {
      long began = System.nanoTime();
      return time -> {
        Thread.sleep(time.toMillis());
        return Duration.ofNanos(System.nanoTime() - began);
      };
    }
  }

  /**
   * Returns when two looks in a row show the same work, or after {@link #LONGEST_WAIT}. The queue
   * need not be empty: messages to a node that is down stay in it.
   *
   * @param statistics what sdiag would show; empty if slurmctld does not tell
   * @param waits told once, if there is a burst to wait for
   * @return false if slurmctld still starts jobs
   */
  public static boolean awaitEnd(
      Supplier<Optional<SchedulingStatistics>> statistics, Pause pause, Runnable waits)
      throws InterruptedException {
    Optional<Work> before = statistics.get().map(Work::of);
    for (boolean isFirst = true; before.isPresent(); isFirst = false) {
      Duration waited = pause.take(BETWEEN_LOOKS);
      Optional<Work> now = statistics.get().map(Work::of);
      if (now.isEmpty() || now.equals(before)) {
        break;
      }
      if (waited.compareTo(LONGEST_WAIT) >= 0) {
        return false;
      }
      if (isFirst) {
        waits.run();
      }
      before = now;
    }
    return true;
  }

  private record Work(long jobsStarted, long queuedMessages, long messagesUnderWay) {
    static Work of(SchedulingStatistics figures) {
      return new Work(figures.jobsStarted(), figures.agentQueueSize(), figures.agentCount());
    }
  }
}
