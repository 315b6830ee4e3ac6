package baton.controller.rules.fit;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.Map;

/**
 * What select/linear gives a job of one node. It ignores specialised cores, MaxCPUsPerNode and
 * MaxCPUsPerSocket.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/linear.
 */
public final class LinearFit {
  private LinearFit() {}

  /**
   * True if these rules place the job. A job with other GRES options, such as one from before a
   * change of SelectType, is placed like an exclusive job of select/cons_tres.
   */
  public static boolean applies(ClusterConfig config, GresRequest gres) {
    return SelectPlugin.isLinear(config) && supports(gres);
  }

  /** True if the request only counts generic resources per node. */
  public static boolean supports(GresRequest gres) {
    return gres.needs().stream()
        .allMatch(need ->
            need.perJob() == 0
                && need.perSocket() == 0
                && need.perTask() == 0
                && need.cpusEach() == 0
                && need.memoryMiBEach() == 0);
  }

  /** How many jobs may run on each of the job's nodes. FORCE overrides {@code --exclusive}. */
  public static int jobsPerNode(JobRequest request, Partition partition) {
    boolean shares =
        OverSubscribeFlag.FORCE.isIn(partition.maxShare())
            || request.shareMode() == ShareMode.SHARED;
    return shares ? OverSubscribeFlag.jobCount(partition.maxShare()) : 1;
  }

  /** Marks an allocation as exclusive, or as shared with the jobs that its share mode allows. */
  public static Allocation withSharing(
      Allocation.Builder allocation, int shareMode, boolean shares) {
    return allocation
        .oversubscribed(shares)
        .wholeNode(shares ? ShareMode.tenancy(shareMode) : 1)
        .build();
  }

  /** The CPUs of a node that count toward the job's minimum. */
  public static int cpus(JobRequest request, NodeDefinition node) {
    long ofTasks = (long) request.tasksPerNode() * NodeCapacity.cpusPerTask(request);
    return ofTasks == 0 ? node.cpus() : (int) Math.min(node.cpus(), ofTasks);
  }

  /** The job's share of a node; null if memory or generic resources are not free. */
  public static Resources share(
      ClusterConfig config, JobRequest request, NodeDefinition node, Resources free) {
    BitString cores = BitString.full(NodeResources.coreCount(node));
    long memoryMiB = memoryMiB(config, request, node, cores);
    Gres gres = gres(GresRequest.of(request), free.gres());
    return gres == null || memoryMiB > free.memoryMiB()
        ? null
        : new Resources(cores, node.cpus(), memoryMiB, gres);
  }

  /**
   * The request as a started job reports it: {@code --mem=0} becomes its smallest node's memory.
   */
  public static JobRequest withGrantedMemory(ClusterConfig config, Job job, JobRequest request) {
    if (!SelectPlugin.isLinear(config)
        || job.allocation().isEmpty()
        || !NodeCapacity.wantsAllMemory(request)) {
      return request;
    }
    long smallest =
        job.allocation().get(0).nodes().stream()
            .mapToLong(share -> NodeResources.heldBy(share).memoryMiB())
            .min()
            .orElse(0);
    return request.toBuilder().memoryMiB(smallest).build();
  }

  private static long memoryMiB(
      ClusterConfig config, JobRequest request, NodeDefinition node, BitString cores) {
    if (!SelectTypeParameter.CR_MEMORY.isIn(config.selectTypeParameters())) {
      return 0;
    }
    return request.memoryPerCpu()
            && !Behaviour.LINEAR_LEAVES_THREADS_OUT.in(EmulatedRelease.of(config))
        ? request.memoryMiB() * node.cpus()
        : NodeCapacity.memoryFor(request, node, node.cpus(), cores);
  }

  /** The first free devices that meet the request; null if there are too few. */
  static Gres gres(GresRequest asked, Gres free) {
    Gres given = Gres.NONE;
    for (GresNeed need : asked.needs()) {
      long missing = need.perNode();
      for (Map.Entry<GresKind, GresAmount> one : free.minus(given).amounts().entrySet()) {
        if (missing > 0 && one.getValue().count() != 0 && need.kind().includes(one.getKey())) {
          GresAmount part = first(one.getValue(), missing);
          given = given.plus(new Gres(Map.of(one.getKey(), part)));
          missing = part.isUncounted() ? 0 : missing - part.count();
        }
      }
      if (missing > 0) {
        return null;
      }
    }
    return given;
  }

  private static GresAmount first(GresAmount free, long count) {
    if (free.isUncounted() || free.count() <= count || !free.perDevice().isEmpty()) {
      return free;
    }
    if (free.devices().isEmpty()) {
      return GresAmount.counted(count);
    }
    BitSet devices = new BitSet();
    free.devices().toBitSet().stream().limit(count).forEach(devices::set);
    return GresAmount.of(BitString.of(free.devices().size(), devices));
  }
}
