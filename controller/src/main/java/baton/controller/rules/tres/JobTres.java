package baton.controller.rules.tres;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.TresCount;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Tres;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.NoVal;
import java.util.Optional;

/**
 * What a job asks for and what it holds, counted, with what it is billed.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
public record JobTres(Tres tres, OtherTres others, double billing) {

  /** What it asks for; where it left something open, what is counted instead. */
  public static JobTres asked(ClusterState state, Job job) {
    return asked(state, job.request(), state.partitions().get(job.partition()).orElse(null));
  }

  /**
   * The same before there is a job.
   *
   * @param partition where it would run; null if that is gone
   */
  public static JobTres asked(ClusterState state, JobRequest stored, Partition partition) {
    JobRequest request = OriginalRequest.of(stored);
    long cpus = NodeCapacity.cpusAsked(request);
    long asked = cpus - Math.min(request.addedCpus(), cpus);
    long nodes = request.minNodes();
    long each = request.memoryMiB();
    boolean perCpu = request.memoryPerCpu();
    if (each == 0) {
      each = firstNodesMemory(state, partition);
      perCpu = false;
    }
    long count = perCpu ? cpus : nodes;
    long usual = each == NoVal.NO_VAL64 ? 0 : each * count;
    long memory = GpuDefaults.memoryAsked(state, partition, request, usual);
    return billed(
        state,
        partition,
        new Tres(nodes, asked, memory),
        OtherTres.asked(state.accounting(), request));
  }

  /**
   * ReqTRES, for clients, accounting and priorities. These can lag behind an updated request, so
   * limits use {@link #asked}.
   */
  public static JobTres requested(ClusterState state, Job job) {
    TresCount stored = job.requestedTres();
    // A TRES may have become tracked since.
    return stored == null
        ? asked(state, job)
        : restored(state, stored, OtherTres.asked(state.accounting(), job.request()));
  }

  /** AllocTRES: those of its current run, or those that a requeue has left; else empty. */
  public static Optional<JobTres> allocated(ClusterState state, Job job) {
    return job.allocation().isEmpty()
        ? Optional.ofNullable(job.lastRunTres()).map(last -> restored(state, last, OtherTres.NONE))
        : Optional.of(held(state, job));
  }

  private static JobTres restored(ClusterState state, TresCount stored, OtherTres fallback) {
    return new JobTres(
        new Tres(stored.nodes(), stored.cpus(), stored.memoryMiB()),
        fallback.with(state.accounting(), stored.others()),
        (double) stored.billing());
  }

  /** The form in which a job stores these. */
  public TresCount stored() {
    return TresCount.builder()
        .cpus(tres.cpus())
        .memoryMiB(tres.memoryMiB())
        .nodes(tres.nodes())
        .billing((long) billing)
        .others(others.byId())
        .build();
  }

  /** What it was given; it must have been given something. New weights do not change its price. */
  public static JobTres held(ClusterState state, Job job) {
    JobTres now = atCurrentWeights(state, job);
    return job.billingBits() == NoVal.NO_VAL64
        ? now
        : new JobTres(now.tres(), now.others(), Double.longBitsToDouble(job.billingBits()));
  }

  /** Fixes the billing of a job that starts or is resized. Formats before 5 cannot store it. */
  public static Job.Builder priced(ClusterState state, Job.Builder job) {
    return state.facts().format().atLeast(Format.V5)
        ? job.billingBits(Double.doubleToLongBits(atCurrentWeights(state, job.build()).billing()))
        : job;
  }

  private static JobTres atCurrentWeights(ClusterState state, Job job) {
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    return billed(
        state,
        partition,
        held(state, job.allocation().get(0)),
        OtherTres.held(state.accounting(), job.allocation().get(0), job.heldLicenses()));
  }

  /** What it would be given in a partition. */
  public static JobTres of(
      ClusterState state, Job job, Partition partition, Allocation allocation) {
    return billed(
        state,
        partition,
        held(state, allocation),
        OtherTres.held(state.accounting(), allocation, job.request().licenses()));
  }

  /**
   * What limits judge of that before the start. A limit on one type of a generic resource does not
   * hold back a job that asked for any type, unless it takes whole nodes. Under select/linear, a
   * job counts for all devices of its nodes, though it holds only those that it asked for.
   */
  public static JobTres judged(
      ClusterState state, Job job, Partition partition, Allocation allocation) {
    if (isJudgedByLinearNodes(state, job.request(), partition, allocation)) {
      OtherTres all = OtherTres.ofWholeNodes(state, allocation, job.request().licenses());
      return billed(state, partition, held(state, allocation), all);
    }
    JobTres given = of(state, job, partition, allocation);
    if (allocation.wholeNode() == 1 || !given.others().hasTypes()) {
      return given;
    }
    OtherTres asked = OtherTres.asked(state.accounting(), job.request());
    return billed(state, partition, given.tres(), given.others().withTypesOf(asked));
  }

  /**
   * True under select/linear, unless OverSubscribe=FORCE shares the nodes of a job without {@code
   * --exclusive} (FitRule.LINEAR_HAS_ITS_OWN_FIT).
   */
  public static boolean isJudgedByLinearNodes(
      ClusterState state, JobRequest request, Partition partition, Allocation allocation) {
    return SelectPlugin.isLinear(state.config())
        && state.facts().format().atLeast(Format.V5)
        && (allocation.wholeNode() == 1
            || request.shareMode() == ShareMode.ALONE
            || (partition != null && !OverSubscribeFlag.FORCE.isIn(partition.maxShare())));
  }

  private static Tres held(ClusterState state, Allocation allocation) {
    Tres held = NodeResources.heldBy(allocation);
    long cpus = 0;
    for (NodeAllocation share : allocation.nodes()) {
      cpus += cpus(state, allocation, share);
    }
    return new Tres(held.nodes(), cpus, held.memoryMiB());
  }

  /**
   * CPUs that a job counts for on one node. Whose the node is alone counts for all of it, though
   * some cores may be kept for the system.
   */
  public static long cpus(ClusterState state, Allocation allocation, NodeAllocation share) {
    Node node = state.nodes().get(share.node()).orElse(null);
    boolean whole =
        allocation.wholeNode() == 1 && node != null && state.facts().format().atLeast(Format.V5);
    // FitRule.LINEAR_HAS_ITS_OWN_FIT
    return whole && !SelectPlugin.isLinear(state.config())
        ? NodeResources.effectiveCpus(node.definition())
        : NodeResources.heldBy(share).cpus();
  }

  /** What there is in a partition, and what all of it is billed. */
  public static JobTres ofPartition(ClusterState state, Partition partition) {
    return billed(
        state,
        partition,
        ConfiguredTres.ofPartition(state, partition.name()),
        OtherTres.ofPartition(state, partition.name()));
  }

  /** Amounts with their billing in a partition, which is null if it is gone. */
  public static JobTres billed(
      ClusterState state, Partition partition, Tres tres, OtherTres others) {
    double billing = new Billing(tres, others).in(partition, state.config());
    return new JobTres(tres, others, billing);
  }

  /** How much of one resource, by its number; what is billed may be a fraction. */
  public double of(long id) {
    return switch ((int) id) {
      case (int) TresId.CPU -> tres.cpus();
      case (int) TresId.MEMORY -> tres.memoryMiB();
      case (int) TresId.NODE -> tres.nodes();
      case (int) TresId.BILLING -> billing;
      default -> others.of(id);
    };
  }

  /** A job that asks for all memory is counted with that of the partition's first node. */
  public static long firstNodesMemory(ClusterState state, Partition partition) {
    if (partition == null || partition.members().isEmpty()) {
      return 0;
    }
    Node node = state.nodes().get(partition.members().get(0)).orElse(null);
    return node == null ? 0 : NodeResources.offeredBy(node.definition()).memoryMiB();
  }
}
