package baton.controller.web.events;

import baton.controller.http.HttpStream;
import baton.protocol.type.Bytes;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One stream: a place in the {@link EventLog}, and nothing queued. A slow client only falls behind.
 * Confined to the hub's thread.
 */
final class Watcher {
  private static final long BOOKMARK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long NOTIFY_NANOS = Duration.ofSeconds(1).toNanos();

  /** A snapshot keeps an old state in memory. */
  private static final long SNAPSHOT_NANOS = Duration.ofMinutes(5).toNanos();

  /** A turn ends at either limit, so that the others get theirs. */
  private static final int TURN_BYTES = 64 * 1024;

  private static final int TURN_RECORDS = 10_000;

  private final HttpStream stream;
  private final EventFilter filter;
  private final Sight sight;
  private final long openedNanos;

  /** Null once it is sent, or if there is none. */
  private Snapshot snapshot;

  /** All updates up to here are sent, and {@link #sentOfBatch} of the next batch. */
  private Position position;

  private int sentOfBatch;
  private boolean greeted;
  private long wroteNanos;

  Watcher(
      HttpStream stream,
      EventFilter filter,
      Sight sight,
      Snapshot snapshot,
      Position position,
      long nowNanos) {
    this.stream = stream;
    this.filter = filter;
    this.sight = sight;
    this.snapshot = snapshot;
    this.position = position;
    this.openedNanos = nowNanos;
  }

  /** Writes what is due. Returns true if there is more, and the client can take it. */
  boolean serve(EventLog log, long nowNanos) {
    sight.update(log.state());
    if (filter.notifies()) {
      notifyOfChanges(log, nowNanos);
      return false;
    }
    if (!log.continues(position) || (snapshot != null && nowNanos - openedNanos > SNAPSHOT_NANOS)) {
      end("This stream has fallen too far behind.");
      return false;
    }
    if (!stream.isWritable()) {
      return false;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    boolean more = snapshot == null ? addUpdates(log, out, nowNanos) : addSnapshot(out);
    write(out.toByteArray(), nowNanos);
    return more && stream.isWritable();
  }

  /** A shortcut for a watcher that names its jobs and keeps up. False if it does not apply. */
  boolean serveNamed(EventLog log, TickUpdates tick, long nowNanos) {
    boolean namesAll = filter.hasIds() && !filter.wantsNodes() && !filter.notifies();
    boolean keepsUp = snapshot == null && sentOfBatch == 0 && log.continues(position);
    Optional<List<Update>> updates =
        namesAll && keepsUp && stream.isWritable()
            ? tick.after(position, filter.ids())
            : Optional.empty();
    if (updates.isEmpty()) {
      return false;
    }
    sight.update(log.state());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Update update : updates.get()) {
      if (sight.shows(update, filter, false)) {
        out.writeBytes(update.frame());
      }
    }
    catchUp(log, out, false, nowNanos);
    write(out.toByteArray(), nowNanos);
    return true;
  }

  private boolean addSnapshot(ByteArrayOutputStream out) {
    if (!greeted) {
      out.writeBytes(Frames.of("snapshot", Map.of()));
    }
    for (int seen = 0; snapshot.hasNext(); seen++) {
      if (seen >= TURN_RECORDS || out.size() >= TURN_BYTES) {
        return true;
      }
      snapshot.next().ifPresent(out::writeBytes);
    }
    out.writeBytes(Frames.at(position, "synced", new Synced(snapshot.unknown())));
    snapshot = null;
    return true;
  }

  private boolean addUpdates(EventLog log, ByteArrayOutputStream out, long nowNanos) {
    boolean unmarked = sentOfBatch > 0;
    int seen = 0;
    for (EventLog.Batch batch = log.after(position); batch != null; batch = log.after(position)) {
      boolean inside = position.commands() > batch.from();
      while (sentOfBatch < batch.updates().size()) {
        Update update = batch.updates().get(sentOfBatch++);
        if (sight.shows(update, filter, inside)) {
          out.writeBytes(update.frame());
        }
        boolean full = ++seen >= TURN_RECORDS || out.size() >= TURN_BYTES;
        if (full && sentOfBatch < batch.updates().size()) {
          return true;
        }
      }
      sentOfBatch = 0;
      position = new Position(position.history(), batch.to());
      // Half of a turn, so that a reader who is always behind still gets bookmarks.
      if (seen >= TURN_RECORDS / 2 || out.size() >= TURN_BYTES / 2) {
        out.writeBytes(bookmark());
        return true;
      }
    }
    catchUp(log, out, unmarked, nowNanos);
    return false;
  }

  /** Ends a turn that has reached the log's head. */
  private void catchUp(EventLog log, ByteArrayOutputStream out, boolean unmarked, long nowNanos) {
    position = log.head();
    if (unmarked || out.size() > 0 || isQuiet(nowNanos)) {
      out.writeBytes(bookmark());
    }
  }

  private void notifyOfChanges(EventLog log, long nowNanos) {
    if (!stream.isWritable() || (greeted && nowNanos - wroteNanos < NOTIFY_NANOS)) {
      return;
    }
    boolean changed = !greeted || !log.continues(position) || seesChange(log);
    position = log.head();
    if (changed) {
      write(Frames.of("changed", Map.of()), nowNanos);
    } else if (isQuiet(nowNanos)) {
      write(bookmark(), nowNanos);
    }
  }

  private boolean seesChange(EventLog log) {
    EventLog.Batch batch = log.after(position);
    while (batch != null) {
      if (batch.settingsChanged()
          || batch.updates().stream().anyMatch(update -> sight.shows(update, filter, false))) {
        return true;
      }
      batch = log.after(new Position(position.history(), batch.to()));
    }
    return false;
  }

  private boolean isQuiet(long nowNanos) {
    return !greeted || nowNanos - wroteNanos >= BOOKMARK_NANOS;
  }

  private byte[] bookmark() {
    return Frames.at(position, "bookmark", Map.of());
  }

  private void write(byte[] bytes, long nowNanos) {
    if (bytes.length == 0) {
      return;
    }
    if (!greeted) {
      stream.write(Bytes.owning(Frames.RETRY));
    }
    stream.write(Bytes.owning(bytes));
    greeted = true;
    wroteNanos = nowNanos;
  }

  void end(String reason) {
    snapshot = null;
    stream.write(Bytes.owning(Frames.of("end", Map.of("reason", reason))));
    stream.close();
  }
}
