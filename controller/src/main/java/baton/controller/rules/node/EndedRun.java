package baton.controller.rules.node;

import baton.controller.model.ClusterFacts;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.Sluid;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Instant;

/**
 * The run that a kill or a fence names. From 25.11, slurmd gives that SLUID to the epilog, and
 * revokes only that run's credentials. It ends the steps of every run of the job either way.
 *
 * <p>Source of the behaviour: 25.11-26.05 src/slurmd/slurmd/req.c and cred_context.c.
 */
public final class EndedRun {
  private EndedRun() {}

  /** The run that holds the job's nodes; none if they may have a later one than the state knows. */
  public static Sluid of(ClusterFacts facts, Job job) {
    boolean isCron = RequestFlag.CRON_JOB.isIn(job.request().bitFlags());
    // a node that shows a restored job, or a crontab's after a crash, may be showing its next run
    boolean isInDoubt =
        job.restored()
            || job.restartInDoubt()
            || beganBefore(job, facts.restoredAt())
            || (isCron && beganBefore(job, facts.unsavedAt()));
    return isInDoubt ? Sluid.NONE : job.sluid();
  }

  private static boolean beganBefore(Job job, Instant event) {
    return event != null && job.startTime() != null && job.startTime().isBefore(event);
  }

  /** The run of a step that a node has listed. Before 25.11, slurmd sends garbage there. */
  public static Sluid listed(NodeRegistration said, RunningStep step) {
    boolean isNamed =
        Release.of(said.protocolVersion())
            .filter(Behaviour.MESSAGES_NAME_THEIR_RUN::in)
            .isPresent();
    return isNamed ? Sluid.of(step.sluid()) : Sluid.NONE;
  }

  /** A fence may outlive its run and its job, so it keeps the SLUID as its text. */
  public static String textOfFence(Sluid run) {
    return run.isNone() ? null : run.text();
  }

  public static Sluid ofFence(Effect fence) {
    return fence.text() == null ? Sluid.NONE : Sluid.parse(fence.text());
  }
}
