package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.protocol.type.Behaviour;

/**
 * How many CPUs of a node a job is told to have, as in SLURM_JOB_CPUS_PER_NODE: programs start so
 * many threads. It holds more, and pays for them, where it leaves threads of its cores out.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/job_resources.c.
 */
public final class ReportedCpus {
  private ReportedCpus() {}

  public static int of(ClusterConfig config, JobRequest request, NodeAllocation share) {
    Resources held = NodeResources.heldBy(share);
    return excludesUnusedThreads(config)
        ? NodeCapacity.usable(request, held.cpus(), held.cores())
        : held.cpus();
  }

  public static boolean excludesUnusedThreads(ClusterConfig config) {
    return !SelectPlugin.isLinear(config)
        || Behaviour.LINEAR_LEAVES_THREADS_OUT.in(EmulatedRelease.of(config));
  }
}
