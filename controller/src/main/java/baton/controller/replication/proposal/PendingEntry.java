package baton.controller.replication.proposal;

import baton.controller.replication.proposal.LogFrame.Stamp;
import java.util.List;

/** One log entry for one term, with the commands in it, until it is settled. Thread-safe. */
public final class PendingEntry<R> {
  private final Stamp stamp;
  private final List<PendingCommand<R>> commands;
  private volatile boolean sentElsewhere;
  private volatile boolean loggedHere;
  private long sendAgainNanos;
  private long lastSendNanos;

  /** How many were sent and not refused: any of them may still be logged. */
  private int copies;

  /**
   * @param commands one frame, or several commands
   */
  PendingEntry(Stamp stamp, List<PendingCommand<R>> commands) {
    this.stamp = stamp;
    this.commands = List.copyOf(commands);
  }

  Stamp stamp() {
    return stamp;
  }

  List<PendingCommand<R>> commands() {
    return commands;
  }

  LogFrame frame() {
    PendingCommand<R> first = commands.get(0);
    return commands.size() == 1
        ? new LogFrame(first.kind(), stamp, first.payload())
        : new LogFrame(
            LogFrame.Kind.BATCH,
            stamp,
            LogFrame.batch(commands.stream().map(PendingCommand::payload).toList()));
  }

  /**
   * A copy is about to be sent. Times are on the clock of {@link ProposalTimer}.
   *
   * @param elsewhere to another member: whether that logs it can only be told from what is applied
   * @param againNanos unless it is settled by then, the leader is asked once more
   */
  private void goes(boolean elsewhere, long againNanos) {
    sentElsewhere |= elsewhere;
    sendAgainNanos = againNanos;
    copies++;
  }

  /** The first copy is about to be sent; none is from {@code lastNanos} on. */
  synchronized void goesFirst(boolean elsewhere, long againNanos, long lastNanos) {
    lastSendNanos = lastNanos;
    goes(elsewhere, againNanos);
  }

  /** Returns true if another copy is due, which the caller must send. */
  synchronized boolean goesAgain(boolean elsewhere, long nowNanos, long againNanos) {
    boolean due =
        copies > 0 && !loggedHere && nowNanos - sendAgainNanos > 0 && nowNanos - lastSendNanos < 0;
    if (due) {
      goes(elsewhere, againNanos);
    }
    return due;
  }

  /** The leader did not log one copy. Returns true if no other can be logged, now or later. */
  synchronized boolean refused() {
    return --copies == 0;
  }

  /** This member, which leads, puts it into its log. */
  public void loggedHere() {
    loggedHere = true;
  }

  /** Whether only what is applied tells what becomes of it. */
  boolean isPerhapsLogged() {
    return sentElsewhere || loggedHere;
  }

  /**
   * Unless it is settled by then, on the clock of {@link ProposalTimer}, the leader is asked once
   * more.
   */
  synchronized void sendAgainAt(long nanos) {
    sendAgainNanos = nanos;
  }
}
