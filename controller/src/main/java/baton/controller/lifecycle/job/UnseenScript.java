package baton.controller.lifecycle.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Job;
import java.time.Duration;
import java.time.Instant;

/**
 * A script that slurmctld may not have sent before its orderly end, on a cluster with prologs. A
 * node shows no script that waits for a prolog, so its absence proves nothing at first.
 */
public final class UnseenScript {
  private static final int ALLOC = 0x1;
  private static final int NO_HOLD = 0x2;

  /** For the two registrations that must miss a script. */
  private static final Duration ASKED_FOR = Duration.ofMinutes(2);

  private UnseenScript() {}

  private static boolean is(ClusterFacts facts, Job job) {
    return job.unseen()
        && facts.unsavedAt() == null
        && job.batchHost() != null
        && JobLifecycle.isRunning(job);
  }

  /** Whether to wait longer is of no use: its prolog has reported its end, or its time is up. */
  public static boolean isOverdue(ClusterConfig config, ClusterFacts facts, Job job, Instant now) {
    boolean reports = (config.prologFlags() & (ALLOC | NO_HOLD)) == ALLOC;
    return is(facts, job)
        && ((reports && !job.prologNodes().contains(job.batchHost()))
            || (job.endTime() != null && !job.endTime().isAfter(now)));
  }

  /** Whether its node is asked before the job times out: if it never ran, it is queued again. */
  public static boolean defersTimeLimit(ClusterFacts facts, Job job, Instant now) {
    return is(facts, job) && job.endTime() != null && job.endTime().plus(ASKED_FOR).isAfter(now);
  }
}
