package baton.controller.web.cluster;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/cluster}.
 *
 * @param release the Slurm release that Baton emulates
 * @param time the controller's clock
 * @param phase who runs the cluster: {@code active} if Baton does, {@code standby} if slurmctld
 * @param nodes null if PrivateData withholds nodes
 * @param jobs those that the viewer may see
 * @param partitions null if PrivateData withholds partitions
 */
public record ClusterSummary(
    String name,
    String release,
    long time,
    String phase,
    NodeSummary nodes,
    QueueSummary jobs,
    List<PartitionRow> partitions) {}
