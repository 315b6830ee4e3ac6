package baton.controller.rules.preemption;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.SharedCores;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.PreemptType;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeExclusivity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which allocated cores a starting job may get under gang scheduling. The scheduler and the
 * guard of invariant I3 both ask here. Memory and generic resources never overlap. Immutable.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select, src/slurmctld/node_scheduler.c.
 */
public final class CoreOverlap {
  private static final int ANY_TIER = Integer.MAX_VALUE;

  private final ClusterState state;
  private final Job job;
  private final Partition partition;
  private final Instant now;
  private final PreemptionPolicy policy;
  private final Release release;
  private final boolean linear;
  private final NodeExclusivity exclusivity;
  private final boolean labelsNodes;

  /**
   * How far a job may overlap others.
   *
   * @param tier the highest PriorityTier of other partitions whose cores it may get
   * @param rows how many jobs of its own partition may then hold a core
   * @param extraRow whether it may exceed that by one, on cores of jobs that its QOS preempts
   */
  public record Extent(int tier, int rows, boolean extraRow) {}

  /** All that {@link #obstacles} reads of the starting job. The scheduler caches offers by it. */
  public record JobClass(
      PartitionName partition,
      PreemptionPolicy.Rank rank,
      int shareMode,
      PreemptMode mode,
      boolean labelsNodes) {}

  private CoreOverlap(ClusterState state, Job job, Partition partition, Instant now) {
    this.state = state;
    this.job = job;
    this.partition = partition;
    this.now = now;
    this.policy = PreemptionPolicy.of(state);
    this.release = EmulatedRelease.of(state.config());
    this.linear = SelectPlugin.isLinear(state.config());
    this.exclusivity = new NodeExclusivity(state);
    this.labelsNodes = exclusivity.tenantOf(job.request(), partition).label() != null;
  }

  /** The rules for a job that starts now; empty if gang scheduling lets it overlap no other. */
  public static Optional<CoreOverlap> of(
      ClusterState state, Job job, Partition partition, Instant now) {
    return Gang.isOn(state) && !HetGroups.isComponent(job) && lendsCores(state, partition)
        ? Optional.of(new CoreOverlap(state, job, partition, now))
        : Optional.empty();
  }

  /** To select/linear, OverSubscribe=EXCLUSIVE is the same as NO. */
  private static boolean lendsCores(ClusterState state, Partition partition) {
    return partition.maxShare() != 0 || SelectPlugin.isLinear(state.config());
  }

  public JobClass jobClass() {
    return new JobClass(
        partition.name(),
        policy.rankOf(job, partition),
        job.request().shareMode(),
        policy.modeOf(job),
        labelsNodes);
  }

  /** The most that the job may overlap. */
  public Extent widest() {
    boolean byQos = policy.type() == PreemptType.QOS;
    boolean forced = OverSubscribeFlag.FORCE.isIn(partition.maxShare());
    boolean asks =
        forced || (Gang.rows(partition) > 1 && job.request().shareMode() == ShareMode.SHARED);
    boolean isProtected =
        !linear
            && policy.type() == PreemptType.PARTITION_PRIO
            && partition.preemptMode() == PreemptMode.OFF.bit()
            && !Behaviour.UNPREEMPTABLE_PARTITIONS_OVERSUBSCRIBE.in(release);
    // select/cons_tres also slices jobs that did not ask to oversubscribe
    boolean slices = asks || (!linear && !byQos && !isExclusive(job, partition));
    int rows = slices && !isProtected ? Gang.rows(partition) : 1;
    boolean extraRow = asks || linear || Behaviour.QOS_SUSPENDS_WITHOUT_OVERSUBSCRIBE.in(release);
    return new Extent(ANY_TIER, rows, byQos && extraRow);
  }

  /** The extents to try, in order: the lowest tiers, then ever more rows. */
  public Stream<Extent> extents() {
    Extent widest = widest();
    Stream<Extent> tiers =
        state.partitions().values().stream()
            .map(Partition::priorityTier)
            .filter(tier -> tier != partition.priorityTier())
            .distinct()
            .sorted()
            .map(tier -> new Extent(tier, 1, false));
    Stream<Extent> rows =
        IntStream.rangeClosed(2, widest.rows()).mapToObj(n -> new Extent(ANY_TIER, n, false));
    return Stream.concat(tiers, rows);
  }

