package baton.controller.model.flag;

/** The flag in a partition's OverSubscribe; the other bits count jobs. */
public enum OverSubscribeFlag implements WireFlag {
  FORCE(0x8000);

  private final int bit;

  OverSubscribeFlag(int bit) {
    this.bit = bit;
  }

  /** How many jobs a partition's OverSubscribe lets hold one resource; at least one. */
  public static int jobCount(int maxShare) {
    return Math.max(1, maxShare & ~FORCE.bit);
  }

  @Override
  public int bit() {
    return bit;
  }
}
