package baton.dist.top;

import java.time.ZoneId;

/** The terminal's size, and the zone in which it shows times. */
record Viewport(int columns, int rows, ZoneId zone) {
  /** The summary and the heading above, the status and the keys below. */
  private static final int FRAME_ROWS = 4;

  int bodyRows() {
    return Math.max(1, rows - FRAME_ROWS);
  }
}
