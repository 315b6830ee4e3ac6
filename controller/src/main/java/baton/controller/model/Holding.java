package baton.controller.model;

import baton.controller.model.flag.JobFlag;
import baton.controller.model.resource.Resources;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * What one job holds on one node: an entry of the index from nodes to jobs, derived from the jobs'
 * allocations and never stored.
 *
 * @param jobId the job
 * @param node the node
 * @param partition the partition it runs in
 * @param userId its owner
 * @param mcsLabel its MCS label; null for none
 * @param held what it holds there
 * @param wholeNode as in {@link Allocation}
 * @param suspended true while the job is suspended
 */
public record Holding(
    JobId jobId,
    NodeName node,
    PartitionName partition,
    Uid userId,
    String mcsLabel,
    Resources held,
    int wholeNode,
    boolean suspended) {

  /**
   * What others cannot have meanwhile: the cores of a suspended job are free, its memory is not.
   */
  public Resources taken() {
    return suspended ? held.withoutCores() : held;
  }

  /**
   * What a job holds: everything while it runs, and then each node until that node has cleaned up.
   * A null job holds nothing.
   */
  public static List<Holding> heldBy(Job job) {
    if (!holds(job)) {
      return List.of();
    }
    return isCompleting(job)
        ? on(job, new HashSet<>(job.completingNodes())::contains)
        : on(job, node -> true);
  }

  static boolean holds(Job job) {
    return job != null
        && !job.allocation().isEmpty()
        && (job.state() == JobState.RUNNING
            || job.state() == JobState.SUSPENDED
            || isCompleting(job));
  }

  static boolean isCompleting(Job job) {
    return (job.stateFlags() & JobFlag.COMPLETING) != 0;
  }

  /** What a job was given on some of its nodes. */
  static List<Holding> on(Job job, Predicate<NodeName> nodes) {
    Allocation allocation = job.allocation().get(0);
    List<Holding> held = new ArrayList<>();
    for (NodeAllocation share : allocation.nodes()) {
      if (nodes.test(share.node())) {
        held.add(
            new Holding(
                job.id(),
                share.node(),
                job.partition(),
                job.request().userId(),
                job.request().mcsLabel(),
                NodeResources.heldBy(share),
                allocation.wholeNode(),
                job.state() == JobState.SUSPENDED));
      }
    }
    return held;
  }
}
