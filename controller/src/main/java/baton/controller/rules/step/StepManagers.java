package baton.controller.rules.step;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Optional;

/**
 * Which jobs slurmctld lets make their steps on their first node. Baton makes the steps of the jobs
 * that it starts, and keeps their mark for a handback. A run that it takes over keeps its step
 * manager.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/slurmctld/job_mgr.c.
 */
public final class StepManagers {

  private StepManagers() {}

  /** True if slurmctld has launched this job of its saved state with a step manager. */
  public static boolean wasLaunchedWithOne(Job job) {
    return RequestFlag.STEPS_MADE_ON_NODE.isIn(job.request().bitFlags())
        && JobLifecycle.isActive(job)
        && !JobLifecycle.isConfiguring(job);
  }

  /** The node that makes and knows the steps of a job; empty where the controller does. */
  public static Optional<NodeName> of(Job job) {
    boolean runs = JobLifecycle.isActive(job);
    return job.hasStepManager() && runs ? Optional.ofNullable(job.batchHost()) : Optional.empty();
  }

  /** True if a job that this release has submitted can have a step manager. */
  public static boolean arePossible(ClusterConfig config, Release release) {
    return PrologFlag.CONTAIN.isIn(config.prologFlags())
        && Behaviour.NODES_MAY_MAKE_STEPS.in(release);
  }

  /** True if a slurmctld of this release would give the job one unasked. */
  public static boolean isDefault(ClusterConfig config, Job job, Release release) {
    Release client = Release.of(job.request().submitProtocolVersion()).orElse(release);
    return SlurmctldParameters.ENABLE_STEPMGR.in(config)
        && arePossible(config, release)
        && arePossible(config, client)
        && !HetGroups.isComponent(job);
  }
}
