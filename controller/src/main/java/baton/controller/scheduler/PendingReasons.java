package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.controller.scheduler.select.NodeSelector.Selected;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The reason that slurmctld's two schedulers leave on a job that does not start. Lives within one
 * planning.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c and node_scheduler.c.
 */
final class PendingReasons {
  /** Searches for nodes that one plan makes only to find a reason. Later jobs get a plain one. */
  private static final int MOST_SEARCHES = 100;

  /** A reason and its text, which may be null. */
  record Shown(JobReason reason, String text) {}

  /** How far a job's turn in the main scheduler gets. */
  enum Stage {
    BEHIND_OTHERS,
    /** The job is known to miss a node of its --nodelist. */
    SKIPPED,
    TOO_FEW_NODES,
    SELECTION
  }

  static final Shown RESOURCES = new Shown(JobReason.RESOURCES, null);
  private static final Shown PRIORITY = new Shown(JobReason.PRIORITY, null);

  /** Only a new selection replaces these, so they stay while a job is behind others. */
  private static final Set<JobReason> LASTING =
      Set.of(
          JobReason.NODE_NOT_AVAILABLE,
          JobReason.LICENSES,
          JobReason.PARTITION_CONFIG,
          JobReason.RESERVATION);

  private final ClusterState snapshot;
  private final Instant now;
  private final NodePool pool;
  private final PartitionFilter partitionFilter;
  private final BackfillSchedule schedule;
  private final boolean hasReservations;
  private final BlockedPartitions blocked;

  /** Jobs whose reason an earlier turn has replaced. */
  private final Set<JobId> restated = new HashSet<>();

  /** What may differ between the turns of one job, apart from the partition. */
  private record Variant(JobId job, QosId qos, long minutes, String reservation) {
    static Variant of(Job job) {
      return new Variant(
          job.id(), job.qosId(), job.timeLimitMinutes(), job.request().reservation());
    }
  }

  /** What a search has found while the schedule had so many slots. */
  private record OwnPlace(Optional<Allocation> nodes, int slots) {}

  private final Map<Variant, Boolean> admittedEverywhere = new HashMap<>();
  private final Map<Variant, Boolean> queuedEverywhere = new HashMap<>();

  private final Map<PartitionName, String> missingNodes = new HashMap<>();
  private final Map<PartitionName, Shown> notLeft = new HashMap<>();

  /** Awaited nodes only become more, so a job that lacks nodes once lacks them for the plan. */
  private final Map<RequestShape, Shown> lackingInFront = new HashMap<>();

  private final Map<RequestShape, Shown> alone = new HashMap<>();
  private final Map<RequestShape, Boolean> placeable = new HashMap<>();
  private final Map<RequestShape, OwnPlace> ownPlaces = new HashMap<>();
  private final Map<RequestShape, Optional<Allocation>> latePlaces = new HashMap<>();
  private int searches;

  /** Counted apart, so that plans with and without reasons block the same partitions. */
  private int searchesInFront;

  PendingReasons(
      ClusterState snapshot,
      Instant now,
      NodePool pool,
      PartitionFilter partitionFilter,
      BackfillSchedule schedule,
      BlockedPartitions blocked) {
    this.snapshot = snapshot;
    this.now = now;
    this.pool = pool;
    this.partitionFilter = partitionFilter;
    this.schedule = schedule;
    this.hasReservations = !snapshot.reservations().isEmpty();
    this.blocked = blocked;
  }

  Stage stage(JobQueue.Entry entry) {
    JobRequest request = entry.job().request();
    Partition partition = entry.partition();
    if (request.reservation() == null
        ? blocked.has(partition)
        : blocked.hasReservationOf(request)) {
      return Stage.BEHIND_OTHERS;
    }
    boolean tooFew = request.minNodes() > blocked.nodesLeft(partition);
    // the check is costly, and a new job's selection finds the missing node anyway
    if ((tooFew || !isNew(entry.job())) && awaitsNamedNodes(entry) && keepsReason(entry.job())) {
      return Stage.SKIPPED;
    }
    return tooFew ? Stage.TOO_FEW_NODES : Stage.SELECTION;
  }

