package baton.controller.model.flag;

/** Words of AccountingStorageEnforce. */
public enum EnforceFlag implements WireFlag {
  ASSOCIATIONS(0x1),
  LIMITS(0x2),
  WCKEYS(0x4),
  QOS(0x8),
  SAFE(0x10),
  NO_JOBS(0x20),
  NO_STEPS(0x40);

  private final int bit;

  EnforceFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
