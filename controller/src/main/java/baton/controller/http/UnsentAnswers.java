package baton.controller.http;

/**
 * The memory of one port's answers that clients have not read yet. A controller whose heap is full
 * exits, so a small heap holds less. Thread-safe.
 */
final class UnsentAnswers {
  private static final long MOST_BYTES = 256L << 20;

  /** A controller has two ports, and the collector may take twice the size of a large array. */
  private static final long PARTS_OF_HEAP = 16;

  /** Health checks and refusals always get through. The limit of connections bounds them. */
  private static final int SMALL_BYTES = 16 << 10;

  /** Scrapes and the page's lists have their own room, which stalled downloads cannot take. */
  private static final int MEDIUM_BYTES = 1 << 20;

  private final long mostLarge;
  private final long mostMedium;
  private long large;
  private long medium;

  UnsentAnswers(long heapBytes) {
    long most = Math.min(MOST_BYTES, heapBytes / PARTS_OF_HEAP);
    mostMedium = most / 4;
    mostLarge = most - mostMedium;
  }

  /**
   * Reserves room until {@link #release}. Returns false if there is none. The last answer may pass
   * the limit, so that none is too large ever to be sent.
   */
  synchronized boolean reserve(int bytes) {
    if (bytes > MEDIUM_BYTES ? large > mostLarge : bytes > SMALL_BYTES && medium > mostMedium) {
      return false;
    }
    count(bytes, bytes);
    return true;
  }

  synchronized void release(int bytes) {
    count(bytes, -bytes);
  }

  private void count(int size, int change) {
    if (size > MEDIUM_BYTES) {
      large += change;
    } else if (size > SMALL_BYTES) {
      medium += change;
    }
  }
}
