package baton.controller.web.cluster;

/**
 * A partition in a list.
 *
 * @param state {@code up}, {@code down}, {@code drain} or {@code inactive}
 * @param maxTimeSeconds null for no limit
 * @param nodes null if PrivateData withholds nodes
 * @param jobs those that the viewer may see; a pending job counts in each of its partitions
 */
public record PartitionRow(
    String name,
    String state,
    boolean isDefault,
    Long maxTimeSeconds,
    NodeSummary nodes,
    QueueSummary jobs) {}
