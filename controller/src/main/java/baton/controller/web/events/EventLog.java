package baton.controller.web.events;

import baton.controller.model.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The newest state, and the recent updates that led to it. Confined to the hub's thread. */
final class EventLog {
  private static final Duration KEPT_FOR = Duration.ofHours(1);
  private static final int BATCH_BYTES = 150;

  /**
   * The updates of the commands after {@code from} up to {@code to}. Controllers cut their batches
   * at different commands.
   */
  record Batch(long from, long to, Instant time, List<Update> updates, boolean settingsChanged) {
    long weight() {
      return BATCH_BYTES + updates.stream().mapToLong(Update::weight).sum();
    }
  }

  private final NavigableMap<Long, Batch> batches = new TreeMap<>();
  private final long mostBytes;
  private ClusterState state;
  private Position head;
  private long oldest;
  private long bytes;

  EventLog(ClusterState state, long mostBytes) {
    this.mostBytes = mostBytes;
    this.state = state;
    this.head = Position.of(state);
    this.oldest = head.commands();
  }

  ClusterState state() {
    return state;
  }

  Position head() {
    return head;
  }

  void append(ClusterState next, StateDifference difference) {
    long from = head.commands();
    state = next;
    head = Position.of(next);
    if (!difference.updates().isEmpty() || difference.settingsChanged()) {
      Batch batch =
          new Batch(
              from,
              head.commands(),
              next.facts().now(),
              List.copyOf(difference.updates()),
              difference.settingsChanged());
      batches.put(batch.to(), batch);
      bytes += batch.weight();
    }
  }

  /** Drops the oldest batches until the rest is within the limits. */
  void trim() {
    while (!batches.isEmpty()) {
      Batch first = batches.firstEntry().getValue();
      if (bytes <= mostBytes && first.time().plus(KEPT_FOR).isAfter(state.facts().now())) {
        return;
      }
      batches.pollFirstEntry();
      bytes -= first.weight();
      oldest = first.to();
    }
  }

  /** Whether all updates after a position are still here. */
  boolean continues(Position position) {
    return position.history() == head.history()
        && position.commands() >= oldest
        && position.commands() <= head.commands();
  }

  /** The first batch with commands after a position; null if there is none yet. */
  Batch after(Position position) {
    Map.Entry<Long, Batch> next = batches.higherEntry(position.commands());
    return next == null ? null : next.getValue();
  }
}
