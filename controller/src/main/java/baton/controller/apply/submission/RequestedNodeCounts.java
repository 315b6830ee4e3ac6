package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.placement.UnrolledRanges;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.Optional;

/**
 * The node counts that a job is submitted with.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c.
 */
final class RequestedNodeCounts {
  private RequestedNodeCounts() {}

  /** True if the job is refused for more nodes than tasks, by its request or by MinNodes. */
  static boolean exceedTasks(Change change, JobRequest asked, QosId qos) {
    if (!change.follows(FitRule.REQUESTS_RISE_TO_MIN_NODES)
        || !Behaviour.TASKS_MUST_COVER_MIN_NODES.in(EmulatedRelease.of(change.config()))) {
      return false;
    }
    JobRequest anyTasks = asked.toBuilder().taskCount(NoVal.NO_VAL).build();
    long nodes = raised(change, anyTasks, qos).minNodes();
    return asked.taskCount() != 0 && nodes > asked.taskCount();
  }

  /** Raises a request to MinNodes, so that limits, priority and ReqTRES count those nodes. */
  static JobRequest raised(Change change, JobRequest asked, QosId qos) {
    if (!change.follows(FitRule.REQUESTS_RISE_TO_MIN_NODES)) {
      return asked;
    }
    PartitionAdmission admission = new PartitionAdmission(change.state());
    for (PartitionName name : asked.partitions()) {
      Partition partition = JobsPartition.of(change.state(), asked, qos, change.partition(name));
      boolean fits = asked.maxNodes() == 0 || asked.maxNodes() >= partition.minNodes();
      if (fits && admission.takesMinNodes(asked, partition)) {
        return asked.toBuilder().minNodes(partition.minNodes()).build();
      }
    }
    return asked;
  }

  /**
   * The request with its list of node counts as it is kept. One that goes beyond the job's most
   * nodes is dropped without a word.
   *
   * @return null if the job is too large to have a list
   */
  static JobRequest kept(Change change, JobRequest asked) {
    if (asked.nodeCounts() == null) {
      return change.follows(FitRule.TOPOLOGIES_BIND_JOBS)
          ? UnrolledRanges.of(change.state(), asked)
          : asked;
    }
    if (asked.maxNodes() == 0 || !change.follows(FitRule.NODE_COUNTS_ARE_LISTED)) {
      return asked.toBuilder().nodeCounts(null).build();
    }
    if (asked.maxNodes() > NodeCounts.MOST) {
      return null;
    }
    Optional<NodeCounts> counts = NodeCounts.read(asked.nodeCounts(), (int) asked.maxNodes());
    return asked.toBuilder().nodeCounts(counts.map(NodeCounts::text).orElse(null)).build();
  }
}
