package baton.controller.model.flag;

/** What a client wants to see of jobs, nodes or partitions. */
public enum ShowFlag implements WireFlag {
  ALL(0x1),
  DETAIL(0x2),
  FUTURE(0x80);

  private final int bit;

  ShowFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
