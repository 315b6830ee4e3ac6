package baton.controller.rules.gres;

/** What gres.conf says of a resource, as slurmd's registration numbers it. */
public final class GresFlag {
  public static final long HAS_FILE = 1 << 1;
  public static final long HAS_TYPE = 1 << 2;

  /** From 23.02 on: jobs that take whole nodes do not get it unless they ask for it. */
  public static final long EXPLICIT = 1 << 12;

  private GresFlag() {}
}
