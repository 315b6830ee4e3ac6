package baton.protocol.type;

/** The number of a cluster in the top twelve bits of its jobs' sluids. */
public final class ClusterNumber {
  /** The lowest number that a cluster can have. */
  public static final int LOWEST = 2;

  private static final int COUNT = 4096 - LOWEST;

  private ClusterNumber() {}

  /**
   * Returns the number that a cluster was given, or else one that follows from its name.
   *
   * @param given 0 if neither slurmctld nor slurmdbd has chosen one
   */
  public static int of(String name, int given) {
    return given != 0 ? given : LOWEST + Math.floorMod(String.valueOf(name).hashCode(), COUNT);
  }
}
