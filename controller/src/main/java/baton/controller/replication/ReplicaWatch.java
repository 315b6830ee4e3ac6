package baton.controller.replication;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks once a second for what Ratis 3.3.0 does not report:
 *
 * <ul>
 *   <li>it has closed the replica after an exception of its own, and the process lives on;
 *   <li>an election has ended because the term could not be written, and the member stays a
 *       candidate that never asks again;
 *   <li>the leader is silent, and the member waits for ever for the end of something that came from
 *       it;
 *   <li>the disk has not written the log for seconds;
 *   <li>the member leads, and its followers have on their disks what its own disk does not write;
 *   <li>the leader is heard, has committed more, and nothing of it is applied here.
 * </ul>
 *
 * <p>And it lets the leader compare the members' states from time to time.
 */
final class ReplicaWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaWatch.class);
  private static final long EVERY_MILLIS = 1000;

  /** For a removal Ratis closes the replica first, and tells afterwards. */
  private static final int CLOSED_LOOKS = 3;

  /** An election's thread starts a moment after the member has become a candidate. */
  private static final int STUCK_LOOKS = 2;

  /** A leader that is silent for so long has been succeeded, if anybody could. */
  private static final long DEAF_MILLIS = 5000;

  /** An append may take half a minute, and its repeat as long. */
  private static final int STANDING_LOOKS = 75;

  /** Where all disks are slow, a follower is ahead now and then. */
  private static final int OVERTAKEN_LOOKS = 4;

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A disk that took so long once may do so again. */
  private static final long DOUBTFUL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long DOUBTED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final RaftServer server;
  private final RaftServer.Division division;
  private final BooleanSupplier isEnding;
  private final BooleanSupplier isBehind;
  private final FaultHandler faults;
  private final Runnable compare;
  private final ScheduledExecutorService timer = Background.timer("replica-watch");

  /** The last entry that is being forced to disk, and since when. */
  private final AtomicLong flushing = new AtomicLong(-1);

  private volatile long flushingSinceNanos;
  private volatile long doubtedUntilNanos = System.nanoTime();

  // used by the timer's thread alone
  private int closedLooks;
  private int stuckLooks;
  private int standingLooks;
  private int overtakenLooks;
  private long lastApplied;
  private long lastFlushed;
  private boolean slow;

  /**
   * @param isEnding whether this replica is being stopped, or its group has removed it
   * @param isBehind whether the leader says that more is committed than is applied here
   * @param compare run once a second
   */
  ReplicaWatch(
      RaftServer server,
      RaftServer.Division division,
      BooleanSupplier isEnding,
      BooleanSupplier isBehind,
      Runnable compare,
      FaultHandler faults) {
    this.server = server;
    this.division = division;
    this.isEnding = isEnding;
    this.isBehind = isBehind;
    this.compare = compare;
    this.faults = faults;
  }

  void start() {
    var _ =
        timer.scheduleWithFixedDelay(this::look, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** The log up to this entry is about to be forced to disk. */
  void flushing(long index) {
    flushingSinceNanos = System.nanoTime();
    flushing.set(index);
  }

  /** Returns for how long the disk has been writing the log; 0 when it is not. */
  long flushNanos() {
    return division.getRaftLog().getFlushIndex() < flushing.get()
        ? Math.max(1, System.nanoTime() - flushingSinceNanos)
        : 0;
  }

  /** Tells whether a flush took long within the last half minute. */
  boolean isDiskSlow() {
    return doubtedUntilNanos - System.nanoTime() > 0;
  }

  private void look() {
    try {
      if (isEnding.getAsBoolean()) {
        return;
      }
      lookForClosed();
      lookForStuckElection();
      lookForSlowDisk();
      lookForOvertakenLeader();
      lookForStandstill();
      compare.run();
    } catch (IOException | RuntimeException e) {
      LOG.warn("the replica health check failed; retrying", e);
    }
  }

  private void lookForClosed() {
    closedLooks = division.getInfo().getLifeCycleState().isClosingOrClosed() ? closedLooks + 1 : 0;
    if (closedLooks == CLOSED_LOOKS) {
      faults.fatal(
          "the replica was closed by Ratis",
          new IllegalStateException("see the earlier Ratis log lines"));
    }
  }

  /**
   * A candidate without its thread becomes a follower again, as any vote request of a later term
   * makes it one, and so begins another election when it hears no leader. So does a follower that
   * waits in vain.
   */
  private void lookForStuckElection() throws IOException {
    boolean ended = division.getInfo().isCandidate() && !isElecting();
    stuckLooks = ended || waitsInVain() ? stuckLooks + 1 : 0;
    if (stuckLooks < STUCK_LOOKS) {
      return;
    }
    LOG.warn(
        ended
            ? "the election failed: the term could not be written to disk. Retrying"
            : "the leader is not responding and no election has started. Starting one");
    StepDown.now(server, division);
  }

  /**
   * A leader commits nothing that its own disk lacks, and its heartbeats keep the others from an
   * election. If a flush stalls, it hands the lead over. But its disk can also hang outside a
   * flush, or when it cannot hand anything over: before it is ready, or while the membership
   * changes.
   */
  private void lookForOvertakenLeader() throws IOException {
    long flushed = division.getRaftLog().getFlushIndex();
    long[] matched = division.getInfo().getFollowerMatchIndices(); // null unless it leads
    boolean overtaken =
        flushed == lastFlushed
            && !mayHandOver()
            && matched != null
            && Arrays.stream(matched).anyMatch(index -> index > flushed);
    overtakenLooks = overtaken ? overtakenLooks + 1 : 0;
    lastFlushed = flushed;
    if (overtakenLooks >= OVERTAKEN_LOOKS) {
      LOG.warn("log writes are stalled on this disk but not on a follower's: giving up leadership");
      StepDown.now(server, division);
    }
  }

  private boolean mayHandOver() {
    return flushNanos() > 0
        && division.getInfo().isLeaderReady()
        && division.getRaftConf().getLogEntryIndex()
            <= division.getRaftLog().getLastCommittedIndex();
  }

  /**
   * Ratis begins no election while it carries out what a leader has sent. It counts that, and
   * counts too much when it refuses a piece of a snapshot that comes out of turn, or forgets
   * entries that a snapshot replaces. Where the disk is still writing, it is right to wait.
   */
  private boolean waitsInVain() {
    FollowerInfoProto following = division.getInfo().getRoleInfoProto().getFollowerInfo();
    return following.getOutstandingOp() != 0
        && following.getLeaderInfo().getLastRpcElapsedTimeMs() > DEAF_MILLIS
        && flushNanos() == 0;
  }

  /** Ratis names its election threads after the member. */
  private boolean isElecting() {
    String name = division.getMemberId() + "-LeaderElection";
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith(name));
  }

  private void lookForSlowDisk() {
    long nanos = flushNanos();
    if (nanos > DOUBTFUL_NANOS) {
      doubtedUntilNanos = System.nanoTime() + DOUBTED_NANOS;
    }
    if (nanos > SLOW_NANOS && !slow) {
      slow = true;
      LOG.warn("a log write has taken over a second: changes are waiting for the disk");
    } else if (nanos == 0 && slow) {
      slow = false;
      LOG.info("log writes are no longer stalled");
    }
  }

  /**
   * A follower has what is committed within moments, or after the leader's next try. If it never
   * comes, something waits here for what does not come either, and nobody knows for what. The next
   * start waits for nothing, and the others go on meanwhile.
   */
  private void lookForStandstill() {
    long applied = division.getInfo().getLastAppliedIndex();
    boolean stands = applied == lastApplied && isBehind.getAsBoolean() && flushNanos() == 0;
    standingLooks = stands ? standingLooks + 1 : 0;
    lastApplied = applied;
    if (standingLooks == STANDING_LOOKS) {
      faults.fatal(
          "this replica is stuck: it has applied no log entry for over a minute, although"
              + " the leader is reachable",
          new IllegalStateException("it has applied up to " + applied));
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
