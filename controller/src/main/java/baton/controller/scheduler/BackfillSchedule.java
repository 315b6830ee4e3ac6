package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.reservation.LastStarts;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.topology.Fragmentation;
import baton.controller.scheduler.profile.TrialTimes;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Conservative backfill: every job that waits, in order of priority, is given the earliest place on
 * nodes that are not reserved for the jobs before it, as far as time limits tell. One whose place
 * is free now starts. Lives within one planning.
 */
final class BackfillSchedule {
  /** After fewer moments without a place, it never pays to add up what all nodes have left. */
  private static final int FAILURES_BEFORE_TOTALS = 2;

  /** A selection spends about as long on one node as those totals spend on so many. */
  private static final int TOTALS_PER_EXAMINED_NODE = 30;

  /** What a selection costs beside its nodes, counted in examined nodes. */
  private static final int SELECTION_OVERHEAD = 10;

  /** After so many moments without a place, it pays to ask whether any moment can have one. */
  private static final int FAILURES_BEFORE_DOUBT = 16;

  /** Nobody knows when a limit will let a job start. This is slurmctld's guess. */
  private static final Duration LIMIT_DELAY = Duration.ofSeconds(500);

  /** Jobs whose ends are closer than this count as ending together. */
  static final Duration BURST = Duration.ofMinutes(1);

  private final ClusterState snapshot;
  private final NodePool pool;
  private final IdleClusterFit idle;
  private final LicenseSchedule licenses;
  private final QosStops qosStops;
  private final Fragmentation fragmentation;
  private final Map<PartitionName, Integer> slots;
  private final Instant now;
  private final Duration window;
  private final boolean freeNodesFirst;
  private final boolean groupsEnds;

  /** When what is held now, or promised, becomes free. */
  private final NavigableSet<Instant> changes;

  /** No job of the shape can begin before this. */
  private final Map<RequestShape, Instant> notBefore = new HashMap<>();

  private int tried;

  /** A place in the timetable. */
  record PlannedStart(Partition partition, Allocation allocation, Instant start) {}

  /** Places for all components of a heterogeneous job, which begin at one moment. */
  record Together(List<HetPlacement.ComponentStart> places, Instant start) {}

  /**
   * @param window how far ahead a place is looked for
   */
  BackfillSchedule(
      ClusterState snapshot, NodePool pool, IdleClusterFit idle, Instant now, Duration window) {
    this.snapshot = snapshot;
    this.pool = pool;
    this.now = now;
    this.window = window;
    this.idle = idle;
    this.licenses = new LicenseSchedule(snapshot, now);
    this.qosStops = new QosStops(snapshot);
    this.fragmentation = new Fragmentation(snapshot);
    this.slots = new HashMap<>();
    this.freeNodesFirst =
        Behaviour.BACKFILL_PREFERS_FREE_NODES.in(EmulatedRelease.of(snapshot.config()));
    this.groupsEnds = !SelectPlugin.isLinear(snapshot.config());
    this.changes = pool.ends();
    for (Reservation reservation : snapshot.reservations().values()) {
      Reservations.Span span = Reservations.span(reservation, now);
      Stream.of(span.start(), span.end()).filter(now::isBefore).forEach(changes::add);
    }
    if (!snapshot.index().fences().isEmpty()) {
      changes.add(now.plusSeconds(1));
    }
  }

  private BackfillSchedule(BackfillSchedule whole, NodePool pool) {
    this.snapshot = whole.snapshot;
    this.pool = pool;
    this.now = whole.now;
    this.window = whole.window;
    this.idle = whole.idle;
    this.freeNodesFirst = whole.freeNodesFirst;
    this.groupsEnds = whole.groupsEnds;
    this.changes = whole.changes;
    this.licenses = whole.licenses;
    this.qosStops = whole.qosStops;
    this.fragmentation = whole.fragmentation;
    this.slots = whole.slots;
  }

  /** A view of this schedule as if some running jobs had ended. */
  BackfillSchedule withoutJobs(Predicate<JobId> jobs) {
    return new BackfillSchedule(this, pool.withoutJobs(jobs));
  }

  /** A view of this schedule in which a job avoids the rooms of these preemptors. */
  BackfillSchedule withoutClearedRooms(Job job, Partition partition, List<Job> preemptors) {
    return new BackfillSchedule(this, pool.withoutClearedRooms(job, partition, preemptors));
  }

  /** Notes that a job was started by the plan itself. */
  void started(Job job, Partition partition, Allocation allocation) {
    keep(job, partition, allocation, now);
  }

  /** Keeps the room that a preemptor's victims will leave. */
  void claimed(Job job, Partition partition, Allocation allocation) {
    pool.claim(job, partition, allocation, keepTime(job, partition, now));
  }

