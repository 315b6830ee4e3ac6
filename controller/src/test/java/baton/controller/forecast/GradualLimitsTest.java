package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.TimePassed;
import baton.controller.explain.Explainer;
import baton.controller.model.AssociationUsage;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Usage;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.share.UsageSums;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Limits on minutes lift while no job ends. */
class GradualLimitsTest {
  private static final TresAmounts THOUSAND = TresAmounts.of("1=1000");

  private final LimitedCluster limited = new LimitedCluster().qos(one -> one.usageFactor(1));
  private final Fixture cluster = limited.cluster;

  @Test
  void ofAnAccount() {
    limited.account(one -> one.groupTresRunMinutes(THOUSAND));
    assertStartsAsForeseen(behindALongJob(100), 20);
  }

  @Test
  void ofAQos() {
    limited.qos(one -> one.groupTresRunMinutes(THOUSAND));
    assertStartsAsForeseen(behindALongJob(100), 20);
  }

  @Test
  void ofAQosForEachUser() {
    limited.qos(one -> one.maxTresRunMinutesPerUser(THOUSAND));
    assertStartsAsForeseen(behindALongJob(100), 20);
  }

  @Test
  void ofAQosForEachAccount() {
    limited.partitionQos(one -> one.maxTresRunMinutesPerAccount(THOUSAND));
    assertStartsAsForeseen(behindALongJob(100), 20);
  }

  @Test
  void aJobThatStartsInAMinuteIsNotToldToAskForLess() {
    limited.account(one -> one.groupTresRunMinutes(THOUSAND));
    assertEquals(List.of(), ask(behindALongJob(24)).suggestions());
  }

  @Test
  void aBudgetRecoversAsUsageDecays() {
    assertStartsAsForeseen(aboveItsBudget(), 60);
  }

  @Test
  void anUnlimitedJobIsNotBlamedForABudget() {
    limited.qos(one -> one.usageFactor(1e-9)); // so that it adds nothing
    queued(job(1, NoVal.INFINITE));
    assertStartsAsForeseen(aboveItsBudget(), 60);
  }

  /** Shortly before the long job ends, the limit has lifted but the gap has closed. */
  @Test
  void aJobIsBackfilledWhenItsLimitLifts() {
    limited.account(one -> one.groupTresRunMinutes(THOUSAND));
    queued(job(4, 245));
    queued(job(8, 2).minNodes(2));
    assertStartsAsForeseen(queued(job(1, 100)), 20);
  }

  /** It asks for one CPU, and books the four of its node. */
  @Test
  void anExclusiveJobIsBackfilledWhenItsLimitLifts() {
    limited.account(one -> one.groupTresRunMinutes(THOUSAND));
    queued(job(4, 245));
    queued(job(8, 2).minNodes(2));
    assertStartsAsForeseen(queued(job(1, 100).shareMode(0)), 95);
  }

  @Test
  void followingDecayLeavesWorkForSuggestions() {
    JobId id = aboveItsBudget();
    cluster.configure(config ->
        config.priority(
            cluster.state().config().priority().toBuilder()
                .weightAge(1_000_000_000)
                .maxAgeSeconds(Duration.ofDays(7).toSeconds())
                .build()));
    for (int i = 0; i < 50; i++) {
      cluster.accepted(job(1, 10));
    }
    pass(1);
    Work whole = new Work(15_000, () -> true);
    Target target = new Target(cluster.job(id), OptionalLong.empty());
    Work share = whole.share(cluster.state());
    Forecast forecast =
        new Rehearsal(cluster.state(), target, cluster.now(), ZoneOffset.UTC, share, Timing.EXACT)
            .until(Instant.MAX);
    assertTrue(forecast.hitBound());
    assertFalse(whole.isSpent());
  }

  /** Twice the budget is used, and usage halves in an hour. */
  private JobId aboveItsBudget() {
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().halfLifeSeconds(3600).calcPeriodSeconds(1).build()));
    pass(1);
    limited.account(one -> one.groupTresMinutes(THOUSAND));
    Usage usage = UsageSums.withTres(Usage.builder(), Map.of(1L, 2000 * 60.0)).build();
    AssociationUsage own =
        AssociationUsage.builder().association(AssociationId.of(3)).usage(usage).build();
    cluster.show(state -> state.toBuilder().usages(state.usages().with(own)).build());
    return queued(job(1, 10));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.schedule();
  }

  /** The long job has 980 CPU-minutes left, and four fewer each minute. */
  private JobId behindALongJob(long minutes) {
    assertEquals(JobState.RUNNING, cluster.job(queued(job(4, 245))).state());
    JobId id = queued(job(1, minutes));
    assertEquals(JobState.PENDING, cluster.job(id).state());
    return id;
  }

  private void assertStartsAsForeseen(JobId id, long minutes) {
    Forecast forecast = ask(id).forecast();
    assertEquals(Certainty.IF_LIMITS_ARE_USED, forecast.certainty());
    long seconds = Duration.between(cluster.now(), forecast.start()).toSeconds();
    assertTrue(Math.abs(seconds - minutes * 60) <= 30, seconds + " s");
    pass(seconds - 30);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    pass(31);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private static JobRequest.Builder job(int cpus, long minutes) {
    return Fixture.batch().minCpus(cpus).timeLimitMinutes(minutes).memoryPerCpu(true);
  }

  private JobId queued(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private Prospects ask(JobId id) {
    Prospects prospects =
        Forecaster.of(
                cluster.state(),
                cluster.job(id),
                OptionalLong.empty(),
                cluster.now(),
                ZoneOffset.UTC,
                Explainer::waitingHelps,
                () -> true)
            .prospects(partition -> true);
    assertEquals(List.of(), prospects.failures());
    return prospects;
  }
}
