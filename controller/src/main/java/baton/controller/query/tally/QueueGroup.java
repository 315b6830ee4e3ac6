package baton.controller.query.tally;

import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import java.time.Instant;
import java.util.List;

/**
 * Pending and active jobs that the same users may see, so that a viewer costs one check for each
 * group instead of one for each job. Each task of an array counts.
 *
 * @param example a job that is or was in the group; only for asking who may see it
 * @param partitions where they run, or all in which they wait
 * @param firstEligible the earliest eligible time of the pending jobs that are not held; null if
 *     there is none. It may lie in the future.
 */
public record QueueGroup(
    Job example,
    List<PartitionName> partitions,
    long active,
    long pending,
    Instant firstEligible) {}
