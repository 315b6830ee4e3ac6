package baton.controller.model.flag;

/** Bits beside a node's base state, numbered as on the wire (slurm.h, 22.05 to 26.05). */
public enum NodeFlag implements LongWireFlag {
  EXTERNAL(1L << 4),
  RESERVED(1L << 5),
  UNDRAIN(1L << 6),
  CLOUD(1L << 7),
  RESUME(1L << 8),
  DRAIN(1L << 9),
  COMPLETING(1L << 10),
  NO_RESPOND(1L << 11),
  POWERED_DOWN(1L << 12),
  FAIL(1L << 13),
  POWERING_UP(1L << 14),
  MAINTENANCE(1L << 15),
  REBOOT_REQUESTED(1L << 16),
  REBOOT_CANCEL(1L << 17),
  POWERING_DOWN(1L << 18),
  DYNAMIC_FUTURE(1L << 19),
  REBOOT_ISSUED(1L << 20),
  PLANNED(1L << 21),
  BLOCKED(1L << 27),
  INVALID_REGISTRATION(1L << 22),
  POWER_DOWN(1L << 23),
  POWER_UP(1L << 24),
  POWER_DRAIN(1L << 25),
  DYNAMIC_NORM(1L << 26);

  /** The bits that hold the state itself. */
  public static final int BASE_STATE = 0xf;

  private final long bit;

  NodeFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}
