package baton.controller.rules.gres;

import baton.controller.model.flag.LongWireFlag;

/** What gres.conf says of a resource, as slurmd's registration numbers it. */
public enum GresFlag implements LongWireFlag {
  HAS_FILE(1 << 1),
  HAS_TYPE(1 << 2),

  /** From 23.02 on: jobs that take whole nodes do not get it unless they ask for it. */
  EXPLICIT(1 << 12);

  private final long bit;

  GresFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}
