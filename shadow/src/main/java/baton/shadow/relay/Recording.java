package baton.shadow.relay;

import baton.protocol.type.Bytes;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies of what both sides of a connection sent. All recordings together hold so many bytes at
 * most; one that finds no room is given up, and the connection notices nothing. For one thread.
 */
final class Recording {
  private final AtomicLong budget;
  private final Runnable noRoom;
  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private long held;
  private Instant asked;
  private Instant answered;
  private boolean givenUp;
  private boolean ended;

  /**
   * @param budget bytes that are left for all recordings
   * @param noRoom told when this one is given up
   */
  Recording(AtomicLong budget, Runnable noRoom) {
    this.budget = budget;
    this.noRoom = noRoom;
  }

  /** Copies bytes that one side sent; they stay as they are. */
  void add(ByteBuf bytes, boolean ofClient) {
    if (ofClient && asked == null) {
      asked = Instant.now();
    } else if (!ofClient && answered == null) {
      answered = Instant.now();
    }
    int size = bytes.readableBytes();
    if (givenUp || ended) {
      return;
    }
    if (budget.addAndGet(-size) < 0) {
      budget.addAndGet(size);
      giveUp();
      return;
    }
    held += size;
    try {
      bytes.getBytes(bytes.readerIndex(), ofClient ? sent : received, size);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private void giveUp() {
    givenUp = true;
    sent.reset();
    received.reset();
    budget.addAndGet(held);
    noRoom.run();
  }

  /**
   * All that was said; empty if there was no room for it, no question and answer, or it was given
   * out already. Its bytes count until it is forgotten.
   */
  Optional<CapturedTraffic> end() {
    if (givenUp || ended) {
      return Optional.empty();
    }
    ended = true;
    long size = held;
    if (sent.size() == 0 || received.size() == 0) {
      budget.addAndGet(size);
      return Optional.empty();
    }
    return Optional.of(
        new CapturedTraffic(
            Bytes.owning(sent.toByteArray()),
            Bytes.owning(received.toByteArray()),
            asked,
            answered,
            () -> budget.addAndGet(size)));
  }
}
