package baton.controller.model.flag;

/** Words of PriorityFlags. */
public enum PriorityFlag implements WireFlag {
  ACCRUE_ALWAYS(0x1),
  MAX_TRES(0x2),
  SMALL_RELATIVE_TO_TIME(0x4),
  DEPTH_OBLIVIOUS(0x8),
  CALCULATE_RUNNING(0x10),
  FAIR_TREE(0x20),
  INCR_ONLY(0x40),
  NO_NORMAL_ASSOC(0x80),
  NO_NORMAL_PART(0x100),
  NO_NORMAL_QOS(0x200),
  NO_NORMAL_TRES(0x400),
  MAX_TRES_GRES(0x800);

  private final int bit;

  PriorityFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
