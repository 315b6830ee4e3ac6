package baton.controller.model.flag;

/** The flag in a memory size on the wire; the other bits count MiB. */
public final class MemoryFlag {
  /** The size is for each CPU, not for each node. */
  public static final long PER_CPU = 1L << 63;

  private MemoryFlag() {}
}
