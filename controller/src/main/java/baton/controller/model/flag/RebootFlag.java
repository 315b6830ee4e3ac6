package baton.controller.model.flag;

/** Options of scontrol reboot. */
public enum RebootFlag implements WireFlag {
  ASAP(0x1),
  FORCE(0x2);

  private final int bit;

  RebootFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
