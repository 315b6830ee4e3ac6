package baton.controller.web.events;

/** A job or node as it has become. It is encoded once, when the first watcher needs it. */
abstract sealed class Update {
  private final boolean changed;
  private final boolean repeated;
  private byte[] frame;

  private Update(boolean changed, boolean repeated) {
    this.changed = changed;
    this.repeated = repeated;
  }

  /** False if the record looks as it did before the batch. */
  boolean isChanged() {
    return changed;
  }

  /**
   * Whether several commands of the batch wrote the record. Another controller may have cut its
   * batches between them, and shown a state that this one has never seen.
   */
  boolean isRepeated() {
    return repeated;
  }

  byte[] frame() {
    if (frame == null) {
      frame = encode();
    }
    return frame;
  }

  abstract byte[] encode();

  /** About how many bytes of memory it takes. */
  abstract int weight();

  static final class OfJob extends Update {
    /** Null for a new record. */
    final JobEvent before;

    final ShownJob after;

    OfJob(JobEvent before, ShownJob after, boolean changed, boolean repeated) {
      super(changed, repeated);
      this.before = before;
      this.after = after;
    }

    @Override
    byte[] encode() {
      return Frames.of("job", after.event());
    }

    @Override
    int weight() {
      return after.weight() * (before == null ? 2 : 3) / 2;
    }
  }

  static final class OfNode extends Update {
    private static final int FIXED_BYTES = 300;

    /** Null for a new node. */
    final NodeEvent before;

    final NodeEvent after;

    OfNode(NodeEvent before, NodeEvent after, boolean repeated) {
      super(!after.equals(before), repeated);
      this.before = before;
      this.after = after;
    }

    @Override
    byte[] encode() {
      return Frames.of("node", after);
    }

    @Override
    int weight() {
      return FIXED_BYTES + (after.reason() == null ? 0 : 2 * after.reason().length());
    }
  }
}
