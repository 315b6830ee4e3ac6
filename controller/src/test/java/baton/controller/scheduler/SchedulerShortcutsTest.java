package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.rules.job.HetGroups;
import baton.controller.scheduler.select.NodePool;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/**
 * The scheduler decides the same with its shortcuts as when it examines every node at every time.
 */
class SchedulerShortcutsTest {
  private static final int ROUNDS = 6;

  @Property(tries = 2000)
  void bothStartTheSameJobsAndPromiseTheSamePlaces(@ForAll long seed) {
    assertSamePlans(new RandomCluster(seed));
  }

  @Property(tries = 300)
  void bothAgreeInBlocks(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 9) int covered,
      @ForAll @IntRange(min = 1, max = 4) int size) {
    assertSamePlans(
        new RandomCluster(
            seed, config -> config.topologies(List.of(TestTopologies.blocks(covered, size)))));
  }

  @Property(tries = 800)
  void bothAgreeOnOtherSites(@ForAll long seed, @ForAll RandomSite site) {
    assertSamePlans(new RandomCluster(seed, site::configure));
  }

  @Property(tries = 300)
  void bothAgreeWhereMostPartitionsOversubscribe(@ForAll long seed) {
    assertSamePlans(SharedCoresAuditTest.cluster(seed));
  }

  private static void assertSamePlans(RandomCluster cluster) {
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      Fixture fixture = cluster.fixture();
      NodePool exhaustive = NodePool.exhaustive(fixture.state(), fixture.now());
      Plan expected =
          new SchedulingCycle(fixture.state(), fixture.now(), exhaustive).goOn(Budget.unlimited());
      Plan plan = Scheduler.plan(fixture.state(), fixture.now(), Budget.unlimited());
      assertEquals(expected.starts(), plan.starts());
      assertEquals(expected.waits(), plan.waits());
      assertEquals(
          plan.starts(), Scheduler.starts(fixture.state(), fixture.now(), Budget.unlimited()));
      fixture.apply(plan.toCommand(fixture.now()));
    }
  }

  @Property(tries = 200)
  void aQuickPlanStartsAllThatNeedsNoBackfill(@ForAll long seed) {
    RandomCluster cluster = new RandomCluster(seed);
    Fixture fixture = cluster.fixture();
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      Plan part = Scheduler.quickPlan(fixture.state(), fixture.now(), Budget.ofJobs(2));
      List<JobStart> starts = new ArrayList<>(part.starts());
      while (!part.complete()) {
        part = part.sequel().goOn(Budget.ofJobs(2));
        starts.addAll(part.starts());
      }
      Plan full = Scheduler.plan(fixture.state(), fixture.now(), Budget.unlimited());
      assertEquals(full.starts().subList(0, starts.size()), starts);
      long others =
          full.starts().stream()
              .skip(starts.size())
              .map(start -> fixture.job(start.jobId()))
              .filter(job -> !HetGroups.isComponent(job) || HetGroups.isLeader(job))
              .count();
      assertEquals(full.backfilled(), others);
      fixture.schedule();
    }
  }

  /** In production a part takes so many milliseconds, and the first jobs start while it goes on. */
  @Property(tries = 100)
  void aPlanInPartsIsTheSamePlan(@ForAll long seed, @ForAll @IntRange(min = 1, max = 9) int jobs) {
    RandomCluster cluster = new RandomCluster(seed);
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      Fixture fixture = cluster.fixture();
      Plan whole = Scheduler.plan(fixture.state(), fixture.now(), Budget.unlimited());
      List<JobStart> starts = new ArrayList<>();
      List<JobWait> waits = new ArrayList<>();
      Plan part = Scheduler.plan(fixture.state(), fixture.now(), Budget.ofJobs(jobs));
      while (!part.complete()) {
        starts.addAll(part.starts());
        waits.addAll(part.waits());
        part = part.sequel().goOn(Budget.ofJobs(jobs));
      }
      starts.addAll(part.starts());
      waits.addAll(part.waits());
      assertEquals(whole.starts(), starts);
      assertEquals(whole.waits(), waits);
      fixture.apply(whole.toCommand(fixture.now()));
    }
  }
}
