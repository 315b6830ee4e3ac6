package baton.controller.scheduler.profile;

import baton.controller.model.resource.GresKind;

/**
 * The least that a job needs of each of its nodes, and of how many.
 *
 * @param nodes how many nodes
 * @param cores cores that must be left there, or {@link #ALL_CORES}
 * @param memoryMiB memory that must be left there, or {@link #ALL_MEMORY}
 * @param kind the one generic resource that is counted; null for none
 * @param gres how much of it must be left there
 */
public record NodeDemand(int nodes, int cores, long memoryMiB, GresKind kind, long gres) {
  public static final int ALL_CORES = Integer.MAX_VALUE;
  public static final long ALL_MEMORY = Long.MAX_VALUE;

  public NodeDemand(int nodes, int cores, long memoryMiB) {
    this(nodes, cores, memoryMiB, null, 0);
  }

  /** The cores that must be left on a node that has so many. */
  public int coresOf(int all) {
    return cores == ALL_CORES ? all : cores;
  }

  /** The same for memory. */
  public long memoryOf(long allMiB) {
    return memoryMiB == ALL_MEMORY ? allMiB : memoryMiB;
  }

  public NodeDemand withNodes(int count) {
    return new NodeDemand(count, cores, memoryMiB, kind, gres);
  }

  public NodeDemand withGres(GresKind counted, long least) {
    return new NodeDemand(nodes, cores, memoryMiB, counted, least);
  }
}
