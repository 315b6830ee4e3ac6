package baton.controller.web.events;

/**
 * How much memory events may take. Every site pays it, also without watchers, and a controller
 * whose heap is full exits. A small heap therefore keeps less.
 *
 * @param logBytes for the {@link EventLog}
 * @param endedBytes for the {@link EndedJobs}
 * @param streams how many may be open
 */
record Room(long logBytes, long endedBytes, int streams) {
  static final Room MOST = new Room(32L << 20, 64L << 20);
  private static final long PARTS_OF_HEAP = 16;

  /** For a value in a filter and its copies in a snapshot. */
  private static final long VALUE_BYTES = 400;

  Room(long logBytes, long endedBytes) {
    this(logBytes, endedBytes, Watchers.MOST);
  }

  Room withStreamsUpTo(int most) {
    return new Room(logBytes, endedBytes, Math.min(streams, most));
  }

  /** How many values the long filters of all streams may hold: as much memory as ended jobs. */
  int filterValues() {
    return (int) (endedBytes / VALUE_BYTES);
  }

  static Room inHeap(long heapBytes) {
    long third = heapBytes / PARTS_OF_HEAP / 3;
    return third < MOST.logBytes ? new Room(third, 2 * third) : MOST;
  }
}
