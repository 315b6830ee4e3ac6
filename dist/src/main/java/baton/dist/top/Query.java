package baton.dist.top;

/** The part of a view to fetch. Only rows near the cursor are, however long the queue is. */
record Query(View view, int offset, int limit) {
  private static final int LEAST_BLOCK = 50;

  /** The cursor's block of rows and both its neighbours. A block fills the screen. */
  static Query around(View view, int cursor, int height) {
    int block = Math.max(LEAST_BLOCK, height);
    int offset = view instanceof View.Job ? 0 : Math.max(0, cursor / block - 1) * block;
    return new Query(view, offset, 3 * block);
  }
}
