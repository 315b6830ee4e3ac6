package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.job.HetGroups;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.RandomSite;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * A random queue runs until nothing more starts. No job may then wait without a cause. The test is
 * in this package because {@link IdealCluster} plays the nodes.
 */
final class StarvationTest {
  /** Faults are rare, so one would fail the build of an unrelated change. Vary it to search. */
  private static final String SEED = "1";

  private static final int ROUNDS = 4;
  private static final Duration WEEK = Duration.ofDays(7);

  /** Planned starts that may pass in a row without any start. */
  private static final int MOST_DELAYS = 6;

  private IdealCluster cluster;

  @Property(tries = 500, seed = SEED)
  void noJobWaitsForOneThatNeverStarts(@ForAll long seed, @ForAll RandomSite site) {
    RandomCluster random = submitJobs(seed, site);
    random.hinder();
    runQueue(random.fixture());
    assertEquals(List.of(), pending(this::startsAlone));
  }

  @Property(tries = 500, seed = SEED)
  void noJobWaitsForResourcesOfAnIdleCluster(@ForAll long seed, @ForAll RandomSite site) {
    runQueue(submitJobs(seed, site).fixture());
    assertEquals(List.of(), pending(this::awaitsIdleNodes));
  }

  private static RandomCluster submitJobs(long seed, RandomSite site) {
    RandomCluster random = new RandomCluster(seed, site::configure);
    for (int round = 0; round < ROUNDS; round++) {
      random.liveOn();
      random.fixture().schedule();
    }
    return random;
  }

  private void runQueue(Fixture fixture) {
    Work unlimited = new Work(Long.MAX_VALUE / 2, () -> true);
    cluster =
        new IdealCluster(fixture.state(), fixture.now(), ZoneOffset.UTC, unlimited, Timing.EXACT);
    followPlans();
    // as in slurmctld, a component keeps idle nodes while another waits for a reservation's end
    cluster.advance(cluster.now().plus(WEEK), schedule());
    followPlans();
  }

  private void followPlans() {
    int delays = 0;
    for (List<Job> running = schedule();
        delays < MOST_DELAYS || !running.isEmpty();
        running = schedule()) {
      delays = running.isEmpty() ? delays + 1 : 0;
      Instant next = running.isEmpty() ? nextPlannedStart() : cluster.now();
      cluster.advance(next.plusSeconds(1), running);
    }
  }

  /** Plans once, and returns the running jobs. */
  private List<Job> schedule() {
    cluster.settle();
    cluster.apply(plan(cluster.state()).toCommand(cluster.now()));
    cluster.settle();
    return jobs(JobState.RUNNING);
  }

  private Plan plan(ClusterState state) {
    return Scheduler.plan(state, cluster.now(), Budget.unlimited());
  }

  private Instant nextPlannedStart() {
    return jobs(JobState.PENDING).stream()
        .map(Job::expectedStart)
        .filter(Objects::nonNull)
        .filter(cluster.now()::isBefore)
        .min(Comparator.naturalOrder())
        .orElse(cluster.now().plus(WEEK));
  }

  private boolean startsAlone(Job job) {
    return !planAlone(job).starts().isEmpty();
  }

  private Plan planAlone(Job job) {
    ClusterState state = cluster.state();
    for (JobId id :
        pending(other -> !other.id().equals(job.id()) && !HetGroups.areTogether(job, other))) {
      state = state.without(id);
    }
    return plan(state);
  }

  /**
   * As in slurmctld, components that fit only one at a time also show this reason, and so do jobs
   * that select/linear accepts without the memory for them.
   */
  private boolean awaitsIdleNodes(Job job) {
    return job.reason() == JobReason.RESOURCES
        && cluster.state().reservations().isEmpty()
        && !HetGroups.isComponent(job)
        && !SelectPlugin.isLinear(cluster.state().config())
        && planAlone(job).waits().stream().allMatch(told -> told.reason() == JobReason.RESOURCES);
  }

  private List<JobId> pending(Predicate<Job> which) {
    return jobs(JobState.PENDING).stream().filter(which).map(Job::id).toList();
  }

  private List<Job> jobs(JobState wanted) {
    return cluster.state().jobs().values().stream().filter(job -> job.state() == wanted).toList();
  }
}