  /**
   * What a job shows that no limit holds. Jobs must come in the queue's order.
   *
   * @param found what the plan's own search has answered; null if there was none
   */
  Shown of(JobQueue.Entry entry, Stage stage, Selected found) {
    Shown early = beforeSelection(entry, stage);
    if (early != null) {
      return early;
    }
    Job job = entry.job();
    if (stage == Stage.SKIPPED && !isNew(job) && job.stateDescription() != null) {
      return new Shown(job.reason(), job.stateDescription());
    }
    restated.add(job.id());
    boolean missedNodes = isNew(job) && (stage == Stage.SKIPPED || namesReservedNode(entry));
    Shown submitted = missedNodes ? missedAlone(entry.asked(), entry.partition()) : null;
    if (submitted != null) {
      return submitted;
    }
    RequestShape shape = RequestShape.of(entry.asked(), entry.partition());
    Shown shown = lackingInFront.get(shape);
    shown = shown == null ? select(entry, shape, found) : withAwaitedNodes(entry, shown);
    if (shown.reason() != JobReason.RESOURCES
        || partitionFilter.neverFits(entry.asked(), entry.partition())) {
      lackingInFront.put(shape, shown);
    }
    return shown;
  }

  /** The job of this shape that came first may await the nodes of their --nodelist by now. */
  private Shown withAwaitedNodes(JobQueue.Entry entry, Shown first) {
    Job job = entry.asked();
    if (job.request().requiredNodes() == null || !NodeSelector.FOR_OTHERS.equals(first.text())) {
      return first;
    }
    NodePool open = pool.without(blocked.awaited());
    return new Shown(first.reason(), NodeSelector.missing(open, job, entry.partition()));
  }

  /**
   * What a job shows after its turn in a partition that excludes it. slurmctld reads the access
   * lists last, so whatever ends the turn sooner gives the reason.
   *
   * @param soFar the reason from the job's earlier turns
   * @return null if that reason stays
   */
  Shown ofDenied(JobQueue.Entry entry, Stage stage, JobReason soFar, boolean backfill) {
    Job job = entry.job();
    Partition partition = entry.partition();
    PartitionFilter.Exclusion exclusion = partitionFilter.exclusion(job, partition);
    boolean stays = backfill && exclusion.isKnownToBackfill();
    if (stage == Stage.BEHIND_OTHERS) {
      if (soFar == JobReason.RESOURCES) {
        // an earlier turn has replaced backfill's reason, and this one replaces that in turn
        return stays ? PRIORITY : beforeSelection(entry, stage);
      }
      if (stays && soFar == exclusion.reason()) {
        // backfill writes the text in each turn, so it names the last QOS
        return new Shown(exclusion.reason(), exclusion.text());
      }
      return soFar == exclusion.reason()
              && !stays
              && !isToldBehindOthers(entry, exclusion, backfill)
          ? beforeSelection(entry, stage)
          : null;
    }
    // its turn with --prefer keeps its --nodelist from this one, but not from backfill
    boolean missesOwnNodes =
        job.request().prefer() != null && job.request().requiredNodes() != null;
    if (stage == Stage.TOO_FEW_NODES
        && !stays
        && !(missesOwnNodes && isToldByBackfill(entry, exclusion, backfill))) {
      return nodesNotLeft(partition);
    }
    // a new job has met the lists at its submission, before its nodes were missed
    if (stage == Stage.SKIPPED
        && !stays
        && !isNew(job)
        && (NodeSelector.misses(pool, entry.asked(), partition)
            || !isToldBehindOthers(entry, exclusion, backfill))) {
      return new Shown(job.reason(), job.stateDescription());
    }
    return exclusion.text() == null ? null : new Shown(exclusion.reason(), exclusion.text());
  }

  /** True if the job was told earlier or at its submission, or if backfill tries to start it. */
  private boolean isToldBehindOthers(
      JobQueue.Entry entry, PartitionFilter.Exclusion exclusion, boolean backfill) {
    Job job = entry.job();
    boolean stays =
        job.request().reservation() == null
            && (job.reason() == exclusion.reason() || isToldAtSubmission(job));
    return stays || isToldByBackfill(entry, exclusion, backfill);
  }

