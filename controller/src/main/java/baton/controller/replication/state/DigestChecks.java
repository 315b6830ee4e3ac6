package baton.controller.replication.state;

import baton.controller.fault.FaultHandler;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.StateDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * This replica's part in comparing replicas that applied the same log (I4). A mark in the log makes
 * every replica remember its state there, which costs a reference, and digest it beside its other
 * work. A later entry carries the digest that a majority has, and a replica with another one stops.
 */
public final class DigestChecks<S> {

  private static final int MARKS_KEPT = 4;
  private static final int SHA256_BYTES = 32;

  private final SnapshotCodec<S> codec;
  private final Executor executor;
  private final FaultHandler faults;
  private final Consumer<String> onDifference;
  private final TreeMap<LogPosition, CompletableFuture<StateDigest>> marks = new TreeMap<>();

  /**
   * @param onDifference told, on the executor or the thread that applies, when this replica's state
   *     is not the majority's
   */
  public DigestChecks(
      SnapshotCodec<S> codec,
      Executor executor,
      FaultHandler faults,
      Consumer<String> onDifference) {
    this.codec = codec;
    this.executor = executor;
    this.faults = faults;
    this.onDifference = onDifference;
  }

  /** Remembers the state at a mark. */
  public synchronized void mark(StateAt<S> at) {
    CompletableFuture<StateDigest> digest = new CompletableFuture<>();
    marks.put(at.position(), digest);
    while (marks.size() > MARKS_KEPT) {
      marks.pollFirstEntry();
    }
    executor.execute(() -> {
      try {
        digest.complete(codec.digest(at));
      } catch (IOException | RuntimeException e) {
        digest.completeExceptionally(e);
      }
    });
  }

  /** Returns the digest at a mark of this replica, failed when the mark is not known here. */
  public synchronized CompletableFuture<StateDigest> at(LogPosition mark) {
    CompletableFuture<StateDigest> digest = marks.get(mark);
    return digest == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no mark at " + mark))
        : digest.copy();
  }

  /**
   * Compares with the majority's digest. A replica that does not know the mark has nothing to say.
   */
  public void verify(StateDigest majoritys) {
    CompletableFuture<StateDigest> digest;
    synchronized (this) {
      digest = marks.get(majoritys.position());
    }
    if (digest == null) {
      return;
    }
    var _ = digest.whenComplete((own, failure) -> compare(majoritys, own, failure));
  }

  private void compare(StateDigest majoritys, StateDigest own, Throwable failure) {
    if (failure != null) {
      faults.report("cannot compute the state digest", failure);
    } else if (!own.equals(majoritys)) {
      onDifference.accept(
          "the state at log position "
              + own.position()
              + " differs from that of the other controllers (I4): "
              + own.sha256()
              + " here, "
              + majoritys.sha256()
              + " there");
    }
  }

  public static byte[] encode(StateDigest digest) {
    return ByteBuffer.allocate(2 * Long.BYTES + SHA256_BYTES)
        .put(encode(digest.position()))
        .put(HexFormat.of().parseHex(digest.sha256()))
        .array();
  }

  /** Returns a mark as other replicas are asked for it. */
  public static byte[] encode(LogPosition mark) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(mark.term()).putLong(mark.index()).array();
  }

  public static StateDigest decode(byte[] payload) {
    if (payload.length != 2 * Long.BYTES + SHA256_BYTES) {
      throw new IllegalArgumentException("a digest of " + payload.length + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(payload);
    LogPosition position = new LogPosition(in.getLong(), in.getLong());
    byte[] sha256 = new byte[SHA256_BYTES];
    in.get(sha256);
    return new StateDigest(position, HexFormat.of().formatHex(sha256));
  }

  public static LogPosition decodeMark(byte[] payload) {
    if (payload.length != 2 * Long.BYTES) {
      throw new IllegalArgumentException("a mark of " + payload.length + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(payload);
    return new LogPosition(in.getLong(), in.getLong());
  }
}
