package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.command.JobStart;
import baton.controller.command.SignalJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.JobSums;
import baton.controller.model.PartitionName;
import baton.controller.model.StateIndex;
import baton.controller.model.job.SignalNumbers;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.RandomAccounting;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.RandomSite;
import baton.controller.scheduler.RandomWorkflows;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * A random queue with limits, arrays and dependencies runs until nothing more starts. No start may
 * break one of these, and no job may be left without a cause.
 */
final class LimitedQueueTest {
  /** Fixed for the same reason as in {@link StarvationTest}. */
  private static final String SEED = "1";

  private static final int ROUNDS = 4;
  private static final Duration ROUND = Duration.ofMinutes(20);

  private DependencyAudit dependencies;
  private QueueRun run;

  @Property(tries = 100, seed = SEED)
  void jobsWaitForLimitsAndDependenciesAndNoLonger(@ForAll long seed, @ForAll RandomSite site) {
    runQueue(submitJobs(seed, site, false));
  }

  @Property(tries = 40, seed = SEED, shrinking = ShrinkingMode.OFF)
  void usageAndSubmissionsKeepToTheirLimits(@ForAll long seed, @ForAll RandomSite site) {
    runQueue(submitJobs(seed, site, true));
  }

  private void runQueue(Fixture fixture) {
    run = QueueRun.of(fixture, this::auditStarts);
    List<JobId> behind = run.starved();
    assertEquals(List.of(), run.pending(this::awaitsNobody), "held by a dependency");
    assertEquals(
        List.of(),
        run.pending(job -> !behind.contains(job.id()) && keepsToLimits(job)),
        "held by a limit");
    assertTrue(behind.isEmpty() || limitsStopOthers(behind), () -> "held by other jobs: " + behind);
    assertEquals(
        List.of(),
        run.pending(job -> !behind.contains(job.id()) && startsWithFewerChoices(job)),
        "held by a choice");
    assertNothingCounts(withoutQueue());
  }

