package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import baton.controller.apply.Fixture;
import baton.controller.model.JobState;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** preempt/partition_prio does not recognise a PreemptMode that has the flag WITHIN. */
class WithinUnderTiersTest {
  private final TieredCluster site = new TieredCluster(1);
  private final Fixture cluster = site.cluster;

  private static int within(PreemptMode mode) {
    return mode.bit() | PreemptFlag.WITHIN.bit();
  }

  private JobState stateOfLowerJob() {
    JobId low = site.planned(job("low", 4).memoryMiB(1));
    site.planned(job("high", 4).memoryMiB(1));
    return cluster.job(low).state();
  }

  @ParameterizedTest
  @EnumSource(names = {"CANCEL", "REQUEUE"})
  void consTresPreemptsNobody(PreemptMode mode) {
    cluster.configure(config -> config.preemptMode(within(mode)));
    assertEquals(JobState.RUNNING, stateOfLowerJob());
    assertNotNull(PreemptionPolicy.of(cluster.state()).shownEligibleTime(cluster.job(JobId.of(1))));
  }

  @Test
  void theFlagOfAPartitionProtectsItsJobs() {
    site.change("low", partition -> partition.preemptMode(within(PreemptMode.CANCEL)));
    assertEquals(JobState.RUNNING, stateOfLowerJob());
  }

  @Test
  void aPartitionWithAPlainModeIsPreempted() {
    cluster.configure(config -> config.preemptMode(within(PreemptMode.REQUEUE)));
    site.change("low", partition -> partition.preemptMode(PreemptMode.CANCEL.bit()));
    assertEquals(JobState.PREEMPTED, stateOfLowerJob());
  }

  @Test
  void anOlderPlanPreemptsNobodyEither() {
    site.planned(job("low", 4));
    cluster.accepted(job("high", 4));
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    assertEquals(1, plan.preemptions().size());
    site.change("low", partition -> partition.preemptMode(within(PreemptMode.CANCEL)));
    cluster.apply(plan.toCommand(cluster.now()));
    assertEquals(List.of(), site.victims());
  }

  @Test
  void linearStillRequeues() {
    cluster.configure(
        config -> config.selectType("select/linear").preemptMode(within(PreemptMode.REQUEUE)));
    assertEquals(JobState.PENDING, stateOfLowerJob());
  }

  @Test
  void soDoesTheGangScheduler() {
    cluster.configure(
        config -> config.preemptMode(PreemptMode.SUSPEND.bit() | PreemptFlag.GANG.bit()));
    site.change("low", partition -> partition.preemptMode(within(PreemptMode.REQUEUE)));
    assertEquals(JobState.PENDING, stateOfLowerJob());
  }

  @ParameterizedTest
  @CsvSource({"24.05, RUNNING", "24.11, PENDING"})
  void aJobThatYieldsToReservationsIsPreemptedFrom2411(String release, JobState state) {
    cluster.configure(config -> config.release(release).preemptMode(within(PreemptMode.REQUEUE)));
    JobId low = site.planned(job("low", 4).warnFlags(KillFlag.RESERVATION.bit()).warnSignal(10));
    site.planned(job("high", 4));
    assertEquals(state, cluster.job(low).state());
  }
}
