package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The order in which a job tries its partitions: the highest PriorityTier first. */
public final class TierOrder {
  /** Null stands for a partition that is gone, which counts as tier 0. */
  public static final Comparator<Partition> PARTITIONS =
      Comparator.comparingInt(partition -> partition == null ? 0 : -partition.priorityTier());

  private TierOrder() {}

  public static Comparator<PartitionName> names(ClusterState state) {
    return Comparator.comparing(name -> state.partitions().get(name).orElse(null), PARTITIONS);
  }

  /** A job's partitions in the order that breaks ties between them. Clients may see another. */
  public static List<PartitionName> tried(Job job) {
    List<PartitionName> shown = job.request().partitions();
    // a copy of the job may be narrowed to one partition
    return shown.size() < 2 || job.triedPartitions().isEmpty() ? shown : job.triedPartitions();
  }

  /** The job's current partition, and then its others as it tries them. */
  public static List<PartitionName> currentFirst(Job job) {
    return Stream.concat(Stream.ofNullable(job.partition()), tried(job).stream())
        .distinct()
        .toList();
  }

  /** All that a job asked for, with commas. If it ran, the one in which it did comes first. */
  public static String asText(Job job, boolean ran) {
    List<PartitionName> names = ran ? currentFirst(job) : job.request().partitions();
    return names.stream().map(PartitionName::value).collect(Collectors.joining(","));
  }
}