  private Fixture submitJobs(long seed, RandomSite site, boolean hasBudgets) {
    dependencies = new DependencyAudit();
    RandomCluster cluster = new RandomCluster(seed, site::configure);
    Fixture fixture = cluster.fixture();
    Random random = new Random(new Random(seed).nextLong());
    RandomAccounting accounting = new RandomAccounting(cluster, random, hasBudgets);
    RandomWorkflows workflows = new RandomWorkflows(cluster, random);
    fixture.onDelta(delta -> dependencies.see(fixture.state()));
    BudgetAudit budgets = hasBudgets ? new BudgetAudit(fixture) : null;
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      accounting.liveOn();
      workflows.liveOn();
      ClusterState before = fixture.state();
      auditStarts(before, fixture.now(), fixture.schedule());
      if (hasBudgets) {
        TimedCluster.run(fixture, ROUND, budgets, new TimedStarts());
      }
    }
    return fixture;
  }

  private final class TimedStarts implements TimedCluster.Observer {
    @Override
    public void planned(ClusterState before, Plan plan, ClusterState after, Instant now) {
      auditStarts(before, now, plan);
    }

    @Override
    public void rests(ClusterState state, Instant now) {
      dependencies.see(state);
    }
  }

  private void auditStarts(ClusterState state, Instant now, Plan plan) {
    dependencies.see(state);
    if (plan.starts().isEmpty()) {
      return;
    }
    ClusterState after = StateMachine.apply(state, plan.toCommand(now)).next();
    List<Job> started = started(after, plan);
    assertEquals(List.of(), exceeded(state, now, started));
    for (Job job : started) {
      assertTrue(dependencies.allowsStart(job), () -> "job " + job.id() + " started too early");
    }
    dependencies.see(after);
  }

  /** In the plan's order: a later start may pass a limit that holds only for an earlier one. */
  private static List<Job> started(ClusterState after, Plan plan) {
    List<Job> jobs = new ArrayList<>();
    for (JobStart start : plan.starts()) {
      after
          .jobs()
          .get(after.arrays().task(start.jobId(), start.arrayTaskId()).orElse(start.jobId()))
          .filter(LimitedQueueTest::hasNodes)
          .ifPresent(jobs::add);
    }
    return jobs;
  }

  private static boolean hasNodes(Job job) {
    return job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED;
  }

  private static List<String> exceeded(ClusterState before, Instant now, List<Job> started) {
    List<Job> running = new ArrayList<>();
    before.jobs().values().stream().filter(LimitedQueueTest::hasNodes).forEach(running::add);
    List<String> exceeded = new ArrayList<>();
    for (Job job : started) {
      exceeded.addAll(LimitAudit.exceeded(before, now, job, running));
      running.add(job);
    }
    return exceeded;
  }

  private boolean awaitsNobody(Job job) {
    return job.request().dependency() != null && !dependencies.explainsWait(run.state(), job);
  }

  /** True if the job starts once limits are not enforced, and exceeds none. */
  private boolean keepsToLimits(Job job) {
    ClusterState state = QueueRun.alone(run.state(), job);
    ClusterState free =
        state.toBuilder()
            .config(state.config().toBuilder().accountingStorageEnforce(0).build())
            .build();
    Plan plan = plan(free);
    List<Job> started = started(StateMachine.apply(free, plan.toCommand(run.now())).next(), plan);
    return !started.isEmpty()
        && started.stream().allMatch(one -> one.liftedLimits() == 0)
        && exceeded(state, run.now(), started).isEmpty();
  }

  /** As in slurmctld, a job at a limit keeps nodes from later jobs under assoc_limit_stop. */
  private boolean limitsStopOthers(List<JobId> behind) {
    ClusterState left = run.state();
    for (Job job : run.state().pendingJobs()) {
      if (!behind.contains(job.id()) && !HetGroups.isComponent(job) && meetsLimit(job)) {
        left = left.without(job.id());
      }
    }
    return stopsAtLimits() && starts(left);
  }

  private boolean stopsAtLimits() {
    return SchedulerParameters.ASSOC_LIMIT_STOP.in(run.state().config());
  }

  /**
   * True if the job starts once it names only one of its partitions and QOS. As in slurmctld, a
   * limit in one of them may hold it in two cases. Under assoc_limit_stop, it keeps nodes from its
   * own later turns. Components take the first partitions with room, and are only then summed up.
   */
  private boolean startsWithFewerChoices(Job job) {
    if (job.request().partitions().size() == 1 && !JobQos.isList(job.request().qos())) {
      return false;
    }
    return choices(job).anyMatch(this::starts)
        && !((stopsAtLimits() || HetGroups.isComponent(job)) && meetsLimit(job));
  }

  /** True if a limit holds the job, or one of its components, in some partition and QOS. */
  private boolean meetsLimit(Job job) {
    return choices(job)
        .map(state -> StateMachine.apply(state, plan(state).toCommand(run.now())).next())
        .flatMap(state -> state.pendingJobs().stream())
        .anyMatch(one -> one.reason().limit() != null);
  }

  /** States in which the job is alone, and names one of its partitions and QOS. */
  private Stream<ClusterState> choices(Job job) {
    ClusterState state = QueueRun.alone(run.state(), job);
    List<ClusterState> choices = new ArrayList<>();
    for (PartitionName partition : job.request().partitions()) {
      for (Job one : JobQos.each(state, job)) {
        Job.Builder narrow = one.toBuilder().partition(partition);
        narrow.request(job.request().toBuilder().partitions(List.of(partition)).qos(null).build());
        choices.add(state.with(narrow.build()));
      }
    }
    return choices.stream();
  }

  private boolean starts(ClusterState state) {
    return !plan(state).starts().isEmpty();
  }

  private Plan plan(ClusterState state) {
    return Scheduler.plan(state, run.now(), Budget.unlimited());
  }

  private ClusterState withoutQueue() {
    ClusterState state = run.state();
    for (Job job : run.state().pendingJobs()) {
      SignalJob.Builder cancel = SignalJob.builder().time(run.now()).caller(Fixture.ROOT);
      cancel.jobId(job.id()).signal(SignalNumbers.SIGKILL);
      state = StateMachine.apply(state, cancel.build()).next();
    }
    return state;
  }

  private static void assertNothingCounts(ClusterState state) {
    StateIndex index = state.index();
    for (JobSums sums : List.of(index.unfinished(), index.ageing(), index.running())) {
      assertEquals(JobSums.NONE, sums);
    }
    assertTrue(index.holdings().isEmpty(), "nodes are held");
    assertTrue(index.licenses().isEmpty(), "licenses are held");
    assertTrue(index.dependents().isEmpty(), "jobs are awaited");
    assertTrue(index.arrays().counts().values().stream().allMatch(one -> one.open() == 0));
  }
}
