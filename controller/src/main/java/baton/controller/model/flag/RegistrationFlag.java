package baton.controller.model.flag;

/** Bits of a node's registration. */
public enum RegistrationFlag implements WireFlag {
  /** slurmd asks for the TRES list until it has it, so this also marks its startup. */
  WANTS_RESPONSE(0x2);

  private final int bit;

  RegistrationFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
