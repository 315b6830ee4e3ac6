package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.FeatureReboots;
import baton.controller.apply.health.LostReboots;
import baton.controller.command.Configure;
import baton.controller.command.EffectAnswered;
import baton.controller.command.JobChanges;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes have mode a, and can reboot into mode b. */
class FeatureRebootsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final FeatureHelpers HELPERS =
      FeatureHelpers.builder().changeable(List.of("a", "b")).exclusive(List.of("a,b")).build();
  private final Fixture cluster = Fixture.withNodes(2);
  private final Instant firstBoot = cluster.now().minusSeconds(1000);

  @BeforeEach
  void registerModes() {
    cluster.configure(config -> config.release("24.11").featureHelpers(HELPERS));
    register(N1, "a", firstBoot);
    register(N2, "a", firstBoot);
  }

  private void register(NodeName node, String active, Instant boot) {
    cluster.register(
        node, said -> said.featuresAvailable("a,b").featuresActive(active).bootTime(boot));
  }

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private static JobRequest.Builder modeB() {
    return Fixture.batch().features("b");
  }

  private List<Effect> orders() {
    return cluster.state().effects().values().stream().filter(FeatureReboots::isOrder).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "b*1,,ESLURM_INVALID_FEATURE",
    "a&b,,ESLURM_INVALID_FEATURE",
    ",a&b,ESLURM_INVALID_PREFER",
    "b,,ESLURM_INVALID_PARTITION_NAME",
    "other,,ESLURM_INVALID_PARTITION_NAME",
    "((other,,ESLURM_INVALID_PARTITION_NAME"
  })
  void in2205OnlyCombinationsAreCheckedBeforeThePartition(
      String constraint, String prefer, SlurmError error) {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job = Fixture.batch().partitions(List.of(PartitionName.of("missing")));
    assertEquals(error, errorOf(job.features(constraint).prefer(prefer)));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05,b*1,,ESLURM_INVALID_FEATURE",
    "22.05,,'a,b',ESLURM_INVALID_PREFER",
    "22.05,b,,ESLURM_JOB_NOT_PENDING",
    "22.05,other,,ESLURM_JOB_NOT_PENDING",
    "24.11,b*1,,ESLURM_JOB_NOT_PENDING"
  })
  void in2205AnUpdateChecksCombinationsBeforeTheJobsState(
      String release, String constraint, String prefer, SlurmError error) {
    cluster.configure(config -> config.release(release));
    JobId running = scheduled(Fixture.batch());
    JobChanges.Builder changes = JobChanges.builder().features(constraint).prefer(prefer);
    assertEquals(Reply.rejected(error), cluster.update(running, changes));
  }

  @Test
  void aFeatureThatAllNodesHaveLostStaysKnown() {
    for (NodeName node : List.of(N1, N2)) {
      cluster.register(node, said -> said.featuresAvailable("a").bootTime(firstBoot));
    }
    assertEquals(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, errorOf(modeB()));
    assertEquals(SlurmError.ESLURM_INVALID_FEATURE, errorOf(Fixture.batch().features("c")));
  }

  private SlurmError errorOf(JobRequest.Builder job) {
    Reply reply = cluster.submit(job.build());
    return reply instanceof Reply.JobFailed failed
        ? failed.error()
        : ((Reply.Rejected) reply).error();
  }

  @Test
  void aJobWaitsUntilItsNodeIsBack() {
    JobId job = scheduled(modeB());
    assertEquals("b", orders().get(0).text());
    cluster.configure(config -> config);
    register(N1, "a", firstBoot);
    assertTrue(JobLifecycle.isConfiguring(cluster.job(job)));
    assertTrue(JobLifecycle.isPending(cluster.job(scheduled(Fixture.batch().requiredNodes("n1")))));
    cluster.pass(30);
    register(N1, "b", cluster.now());
    assertEquals(LaunchState.OWED, cluster.job(job).launchState());
    assertEquals(List.of(), orders());
    assertTrue(NodeLifecycle.isAvailable(cluster.state().nodes().require(N1)));
  }

  @Test
  void aNodeThatNeedsNoRebootComesFirst() {
    scheduled(modeB().requiredNodes("n2"));
    register(N2, "b", cluster.now());
    assertEquals(N2, cluster.job(scheduled(modeB())).batchHost());
    assertEquals(List.of(), orders());
  }

  @Test
  void noNodeRebootsUnderAnotherJob() {
    scheduled(Fixture.batch().requiredNodes("n1"));
    assertEquals(N2, cluster.job(scheduled(modeB())).batchHost());
    assertTrue(JobLifecycle.isPending(cluster.job(scheduled(modeB().requiredNodes("n1")))));
    assertEquals(1, orders().size());
  }

  @Test
  void backfillKeepsTheWholeNodeForAReboot() {
    scheduled(Fixture.batch().excludedNodes("n2").timeLimitMinutes(10));
    scheduled(modeB().excludedNodes("n2").timeLimitMinutes(10));
    JobId delaying = scheduled(Fixture.batch().excludedNodes("n2").timeLimitMinutes(20));
    JobId harmless = scheduled(Fixture.batch().excludedNodes("n2").timeLimitMinutes(5));
    assertTrue(JobLifecycle.isPending(cluster.job(delaying)));
    assertTrue(JobLifecycle.isRunning(cluster.job(harmless)));
  }

  @Test
  void aPlanPutsNoOtherJobOnANodeThatItReboots() {
    cluster.accepted(modeB().requiredNodes("n1"));
    assertEquals(N2, cluster.job(scheduled(Fixture.batch().features("a"))).batchHost());
  }

  @Test
  void onePlanStartsNoTwoModesOnANode() {
    cluster.accepted(modeB().requiredNodes("n1"));
    assertTrue(
        JobLifecycle.isPending(
            cluster.job(scheduled(Fixture.batch().features("a").requiredNodes("n1")))));
  }

  @Test
  void aLostOrderIsRepeatedOnlyAfterTheNodeShowsItsOldBootTime() {
    scheduled(modeB());
    cluster.apply(
        EffectAnswered.builder()
            .time(cluster.now())
            .effectId(orders().get(0).id())
            .nodes(List.of(N1))
            .returnCode(SlurmError.SLURM_ERROR.wireNumber())
            .build());
    assertEquals(List.of(), orders());
    register(N1, "a", firstBoot);
    assertEquals("b", orders().get(0).text());
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aProgramThatDiedWithItsLeaderIsRepeatedOnceForANodeThatIsStillUp(
      boolean savesPower, boolean lost) {
    if (savesPower) {
      savePower();
    } else {
      cluster.configure(config ->
          config.parameters(
              Fixture.parameters(
                  "RebootProgram=/reboot", "SlurmctldParameters=reboot_from_controller")));
    }
    JobId job = scheduled(modeB());
    Effect first = orders().get(0);
    cluster.apply(
        ScriptEnded.builder().time(cluster.now()).effectId(first.id()).lost(lost).build());
    assertEquals(List.of(), orders());
    assertEquals(lost, LostReboots.isInDoubt(cluster.state().nodes().require(N1)));
    register(N1, "a", firstBoot);
    register(N1, "a", firstBoot);
    assertEquals(
        lost ? List.of(first.text() + first.arguments()) : List.of(),
        orders().stream().map(order -> order.text() + order.arguments()).toList());
    register(N1, "b", cluster.now());
    assertEquals(LaunchState.OWED, cluster.job(job).launchState());
  }

  @Test
  void aDoubtEndsWithItsReboot() {
    savePower();
    scheduled(modeB());
    cluster.apply(
        ScriptEnded.builder()
            .time(cluster.now())
            .effectId(orders().get(0).id())
            .lost(true)
            .build());
    cluster.setNode(N1, NodeFlag.POWER_UP.bit());
    pass(1);
    register(N1, "a", firstBoot);
    assertEquals(List.of(), orders());
  }

  @Test
  void aNodeThatStaysAwayGoesDownAndItsJobIsRequeued() {
    JobId job = scheduled(modeB());
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals("reboot timed out", cluster.state().nodes().require(N1).reason());
    assertTrue(JobLifecycle.isPending(cluster.job(job)));
    assertEquals(List.of(), orders());
  }

  @Test
  void aNodeThatReturnsInTheWrongModeIsInvalid() {
    scheduled(modeB());
    register(N1, "a", cluster.now());
    assertTrue(
        NodeLifecycle.has(cluster.state().nodes().require(N1), NodeFlag.INVALID_REGISTRATION));
  }

  @Test
  void delayBootPostponesTheReboot() {
    JobId job = scheduled(modeB().delayBootSeconds(60));
    assertTrue(JobLifecycle.isPending(cluster.job(job)));
    cluster.pass(60);
    cluster.schedule();
    assertTrue(JobLifecycle.isConfiguring(cluster.job(job)));
  }

  private void savePower() {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters("ResumeProgram=/up", "SuspendProgram=/down", "SuspendTime=999")));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  @Test
  void withPowerSavingThePartitionsResumeTimeoutApplies() {
    savePower();
    Partition slow =
        cluster.state().config().partitions().get(0).toBuilder().resumeTimeoutSeconds(600).build();
    cluster.configure(config -> config.release("26.05").partitions(List.of(slow)));
    JobId job = scheduled(modeB());
    pass(600);
    assertTrue(JobLifecycle.isConfiguring(cluster.job(job)));
    pass(1);
    assertTrue(JobLifecycle.isPending(cluster.job(job)));
  }

  @Test
  void withPowerSavingTheTimeoutEndsTheReboot() {
    savePower();
    cluster.configure(config -> config.release("26.05"));
    scheduled(modeB());
    pass(61);
    assertFalse(NodeLifecycle.has(cluster.state().nodes().require(N1), NodeFlag.REBOOT_ISSUED));
    assertEquals(List.of(), orders());
  }

  /** The nodes may have been back for long, and nobody has asked them yet. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAnOutageTheTimeoutWaitsForSlurmdToRetry(boolean savesPower) {
    if (savesPower) {
      savePower();
    }
    JobId back = scheduled(modeB().requiredNodes("n1"));
    JobId away = scheduled(modeB().requiredNodes("n2"));
    Instant boot = cluster.now().plusSeconds(30);
    cluster.pass(600);
    TimePassed.Builder tick = TimePassed.builder().listeningSince(cluster.now());
    cluster.pass(180);
    cluster.apply(tick.time(cluster.now()).build());
    register(N1, "b", boot);
    cluster.pass(1);
    cluster.apply(tick.time(cluster.now()).build());
    assertTrue(JobLifecycle.isRunning(cluster.job(back)));
    assertEquals(N2, cluster.job(away).failedNode());
  }

  @Test
  void aPoweredDownNodeMayBootInAnyMode() {
    savePower();
    pass(1000);
    pass(31);
    JobId job = scheduled(Fixture.batch().requiredNodes("n1").requeue(false));
    register(N1, "b", cluster.now());
    assertTrue(JobLifecycle.isRunning(cluster.job(job)));
    assertTrue(NodeLifecycle.isAvailable(cluster.state().nodes().require(N1)));
  }

  @Test
  void aPoweredDownNodeIsToldItsLastModeAgain() {
    savePower();
    pass(1000);
    pass(31);
    scheduled(Fixture.batch().features("a"));
    assertEquals(List.of(List.of("n1", "a")), orders().stream().map(Effect::arguments).toList());
  }

  @ParameterizedTest
  @CsvSource({"22.05, b", "23.02,"})
  void aNodeThatMissesResumeTimeoutLosesItsMode(String release, String active) {
    savePower();
    cluster.configure(config -> config.release(release));
    scheduled(modeB());
    pass(61);
    assertEquals(active, cluster.state().nodes().require(N1).featuresActive());
  }

  @Test
  void withPowerSavingResumeProgramReboots() {
    savePower();
    JobId job = scheduled(modeB());
    assertEquals(List.of("n1", "b"), orders().get(0).arguments());
    register(N1, "b", cluster.now());
    assertEquals(List.of(), orders());
    assertEquals(LaunchState.OWED, cluster.job(job).launchState());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 2001, a&b, true",
    "24.11, 2001, a|b, false",
    "22.05, 2001, a|b, true",
    "24.11, 2001, (a|b)&a, true",
    "24.11, 2001, [a|b], true",
    "24.11, 2001, a*1, true",
    "24.11, 0, b, true",
    "24.11, 0, a, false"
  })
  void helpersConfLimitsConstraints(
      String release, long bootUser, String constraint, boolean refused) {
    cluster.configure(config ->
        config
            .release(release)
            .featureHelpers(HELPERS.toBuilder().bootUsers(List.of(Uid.of(bootUser))).build()));
    assertEquals(
        refused,
        cluster.submit(Fixture.batch().features(constraint).build()) instanceof Reply.Rejected);
  }

  private JobId withReboot(JobRequest.Builder request, String rebootProgram) {
    Parameter program = Parameter.builder().name("RebootProgram").value(rebootProgram).build();
    cluster.configure(config -> config.featureHelpers(null).parameters(List.of(program)));
    SubmitJob command =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .request(request.reboot(true).build())
            .build();
    JobId job = ((Reply.JobAccepted) cluster.apply(command).reply()).jobId();
    cluster.schedule();
    return job;
  }

  @Test
  void rebootOptionTakesOnlyVacantNodesAndWaitsForThem() {
    scheduled(Fixture.batch().requiredNodes("n1"));
    JobId job = withReboot(Fixture.batch().delayBootSeconds(600), "/reboot");
    JobId next = withReboot(Fixture.batch().requiredNodes("n2"), "/reboot");
    assertEquals(List.of(List.of(N2)), orders().stream().map(Effect::nodes).toList());
    register(N2, "a", firstBoot);
    assertTrue(JobLifecycle.isConfiguring(cluster.job(job)));
    cluster.pass(30);
    register(N2, "a", cluster.now());
    cluster.schedule();
    assertEquals(LaunchState.OWED, cluster.job(job).launchState());
    assertEquals(List.of(), orders());
    cluster.end(job, 0);
    cluster.schedule();
    assertTrue(JobLifecycle.isConfiguring(cluster.job(next)));
  }

  @Test
  void rebootOptionNeedsAProgram() {
    assertEquals(LaunchState.OWED, cluster.job(withReboot(Fixture.batch(), "")).launchState());
  }

  @ParameterizedTest
  @CsvSource({"4, n1", "6, n2"})
  void nodeRebootWeightRanksARebootAgainstAPowerUp(long weight, String chosen) {
    cluster.configure(
        config -> config.featureHelpers(HELPERS.toBuilder().rebootWeight(weight).build()));
    cluster.show(state ->
        state.with(
            state.nodes().require(N2).toBuilder()
                .featuresActive("b")
                .weight(5)
                .flags(NodeFlag.POWERED_DOWN.bit())
                .build()));
    assertEquals(NodeName.of(chosen), cluster.job(scheduled(modeB())).batchHost());
  }

  /** The first RebootProgram may still be at work. */
  @Test
  void aRestartRepeatsNoOrderThatWasDelivered() {
    scheduled(modeB());
    cluster.apply(
        EffectAnswered.builder()
            .time(cluster.now())
            .effectId(orders().get(0).id())
            .nodes(List.of(N1))
            .build());
    ClusterConfig config = cluster.state().config();
    cluster.apply(Configure.builder().time(cluster.now()).config(config).start(true).build());
    register(N1, "a", firstBoot);
    assertEquals(List.of(), orders());
  }
}
