package baton.controller.model.flag;

/** The bits of PreemptMode beside the mode itself. */
public enum PreemptFlag implements WireFlag {
  PRIORITY(0x2000),
  WITHIN(0x4000),
  GANG(0x8000);

  private final int bit;

  PreemptFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
