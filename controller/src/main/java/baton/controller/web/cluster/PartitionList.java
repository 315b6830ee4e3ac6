package baton.controller.web.cluster;

import java.util.List;

/** The answer of {@code GET /api/v1/partitions}, in the order of slurm.conf. */
public record PartitionList(List<PartitionRow> partitions) {}