  /** Keeps a place for a job. One that begins later takes whole nodes. */
  void keep(Job job, Partition partition, Allocation allocation, Instant start) {
    Instant end = keepTime(job, partition, start);
    if (start.isAfter(now)) {
      pool.reserveNodes(job, partition, allocation, start, end);
      slots.merge(partition.name(), 1, Integer::sum);
    } else {
      pool.promise(job, partition, allocation, start, end);
    }
  }

  /** Keeps a job's licenses, and returns its end, at which others may begin. */
  private Instant keepTime(Job job, Partition partition, Instant start) {
    Instant end = start.plus(RequestShape.time(job, partition));
    changes.add(end);
    licenses.keep(job, start, Duration.between(start, end));
    return end;
  }

  /** Keeps whole nodes for a component, from the moment at which it could start by itself. */
  void reserveNodes(Job component, PlannedStart place) {
    Instant end = place.start().plus(RequestShape.time(component, place.partition()));
    pool.reserveNodes(component, place.partition(), place.allocation(), place.start(), end);
    changes.add(end);
  }

  /** True if bf_licenses keeps a job from starting at that moment. */
  boolean lacksLicenses(Job job, Partition partition, Instant start) {
    return licenses.concerns(job)
        && !start.equals(licenses.firstFree(job, start, RequestShape.time(job, partition)));
  }

  /** False if bf_licenses or assoc_limit_stop would hold a job even after these jobs have gone. */
  boolean admitsWithout(List<Job> leaving, Job job, Partition partition) {
    return !qosStops.stops(job, partition)
        && licenses.areFreeWithout(leaving, job, RequestShape.time(job, partition));
  }

  /** How many later places are kept in a partition. */
  int slotsIn(Partition partition) {
    return slots.getOrDefault(partition.name(), 0);
  }

