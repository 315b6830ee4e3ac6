package baton.controller.query;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Step;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.flag.ShareMode.NodeRequirement;
import baton.controller.model.resource.Resources;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.SharingAtStart;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.step.ReportedCpus;
import baton.controller.rules.step.StepResources;
import baton.controller.rules.topology.TaskRanks;
import baton.protocol.message.GresResourceLayout;
import baton.protocol.message.JobResources;
import baton.protocol.message.NodeResourceLayout;
import baton.protocol.message.ResourceLayoutResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Ints;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What a job holds, node by node, as {@code scontrol -d show job} shows it.
 *
 * <p>Source of the layout: 22.05-26.05 src/common/job_resources.c.
 */
public final class JobHoldings {
  private static final int WHOLE_FOR_LABEL = 3;
  private static final int LABEL_BIT = 4;
  private static final int LINEAR_BIT = 0x20;
  private static final int OLD_LINEAR_BIT = 0x8000;

  private JobHoldings() {}

  /** A job's resources, none of them in use; those of nobody for a job that holds none. */
  public static JobResources of(ClusterState state, Job job, Release release) {
    if (job.allocation().isEmpty() || job.givenAway()) {
      return JobResources.DEFAULT;
    }
    Allocation allocation = job.allocation().get(0);
    List<NodeAllocation> shares = shares(state, allocation);
    if (shares.isEmpty()) {
      return JobResources.DEFAULT;
    }
    List<NodeName> names = shares.stream().map(NodeAllocation::node).toList();
    RunLengths cpus = new RunLengths();
    RunLengths sockets = new RunLengths();
    List<BitString> cores = new ArrayList<>();
    List<Resources> held = shares.stream().map(NodeResources::heldBy).toList();
    for (int i = 0; i < held.size(); i++) {
      NodeDefinition node = state.nodes().require(names.get(i)).definition();
      cpus.add(ReportedCpus.of(state, job.request(), shares.get(i)));
      sockets.add(node.sockets(), node.coresPerSocket());
      cores.add(cores(node, held.get(i)));
    }
    BitString all = BitString.joined(cores);

    JobResources resources =
        JobResources.builder()
            .nodeCount(shares.size())
            .cpuCount(cpuCount(job, allocation, held))
            .nodeRequirement(requirement(state, job, allocation))
            .nodeList(NodeLists.counted(state.order(), names))
            .wholeNode(wholeNode(job, allocation, release))
            .threadsPerCore(job.request().threadsPerCore())
            .selectTypeParameters(selectType(state, job))
            .cpuArrayRepetitions(cpus.repetitions())
            .cpuArrayValues(cpus.ints(0))
            .cpus(Ints.copyOf(held.stream().map(Resources::cpus).toList()))
            .cpusUsed(Ints.owning(new int[shares.size()]))
            .memoryAllocated(Longs.copyOf(held.stream().map(Resources::memoryMiB).toList()))
            .memoryUsed(Longs.owning(new long[shares.size()]))
            .socketsPerNode(sockets.ints(0))
            .coresPerSocket(sockets.ints(1))
            .socketCoreRepetitions(sockets.repetitions())
            .coreBitmap(all)
            .nodeRanks(TaskRanks.of(shares))
            .coreBitmapUsed(BitString.of(all.size(), new BitSet()))
            .nodeBitmap(NodeLists.bits(state.order(), names))
            .build();
    return SelectPlugin.isLinear(state.config())
        ? underLinear(resources, held, release)
        : resources;
  }

  /** A running job's resources, as {@code scontrol show resources} shows them. */
  public static ResourceLayoutResponse layout(ClusterState state, Allocation allocation) {
    Map<NodeName, List<GresResourceLayout>> gres = WireGres.layouts(allocation);
    List<NodeResourceLayout> nodes = new ArrayList<>();
    for (NodeAllocation share : shares(state, allocation)) {
      NodeDefinition node = state.nodes().require(share.node()).definition();
      Resources held = NodeResources.heldBy(share);
      nodes.add(
          NodeResourceLayout.builder()
              .nodeName(share.node().value())
              .memoryAllocated(held.memoryMiB())
              .socketsPerNode(node.sockets())
              .coresPerSocket(node.coresPerSocket())
              .channel(NoVal.NO_VAL) // only a switch plugin has channels
              .coreBitmap(cores(node, held).toHex())
              .gres(gres.get(share.node()))
              .build());
    }
    return ResourceLayoutResponse.builder().nodes(nodes).build();
  }