  /** The holdings of one node, in the same order, without the cores that the job may overlap. */
  public List<Holding> obstacles(List<Holding> holdings, Extent extent) {
    if (isExclusive(job, partition) && !policy.isEnabled()) {
      return holdings;
    }
    List<BitString> own =
        holdings.stream().filter(this::isOfPartition).map(held -> held.taken().cores()).toList();
    BitString full = SharedCores.full(own, extent.rows());
    BitString overfull = SharedCores.full(own, extent.rows() + 1);
    boolean joins = hasFreeRow(holdings, extent.rows());
    List<Holding> obstacles = new ArrayList<>(holdings.size());
    for (Holding held : holdings) {
      Job other = state.jobs().get(held.jobId()).orElse(null);
      Partition theirs = state.partitions().get(held.partition()).orElse(null);
      if (held.suspended() || other == null || theirs == null || !mayOverlap(held, other, theirs)) {
        obstacles.add(held);
      } else if (isOfPartition(held)) {
        BitString kept = extent.extraRow() && suspends(other) ? overfull : full;
        // under FORCE, the full cores of a job with --exclusive do not close its other ones
        boolean hasRoom = !isExclusive(other, theirs) && !held.held().cores().isWithin(kept);
        obstacles.add((hasRoom ? held.sharingNode() : held).keepingCores(kept));
      } else {
        boolean yields =
            theirs.priorityTier() <= extent.tier() && mayOverlapTier(other, theirs, joins);
        obstacles.add(yields ? held.keepingCores(BitString.EMPTY) : held);
      }
    }
    return obstacles;
  }

  /** The jobs that the job preempts by taking their node under select/linear. */
  public List<Job> victims(List<Holding> holdings) {
    return hasFreeRow(holdings, Gang.rows(partition))
        ? List.of()
        : holdings.stream()
            .filter(held -> !held.suspended())
            .flatMap(held -> state.jobs().get(held.jobId()).stream())
            .filter(this::suspends)
            .toList();
  }

  /** True if select/linear lets the job share a node. It counts the jobs of all partitions. */
  private boolean hasFreeRow(List<Holding> holdings, int rows) {
    if (!linear || isExclusive(job, partition)) {
      return false;
    }
    List<Holding> active = holdings.stream().filter(held -> !held.suspended()).toList();
    return active.size() < rows && active.stream().allMatch(this::isShared);
  }

  private boolean isShared(Holding held) {
    Job other = state.jobs().get(held.jobId()).orElse(null);
    Partition theirs = state.partitions().get(held.partition()).orElse(null);
    return other != null && theirs != null && !isExclusive(other, theirs);
  }

  private boolean isOfPartition(Holding held) {
    return held.partition().equals(partition.name());
  }

  /** The other job is pending if the current plan has given it this holding. */
  private boolean mayOverlap(Holding held, Job other, Partition theirs) {
    boolean needsAllGres = !linear && job.request().shareMode() == ShareMode.ALONE;
    return lendsCores(state, theirs)
        && !HetGroups.isComponent(other)
        && !JobLifecycle.isCompleting(other)
        && !(needsAllGres && held.held().gres().isConsumed())
        && !isExempt(other)
        && !lacksLabel(held, other)
        && (!isExclusive(other, theirs) || policy.mayPreempt(job, partition, other, now));
  }

  /**
   * A job that labels its nodes may join a suspended job without a label, and an overlapped holding
   * looks like one. As in {@link NodeExclusivity#shields}, only an unshared job may be displaced.
   */
  private boolean lacksLabel(Holding held, Job other) {
    return labelsNodes && exclusivity.nodeLabel(held) == null && !NodeExclusivity.isUnshared(other);
  }

  private boolean mayOverlapTier(Job other, Partition theirs, boolean joins) {
    int above = partition.priorityTier() - theirs.priorityTier();
    if (above == 0) {
      return false; // neither job would be suspended
    }
    if (linear) {
      Job lower = above > 0 ? other : job;
      boolean mayPause = !policy.isEnabled() || policy.modeOf(lower) == PreemptMode.SUSPEND;
      return (joins && mayPause) || (above > 0 && suspends(other));
    }
    if (policy.type() == PreemptType.PARTITION_PRIO) {
      return above > 0 && theirs.preemptMode() != PreemptMode.OFF.bit();
    }
    // below a higher tier, the job starts suspended
    return above > 0 || !policy.modeOf(job).endsRun();
  }

  private boolean suspends(Job other) {
    return policy.mayPreempt(job, partition, other, now)
        && policy.modeOf(other) == PreemptMode.SUSPEND;
  }

  private boolean isExempt(Job other) {
    return Behaviour.EXEMPT_JOBS_KEEP_THEIR_CORES.in(release)
        && JobLifecycle.isRunning(other)
        && policy.modeOf(other) == PreemptMode.SUSPEND
        && now.isBefore(policy.eligibleTime(other));
  }

  /** True if a job wants its nodes for itself, and its partition does not force it to share. */
  private boolean isExclusive(Job one, Partition where) {
    boolean hasRows = Gang.rows(where) > 1;
    if (hasRows && OverSubscribeFlag.FORCE.isIn(where.maxShare())) {
      return false;
    }
    int shareMode = one.request().shareMode();
    return linear ? !(hasRows && shareMode == ShareMode.SHARED) : shareMode == ShareMode.ALONE;
  }
}
