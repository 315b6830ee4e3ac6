package baton.controller.query;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GresText;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.message.JobInfo;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * How large a job is: what it asks for while it waits, what it holds while it runs, what is still
 * being cleaned up while it completes.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
final class JobShape {

  private final ClusterState state;
  private final Job job;
  private final JobRequest request;
  private final Release release;

  private final LargestNodes largestNodes;
  private final boolean pending;
  private final boolean completing;
  private final List<NodeAllocation> shares;

  JobShape(
      ClusterState state,
      Job job,
      JobRequest request,
      Requester requester,
      LargestNodes largestNodes) {
    this.state = state;
    this.job = job;
    this.release = requester.release();

    this.largestNodes = largestNodes;
    this.request = request;
    this.pending = JobLifecycle.isPending(job);
    this.completing = JobFlag.COMPLETING.isIn(job.stateFlags());
    this.shares = job.allocation().isEmpty() ? List.of() : job.allocation().get(0).nodes();
  }

  /** Nodes held, or those that still clean up. */
  List<NodeName> nodes() {
    if (job.givenAway()) {
      return List.of();
    }
    return completing ? job.completingNodes() : shares.stream().map(NodeAllocation::node).toList();
  }

  void fill(JobInfo.Builder info) {
    List<NodeName> nodes = nodes();
    info.nodeList(job.givenAway() ? "" : NodeLists.ofJob(state, job, nodes))
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .nodeIndexes(shares.isEmpty() ? null : NodeLists.bits(state.order(), nodes));
    boolean started = !pending && !shares.isEmpty();
    info.numCpus(started ? heldCpus() : askedCpus())
        .maxCpus(started || request.maxCpus() == NoVal.NO_VAL ? 0 : request.maxCpus())
        .numNodes(started ? heldNodes() : expectedNodes())
        .maxNodes(started ? 0 : mostNodes())
        .jobSizes(NodeCounts.bits(request))
        .numTasks(tasks());
    requested(info);
    if (started) {
      allocated(info);
    } else {
      info.billableTres(NoVal.NO_VAL)
          .tresAllocated(JobTres.allocated(state, job).map(TresText::of).orElse(null));
    }
    if (job.givenAway()
        && Behaviour.RESIZED_JOBS_ASKED_FOR_IT.in(EmulatedRelease.of(state.config()))) {
      info.tresRequested(null).tresAllocated(null);
    }
  }

  private long heldCpus() {
    Set<NodeName> cleaning = new HashSet<>(job.completingNodes());
    long cpus = 0;
    for (NodeAllocation share : shares) {
      if (!completing || cleaning.contains(share.node())) {
        cpus += JobTres.cpus(state, job.allocation().get(0), share);
      }
    }
    return cpus > 0 ? cpus : JobTres.held(state, job).tres().cpus();
  }

  private long heldNodes() {
    int left = job.completingNodes().size();
    return completing && left > 0 ? left : shares.size();
  }

  private long askedCpus() {
    return request.minCpus();
  }

  private boolean tasksGiven() {
    return request.taskCount() != NoVal.NO_VAL && request.taskCount() != 0;
  }

  private long tasks() {
    if (tasksGiven()) {
      long tasks =
          pending || request.tasksImplied() ? request.taskCount() : TaskCount.of(state, job);
      boolean shrunk =
          job.resizeTime() != null
              && !shares.isEmpty()
              && Behaviour.RESIZED_JOBS_ASKED_FOR_IT.in(EmulatedRelease.of(state.config()));
      return shrunk
          ? Math.min(
              tasks,
              JobTres.requested(state, job).tres().cpus() / NodeCapacity.cpusPerTask(request))
          : tasks;
    }
    if (pending) {
      return request.minNodes();
    }
    if (!shares.isEmpty()) {
      return shares.size();
    }
    return job.lastRunTres() == null ? NoVal.NO_VAL : job.lastRunTres().nodes();
  }

  private long expectedNodes() {
    if (showsLastRun()) {
      return shares.isEmpty() ? job.lastRunNodes() : heldNodes();
    }
    return job.trialNodes() == 0 ? askedNodes() : job.trialNodes();
  }

