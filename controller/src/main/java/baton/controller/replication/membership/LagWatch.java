package baton.controller.replication.membership;

import baton.controller.clock.Background;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a follower that cannot answer clients while another member can, as when its disk stalls.
 * Raft goes on without it, but clients and nodes stay with the first controller that accepts their
 * connection (ADR 0084).
 */
public final class LagWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LagWatch.class);
  private static final long LOOK_MILLIS = 500;
  private static final Duration CURRENT_WITHIN = Duration.ofMillis(500);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);

  /** After an election or a long command, each member needs its own time to catch up. */
  private static final Duration CATCH_UP_WITHIN = Duration.ofSeconds(1);

  private final ControllerGroup group;
  private final IntSupplier addresses;
  private final Consumer<Boolean> changed;
  private final ScheduledExecutorService timer = Background.timer("lag-watch");

  // used by the timer's thread alone
  private boolean lagging;

  /**
   * @param group has begun
   * @param addresses how many addresses of controllers clients know
   * @param changed told true when this member lags, and false when that is over
   */
  public LagWatch(ControllerGroup group, IntSupplier addresses, Consumer<Boolean> changed) {
    this.group = group;
    this.addresses = addresses;
    this.changed = changed;
  }

  public void start() {
    var _ =
        timer.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    try {
      tell(lags());
    } catch (RuntimeException fault) {
      LOG.error("the check for replication lag failed", fault);
    }
  }

  /** Blocks for some seconds at most. */
  public boolean lags() {
    Replicator<?, ?, ?> replicator = group.running().replicator();
    return !MemberEndpoint.isCurrent(replicator, CURRENT_WITHIN)
        && clientsFindAnother()
        && !MemberEndpoint.isCurrent(replicator, CATCH_UP_WITHIN);
  }

  /**
   * Nothing says which members slurm.conf names. But if more members serve than it leaves out,
   * clients know one of them.
   */
  private boolean clientsFindAnother() {
    List<String> others = group.others();
    int needed = 1 + Math.max(0, others.size() + 1 - addresses.getAsInt());
    return needed <= others.size()
        && others.stream().filter(this::servesUnderAnotherLeader).limit(needed).count() == needed;
  }

  /**
   * A leader never counts as lagging, because slurmdbd sends its updates there. Only the others
   * know whether this member still leads: a stalled disk cannot record a new term.
   */
  private boolean servesUnderAnotherLeader(String member) {
    try {
      ControlMessage answer =
          group
              .network()
              .ask(member, Map.of(ControlField.OPERATION, ControlField.CURRENT), ANSWER_WITHIN);
      return answer.get(ControlField.OUTCOME).equals(ControlField.DONE)
          && !answer.get(ControlField.LEADER).equals(group.identity().name());
    } catch (IOException e) {
      LOG.debug("{} did not report whether it is current", member, e);
      return false;
    }
  }

  /** The response to another member's {@link ControlField#CURRENT}. Blocks. */
  static Map<String, String> answer(ControllerGroup group) {
    if (!group.hasOpenPorts()) {
      return ControlReplies.waitFor("the Slurm ports of this controller are closed");
    }
    Replicator<?, ?, ?> replicator = group.running().replicator();
    if (!MemberEndpoint.isCurrent(replicator, CURRENT_WITHIN)) {
      return ControlReplies.waitFor("this controller is catching up");
    }
    return replicator
        .group()
        .view()
        .leader()
        .map(leader -> Map.of(ControlField.OUTCOME, ControlField.DONE, ControlField.LEADER, leader))
        .orElseGet(ControlReplies::leaderless);
  }

  private void tell(boolean lags) {
    if (lags == lagging || timer.isShutdown()) {
      return;
    }
    lagging = lags;
    changed.accept(lags);
    if (lags) {
      LOG.warn(
          "this controller has fallen behind the others and cannot serve requests. Check its disk,"
              + " its load and its network");
    } else {
      LOG.info("this controller is no longer behind the others");
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
