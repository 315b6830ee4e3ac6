package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * When and where a job would start if no other job waited: the running jobs end one after the other
 * at their limits until it fits.
 *
 * <p>Like slurmctld's, the estimate is simpler than a real selection. It uses only the nodes of
 * {@code --nodelist}, takes the most nodes of a range, ignores preferred and counted features and
 * the owners and MCS labels of nodes, and looks at reservations only once. It does not prefer the
 * nodes of a FLEX reservation.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c.
 */
public final class WillRun {

  /** Of more moments than this, so many are tried at even distances, and then bisected. */
  private static final int MOST_TRIED = 64;

  private final ClusterState state;
  private final Partition partition;
  private final Instant now;
  private final Job job;
  private final List<Job> attempts;
  private final BitSet unsuitable;

  /** A predicted start, and the preemptable jobs on its nodes. */
  public record Expectation(
      JobId job,
      PartitionName partition,
      List<NodeName> nodes,
      long cpus,
      Instant time,
      List<JobId> victims) {}

  /** The first time that reservations allow, and what they leave then. */
  private record Opening(Instant time, ReservedNodes reserved) {}

  private WillRun(ClusterState state, Job wanted, Partition partition, Instant now) {
    this.state = state;
    this.partition = partition;
    this.now = now;
    this.job = wanted.toBuilder().request(simplified(wanted.request())).build();
    this.attempts = attempts(wanted.request());
    this.unsuitable = unsuitable(wanted.request());
  }

  /**
   * Looks for the first start of a job; of several partitions in the first by PriorityTier that
   * will have room, be it earlier in another. A pure function; any thread may call it.
   *
   * @param snapshot the cluster; the job need not stand in it
   * @param now the earliest time, unless the job asks for a later one
   * @return empty if none of the times that are tried suits
   */
  public static Optional<Expectation> of(ClusterState snapshot, Job wanted, Instant now) {
    return estimates(snapshot, wanted, now)
        .filter(estimate -> estimate.floatingObstacle().isEmpty())
        .flatMap(estimate -> estimate.opening().flatMap(estimate::predict).stream())
        .findFirst();
  }

  /** What a client is told if {@link #of} finds no start. */
  public static SlurmError refusal(ClusterState snapshot, Job wanted, Instant now) {
    return estimates(snapshot, wanted, now)
        .flatMap(estimate -> estimate.floatingObstacle().stream())
        .findFirst()
        .orElseGet(() ->
            endsInEmptyPartition(snapshot, wanted)
                ? SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE
                : SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE);
  }

  /** slurmctld reports the error of the last partition that it has tried. */
  private static boolean endsInEmptyPartition(ClusterState snapshot, Job wanted) {
    List<Partition> tried = JobQueue.byTier(snapshot, wanted);
    return Behaviour.ESTIMATES_NAME_EMPTY_PARTITIONS.in(EmulatedRelease.of(snapshot.config()))
        && !tried.isEmpty()
        && tried.getLast().members().isEmpty();
  }

  private static Stream<WillRun> estimates(ClusterState snapshot, Job wanted, Instant now) {
    Partition first = JobQueue.partition(snapshot, wanted, wanted.partition());
    return JobQueue.byTier(snapshot, wanted).stream()
        .filter(partition -> PartitionStateFlag.SUBMIT.isIn(partition.stateUp()))
        .map(partition ->
            new WillRun(snapshot, wanted, asEstimated(snapshot, partition, first), now));
  }

  /** Each partition gives its nodes, but the first one gives some of the settings. */
  private static Partition asEstimated(ClusterState state, Partition partition, Partition first) {
    Partition.Builder mixed =
        partition.toBuilder()
            .defaultMemoryMiB(first.defaultMemoryMiB())
            .defaultMemoryPerCpu(first.defaultMemoryPerCpu());
    if (!Behaviour.ESTIMATES_FOLLOW_EACH_PARTITION.in(EmulatedRelease.of(state.config()))) {
      mixed
          .maxShare(first.maxShare())
          .maxCpusPerNode(first.maxCpusPerNode())
          .maxTimeMinutes(first.maxTimeMinutes());
    }
    return mixed.build();
  }

  private JobRequest simplified(JobRequest request) {
    Constraints features = Constraints.of(request.features());
    boolean isPlain = features.counts().isEmpty() && features.alternatives() == 0;
    boolean tasksEndRange = ImplicitNodes.apply(request, EmulatedRelease.of(state.config()));
    long nodes = Math.max(request.minNodes(), partition.minNodes());
    long fewest = RequestFlag.USE_MIN_NODES.bit() | RequestFlag.IMPLICIT_MAX_NODES.bit();
    return request.toBuilder()
        .features(isPlain ? request.features() : null)
        .bitFlags(request.bitFlags() & ~fewest)
        .minNodes(nodes)
        .maxNodes(tasksEndRange ? ImplicitNodes.limit(request) : request.maxNodes())
        .minCpus(Math.max(request.minCpus(), nodes))
        .build();
  }