  /** A requeued job shows the size of its last run while that completes, and with 22.05 after. */
  private boolean showsLastRun() {
    return !shares.isEmpty()
        || (job.lastRunNodes() != 0 && !Behaviour.REQUEUED_JOBS_SHOW_THEIR_RANGE.in(release));
  }

  /** The fewest nodes that the tasks fit on, as far as the partition's largest node tells. */
  private long askedNodes() {
    long tasks = tasksGiven() ? request.taskCount() : 0;
    LargestNodes.Most largest = largestNodes.of(job.partition());
    long cpus = largest.cpus();
    int perCore = request.tasksPerCore();
    long least;
    if (request.tasksPerNode() > 0) {
      least = tasks / request.tasksPerNode();
    } else if (request.cpusPerTask() > 1 && request.cpusPerTask() != NoVal.NO_VAL16) {
      long perNode = Math.max(1, cpus / request.cpusPerTask());
      boolean roundsUp =
          tasks % perNode != 0
              && !Behaviour.UNTRIED_JOBS_ROUND_NODES_DOWN.in(EmulatedRelease.of(state.config()));
      least = Math.max(tasks / perNode, request.minNodes()) + (roundsUp ? 1 : 0);
    } else if (perCore > 0 && perCore != NoVal.INFINITE16 && perCore != NoVal.NO_VAL16) {
      least = ceiling(ceiling(tasks, perCore), largest.cores());
    } else {
      least = ceiling(tasks, cpus);
    }
    return Math.max(least, request.minNodes());
  }

  /** From 23.11 the range of an untried job ends no lower than it starts. */
  private long mostNodes() {
    if (showsLastRun()) {
      return 0;
    }
    if (ImplicitNodes.apply(request, release)) {
      return ImplicitNodes.limit(request);
    }
    boolean counted =
        request.tasksPerNode() > 0
            || (request.cpusPerTask() > 1 && request.cpusPerTask() != NoVal.NO_VAL16)
            || (request.tasksPerCore() > 0
                && request.tasksPerCore() != NoVal.INFINITE16
                && request.tasksPerCore() != NoVal.NO_VAL16);

    return Behaviour.UNTRIED_JOBS_HAVE_A_MOST.in(release) && job.trialNodes() == 0 && !counted
        ? Math.max(askedNodes(), request.maxNodes())
        : request.maxNodes();
  }

  private static long ceiling(long dividend, long divisor) {
    return (dividend + divisor - 1) / divisor;
  }

  private void requested(JobInfo.Builder info) {
    JobTres asked = JobTres.requested(state, job);
    // slurmctld lets go of the memory of its CPUs once a job that counts it by GPU is started
    boolean untouched = pending && job.request().memoryPerTres() != null;
    JobRequest counted = untouched ? job.request() : request;
    if (!pending) {
      counted = LinearFit.withGrantedMemory(state.config(), job, counted);
    }
    info.tresRequested(TresText.of(asked))
        .minMemory(counted.memoryMiB() | (counted.memoryPerCpu() ? MemoryFlag.PER_CPU : 0));
  }

  private void allocated(JobInfo.Builder info) {
    JobTres held = JobTres.held(state, job);
    info.tresAllocated(TresText.of(held)).billableTres(held.billing());
    Allocation allocation = job.allocation().get(0);
    // a resize makes slurmctld drop every kind of which the job has none
    if (allocation.wholeNode() == 1
        && SelectPlugin.isLinear(state.config())
        && job.resizeTime() == null) {
      allocation = GresText.withUnheld(allocation, gresOfNodes());
    }
    info.gresTotal(GresText.total(allocation));
    if (!JobLifecycle.isFinished(job) && info.build().gresTotal() != null) {
      info.gresDetail(GresText.byNode(allocation, gresOfNodes(), release));
    }
  }

  private List<List<NodeGres>> gresOfNodes() {
    return shares.stream()
        .map(share -> state.nodes().get(share.node()).map(Node::gres).orElse(List.of()))
        .toList();
  }
}