  /** select/linear counts all CPUs, and records sharing only in the job's details. */
  private static JobResources underLinear(
      JobResources resources, List<Resources> held, Release release) {
    int bit = Behaviour.LINEAR_HAS_ITS_OWN_BIT.in(release) ? LINEAR_BIT : OLD_LINEAR_BIT;
    int mark = Behaviour.LINEAR_LEAVES_THREADS_OUT.in(release) ? bit : 0;
    return resources.toBuilder()
        .cpuCount(held.stream().mapToLong(Resources::cpus).sum())
        .nodeRequirement(NodeRequirement.AVAILABLE)
        .wholeNode(0)
        .selectTypeParameters(resources.selectTypeParameters() | mark)
        .build();
  }

  /** The same with what the job's steps use of them. */
  public static JobResources used(ClusterState state, Job job, JobResources held) {
    return used(state, job, state.stepsOf(job.id()), held);
  }

  /** The same with what these of its steps use. */
  public static JobResources used(
      ClusterState state, Job job, Collection<Step> steps, JobResources held) {
    if (job.allocation().isEmpty() || held.nodeCount() == NoVal.NO_VAL) {
      return held;
    }
    List<NodeAllocation> shares = shares(state, job.allocation().get(0));
    StepResources room =
        new StepResources(
            job,
            JobLifecycle.isCompleted(job) ? List.of() : steps,
            name -> state.nodes().get(name).orElse(null),
            state.config());
    int[] cpus = new int[shares.size()];
    long[] memory = new long[shares.size()];
    List<BitString> cores = new ArrayList<>();
    for (int i = 0; i < shares.size(); i++) {
      NodeName node = shares.get(i).node();
      Resources used = room.used(room.numberOf(node.value()));
      cpus[i] = used.cpus();
      memory[i] = used.memoryMiB();
      cores.add(cores(state.nodes().require(node).definition(), used));
    }
    return held.toBuilder()
        .cpusUsed(Ints.owning(cpus))
        .memoryUsed(Longs.owning(memory))
        .coreBitmapUsed(BitString.joined(cores))
        .build();
  }

  /** A bit for each core of the node as it is now: it may have become smaller under the job. */
  private static BitString cores(NodeDefinition node, Resources held) {
    return held.cores().part(0, NodeResources.coreCount(node));
  }

  /** In the order in which the nodes are counted now. */
  private static List<NodeAllocation> shares(ClusterState state, Allocation allocation) {
    return state.order().sorted(allocation.nodes()).stream()
        .filter(share -> isKnown(state, share))
        .toList();
  }

  /** False for a node that was taken out of slurm.conf. */
  private static boolean isKnown(ClusterState state, NodeAllocation share) {
    return state.order().indexOf(share.node()) >= 0 && state.nodes().get(share.node()).isPresent();
  }

  /** A number, or bits. */
  private static int wholeNode(Job job, Allocation allocation, Release release) {
    if (job.request().shareMode() == ShareMode.FOR_TOPOLOGY
        && Behaviour.WHOLE_NODES_ARE_BITS.in(release)) {
      return allocation.wholeNode() | ExclusiveBlocks.WHOLE_TOPO;
    }
    boolean label = allocation.wholeNode() == WHOLE_FOR_LABEL;
    return label && Behaviour.WHOLE_NODES_ARE_BITS.in(release) ? LABEL_BIT : allocation.wholeNode();
  }

  /** Of whole nodes and whole cores as many CPUs count as the job has asked for. */
  private static long cpuCount(Job job, Allocation allocation, List<Resources> held) {
    long all = held.stream().mapToLong(Resources::cpus).sum();
    JobRequest request = job.request();
    // generic resources bring CPUs that the request does not count
    boolean asksForMore = request.overcommit() || !GresRequest.of(request).isNone();
    if (allocation.wholeNode() != 1 && asksForMore) {
      return all;
    }
    long nodes = held.size();
    long perNode = Math.max(1, Math.max(request.tasksPerNode(), request.minCpusPerNode()));
    return Math.min(all, Math.max(nodes * perNode, request.minCpus()));
  }

  /**
   * How the job shares its nodes. One that started before its partition forced sharing stays in one
   * row. After a handback to 26.05, only this keeps other jobs off its cores.
   */
  private static long requirement(ClusterState state, Job job, Allocation allocation) {
    int maxShare = SharingAtStart.maxShare(state, job);
    if (maxShare == 0) {
      return NodeRequirement.RESERVED;
    }
    // with one row, the allocation does not show that FORCE applied
    boolean forced =
        OverSubscribeFlag.FORCE.isIn(maxShare) && OverSubscribeFlag.jobCount(maxShare) == 1;
    return allocation.oversubscribed() || forced
        ? NodeRequirement.AVAILABLE
        : NodeRequirement.ONE_ROW;
  }

  private static int selectType(ClusterState state, Job job) {
    return SelectPlugin.parameters(
        state.config(), state.partitions().get(job.partition()).orElse(Partition.DEFAULT));
  }
}