  /**
   * With --ntasks-per-node, the scheduler goes beyond the nodes that the tasks imply if those can
   * never hold the job ({@link ImplicitNodes#within}). The estimate must then do so too.
   */
  private List<Job> attempts(JobRequest asked) {
    JobRequest ranged = job.request();
    boolean mayExceed =
        ranged.maxNodes() != asked.maxNodes()
            && TaskCount.mostNodes(state, asked, ranged.minNodes()) > ranged.maxNodes();
    JobRequest open = ranged.toBuilder().maxNodes(0).build();
    return mayExceed ? List.of(job, job.toBuilder().request(open).build()) : List.of(job);
  }

  /** Memory counts here even where it is not allocated. */
  private BitSet unsuitable(JobRequest request) {
    Set<String> named = new HashSet<>(RequiredNodes.of(request).all().hosts());
    FeatureRequest features = FeatureRequest.of(state.config(), request);
    long cpus = request.memoryPerCpu() ? Math.max(1, request.minCpusPerNode()) : 1;
    return places(node ->
        (!named.isEmpty() && !named.contains(node.name().value()))
            || !features.accepts(node)
            || node.definition().realMemoryMiB() / cpus < request.memoryMiB());
  }

  private BitSet places(Predicate<Node> test) {
    BitSet places = new BitSet();
    for (NodeName name : partition.members()) {
      if (state.nodes().get(name).filter(test).isPresent()) {
        places.set(state.order().indexOf(name));
      }
    }
    return places;
  }

  private Instant begin() {
    return Instants.later(now, job.request().beginTime());
  }

  /** The error for a job that would wait for a reservation whose end never comes nearer. */
  private Optional<SlurmError> floatingObstacle() {
    ReservedNodes reserved = ReservedNodes.besidesFloating(state, job, partition, now, begin());
    if (reserved.hindrance() != null) {
      return Optional.of(SlurmError.ESLURM_RESERVATION_MAINT);
    }
    return awaitsNode(reserved) ? Optional.of(SlurmError.ESLURM_NODES_BUSY) : Optional.empty();
  }

  private Optional<Opening> opening() {
    Instant begin = begin();
    Stream<Instant> changes =
        state.reservations().values().stream()
            .map(one -> Reservations.span(one, begin))
            .flatMap(span -> Stream.of(span.start(), span.end()));
    return first(begin, changes, this::openingAt);
  }

  /** A job waits for a reservation only if that takes the partition, or a whole node it names. */
  private Optional<Opening> openingAt(Instant time) {
    ReservedNodes reserved = ReservedNodes.forEstimate(state, job, partition, now, time);
    return reserved.hindrance() != null || awaitsNode(reserved)
        ? Optional.empty()
        : Optional.of(new Opening(time, reserved.withoutFirstChoice()));
  }

  private boolean awaitsNode(ReservedNodes reserved) {
    return job.request().shareMode() == 0
        && job.request().reservation() == null
        && RequiredNodes.of(job.request()).all().hosts().stream()
            .map(NodeName::of)
            .anyMatch(node -> !reserved.isOpen(node) || !reserved.closedPart(node).isNothing());
  }

  private Optional<Expectation> predict(Opening opening) {
    TreeMap<JobId, Job> holding = new TreeMap<>();
    for (Job other : state.jobs().values()) {
      if (JobLifecycle.isActive(other)) {
        holding.put(other.id(), other);
      }
    }
    List<PreemptableJobs.Candidate> preemptable = preemptable();
    if (!preemptable.isEmpty()) {
      Optional<Allocation> peaceful = select(holding, opening, now);
      if (peaceful.isPresent()) {
        return Optional.of(expectation(peaceful.get(), opening.time(), List.of()));
      }
    }
    preemptable.forEach(one -> one.components.forEach(victim -> holding.remove(victim.id())));
    return first(
        now,
        ends(holding.values()),
        time -> {
          Instant start = time.isAfter(opening.time()) ? time : opening.time();
          return select(holding, opening, time)
              .map(found -> expectation(found, start, preemptable));
        });
  }

