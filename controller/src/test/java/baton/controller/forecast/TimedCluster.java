package baton.controller.forecast;

import baton.controller.apply.Fixture;
import baton.controller.command.NodeRegistered;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.Settings;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An {@link IdealCluster} in which things take time: jobs use up their limits and grace times, and
 * nodes boot one after another. The scheduler plans between all events.
 */
final class TimedCluster {
  private static final int BOOT_SECONDS = 40;
  private static final int MOST_PLANS_AT_ONCE = 200;
  private static final Duration LONGEST_STEP = Duration.ofHours(12);

  /** Follows a run. */
  interface Observer {
    /** The state after a plan. */
    void planned(ClusterState before, Plan plan, ClusterState after, Instant now);

    /** Nothing more happens until time passes. */
    void rests(ClusterState state, Instant now);

    /** The state after the timer's work. */
    default void timePassed(ClusterState before, ClusterState after, Instant now) {}
  }

  private final Fixture fixture;
  private final IdealCluster cluster;
  private final List<Observer> observers;
  private Instant nextPreemption = Instant.MAX;

  private TimedCluster(Fixture fixture, List<Observer> observers) {
    this.fixture = fixture;
    this.observers = observers;
    Work unlimited = new Work(Long.MAX_VALUE / 2, () -> true);
    Timing timing = Timing.OTHERS.get(0); // its nodes do not clean up together
    this.cluster =
        new IdealCluster(fixture.state(), fixture.now(), ZoneOffset.UTC, unlimited, timing);
  }

  /** Runs a fixture's queue for so long. */
  static void run(Fixture fixture, Duration time, Observer... observers) {
    new TimedCluster(fixture, List.of(observers)).runUntil(fixture.now().plus(time));
  }

  private void runUntil(Instant end) {
    for (Instant next = fixture.now(); next.isBefore(end); next = nextEvent()) {
      ClusterState before = cluster.state();
      cluster.advance(next, List.of());
      observers.forEach(one -> one.timePassed(before, cluster.state(), cluster.now()));
      booting().filter(node -> !bootEnd(node).isAfter(cluster.now())).forEach(this::register);
      react();
      observers.forEach(one -> one.rests(cluster.state(), cluster.now()));
    }
    fixture.show(old -> cluster.state());
    fixture.pass(Duration.between(fixture.now(), cluster.now()).toSeconds());
  }

  private void react() {
    for (int i = 0; i < MOST_PLANS_AT_ONCE; i++) {
      Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
      apply(plan);
      nextPreemption = plan.sequel().nextPreemption();
      if (cluster.settle() || cluster.endNextEpilog()) {
        // as on the leader, a quick plan is the first to see freed nodes
        apply(Scheduler.quickPlan(cluster.state(), cluster.now(), Budget.unlimited()));
      } else if (plan.preemptions().isEmpty()) {
        return;
      }
    }
    throw new AssertionError("plans do not come to rest");
  }

  private void apply(Plan plan) {
    if (!plan.failures().isEmpty()) {
      throw new AssertionError(plan.failures().get(0).cause());
    }
    ClusterState before = cluster.state();
    cluster.apply(plan.toCommand(cluster.now()));
    observers.forEach(one -> one.planned(before, plan, cluster.state(), cluster.now()));
  }

  private Instant nextEvent() {
    Instant now = cluster.now();
    return Stream.of(
            cluster.state().jobs().values().stream().flatMap(TimedCluster::events),
            cluster.state().reservations().values().stream().flatMap(this::events),
            booting().map(TimedCluster::bootEnd),
            Stream.of(nextPreemption, now.plus(LONGEST_STEP)))
        .flatMap(times -> times)
        .filter(Objects::nonNull)
        .filter(now::isBefore)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static Stream<Instant> events(Job job) {
    return JobLifecycle.isPending(job)
        ? Stream.of(job.request().beginTime(), job.expectedStart())
        : Stream.of(job.endTime());
  }

  private Stream<Instant> events(Reservation one) {
    return Stream.of(
        one.start(),
        one.end(),
        one.end().plus(Settings.RESV_OVER_RUN.in(cluster.state().config())),
        one.idleSince() == null ? null : one.idleSince().plusSeconds(one.purgeAfterSeconds()));
  }

  private Stream<Node> booting() {
    return cluster.state().nodes().values().stream()
        .filter(node -> NodeLifecycle.has(node, NodeFlag.POWERING_UP));
  }

  private static Instant bootEnd(Node node) {
    return node.powerTime()
        .plusSeconds(BOOT_SECONDS * (1L + Math.floorMod(node.name().value().hashCode(), 3)));
  }

  private void register(Node node) {
    NodeRegistration said = node.registration().get(0).toBuilder().bootTime(cluster.now()).build();
    cluster.apply(NodeRegistered.builder().time(cluster.now()).registration(said).build());
  }
}
