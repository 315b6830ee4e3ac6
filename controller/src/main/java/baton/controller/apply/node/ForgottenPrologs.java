package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.job.JobLaunch;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.PrologFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.node.BootEvidence;
import baton.protocol.type.JobId;
import java.util.Set;

/**
 * Repeats the order for a prolog if the batch host's slurmd restarts between that prolog's end and
 * the script. A killed slurmd forgets the job. Its successor would wait for an order, fail the
 * launch and have the node drained. A slurmd that remembers the job runs no second prolog.
 */
final class ForgottenPrologs {
  private ForgottenPrologs() {}

  /**
   * @param alive the jobs with steps on the node, under which no prolog may run
   */
  static void repeat(Change change, Node before, NodeRegistration said, Set<JobId> alive) {
    if (!change.follows(LaunchRule.PROLOGS_END_WITH_THEIR_SLURMD)
        || !isSafeToRepeat(change.config())
        || !hasRestarted(before, said)) {
      return;
    }
    ReportedWork.checkJobsOn(
        change,
        said.node(),
        job -> {
          if (!alive.contains(job.id())
              && awaitsScript(job, said.node())
              && needsOrder(change, job, said.node())) {
            // the earlier report says nothing of the prolog that this order may start
            change.put(job.toBuilder().prologRepeated(true));
            JobLaunch.orderProlog(change, job, said.node());
          }
        });
  }

  /** With Contain an order also starts an external step, and one may be starting unlisted. */
  private static boolean isSafeToRepeat(ClusterConfig config) {
    return PrologFlag.ALLOC.isIn(config.prologFlags())
        && !PrologFlag.CONTAIN.isIn(config.prologFlags());
  }

  private static boolean hasRestarted(Node before, NodeRegistration said) {
    return said.slurmdStartTime() != null
        && before.registration().stream().anyMatch(last -> !BootEvidence.isSameSlurmd(said, last));
  }

  /** A script from an import or a backup may have been sent. */
  private static boolean awaitsScript(Job job, NodeName node) {
    return node.equals(job.batchHost())
        && JobLifecycle.isActive(job)
        && LaunchLifecycle.isUnanswered(job)
        && job.launchAnswerTime() == null
        && !job.restored();
  }

  /** A prolog that is not reported may still run, because it outlives a killed slurmd. */
  private static boolean needsOrder(Change change, Job job, NodeName node) {
    return !UnseenScript.mayBeInProlog(job, node) && !JobLaunch.owesProlog(change, job, node);
  }
}
