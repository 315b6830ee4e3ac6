package baton.controller.query.tally;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.TresCount;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Tres;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import java.util.Map;

/**
 * A count of jobs and their resources: what active jobs hold, and what pending jobs ask for.
 *
 * @param records an array's pending tasks count as one
 * @param tasks each task of an array counts
 * @param recordCpus as {@code cpus}, but of only one task of each record
 * @param nodes of active jobs only; a shared node counts once for each job
 */
public record JobSum(
    long records, long tasks, long cpus, long recordCpus, long memoryMiB, long gpus, long nodes) {
  public static final JobSum NONE = new JobSum(0, 0, 0, 0, 0, 0, 0);

  public static JobSum of(Job job) {
    long tasks = JobArrays.jobCount(job);
    if (JobLifecycle.isActive(job) && !job.allocation().isEmpty()) {
      Allocation allocation = job.allocation().get(0);
      Tres held = NodeResources.heldBy(allocation);
      long gpus =
          gpus(GresCounts.held(allocation.nodes().stream().map(NodeAllocation::gres).toList()));
      return new JobSum(
          1, tasks, held.cpus(), held.cpus(), held.memoryMiB(), gpus, allocation.nodes().size());
    }
    if (!JobLifecycle.isPending(job)) {
      return new JobSum(1, tasks, 0, 0, 0, 0, 0);
    }
    TresCount asked = job.requestedTres();
    long cpus = asked == null ? job.request().minCpus() : asked.cpus();
    return new JobSum(
        1,
        tasks,
        tasks * cpus,
        cpus,
        tasks * (asked == null ? 0 : asked.memoryMiB()),
        tasks * gpus(GresCounts.asked(job.request())),
        0);
  }

  public static long gpus(Map<GresKind, Long> counts) {
    long gpus = 0;
    for (Map.Entry<GresKind, Long> one : counts.entrySet()) {
      gpus += GresKind.isGpu(one.getKey().name()) ? one.getValue() : 0;
    }
    return gpus;
  }

  public JobSum plus(JobSum other) {
    return new JobSum(
        records + other.records,
        tasks + other.tasks,
        cpus + other.cpus,
        recordCpus + other.recordCpus,
        memoryMiB + other.memoryMiB,
        gpus + other.gpus,
        nodes + other.nodes);
  }

  JobSum negated() {
    return new JobSum(-records, -tasks, -cpus, -recordCpus, -memoryMiB, -gpus, -nodes);
  }
}
