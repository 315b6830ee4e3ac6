package baton.controller.apply.update;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.Change;
import baton.controller.command.JobChanges;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A job's update: its requested TRES. As with slurmctld, only those that the update is about are
 * counted again. So more tasks leave the requested memory as it was.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
final class NewTres {
  private NewTres() {}

  static void count(Change change, Job job, JobChanges wanted, Job.Builder next) {
    JobRequest sized = next.request();
    ClusterState state = change.state();
    Release release = EmulatedRelease.of(change.config());
    boolean hasNodes = wanted.minNodes() != NoVal.NO_VAL && wanted.minNodes() != NoVal.INFINITE;
    boolean takesAllocation =
        hasNodes && !JobLifecycle.isPending(job) && Behaviour.RESIZED_JOBS_ASKED_FOR_IT.in(release);
    if (job.requestedTres() == null || takesAllocation) {
      return;
    }
    JobTres old = JobTres.requested(state, job);
    JobRequest before = job.request();
    boolean newTasks =
        sized.taskCount() != before.taskCount() && Behaviour.NEW_TASKS_GET_CPUS.in(release);
    boolean newNodes = hasNodes || sized.minNodes() != before.minNodes();
    long nodes = hasNodes ? wanted.minNodes() : sized.minNodes();
    long cpus = newTasks || namesCpus(before, wanted, sized) ? sized.minCpus() : old.tres().cpus();
    boolean nodesAddCpus =
        newNodes
            && JobLifecycle.isPending(job)
            && cpusOfNodes(sized) > JobFields.or(wanted.minCpus(), old.tres().cpus());
    cpus = nodesAddCpus ? cpusOfNodes(sized) : cpus;
    Partition partition = change.partition(next.partition());
    long memoryMiB = 0;
    if (wanted.memoryMiB() != NoVal.NO_VAL64) {
      memoryMiB = total(state, partition, wanted.memoryMiB(), wanted.memoryPerCpu(), cpus, nodes);
    } else if (nodesAddCpus) {
      memoryMiB = total(state, partition, sized.memoryMiB(), sized.memoryPerCpu(), cpus, nodes);
    }
    Tres tres =
        new Tres(
            newNodes ? nodes : old.tres().nodes(),
            cpus,
            memoryMiB == 0 ? old.tres().memoryMiB() : memoryMiB);
    OtherTres others =
        JobLifecycle.isPending(job) && (newTasks || namesOthers(wanted))
            ? OtherTres.asked(state.accounting(), sized)
            : old.others();
    // this also undoes the count of a resize by a node list
    next.requestedTres(job.requestedTres());
    if (!tres.equals(old.tres()) || !others.equals(old.others())) {
      next.requestedTres(JobTres.billed(state, partition, tres, others).stored());
      // slurmctld forgets the size of the last trial, but not the sharing that it has settled.
      next.hadEarlierTrial(next.hadEarlierTrial() || next.trialNodes() != 0).trialNodes(0);
      if (partition != null && change.feasibility().check(sized, partition) == null) {
        StoredCounts.waits(change, next);
      }
    } else {
      StoredCounts.updated(change, job, next);
    }
  }

  /** The fewest CPUs with which each node has a task and its minimum. */
  private static long cpusOfNodes(JobRequest sized) {
    long tasks = Math.max(JobFields.or(sized.taskCount(), 0), sized.minNodes());
    return Math.max(
        tasks * NodeCapacity.cpusPerTask(sized), sized.minNodes() * sized.minCpusPerNode());
  }

  private static boolean namesCpus(JobRequest before, JobChanges wanted, JobRequest sized) {
    return wanted.minCpus() != NoVal.NO_VAL
        || (wanted.minCpusPerNode() != NoVal.NO_VAL16 && wanted.minCpusPerNode() != 0)
        || (sized.minCpus() != before.minCpus() && wanted.cpusPerTask() == NoVal.NO_VAL16);
  }

  private static boolean namesOthers(JobChanges wanted) {
    return Stream.of(
            wanted.licenses(),
            wanted.tresPerJob(),
            wanted.tresPerNode(),
            wanted.tresPerSocket(),
            wanted.tresPerTask(),
            wanted.cpusPerTres(),
            wanted.memoryPerTres())
        .anyMatch(Objects::nonNull);
  }

  private static long total(
      ClusterState state,
      Partition partition,
      long eachMiB,
      boolean perCpu,
      long cpus,
      long nodes) {
    return perCpu
        ? eachMiB * cpus
        : (eachMiB == 0 ? JobTres.firstNodesMemory(state, partition) : eachMiB) * nodes;
  }
}
