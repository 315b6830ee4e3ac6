package baton.controller.rules.tres;

/** Numbers that slurmdbd gives the same trackable resources in every database. */
public final class TresId {
  public static final long CPU = 1;
  public static final long MEMORY = 2;
  public static final long ENERGY = 3;
  public static final long NODE = 4;
  public static final long BILLING = 5;

  private TresId() {}
}