  /** As in backfill, jobs that end within a minute all end with the last of them. */
  private Stream<Instant> ends(Collection<Job> running) {
    NavigableSet<Instant> ends = new TreeSet<>();
    running.stream().map(Job::endTime).filter(Objects::nonNull).forEach(ends::add);
    if (SelectPlugin.isLinear(state.config())) {
      return ends.stream();
    }
    return Stream.iterate(
            ends.higher(now),
            Objects::nonNull,
            first -> ends.ceiling(first.plus(BackfillSchedule.BURST)))
        .map(first -> ends.lower(first.plus(BackfillSchedule.BURST)));
  }

  private List<PreemptableJobs.Candidate> preemptable() {
    PreemptionPolicy policy = PreemptionPolicy.of(state);
    return policy.isPreemptor(job, partition)
        ? new PreemptableJobs(state, now)
            .remaining()
            .filter(one -> policy.prevails(job, partition, one.job))
            .toList()
        : List.of();
  }

  /** In an exclusive partition, slurmctld selects among idle nodes as if the job shared them. */
  private Optional<Allocation> select(Map<JobId, Job> holding, Opening opening, Instant time) {
    Map<JobId, Job> jobs = new TreeMap<>(holding);
    jobs.values().removeIf(other -> other.endTime() != null && !other.endTime().isAfter(time));
    ClusterState then =
        state.toBuilder().jobs(SortedTable.copyOf(jobs)).effects(SortedTable.empty()).build();
    if (awaitsLicenses(then)) {
      return Optional.empty();
    }
    boolean exclusive = partition.maxShare() == 0;
    BitSet closed =
        exclusive
            ? places(node -> !then.holdingsOn(node.name()).stream().allMatch(Holding::suspended))
            : new BitSet();
    closed.or(unsuitable);
    NodePool pool = NodePool.forEstimate(then, now).without(closed);
    Partition shared = exclusive ? partition.toBuilder().maxShare(1).build() : partition;
    return attempts.stream()
        .map(attempt -> NodeSelector.find(pool, attempt, shared, opening.reserved()))
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** Once no job holds a license, waiting longer does not help. */
  private boolean awaitsLicenses(ClusterState then) {
    return Behaviour.LICENSES_ARE_NO_DEPENDENCY.in(EmulatedRelease.of(state.config()))
        && FreeLicenses.grant(then, job, now, now) == null
        && then.jobs().values().stream().anyMatch(other -> other.heldLicenses() != null);
  }

  /** Like slurmctld, names all preemptable jobs on the nodes, even if fewer would have to go. */
  private Expectation expectation(
      Allocation found, Instant time, List<PreemptableJobs.Candidate> preemptable) {
    List<NodeName> nodes = found.nodes().stream().map(NodeAllocation::node).toList();
    BitSet places = new BitSet();
    nodes.forEach(node -> places.set(state.order().indexOf(node)));
    // Whole nodes count as they do once the job runs: with the cores that it leaves to the system.
    long cpus =
        partition.maxShare() == 0
            ? nodes.stream().mapToLong(this::allCpus).sum()
            : found.nodes().stream().mapToLong(share -> JobTres.cpus(state, found, share)).sum();
    List<JobId> victims =
        preemptable.stream()
            .filter(one -> one.countIn(places) > 0)
            .map(one -> one.job.id())
            .toList();
    return new Expectation(job.id(), partition.name(), nodes, cpus, time, victims);
  }

  private long allCpus(NodeName name) {
    return NodeResources.effectiveCpus(state.nodes().require(name).definition());
  }

  /**
   * The result at the first moment that has one: {@code begin}, or a later change. A reservation
   * can take room away again, so a single bisection will not do.
   */
  private static <T> Optional<T> first(
      Instant begin, Stream<Instant> changes, Function<Instant, Optional<T>> attempt) {
    List<Instant> times =
        Stream.concat(Stream.of(begin), changes.filter(begin::isBefore).sorted().distinct())
            .toList();
    int stride = (times.size() + MOST_TRIED - 1) / MOST_TRIED;
    int tooEarly = -1;
    int suits = 0;
    Optional<T> found = attempt.apply(begin);
    while (found.isEmpty() && suits < times.size() - 1) {
      tooEarly = suits;
      suits = Math.min(suits + stride, times.size() - 1);
      found = attempt.apply(times.get(suits));
    }
    while (found.isPresent() && suits - tooEarly > 1) {
      int middle = (tooEarly + suits) / 2;
      Optional<T> sooner = attempt.apply(times.get(middle));
      if (sooner.isPresent()) {
        found = sooner;
        suits = middle;
      } else {
        tooEarly = middle;
      }
    }
    return found;
  }
}
