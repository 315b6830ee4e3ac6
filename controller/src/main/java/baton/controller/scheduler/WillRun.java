package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.placement.SwitchWait;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * When and where a job would start if no other job waited: the running jobs end one after the other
 * at their limits until it does. A pure function; any thread may call it.
 */
public final class WillRun {
  /** Of more moments than this, so many are tried at even distances, and then bisected. */
  private static final int MOST_TRIED = 64;

  private WillRun() {}

  /** A start that would be made at a time, and the preemptable jobs on its nodes. */
  public record Expectation(JobStart start, Instant time, List<JobId> victims) {}

  /**
   * Looks for the first start of a job; of several partitions in the first by PriorityTier that
   * will have room, be it earlier in another.
   *
   * @param snapshot the cluster; the job need not stand in it
   * @param now the earliest time, unless the job asks for a later one
   * @return empty if none of the times that are tried suits
   */
  public static Optional<Expectation> of(ClusterState snapshot, Job wanted, Instant now) {
    for (Partition partition : JobQueue.byTier(snapshot, wanted)) {
      JobRequest there = within(wanted.request(), partition);
      Optional<Expectation> found = at(snapshot, wanted.toBuilder().request(there).build(), now);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** It asks for as many nodes as one job may have there. */
  private static JobRequest within(JobRequest request, Partition partition) {
    long nodes = Math.max(request.minNodes(), partition.minNodes());
    return request.toBuilder()
        .partitions(List.of(partition.name()))
        .extra(null) // as with slurmctld, an estimate ignores extra_constraints
        .minNodes(nodes)
        .maxNodes(Math.min(request.maxNodes(), partition.maxNodes()))
        .minCpus(Math.max(request.minCpus(), nodes))
        .build();
  }

  private static Optional<Expectation> at(ClusterState snapshot, Job wanted, Instant now) {
    TreeMap<JobId, Job> holding = new TreeMap<>();
    for (Job job : snapshot.jobs().values()) {
      if (job.state() != JobState.PENDING) {
        holding.put(job.id(), job);
      }
    }
    Instant asked = wanted.request().beginTime();
    Instant begin = asked != null && asked.isAfter(now) ? asked : now;
    List<PreemptableJobs.Candidate> preemptable = preemptable(snapshot, wanted, now);
    Optional<Expectation> peaceful =
        preemptable.isEmpty() ? Optional.empty() : start(snapshot, holding, wanted, begin);
    if (peaceful.isPresent()) {
      return peaceful;
    }
    preemptable.forEach(one -> one.components.forEach(job -> holding.remove(job.id())));
    List<Instant> times = times(snapshot, holding.values(), begin);
    return first(times.size(), index -> start(snapshot, holding, wanted, times.get(index)))
        .map(found -> withVictims(snapshot, found, preemptable));
  }

  private static List<PreemptableJobs.Candidate> preemptable(
      ClusterState snapshot, Job wanted, Instant now) {
    PreemptionPolicy policy = PreemptionPolicy.of(snapshot);
    Partition partition = snapshot.partitions().require(wanted.request().partitions().get(0));
    return policy.isPreemptor(wanted, partition)
        ? new PreemptableJobs(snapshot, now)
            .remaining()
            .filter(one -> policy.prevails(wanted, partition, one.job))
            .toList()
        : List.of();
  }

  /** Like slurmctld, names all preemptable jobs on the nodes, even if fewer would have to go. */
  private static Expectation withVictims(
      ClusterState snapshot, Expectation found, List<PreemptableJobs.Candidate> preemptable) {
    BitSet nodes = new BitSet();
    found
        .start()
        .allocation()
        .nodes()
        .forEach(share -> nodes.set(snapshot.order().indexOf(share.node())));
    return new Expectation(
        found.start(),
        found.time(),
        preemptable.stream()
            .filter(one -> one.countIn(nodes) > 0)
            .map(one -> one.job.id())
            .toList());
  }

  /**
   * The first moment that suits. Room mostly grows with time, but a reservation can take it away
   * again: so no single bisection.
   */
  private static Optional<Expectation> first(
      int moments, IntFunction<Optional<Expectation>> attempt) {
    int stride = (moments + MOST_TRIED - 1) / MOST_TRIED;
    int tooEarly = -1;
    int suits = 0;
    Optional<Expectation> found = attempt.apply(suits);
    while (found.isEmpty() && suits < moments - 1) {
      tooEarly = suits;
      suits = Math.min(suits + stride, moments - 1);
      found = attempt.apply(suits);
    }
    while (found.isPresent() && suits - tooEarly > 1) {
      int middle = (tooEarly + suits) / 2;
      Optional<Expectation> sooner = attempt.apply(middle);
      if (sooner.isPresent()) {
        found = sooner;
        suits = middle;
      } else {
        tooEarly = middle;
      }
    }
    return found;
  }

  /** The beginning, and the later moments at which a job or a reservation leaves or gives room. */
  private static List<Instant> times(ClusterState state, Collection<Job> holding, Instant begin) {
    TreeSet<Instant> times = new TreeSet<>(List.of(begin));
    holding.stream().map(Job::endTime).filter(Objects::nonNull).forEach(times::add);
    for (Reservation reservation : state.reservations().values()) {
      Reservations.Span span = Reservations.span(reservation, begin);
      times.add(span.start());
      times.add(span.end());
    }
    return List.copyOf(times.tailSet(begin, true));
  }

  private static boolean holdsAt(Job job, Instant time) {
    boolean holds = JobLifecycle.isActive(job);
    return holds && (job.endTime() == null || job.endTime().isAfter(time));
  }

  private static Optional<Expectation> start(
      ClusterState state, Map<JobId, Job> holding, Job wanted, Instant time) {
    Map<JobId, Job> jobs = new TreeMap<>(holding);
    jobs.values().removeIf(job -> !holdsAt(job, time));
    // slurmctld does not foresee the end of a wait for --switches
    boolean holdsOut = !SwitchWait.isOver(wanted, state.facts().now());
    jobs.put(wanted.id(), holdsOut ? wanted.toBuilder().switchWaitStart(time).build() : wanted);
    // slurmctld does not look for it in reservations that it has not named
    ClusterState then =
        MagneticReservations.without(state).toBuilder()
            .jobs(SortedTable.copyOf(jobs))
            .effects(SortedTable.empty())
            .build();
    return Scheduler.plan(then, time, Budget.unlimited()).starts().stream()
        .filter(start -> start.jobId().equals(wanted.id()))
        .findFirst()
        .map(start -> new Expectation(start, time, List.of()));
  }
}
