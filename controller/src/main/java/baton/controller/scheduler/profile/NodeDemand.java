package baton.controller.scheduler.profile;

/**
 * The least that a job needs of each of its nodes, and of how many.
 *
 * @param nodes how many nodes
 * @param cores cores that must be left there
 * @param memoryMiB memory that must be left there
 */
public record NodeDemand(int nodes, int cores, long memoryMiB) {
  public NodeDemand withNodes(int count) {
    return new NodeDemand(count, cores, memoryMiB);
  }
}
