package baton.controller.model.flag;

/** The flag in a partition's OverSubscribe; the other bits count jobs. */
public enum OverSubscribeFlag implements WireFlag {
  FORCE(0x8000);

  private final int bit;

  OverSubscribeFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
