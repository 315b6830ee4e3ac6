package baton.controller.model.flag;

/** The lists that scontrol show assoc_mgr asks for. */
public enum AssociationManagerFlag implements WireFlag {
  ASSOCIATIONS(0x1),
  USERS(0x2),
  QOS(0x4);

  private final int bit;

  AssociationManagerFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
