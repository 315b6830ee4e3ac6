package baton.controller.model.flag;

/** The state of a partition: UP has both bits, INACTIVE neither. */
public enum PartitionStateFlag implements WireFlag {
  SUBMIT(0x1),
  SCHEDULE(0x2);

  private final int bit;

  PartitionStateFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }

  /** The name that scontrol gives these bits: UP, DOWN, DRAIN or INACTIVE. */
  public static String stateName(long bits) {
    boolean starts = SCHEDULE.isIn(bits);
    if (SUBMIT.isIn(bits)) {
      return starts ? "UP" : "DOWN";
    }
    return starts ? "DRAIN" : "INACTIVE";
  }
}
