package baton.controller.model;

import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import java.util.List;
import java.util.stream.Stream;

/**
 * For whom jobs count that have not ended.
 *
 * @param association an association
 * @param qos their own QOS
 * @param partitions where they run, or all where they may; their QOS limit the jobs, too
 */
public record CountedFor(AssociationId association, QosId qos, List<PartitionName> partitions)
    implements Comparable<CountedFor> {

  /** Somebody, wherever his jobs may run. */
  public CountedFor(AssociationId association, QosId qos) {
    this(association, qos, List.of());
  }

  public static CountedFor of(Job job) {
    List<PartitionName> asked = job.request().partitions();
    boolean mayChoose = job.state() == JobState.PENDING && !asked.isEmpty();
    return new CountedFor(
        job.associationId(),
        job.qosId(),
        mayChoose ? asked : Stream.ofNullable(job.partition()).toList());
  }

  /** Jobs of the same kind that count for another association. */
  CountedFor in(AssociationId other) {
    return new CountedFor(other, qos, partitions);
  }

  @Override
  public int compareTo(CountedFor other) {
    int order = association.compareTo(other.association);
    order = order == 0 ? qos.compareTo(other.qos) : order;
    order = order == 0 ? Integer.compare(partitions.size(), other.partitions.size()) : order;
    // each search ends at an equal key, which needs no text
    return order != 0 || partitions.equals(other.partitions)
        ? order
        : partitions.toString().compareTo(other.partitions.toString());
  }
}
