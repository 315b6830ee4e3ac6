package baton.controller.forecast;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs a fixture's queue on an {@link IdealCluster} until nothing more starts. */
final class QueueRun {
  private static final Duration WEEK = Duration.ofDays(7);

  /** Planned starts that may pass in a row without any start. */
  private static final int MOST_DELAYS = 6;

  /** Sees each plan, and the state before it is applied. */
  interface Observer {
    void planned(ClusterState state, Instant now, Plan plan);
  }

  private final IdealCluster cluster;
  private final Observer observer;
  private final Set<JobId> passedOver = new HashSet<>();

  private QueueRun(Fixture fixture, Observer observer) {
    Work unlimited = new Work(Long.MAX_VALUE / 2, () -> true);
    this.cluster =
        new IdealCluster(fixture.state(), fixture.now(), ZoneOffset.UTC, unlimited, Timing.EXACT);
    this.observer = observer;
  }

  static QueueRun of(Fixture fixture) {
    return of(fixture, (state, now, plan) -> {});
  }

  static QueueRun of(Fixture fixture, Observer observer) {
    QueueRun run = new QueueRun(fixture, observer);
    run.followPlans();
    // components may keep idle nodes until a reservation ends
    run.waitUntil(run.now().plus(WEEK));
    run.followPlans();
    return run;
  }

  ClusterState state() {
    return cluster.state();
  }

  Instant now() {
    return cluster.now();
  }

  private void followPlans() {
    int delays = 0;
    for (List<Job> running = schedule();
        delays < MOST_DELAYS || !running.isEmpty();
        running = schedule()) {
      delays = running.isEmpty() ? delays + 1 : 0;
      Instant next = running.isEmpty() ? nextPlannedStart() : now();
      if (delays > 1 && next.equals(now().plus(WEEK))) {
        return; // nothing is planned, and waiting has not helped
      }
      if (running.isEmpty()) {
        waitUntil(next.plusSeconds(1));
      } else {
        cluster.advance(next.plusSeconds(1), running);
      }
    }
  }

  /** Jobs get no planned start before their reservation begins, so this stops there too. */
  private void waitUntil(Instant end) {
    while (now().isBefore(end)) {
      List<Job> running = schedule();
      if (running.isEmpty() && pending(QueueRun::keepsIdleNodes).isEmpty()) {
        passedOver.addAll(
            pending(job -> isInItsReservation(job) && !yieldsToSlot(job) && startsAlone(job)));
      }
      cluster.advance(running.isEmpty() ? nextTurn(end) : now().plusSeconds(1), running);
    }
  }

  /** As in slurmctld, a component does so while another waits for a reservation's end. */
  private static boolean keepsIdleNodes(Job job) {
    return HetGroups.isComponent(job) && job.expectedStart() != null;
  }

  /**
   * As in slurmctld, preemptors come before jobs in reservations. A slot of theirs after the
   * reservation's end therefore holds a job that would outlast it.
   */
  private boolean yieldsToSlot(Job job) {
    Instant end = now().plus(Duration.ofMinutes(job.timeLimitMinutes()));
    PreemptionPolicy policy = PreemptionPolicy.of(state());
    return jobs(JobState.PENDING).stream()
        .filter(other -> other.expectedStart() != null && other.expectedStart().isBefore(end))
        .anyMatch(other ->
            JobQueue.byTier(state(), other).stream()
                .anyMatch(partition -> policy.prevails(other, partition, job)));
  }

  private Instant nextTurn(Instant latest) {
    return state().reservations().values().stream()
        .flatMap(one -> Stream.of(one.start(), one.end()))
        .filter(time -> time.isAfter(now()) && time.isBefore(latest))
        .min(Comparator.naturalOrder())
        .orElse(latest);
  }

  private boolean isInItsReservation(Job job) {
    return Reservations.namedBy(state().reservations(), job.request())
        .anyMatch(one -> Reservations.isActive(one, now()));
  }

  /** Plans once, and returns the running jobs. */
  private List<Job> schedule() {
    cluster.settle();
    Plan plan = Scheduler.plan(state(), now(), Budget.unlimited());
    observer.planned(state(), now(), plan);
    cluster.apply(plan.toCommand(now()));
    cluster.settle();
    return jobs(JobState.RUNNING);
  }

  private Instant nextPlannedStart() {
    return jobs(JobState.PENDING).stream()
        .map(Job::expectedStart)
        .filter(Objects::nonNull)
        .filter(now()::isBefore)
        .min(Comparator.naturalOrder())
        .orElse(now().plus(WEEK));
  }

  /** Jobs that only other pending jobs keep waiting, or kept from an idle reservation. */
  List<JobId> starved() {
    return pending(job -> passedOver.contains(job.id()) || startsAlone(job));
  }

  private boolean startsAlone(Job job) {
    return !planAlone(job).starts().isEmpty();
  }

  Plan planAlone(Job job) {
    return Scheduler.plan(alone(state(), job), now(), Budget.unlimited());
  }

  /** The state without other pending jobs. */
  static ClusterState alone(ClusterState state, Job job) {
    ClusterState left = state;
    for (Job other : state.pendingJobs()) {
      if (!other.id().equals(job.id()) && !HetGroups.areTogether(job, other)) {
        left = left.without(other.id());
      }
    }
    return left;
  }

  List<JobId> pending(Predicate<Job> which) {
    return jobs(JobState.PENDING).stream().filter(which).map(Job::id).toList();
  }

  private List<Job> jobs(JobState wanted) {
    return state().jobs().values().stream().filter(job -> job.state() == wanted).toList();
  }
}
