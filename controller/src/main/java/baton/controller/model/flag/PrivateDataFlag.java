package baton.controller.model.flag;

/**
 * Bits of PrivateData: what others may not see, numbered as on the wire (slurm.h, all releases).
 */
public enum PrivateDataFlag implements WireFlag {
  JOBS(0x1),
  NODES(0x2),
  PARTITIONS(0x4),
  USAGE(0x8),
  USERS(0x10),
  ACCOUNTS(0x20),
  RESERVATIONS(0x40),

  /** The other way round: with it, nodes of a cloud are seen though they are powered down. */
  CLOUD_NODES(0x80);

  private final int bit;

  PrivateDataFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
