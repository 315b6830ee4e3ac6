package baton.controller.model.flag;

/** Flags of a job's record in slurmdbd. */
public enum DbdJobFlag implements WireFlag {
  STARTED_AT_SUBMISSION(0x2),
  STARTED_LATER(0x4),
  START_RECEIVED(0x10);

  private final int bit;

  DbdJobFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
