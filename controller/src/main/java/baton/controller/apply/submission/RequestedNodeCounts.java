package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.JobRequest;
import baton.controller.rules.fit.NodeCounts;
import java.util.Optional;

/**
 * The list of node counts that a job is submitted with.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c.
 */
final class RequestedNodeCounts {
  private RequestedNodeCounts() {}

  /** True if tasks per node say nothing yet of the job's tasks: it may get more than its least. */
  static boolean leaveTasksOpen(Change change, JobRequest asked) {
    return asked.nodeCounts() != null
        && asked.maxNodes() > asked.minNodes()
        && change.follows(JobRule.NODE_COUNTS_ARE_LISTED);
  }

  /**
   * The request with its list of node counts as it is kept. One that goes beyond the job's most
   * nodes is dropped without a word.
   *
   * @return null if the job is too large to have a list
   */
  static JobRequest kept(Change change, JobRequest asked) {
    if (asked.nodeCounts() == null) {
      return asked;
    }
    if (asked.maxNodes() == 0 || !change.follows(JobRule.NODE_COUNTS_ARE_LISTED)) {
      return asked.toBuilder().nodeCounts(null).build();
    }
    if (asked.maxNodes() > NodeCounts.MOST) {
      return null;
    }
    Optional<NodeCounts> counts = NodeCounts.read(asked.nodeCounts(), (int) asked.maxNodes());
    return asked.toBuilder().nodeCounts(counts.map(NodeCounts::text).orElse(null)).build();
  }
}
