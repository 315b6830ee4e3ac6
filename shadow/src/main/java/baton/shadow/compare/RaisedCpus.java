package baton.shadow.compare;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.fit.MemoryLimits;
import baton.protocol.message.JobInfo;
import java.util.Set;

/**
 * Jobs that MaxMemPerCPU has given more CPUs. slurmctld shows the raised request, saves the
 * original one, and shows that after a restart. So what was saved does not tell which of them it
 * shows.
 */
final class RaisedCpus {
  private static final Set<String> FIELDS =
      Set.of("cpusPerTask", "minCpusPerNode", "minMemory", "numCpus", "maxCpus", "tresPerTask");

  private RaisedCpus() {}

  static AnswerComparison.Result leftOut(AnswerComparison.Result found, ClusterState state) {
    return new AnswerComparison.Result(
        found.differences().stream().filter(one -> !isRaised(one, state)).toList(),
        found.records(),
        found.moving());
  }

  private static boolean isRaised(Difference difference, ClusterState state) {
    return FIELDS.contains(difference.field())
        && difference.holder() instanceof JobInfo shown
        && state.jobs().get(shown.jobId()).filter(job -> isRaised(job, state)).isPresent();
  }

  private static boolean isRaised(Job job, ClusterState state) {
    return state
        .partitions()
        .get(job.partition())
        .flatMap(partition -> MemoryLimits.within(job.request(), partition, state))
        .filter(raised -> !raised.equals(job.request()))
        .isPresent();
  }
}
