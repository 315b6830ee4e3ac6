package baton.controller.model.flag;

/** Flags of a partition. */
public enum PartitionFlag implements WireFlag {
  DEFAULT(0x1),
  HIDDEN(0x2),
  NO_ROOT(0x4),
  ROOT_ONLY(0x8),
  REQUIRES_RESERVATION(0x10),
  LEAST_LOADED(0x20),
  EXCLUSIVE_USER(0x40),
  POWER_DOWN_ON_IDLE(0x80),
  EXCLUSIVE_TOPOLOGY(0x10000),
  CLEAR_EXCLUSIVE_TOPOLOGY(0x20000);

  private final int bit;

  PartitionFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
