package baton.controller.rules.attempt;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Counts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.ConfiguredTres;
import baton.protocol.type.HostList;
import java.time.Instant;

/**
 * The CPUs by which a pending job's size is ranked. Once slurmctld has found a place for a job, it
 * counts the whole cores or nodes there. Ranked as one CPU, a job for whole nodes would starve. A
 * selection for each job would cost too much, so this estimates them from the partition.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/cons_tres/job_test.c.
 */
public final class TrialCpus {

  private TrialCpus() {}

  /** The job's stored count, unless slurmctld would now find a place for it. */
  public static long of(ClusterState state, Job job, Instant now) {
    if (state.config().priority().weightJobSize() == 0
        || !state.facts().format().atLeast(Format.V5)) {
      return job.trialCpus();
    }
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    if (partition == null
        || partition.members().isEmpty()
        || !new PlaceSearch(state, job, partition, now).succeeds()) {
      return job.trialCpus();
    }
    JobRequest request = PartitionMemory.in(state, partition, job.request());
    return Counts.kept(estimate(state, request, partition, plannedNodes(job)));
  }

  /** A job with a range takes as many nodes as are free at its start, which only a plan knows. */
  private static long plannedNodes(Job job) {
    JobRequest request = job.request();
    boolean hasRange =
        request.maxNodes() > request.minNodes()
            && !RequestFlag.IMPLICIT_MAX_NODES.isIn(request.bitFlags());
    return hasRange && job.expectedNodes() != null
        ? Math.min(request.maxNodes(), HostList.extent(job.expectedNodes()).hosts())
        : 1;
  }

  /** The CPUs that a trial would count in a partition that has nodes. */
  public static long estimate(ClusterState state, JobRequest request, Partition partition) {
    return estimate(state, request, partition, 1);
  }

  private static long estimate(
      ClusterState state, JobRequest request, Partition partition, long planned) {
    long nodes = Math.max(1, Math.max(planned, request.minNodes()));
    if (NodeCapacity.areWholeNodes(state.config(), request, partition)) {
      Tres all = ConfiguredTres.ofPartition(state, partition.name());
      long allNodes = Math.max(1, all.nodes());
      long allCpus = Math.max(allNodes, all.cpus());
      // Average nodes, rounded only at the end, so that all nodes count as all CPUs.
      long forCpus = roundUp(request.minCpus() * allNodes, allCpus) / allCpus;
      return Math.max(nodes, forCpus) * allCpus / allNodes;
    }
    long unit =
        state
            .nodes()
            .get(partition.members().get(0))
            .map(node -> unit(state.config().selectTypeParameters(), node.definition()))
            .orElse(1L);
    // The first node takes all tasks that the others can spare.
    long least = Math.max(1, request.minCpusPerNode());
    long first = Math.max(least, request.minCpus() - (nodes - 1) * least);
    if (request.tasksPerCore() == 1) {
      long perTask = NodeCapacity.cpusPerTask(request);
      long tasks = (first + (nodes - 1) * least) / perTask;
      return tasks * roundUp(perTask, unit);
    }
    return roundUp(first, unit) + (nodes - 1) * roundUp(least, unit);
  }

  /** The CPUs that a node gives out together. */
  private static long unit(int selectParameters, NodeDefinition node) {
    if (!SelectTypeParameter.allocatesCores(selectParameters)) {
      return 1;
    }
    long cores = SelectTypeParameter.CR_SOCKET.isIn(selectParameters) ? node.coresPerSocket() : 1;
    return Math.max(1, cores * NodeCapacity.cpusOfCore(node));
  }

  private static long roundUp(long count, long unit) {
    return (count + unit - 1) / unit * unit;
  }
}
