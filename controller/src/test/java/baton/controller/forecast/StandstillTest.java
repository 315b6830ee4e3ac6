package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ReservationChanges;
import baton.controller.command.TimePassed;
import baton.controller.explain.Explainer;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.PriorityConfig;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Usage;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.share.UsageSums;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that start although nobody acts, late or for a cause that a rehearsal does not play. */
class StandstillTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private Fixture cluster = Fixture.withNodes(2);

  @Test
  void aReservationRepeatsAgainAfterADistantBeginTime() {
    reserve("daily", ReservationFlag.DAILY.bit(), "n[1-2]", HOUR, Duration.ofHours(4));
    JobId id = cluster.accepted(job(2).beginTime(cluster.now().plus(Duration.ofHours(482))));
    assertStartsAfter(Duration.ofHours(485), id);
  }

  @Test
  void aDistantRepeatingReservationBegins() {
    reserve("weekly", ReservationFlag.WEEKLY.bit(), "n2", HOUR, Duration.ofHours(4));
    reserve("course", ReservationFlag.DAILY.bit(), "n1", Duration.ofDays(28), Duration.ofHours(8));
    assertStartsAfter(Duration.ofDays(28), cluster.accepted(job(1).reservation("course")));
  }

  @Test
  void aReservationRepeatsAgainAfterALongOneHasEnded() {
    long maintenance = ReservationFlag.WEEKLY.bit() | ReservationFlag.MAINTENANCE.bit();
    reserve("project", 0, "n1", Duration.ZERO, Duration.ofDays(21));
    reserve("weekly", maintenance, "n[1-2]", Duration.ofDays(1), Duration.ofHours(4));
    assertStartsAfter(Duration.ofHours(532), cluster.accepted(job(48).requiredNodes("n1")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnusedReservationIsPurged(boolean daily) {
    long flags = ReservationFlag.PURGE_WHEN_IDLE.bit() | (daily ? ReservationFlag.DAILY.bit() : 0);
    create(
        reservation("idle", flags, "n[1-2]", Duration.ZERO)
            .durationMinutes(600)
            .purgeAfterSeconds(1800));
    assertStartsAfter(Duration.ofSeconds(1801), cluster.accepted(job(1)));
  }

  @Test
  void aFloatingReservationReachesItsEndTime() {
    create(
        reservation("floats", ReservationFlag.FLOATING.bit(), "n[1-2]", HOUR)
            .end(cluster.now().plus(Duration.ofDays(2))));
    assertStartsAfter(Duration.ofDays(2), cluster.accepted(job(4)));
  }

  @Test
  void anIdleNodeMayPowerDownAndMakeRoom() {
    List<Parameter> settings =
        Fixture.parameters(
            "SuspendTime=600",
            "SlurmctldParameters=max_powered_nodes=1",
            "SuspendProgram=/down",
            "ResumeProgram=/up");
    cluster.configure(config -> config.release("26.05").parameters(settings));
    cluster.setNode(NodeName.of("n2"), NodeFlag.POWER_DOWN.bit());
    pass(40);
    pass(40);
    assertMayStart(cluster.accepted(job(1).requiredNodes("n2")));
  }

  @Test
  void outsidersMayReturnALicense() {
    cluster = cluster.accounted();
    RemoteLicense used = RemoteLicense.builder().name("c@server").total(2).lastConsumed(2).build();
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .licensesTold(true)
            .licenses(List.of(used))
            .build());
    assertMayStart(cluster.accepted(job(1).licenses("c@server")));
  }

  @ParameterizedTest
  @CsvSource({"3600, 0", "0, 4"})
  void theAwaitedJobMayStartAsUsageDecaysOrIsReset(long halfLifeSeconds, int resetPeriod) {
    LimitedCluster limited = new LimitedCluster();
    cluster = limited.cluster;
    PriorityConfig decay =
        PriorityConfig.builder()
            .halfLifeSeconds(halfLifeSeconds)
            .usageReset(resetPeriod)
            .calcPeriodSeconds(1)
            .build();
    cluster.configure(config -> config.priority(decay).priorityType("priority/multifactor"));
    pass(1);
    limited.qos(qos -> qos.usageFactor(1));
    limited.account(account -> account.groupTresMinutes(TresAmounts.of("1001=1000")));
    AssociationUsage spent =
        AssociationUsage.builder()
            .association(AssociationId.of(3))
            .usage(UsageSums.withTres(Usage.builder(), Map.of(1001L, 2000 * 60.0)).build())
            .build();
    cluster.show(state -> state.toBuilder().usages(state.usages().with(spent)).build());
    JobId first = cluster.accepted(job(1).licenses("a:1"));
    assertMayStart(cluster.accepted(job(1).dependency("afterok:" + first)));
  }

  @Test
  void singletonsCostWorkInProportionToTheirNumber() {
    int singletons = 200;
    cluster.accepted(job(1).name("s").priorityAsked(0));
    JobId last = null;
    for (int i = 0; i < singletons; i++) {
      last = cluster.accepted(job(1).name("s").dependency("singleton"));
    }
    ClusterState state = cluster.state();
    Job job = cluster.job(last);
    Work enough = new Work(10L * singletons, () -> true);
    Work tooLittle = new Work(singletons, () -> true);

    assertTrue(new Standstill(state, state, cluster.now(), enough).holds(job));
    assertFalse(new Standstill(state, state, cluster.now(), tooLittle).holds(job));
  }

  private void assertMayStart(JobId id) {
    assertEquals(Forecast.UNKNOWN, forecast(id));
    assertTrue(Explainer.waitingHelps(cluster.state(), cluster.job(id), cluster.now()));
  }

  private void assertStartsAfter(Duration wait, JobId id) {
    assertEquals(cluster.now().plus(wait), forecast(id).start());
  }

  private Forecast forecast(JobId id) {
    cluster.schedule();
    Prospects prospects =
        Forecaster.of(
                cluster.state(),
                cluster.job(id),
                OptionalLong.empty(),
                cluster.now(),
                ZoneOffset.UTC,
                Explainer::waitingHelps,
                () -> true)
            .withoutSuggestions();
    assertEquals(List.of(), prospects.failures());
    return prospects.forecast();
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void reserve(String name, long flags, String nodes, Duration in, Duration length) {
    create(reservation(name, flags, nodes, in).durationMinutes(length.toMinutes()));
  }

  /** Only the course is for the jobs' owner. */
  private ReservationChanges.Builder reservation(
      String name, long flags, String nodes, Duration in) {
    return ReservationChanges.builder()
        .name(name)
        .nodes(nodes)
        .users(name.equals("course") ? "alice" : "root")
        .flags(flags)
        .start(cluster.now().plus(in));
  }

  private void create(ReservationChanges.Builder changes) {
    cluster.createReservation(changes.build());
  }

  private static JobRequest.Builder job(long hours) {
    return Fixture.batch().timeLimitMinutes(hours * 60).userName("alice");
  }
}