  /** Backfill meets the access lists only if it tries to start the job. */
  private boolean isToldByBackfill(
      JobQueue.Entry entry, PartitionFilter.Exclusion exclusion, boolean backfill) {
    return backfill
        && exclusion.text() != null
        && schedule.mayHaveRoomNow(entry.asked(), entry.partition());
  }

  /** If any partition admits a new job, its submission leaves the reason of that one. */
  private boolean isToldAtSubmission(Job job) {
    return isNew(job)
        && JobQueue.byTier(snapshot, job).stream()
            .allMatch(partition -> partitionFilter.of(job, partition) != null);
  }

  /**
   * What a job shows instead of a limit on TRES or licenses, unless {@link #backfillFinds} it.
   * slurmctld checks these only when it selects nodes. Null if the limit shows in any case.
   */
  Shown insteadOf(JobQueue.Entry entry, Stage stage, JobReason limit) {
    if (PendingJob.hasSeveralPartitions(entry.job()) && stage != Stage.BEHIND_OTHERS) {
      // a lack of nodes replaces whatever the job's earlier partitions have said
      return stage == Stage.TOO_FEW_NODES ? beforeSelection(entry, stage) : null;
    }
    Shown early = beforeSelection(entry, stage);
    Job job = entry.job();
    boolean stays = limit == JobReason.LICENSES ? job.reason() == limit : isTooWide(entry, limit);
    if (stays) {
      return PRIORITY.equals(early) ? null : early;
    }
    // the scheduler skips such a job before it checks the limit
    boolean isSkipped =
        early == null
            && (stage == Stage.SKIPPED || isNew(job))
            && limit != JobReason.LICENSES
            && NodeSelector.misses(pool, entry.asked(), entry.partition());
    return isSkipped
        ? new Shown(JobReason.NODE_NOT_AVAILABLE, missingNodes(job, entry.partition()))
        : early;
  }

  /** Submission and backfill check a job's own node count before they look for nodes. */
  private boolean isTooWide(JobQueue.Entry entry, JobReason limit) {
    return NodeLimit.REASONS.contains(limit)
        && SubmitLimits.allowFewerNodes(snapshot, entry.job(), entry.name(), now);
  }

  /** Backfill checks the limits on TRES of a job for which it has a place. */
  boolean backfillFinds(JobQueue.Entry entry, JobReason limit) {
    return limit != JobReason.LICENSES
        && placeable.computeIfAbsent(
            RequestShape.of(entry.asked(), entry.partition()),
            shape ->
                !maySearch()
                    || schedule.place(entry.asked(), entry.partition(), shape, true) != null);
  }

  /** The nodes that backfill would find for a job by itself. Nothing is kept for it. */
  Optional<Allocation> placeAlone(Job job, Partition partition) {
    RequestShape shape = RequestShape.of(job, partition);
    OwnPlace known = ownPlaces.get(shape);
    if (known == null || (searches < MOST_SEARCHES && mayBeTaken(known))) {
      Optional<Allocation> nodes = nodesOf(() -> schedule.place(job, partition, shape, true));
      known = new OwnPlace(nodes, schedule.slotCount());
      ownPlaces.put(shape, known);
    }
    return known.nodes();
  }

  private boolean mayBeTaken(OwnPlace place) {
    return place.nodes().isPresent() && place.slots() < schedule.slotCount();
  }

  /** True if {@link #placeAlone} is empty, and not just because searches were used up. */
  boolean surelyLacksPlace(Job job, Partition partition) {
    return placeAlone(job, partition).isEmpty() && searches <= MOST_SEARCHES;
  }

  /**
   * As {@link #placeAlone}, without bf_window: slurmctld counts the CPUs of a place before it drops
   * that.
   */
  Optional<Allocation> placeAtAnyTime(Job job, Partition partition) {
    Optional<Allocation> inSight = placeAlone(job, partition);
    return inSight.isPresent()
        ? inSight
        : latePlaces.computeIfAbsent(
            RequestShape.of(job, partition),
            shape -> nodesOf(() -> schedule.placeBeyondWindow(job, partition)));
  }

