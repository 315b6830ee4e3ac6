package baton.controller.replication.group;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets election timeouts grow while votes come too late. A vote takes five forced writes, one after
 * the other. On slow disks it would miss every timeout, and each new round would pay them again.
 *
 * <p>Only the upper bound grows, and only until a leader is known. Heartbeats and the proof of the
 * lead depend on the lower bound.
 *
 * <p>Thread-safe.
 */
public final class ElectionTimeouts implements DivisionProperties {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);
  private static final long LONGEST_MILLIS = 30_000;

  /** Timeouts are drawn at random up to the bound: most of them must outlast a vote. */
  private static final int VOTES_IN_BOUND = 4;

  private final DivisionProperties configured;
  private final BooleanSupplier isLeaderKnown;
  private final LongSupplier nanoTime;

  // guarded by this
  private long boundMillis;
  private long grownNanos;

  ElectionTimeouts(
      DivisionProperties configured, BooleanSupplier isLeaderKnown, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.grownNanos = nanoTime.getAsLong();
    this.configured = configured;
    this.isLeaderKnown = isLeaderKnown;
    this.boundMillis = configured.maxRpcTimeoutMs();
  }

  /** Replaces the timeouts of a running member. Ratis 3.3.0 offers no call for that. */
  public static void install(RaftServer.Division member) {
    ElectionTimeouts timeouts =
        new ElectionTimeouts(
            member.properties(), () -> member.getInfo().getLeaderId() != null, System::nanoTime);
    try {
      Field field = member.getClass().getDeclaredField("divisionProperties");
      field.setAccessible(true);
      field.set(member, timeouts);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Ratis keeps its timeouts elsewhere", e);
    }
    VoteCounter.of(member)
        .onAnswer(time -> {
          timeouts.voteTook(time);
          // the first election after a start reads its bound from here
          RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
              member.getRaftServer().getProperties(), timeouts.maxRpcTimeout());
        });
  }

  /**
   * The bound doubles, and only for a vote that was asked for under the present one. So the votes
   * that queue up behind one stall of a disk do not slow the next failover.
   */
  synchronized void voteTook(Duration time) {
    long bound = currentBoundMillis();
    long now = nanoTime.getAsLong();
    if (now - time.toNanos() - grownNanos >= 0
        && time.toMillis() > configured.minRpcTimeoutMs()
        && bound < Math.min(VOTES_IN_BOUND * time.toMillis(), LONGEST_MILLIS)
        && !isLeaderKnown.getAsBoolean()) {
      boundMillis = Math.min(2 * bound, LONGEST_MILLIS);
      grownNanos = now;
      LOG.info(
          "a vote took {} ms, so elections wait up to {} ms until there is a leader. If the"
              + " controllers' disks are always this slow, raise --election",
          time.toMillis(),
          boundMillis);
    }
  }

  private synchronized long currentBoundMillis() {
    if (isLeaderKnown.getAsBoolean()) {
      boundMillis = configured.maxRpcTimeoutMs();
    }
    return boundMillis;
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    return TimeDuration.valueOf(currentBoundMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public TimeDuration minRpcTimeout() {
    return configured.minRpcTimeout();
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return configured.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return configured.rpcSlownessTimeout();
  }
}