  /** The same in all partitions. */
  int slotCount() {
    return slots.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** A later place for a job that has room now, but is held by a limit; null for none. */
  PlannedStart postpone(Job job, Partition partition, JobReason limit) {
    qosStops.add(job, partition, limit);
    return search(job, partition, now.plus(LIMIT_DELAY), now.plus(window));
  }

  /**
   * The earliest moment at which all components of a heterogeneous job have places; null if there
   * is none in sight. Nothing is kept for them yet.
   *
   * @param later whether a moment will do that is later than now
   */
  Together together(HetPlacement run, List<Job> components, boolean later) {
    Instant last = later ? now.plus(window) : now;
    List<Job> needs = new ArrayList<>(components);
    needs.addAll(run.leastTogether(components));
    TrialTimes times = trialTimes(components, run::partitionsOf);
    Instant moment = now;
    int failures = 0;
    while (moment != null && !moment.isAfter(last)) {
      Instant first = firstForEach(run, needs, moment, last);
      if (moment.equals(first)) {
        Together found = togetherAt(run, components, moment);
        if (found != null) {
          return times.earliest(found, start -> togetherAt(run, components, start));
        }
        if (++failures == FAILURES_BEFORE_DOUBT
            && isReservedForGood(chooser -> !run.places(components, chooser).isEmpty())) {
          break;
        }
        moment = times.after(moment, last);
      } else {
        moment = first;
      }
    }
    return null;
  }

  private Together togetherAt(HetPlacement run, List<Job> components, Instant start) {
    List<HetPlacement.ComponentStart> places =
        run.places(components, (job, where) -> find(job, where, start, new BitSet()));
    return places.isEmpty() ? null : new Together(places, start);
  }

  private TrialTimes trialTimes(List<Job> jobs, Function<Job, List<Partition>> partitions) {
    Function<Job, Stream<Instant>> lastStarts =
        job ->
            partitions.apply(job).stream()
                .flatMap(in -> LastStarts.of(snapshot, job, in, now, RequestShape.time(job, in)));
    Instant expected = jobs.get(0).expectedStart();
    return new TrialTimes(
        changes, () -> jobs.stream().flatMap(lastStarts), expected, pool.isExhaustive());
  }

  /** Before this moment one of these jobs finds nothing; null if one never does. */
  private Instant firstForEach(HetPlacement run, List<Job> jobs, Instant from, Instant last) {
    Instant moment = from;
    for (int i = 0; i < jobs.size() && moment != null; i++) {
      Job job = jobs.get(i);
      Instant since = moment;
      moment =
          run.partitionsOf(job).stream()
              .map(where ->
                  pool.nextAnywhere(
                      job, where, since, last, RequestShape.time(job, where), changes))
              .filter(Objects::nonNull)
              .min(Comparator.naturalOrder())
              .orElse(null);
    }
    return moment;
  }

  /**
   * The earliest place of a job in a partition; null if there is none in sight. It is not kept yet.
   *
   * @param shape that of the job there
   * @param later whether a place will do that begins later than now
   */
  PlannedStart place(Job job, Partition partition, RequestShape shape, boolean later) {
    Instant from = notBefore.getOrDefault(shape, now);
    Instant last = later ? now.plus(window) : now;
    // a shape has neither QOS nor licenses, so these results do not hold for other jobs
    if (qosStops.stops(job, partition)) {
      return search(job, partition, Collections.max(List.of(from, now.plus(LIMIT_DELAY))), last);
    }
    PlannedStart place = search(job, partition, from, last);
    if (!licenses.concerns(job)) {
      Instant beyond = later ? last.plus(window) : now.plusNanos(1);
      notBefore.put(shape, place == null ? Collections.max(List.of(from, beyond)) : place.start());
    }
    return place == null ? null : leastFragmenting(job, place, last);
  }

  /** With bf_topopt_enable, one of the next starts wins if it breaks less of the topology. */
  private PlannedStart leastFragmenting(Job job, PlannedStart earliest, Instant last) {
    Partition partition = earliest.partition();
    PlannedStart best = earliest;
    PlannedStart next = earliest;
    for (long left = fragmentation.startsToCompare(partition) - 1;
        left > 0 && next != null;
        left--) {
      next = search(job, partition, changes.higher(next.start()), last);
      if (next != null
          && fragmentation.of(next.allocation(), partition)
              < fragmentation.of(best.allocation(), partition)) {
        best = next;
      }
    }
    return best;
  }

  /** The same between two moments. */
  PlannedStart placeBetween(Job job, Partition partition, Instant from, Instant last) {
    RequestShape shape = RequestShape.of(job, partition);
    PlannedStart place = place(job, partition, shape, last.isAfter(now));
    if (place != null && place.start().isBefore(from)) {
      place = search(job, partition, from, now.plus(window));
    }
    return place == null || place.start().isAfter(last) ? null : place;
  }

  /**
   * A place for a job that has none in sight; null for none. The pool's profile ends with the
   * window, so this bisects the later ends. A reservation there may hide the earliest place.
   */
  PlannedStart placeBeyondWindow(Job job, Partition partition) {
    List<Instant> ends = List.copyOf(changes.tailSet(now.plus(window), false));
    PlannedStart earliest = TrialTimes.bisect(ends, end -> placeAt(job, partition, end));
    return earliest == null ? null : afterBurst(job, earliest, changes.last());
  }

  private PlannedStart placeAt(Job job, Partition partition, Instant start) {
    Allocation allocation = find(job, partition, start, new BitSet());
    return allocation == null ? null : new PlannedStart(partition, allocation, start);
  }

  private PlannedStart search(Job job, Partition partition, Instant from, Instant last) {
    Duration time = RequestShape.time(job, partition);
    TrialTimes times = trialTimes(List.of(job), same -> List.of(partition));
    Instant moment = from;
    int failures = 0;
    long examinedBefore = pool.examined();
    UnaryOperator<Instant> totals = null;
    while (moment != null && !moment.isAfter(last)) {
      // like the totals, the search by features costs a pass over the nodes
      moment =
          totals == null
              ? pool.next(job, partition, moment, last, time, changes)
              : pool.nextWithFeatures(job, partition, moment, last, time, changes);
      if (moment == null) {
        break;
      }
      Instant enough = totals == null ? moment : totals.apply(moment);
      if (!moment.equals(enough)) {
        moment = changes.ceiling(enough);
        continue;
      }
      Instant licensed = licenses.firstFree(job, moment, time);
      if (!moment.equals(licensed)) {
        moment = licensed;
        continue;
      }
      tried++;
      Instant end = moment.plus(time);
      Allocation allocation = NodeSelector.find(pool.during(moment, end), job, partition);
      if (allocation != null) {
        PlannedStart found = new PlannedStart(partition, allocation, moment);
        PlannedStart earliest = times.earliest(found, skipped -> placeAt(job, partition, skipped));
        PlannedStart place = afterBurst(job, earliest, last);
        Instant start = place.start();
        return new PlannedStart(
            partition,
            preferred(job, partition, place.allocation(), start, start.plus(time)),
            start);
      }
      failures++;
      if (totals == null && totalsPay(partition, failures, pool.examined() - examinedBefore)) {
        totals = pool.whenTotalsFit(job, partition, moment, time);
      }
      if (failures == FAILURES_BEFORE_DOUBT
          && (NodeSelector.needsMoreSwitches(pool, job, partition)
              || isReservedForGood(chooser -> chooser.find(job, partition) != null))) {
        break;
      }
      moment = times.after(moment, last);
    }
    return null;
  }

  /**
   * True once a job's failed selections have cost as much as a pass over the partition. Where few
   * nodes of a large cluster are free, the job mostly finds its place sooner.
   */
  private static boolean totalsPay(Partition partition, int failures, long examined) {
    long spent = (examined + (long) failures * SELECTION_OVERHEAD) * TOTALS_PER_EXAMINED_NODE;
    return failures >= FAILURES_BEFORE_TOTALS && spent >= partition.members().size();
  }

  /**
   * True if only lasting reservations keep a job off idle nodes. The pool's profile takes their
   * ends for real, so it would suggest every later moment.
   */
  private boolean isReservedForGood(Predicate<HetPlacement.Chooser> fits) {
    return !fits.test((job, where) -> idle.atBest(job, where).orElse(null))
        && fits.test((job, where) -> idle.of(job, where).orElse(null));
  }

  /**
   * Like slurmctld, treats jobs that end within a minute as ending together, and takes the best of
   * all their nodes. The minute begins at the first of these ends, so later plans do not move the
   * start any further.
   */
  private PlannedStart afterBurst(Job job, PlannedStart earliest, Instant last) {
    Instant since = earliest.start().minus(BURST);
    Instant first = groupsEnds && since.isAfter(now) ? changes.higher(since) : null;
    if (first == null || first.isAfter(earliest.start())) {
      return earliest;
    }
    if (!Constraints.of(job.request().features()).counts().isEmpty()) {
      return earliest; // slurmctld takes the first free nodes of each counted feature
    }
    Instant start = changes.lower(first.plus(BURST));
    Allocation best =
        start.isAfter(earliest.start()) && !start.isAfter(last)
            ? find(job, earliest.partition(), start, new BitSet())
            : null;
    return best == null || best.equals(earliest.allocation())
        ? earliest
        : new PlannedStart(earliest.partition(), best, start);
  }

  /** False if a job certainly finds nothing at once. That stays so while places are kept. */
  boolean mayHaveRoomNow(Job job, Partition partition) {
    return pool.next(job, partition, now, now, RequestShape.time(job, partition), changes) != null;
  }

  /** True if a job could start at once, were it not for what begins later. */
  boolean hasRoomAtThisMoment(Job job, Partition partition) {
    tried++;
    return NodeSelector.find(pool.during(now, now), job, partition) != null;
  }

  /** What a job can have at once, without some nodes; null for nothing. */
  Allocation findNow(Job job, Partition partition, BitSet closed) {
    return find(job, partition, now, closed);
  }

  /** What a job can have at once, or why it can have nothing. */
  NodeSelector.Selected chooseNow(Job job, Partition partition) {
    Instant end = now.plus(RequestShape.time(job, partition));
    return NodeSelector.choose(pool.during(now, end), job, partition);
  }

  private Allocation find(Job job, Partition partition, Instant start, BitSet closed) {
    if (lacksLicenses(job, partition, start)
        || (start.equals(now) && qosStops.stops(job, partition))) {
      return null;
    }
    tried++;
    Instant end = start.plus(RequestShape.time(job, partition));
    return NodeSelector.find(pool.during(start, end).alsoWithout(closed), job, partition);
  }

  /**
   * What a component can have from a later moment, without leaving an earlier place that {@link
   * #reserveNodes} has kept for it; null for nothing.
   *
   * @param kept null if it has no such place
   */
  Allocation findAfter(Job component, Partition partition, PlannedStart kept, Instant start) {
    if (kept == null) {
      return find(component, partition, start, new BitSet());
    }
    if (!kept.partition().name().equals(partition.name())
        || lacksLicenses(component, partition, start)) {
      return null;
    }
    tried++;
    Duration time = RequestShape.time(component, partition);
    Instant unkept = Collections.max(List.of(start, kept.start().plus(time)));
    Instant end = start.plus(time);
    // reservations judge a job by its start and its whole length
    ReservedNodes reserved = pool.during(start, end).reserved(component, partition);
    return NodeSelector.find(
        pool.during(unkept, end).within(kept.allocation()), component, partition, reserved);
  }

  /** As {@link #findNow}, as a place. */
  PlannedStart placeNow(Job job, Partition partition, BitSet closed) {
    Allocation allocation = findNow(job, partition, closed);
    return allocation == null ? null : new PlannedStart(partition, allocation, now);
  }

  /**
   * Where slurmctld up to 24.05 expects a job: on what is free now already, if that does, though
   * lighter nodes will be free when it begins.
   */
  private Allocation preferred(
      Job job, Partition partition, Allocation found, Instant start, Instant end) {
    if (!freeNodesFirst || !start.isAfter(now)) {
      return found;
    }
    tried++;
    Allocation free = NodeSelector.find(pool.besidesWhatRuns(start, end), job, partition);
    return free == null ? found : free;
  }

  /** How often a place was looked for. */
  int tried() {
    return tried;
  }

  /** True if a job of this shape cannot have a place in sight. */
  boolean isHopeless(RequestShape shape) {
    Instant earliest = notBefore.get(shape);
    return earliest != null && earliest.isAfter(now.plus(window));
  }
}