  private Optional<Allocation> nodesOf(Supplier<BackfillSchedule.PlannedStart> search) {
    return Optional.ofNullable(maySearch() ? search.get() : null)
        .map(BackfillSchedule.PlannedStart::allocation);
  }

  /** Null if slurmctld goes on to select nodes for the job. */
  private Shown beforeSelection(JobQueue.Entry entry, Stage stage) {
    return switch (stage) {
      case BEHIND_OTHERS ->
          entry.job().request().reservation() == null ? behindOthers(entry) : PRIORITY;
      case TOO_FEW_NODES -> {
        restated.add(entry.job().id());
        yield nodesNotLeft(entry.partition());
      }
      case SKIPPED, SELECTION -> null;
    };
  }

  private Shown nodesNotLeft(Partition partition) {
    return notLeft.computeIfAbsent(
        partition.name(),
        name -> new Shown(JobReason.RESOURCES, NodeTrial.tooFewNodesText(awaitsReboot(name))));
  }

  /** Only a reboot with NextState=RESUME counts. */
  private boolean awaitsReboot(PartitionName partition) {
    return Behaviour.REASONS_MENTION_REBOOTS.in(EmulatedRelease.of(snapshot.config()))
        && snapshot.timedNodes().stream()
            .filter(
                node -> node.nextState() != NoVal.NO_VAL && NodeFlag.RESUME.isIn(node.nextState()))
            .anyMatch(node -> snapshot.has(partition, node.name()));
  }

  /** A job that is known to miss a node of its --nodelist keeps that reason. */
  private boolean awaitsNamedNodes(JobQueue.Entry entry) {
    Job job = entry.job();
    if (job.reason() == JobReason.NODE_NOT_AVAILABLE || (isNew(job) && namesReservedNode(entry))) {
      return NodeSelector.misses(pool.without(blocked.awaited()), entry.asked(), entry.partition());
    }
    return isNew(job) && NodeSelector.misses(pool, entry.asked(), entry.partition());
  }

  /** A partition that does not queue the job replaces its reason before each pass. */
  private boolean keepsReason(Job job) {
    return !PendingJob.hasSeveralPartitions(job)
        || queuedEverywhere.computeIfAbsent(
            Variant.of(job),
            any ->
                JobQueue.byTier(snapshot, job).stream()
                    .allMatch(partition -> partitionFilter.isQueuedIn(job, partition)));
  }

  /** True if its --nodelist is unavailable only because jobs in front await the same nodes. */
  boolean namesAwaitedNodes(JobQueue.Entry entry) {
    return NodeSelector.misses(pool.without(blocked.awaited()), entry.asked(), entry.partition())
        && !NodeSelector.misses(pool, entry.asked(), entry.partition());
  }

  boolean namesReservedNode(JobQueue.Entry entry) {
    Job job = entry.asked();
    return hasReservations
        && job.request().requiredNodes() != null
        && NodeSelector.namesReservedNode(fromNow(entry), job, entry.partition());
  }

  /** The pool for the job's time, if it started now. */
  NodePool fromNow(JobQueue.Entry entry) {
    return pool.during(now, now.plus(RequestShape.time(entry.asked(), entry.partition())));
  }

  private Shown select(JobQueue.Entry entry, RequestShape shape, Selected found) {
    if (missesNodesInVain(entry, found)) {
      return RESOURCES;
    }
    BitSet closed = blocked.awaited();
    boolean isPlain = found.reason() == JobReason.RESOURCES && closed.isEmpty();
    if (isPlain || searchesInFront++ >= MOST_SEARCHES) {
      return new Shown(found.reason(), found.text());
    }
    return search(entry.asked(), entry.partition(), shape, closed);
  }

  /** slurmctld blames missing nodes only if the job would fit with them, or names them. */
  private boolean missesNodesInVain(JobQueue.Entry entry, Selected found) {
    return found.reason() == JobReason.NODE_NOT_AVAILABLE
        && entry.job().request().reservation() == null
        && partitionFilter.neverFits(entry.asked(), entry.partition())
        && !namesAwaitedNodes(entry);
  }

