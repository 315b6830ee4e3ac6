package baton.controller.model.flag;

/** Which fields of a crontab line are a star. */
public enum CronFlag implements WireFlag {
  MINUTE_STAR(0x2),
  HOUR_STAR(0x4),
  DAY_OF_MONTH_STAR(0x8),
  MONTH_STAR(0x10),
  DAY_OF_WEEK_STAR(0x20);

  private final int bit;

  CronFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
