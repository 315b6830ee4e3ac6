package baton.controller.lifecycle.step;

import baton.controller.lifecycle.Settings;
import baton.controller.lifecycle.job.HetGroups;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;

/**
 * Which jobs slurmctld lets make their steps on their first node. Baton makes all steps itself, and
 * only keeps the mark for a handback.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/slurmctld/job_mgr.c.
 */
public final class StepManagers {
  /** PrologFlags=Contain. */
  private static final int CONTAIN = 0x4;

  private StepManagers() {}

  /** True if a job that this release has submitted can have a step manager. */
  public static boolean arePossible(ClusterConfig config, Release release) {
    return (config.prologFlags() & CONTAIN) != 0 && Behaviour.NODES_MAY_MAKE_STEPS.in(release);
  }

  /** True if a slurmctld of this release would give the job one unasked. */
  public static boolean isDefault(ClusterConfig config, Job job, Release release) {
    Release client = Release.of(job.request().submitProtocolVersion()).orElse(release);
    return Settings.has(config, "SlurmctldParameters", "enable_stepmgr")
        && arePossible(config, release)
        && arePossible(config, client)
        && !HetGroups.isComponent(job);
  }
}