  private Shown search(Job job, Partition partition, RequestShape shape, BitSet closed) {
    NodePool open = pool.during(now, now.plus(shape.time())).without(closed);
    Selected answer = NodeSelector.explain(open, job, partition);
    return new Shown(answer.reason(), answer.text());
  }

  /**
   * slurmctld tries each job at its submission. If that finds nodes missing, {@code Priority} never
   * replaces the reason.
   */
  private Shown behindOthers(JobQueue.Entry entry) {
    Job job = entry.job();
    boolean several = PendingJob.hasSeveralPartitions(job);
    boolean lasts =
        several
            ? job.reason() == JobReason.NODE_NOT_AVAILABLE
            : LASTING.contains(job.reason()) && !isCutToMaxTime(entry);
    if (!(lasts || isNew(job)) || restated.contains(job.id())) {
      return PRIORITY;
    }
    Shown kept = null;
    if (lasts) {
      kept = new Shown(job.reason(), job.stateDescription());
    } else if (!several || isTriedAtSubmission(entry)) {
      kept = missedAlone(entry.asked(), entry.partition());
    }
    // a partition that denies the job replaces its reason in each pass
    return kept == null || (several && !isAdmittedEverywhere(job)) ? PRIORITY : kept;
  }

  /** Each pass of slurmctld's main scheduler replaces the reason of such a job. */
  private static boolean isCutToMaxTime(JobQueue.Entry entry) {
    Job job = entry.job();
    return JobsPartition.timeLimitMinutes(job, entry.partition()) < job.timeLimitMinutes();
  }

  /** A submission stops at the first partition that the job fits, unless it needs them all. */
  private boolean isTriedAtSubmission(JobQueue.Entry entry) {
    return FirstAttempt.needsAllPartitions(snapshot.config())
        || JobQueue.byTier(snapshot, entry.job()).stream()
            .takeWhile(partition -> !partition.name().equals(entry.name()))
            .allMatch(partition -> partitionFilter.neverFits(entry.asked(), partition));
  }

  private boolean isAdmittedEverywhere(Job job) {
    return admittedEverywhere.computeIfAbsent(
        Variant.of(job),
        any ->
            JobQueue.byTier(snapshot, job).stream()
                .allMatch(partition -> partitionFilter.of(job, partition) == null));
  }

  /**
   * slurmctld looks for a component's missing nodes only at its submission, and keeps that answer.
   * Null if it missed none.
   */
  Shown missedAtSubmission(Job component, Partition partition) {
    if (component.reason() == JobReason.NODE_NOT_AVAILABLE) {
      return new Shown(component.reason(), component.stateDescription());
    }
    return isNew(component) ? missedAlone(component, partition) : null;
  }

  /** Null unless nodes that are down or reserved would stop the job with nobody in front. */
  private Shown missedAlone(Job job, Partition partition) {
    boolean lacksNodes = partitionFilter.needsUnavailableNodes(job, partition);
    if (!lacksNodes && !hasReservations) {
      return null;
    }
    Shown tried =
        alone.computeIfAbsent(
            RequestShape.of(job, partition),
            shape -> maySearch() ? search(job, partition, shape, new BitSet()) : null);
    if (tried == null && lacksNodes) {
      return new Shown(JobReason.NODE_NOT_AVAILABLE, missingNodes(job, partition));
    }
    return tried != null && tried.reason() == JobReason.NODE_NOT_AVAILABLE ? tried : null;
  }

  /** True for a job that no plan has seen since its submission. */
  static boolean isNew(Job job) {
    return job.reason() == JobReason.NONE
        && job.restartCount() == 0
        && job.submitTime().equals(job.eligibleTime());
  }

  /** Without a node list the text is the same for all jobs, and takes a look at every node. */
  private String missingNodes(Job job, Partition partition) {
    return job.request().requiredNodes() != null
        ? NodeSelector.missing(pool, job, partition)
        : missingNodes.computeIfAbsent(
            partition.name(), name -> NodeSelector.missing(pool, job, partition));
  }

  private boolean maySearch() {
    return searches++ < MOST_SEARCHES;
  }
}
