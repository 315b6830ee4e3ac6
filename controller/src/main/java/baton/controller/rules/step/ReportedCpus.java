package baton.controller.rules.step;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.SystemCores;
import baton.protocol.type.Behaviour;

/**
 * How many CPUs of a node a job is told to have, as in SLURM_JOB_CPUS_PER_NODE: programs start so
 * many threads. It holds more, and pays for them, where it leaves threads of its cores out or keeps
 * some for the system.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/job_resources.c.
 */
public final class ReportedCpus {
  private ReportedCpus() {}

  public static int of(ClusterState state, JobRequest request, NodeAllocation share) {
    Resources held = NodeResources.heldBy(share);
    int cpus =
        excludesUnusedThreads(state.config())
            ? NodeCapacity.usable(request, held.cpus(), held.cores())
            : held.cpus();
    return lessSpecialized(state, request, share, cpus);
  }

  /** Of these CPUs, those that {@code --core-spec} or {@code --thread-spec} leaves to the job. */
  public static int lessSpecialized(
      ClusterState state, JobRequest request, NodeAllocation share, int cpus) {
    ClusterConfig config = state.config();
    if (!SystemCores.areAskedBy(request) || SelectPlugin.isLinear(config)) {
      return cpus;
    }
    // Unlike an exclusive job, it gets no threads that its tasks cannot use.
    int usable =
        usesOneThreadPerCore(request) && state.facts().format().atLeast(Format.V5)
            ? Math.min(cpus, NodeResources.heldBy(share).cores().cardinality())
            : cpus;
    return state
        .nodes()
        .get(share.node())
        .map(node -> SystemCores.of(config).left(request, node.definition(), usable))
        .orElse(usable);
  }

  /** CPUs that come with devices, also by DefCpuPerGPU, may be all threads of a core. */
  private static boolean usesOneThreadPerCore(JobRequest request) {
    return request.tasksPerCore() == 1
        && NodeCapacity.cpusPerTask(request) == 1
        && GresRequest.asksForNothing(request);
  }

  public static boolean excludesUnusedThreads(ClusterConfig config) {
    return !SelectPlugin.isLinear(config)
        || Behaviour.LINEAR_LEAVES_THREADS_OUT.in(EmulatedRelease.of(config));
  }
}
