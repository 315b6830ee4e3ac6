package baton.shadow.takeover.danger;

import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobLifecycle;
import java.util.stream.Stream;

/** The partitions on which a job depends. */
public final class JobPartitions {
  private JobPartitions() {}

  /** Its current one and all that it lists, or none once it has finished. Names may repeat. */
  public static Stream<PartitionName> of(Job job) {
    return JobLifecycle.isFinished(job)
        ? Stream.empty()
        : Stream.concat(Stream.ofNullable(job.partition()), job.request().partitions().stream());
  }
}
