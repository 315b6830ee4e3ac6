package baton.agent.slurm;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Tracks slurmd's reloads. From 23.11, slurmd reloads by starting a successor. It ignores signals
 * and connections until the successor has taken over. Pure.
 */
final class SlurmdReloads {
  private static final Duration SUCCESSOR_WITHIN = Duration.ofSeconds(10);

  /** A job may complete only after the reload, if slurmd has to learn of a new controller. */
  private static final Duration LONGEST_COMPLETION = Duration.ofMinutes(5);

  private long signalledPid;
  private long signalledAtNanos;
  private boolean signalledTwice;
  private OptionalLong waitingSinceNanos = OptionalLong.empty();

  void signalled(long pid, long nowNanos) {
    signalledTwice = pid == signalledPid;
    signalledPid = pid;
    signalledAtNanos = nowNanos;
    waitingSinceNanos = OptionalLong.empty();
  }

  void started() {
    signalledPid = 0;
    signalledTwice = false;
    waitingSinceNanos = OptionalLong.empty();
  }

  /** Whether the last signal went to a process that was already handing over, and has now ended. */
  boolean wasLost(LongPredicate isAlive) {
    return signalledTwice && !isAlive.test(signalledPid);
  }

  /** A successor writes the pid file only after the old process has ended. */
  boolean maySoonRun(long nowNanos) {
    return signalledPid != 0 && nowNanos - signalledAtNanos < SUCCESSOR_WITHIN.toNanos();
  }

  /** No reload is due any more, so the next one gets its full wait. */
  void cancelWait() {
    waitingSinceNanos = OptionalLong.empty();
  }

  /** Starts or continues the wait for completing jobs; false once it has taken too long. */
  boolean keepWaiting(long nowNanos) {
    long since = waitingSinceNanos.orElse(nowNanos);
    waitingSinceNanos = OptionalLong.of(since);
    return nowNanos - since < LONGEST_COMPLETION.toNanos();
  }
}
