package baton.controller.report;

import baton.controller.apply.change.Delta;
import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rules.AccountingSettings;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Warns in the leader's log when the queue for slurmdbd stands still, fills up, or loses records.
 * It follows the state, because the thread that talks to slurmdbd may be waiting for an answer.
 */
public final class DbdQueueLog implements StateFollower<ClusterState, Delta> {
  private static final long EVERY_NANOS = Duration.ofMinutes(1).toNanos();

  private final BooleanSupplier leads;
  private final Consumer<String> warn;
  private final TimeSource time;
  private long droppedTold;
  private long warnedNanos;
  private long droppedNanos;
  private DbdMessageId first;
  private long firstSinceNanos;

  /**
   * @param leads whether this controller does; the others would tell the same
   * @param warn writes a line, without waiting for it
   */
  public DbdQueueLog(BooleanSupplier leads, Consumer<String> warn, TimeSource time) {
    this.leads = leads;
    this.warn = warn;
    this.time = time;
    this.warnedNanos = time.monotonicNanos() - EVERY_NANOS;
    this.droppedNanos = warnedNanos;
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    droppedTold = current.state().facts().dbdMessagesDropped();
    first = null;
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    if (!leads.getAsBoolean()) {
      loaded(current);
      return;
    }
    long now = time.monotonicNanos();
    tellDropped(current.state(), now);
    tellWaiting(current.state(), now);
  }

  /** The last count is told as soon as the queue is empty: no later change need come. */
  private void tellDropped(ClusterState state, long now) {
    long dropped = state.facts().dbdMessagesDropped();
    boolean isDue = now - droppedNanos >= EVERY_NANOS || state.dbdMessages().size() == 0;
    if (dropped > droppedTold && isDue) {
      warn.accept(
          ("%d records for slurmdbd were dropped (MaxDBDMsgs=%d), and sacct will lack them."
                  + " When slurmdbd is back, run: sacctmgr show runawayjobs")
              .formatted(dropped - droppedTold, AccountingSettings.mostMessages(state)));
      droppedTold = dropped;
      droppedNanos = now;
    }
  }

  private void tellWaiting(ClusterState state, long now) {
    int waiting = state.dbdMessages().size();
    DbdMessageId oldest = waiting == 0 ? null : state.dbdMessages().keys().iterator().next();
    if (oldest == null || !oldest.equals(first)) {
      first = oldest;
      firstSinceNanos = now;
    }
    long most = AccountingSettings.mostMessages(state);
    boolean standsStill = now - firstSinceNanos >= EVERY_NANOS;
    if ((standsStill || waiting > most / 2) && now - warnedNanos >= EVERY_NANOS) {
      warn.accept(
          ("%d records are queued for slurmdbd%s. The limit is %d (MaxDBDMsgs): check"
                  + " slurmdbd and its database")
              .formatted(
                  waiting, standsStill ? ", which has accepted none for a minute" : "", most));
      warnedNanos = now;
    }
  }
}
