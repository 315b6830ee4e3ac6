package baton.controller.dispatch.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.Submitter;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** ResumeProgram, when many jobs wake nodes. */
final class PowerProgramsTest {
  private static final int NODES = 100;

  private record Run(
      List<String> command, List<String> environment, Duration limit, Consumer<Boolean> told) {}

  private final Fixture cluster = Fixture.withNodes(NODES);
  private final Instant firstBoot = cluster.now().minusSeconds(1000);
  private final List<Run> runs = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Quarantine quarantine =
      new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
  private final Submitter submitter = new Submitter(log, new WakeSignal());
  private final ScriptEffects effects =
      new ScriptEffects(
          log,
          submitter,
          (command, environment, limit, told) -> {
            runs.add(new Run(command, environment, limit, told));
            events.add(String.join(" ", command));
            return () -> events.add("kill " + String.join(" ", command));
          },
          time,
          new EffectGuard(quarantine, cluster::state, id -> {}),
          quarantine);

  @BeforeEach
  void allNodesSleep() {
    List<Parameter> settings =
        Fixture.parameters(
            "SuspendProgram=/suspend",
            "ResumeProgram=/resume",
            "ResumeFailProgram=/failed",
            "SuspendTime=60",
            "ResumeTimeout=300");
    cluster.configure(config -> config.parameters(settings).release("24.11"));
    for (Node node : List.copyOf(cluster.state().nodes().values())) {
      cluster.show(
          state -> state.with(node.toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).build()));
    }
  }

  private void wake(int node) {
    cluster.accepted(Fixture.batch().requiredNodes("n" + node).extra("a \"b\""));
    cluster.schedule();
  }

  private void work() {
    cluster.state().effects().values().forEach(effects::see);
    effects.work(cluster.state(), time.monotonicNanos());
  }

  @Test
  void oneRunWakesTheNodesOfAllJobsOfASecond() {
    wake(1);
    work();
    for (int node = 2; node <= NODES; node++) {
      wake(node);
      work();
    }
    time.pass(Duration.ofSeconds(1));
    work();
    assertEquals(
        List.of(List.of("/resume", "n1"), List.of("/resume", "n[2-100]")),
        runs.stream().map(Run::command).toList());
  }

  @Test
  void runsThatBlockHoldUpNoLaterOne() {
    for (int node = 1; node <= NODES; node++) {
      wake(node);
      work();
      time.pass(Duration.ofSeconds(1));
    }
    assertEquals(NODES, runs.size());
  }

  @Test
  void itIsKilledAfterResumeTimeoutButNotIn2205() {
    wake(1);
    work();
    assertEquals(Duration.ofMinutes(5), runs.get(0).limit());
    cluster.configure(config -> config.release("22.05"));
    time.pass(Duration.ofSeconds(1));
    wake(2);
    work();
    assertNull(runs.get(1).limit());
  }

  @Test
  void itsFileDescribesEachJob() throws IOException {
    wake(1);
    wake(2);
    work();
    JsonNode file = new ObjectMapper().readTree(runs.get(0).environment().get(1).split("=", 2)[1]);
    assertEquals("n[1-2]", file.get("all_nodes_resume").asString());
    JsonNode job = file.get("jobs").get(1);
    assertEquals(2, job.get("job_id").asLong());
    assertEquals("n2", job.get("nodes_resume").asString());
    assertEquals("n2", job.get("nodes_alloc").asString());
    assertEquals("main", job.get("partition").asString());
    assertEquals("a \"b\"", job.get("extra").asString());
    assertEquals("OK", job.get("oversubscribe").asString());
  }

  /** A new leader finds SuspendProgram pending, because it outlasted SuspendTimeout. */
  @Test
  void aRepeatedPowerDownSparesNodesThatHaveJobsAgain() {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1"), NodeName.of("n2")))
            .state(NodeFlag.POWER_DOWN.bit())
            .build());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.pass(31);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    wake(1);
    work();
    assertEquals(
        List.of(List.of("/suspend", "n2"), List.of("/resume", "n1")),
        runs.stream().map(Run::command).toList());
  }

  /** A node has booted too late, and a new leader finds ResumeFailProgram pending. */
  @Test
  void aRepeatedResumeFailProgramSparesNodesThatAreBackInService() {
    missResumeTimeout();
    cluster.register(NodeName.of("n1"));
    work();
    assertEquals(List.of("/failed", "n2"), runs.getLast().command());
  }

  /** The node is DOWN until it registers, and may then get a job at once. */
  @Test
  void aRepeatedResumeFailProgramSparesNodesThatArePoweredUpAgain() {
    missResumeTimeout();
    cluster.setNode(NodeName.of("n1"), NodeFlag.POWER_UP.bit());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    work();
    assertEquals(
        List.of(List.of("/resume", "n1"), List.of("/failed", "n2")),
        runs.stream().map(Run::command).toList());
  }

  private void workAsNewLeader() {
    cluster.state().effects().values().forEach(effect -> effects.see(effect, true));
    work();
  }

  /** Leaves a program pending for n1 and n2. No job can wake them until they are resumed. */
  private void owe(String program) {
    if (program.equals("/failed")) {
      missResumeTimeout();
    } else {
      cluster.setNode(NodeName.of("n1"), NodeFlag.POWER_DOWN.bit());
      cluster.setNode(NodeName.of("n2"), NodeFlag.POWER_DOWN.bit());
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/suspend", "/failed"})
  void aRepeatSparesNodesThatAJobMayWake(String program) {
    owe(program);
    cluster.setNode(NodeName.of("n1"), NodeFlag.RESUME.bit());
    workAsNewLeader();
    assertEquals(List.of(program + " n2"), events);
  }

  /** The first run has outlived its leader, and resumes n1. */
  @ParameterizedTest
  @ValueSource(strings = {"/suspend", "/failed"})
  void aRepeatIsKilledBeforeOneOfItsNodesIsWoken(String program) {
    owe(program);
    workAsNewLeader();
    cluster.setNode(NodeName.of("n1"), NodeFlag.RESUME.bit());
    time.pass(Duration.ofSeconds(1));
    work();
    assertEquals(List.of(program + " n[1-2]"), events);
    wake(1);
    time.pass(Duration.ofSeconds(1));
    work();
    assertEquals(
        List.of(program + " n[1-2]", "kill " + program + " n[1-2]", "/resume n1", program + " n2"),
        events);
    int reports = log.commands().size();
    runs.get(0).told().accept(false);
    submitter.takeUp();
    assertEquals(reports, log.commands().size(), "the run for n2 has not ended");
  }

  /** As with slurmctld, a program that resumes its nodes early may finish its other work. */
  @ParameterizedTest
  @ValueSource(strings = {"/suspend", "/failed"})
  void aFirstRunGetsAllItsNodesAndIsNotKilled(String program) {
    owe(program);
    cluster.setNode(NodeName.of("n1"), NodeFlag.RESUME.bit());
    work();
    wake(1);
    time.pass(Duration.ofSeconds(1));
    workAsNewLeader();
    assertEquals(List.of(program + " n[1-2]", "/resume n1"), events);
  }

  private void missResumeTimeout() {
    cluster.configure(config -> config.returnToService(2));
    cluster.setNode(NodeName.of("n1"), NodeFlag.POWER_UP.bit());
    cluster.setNode(NodeName.of("n2"), NodeFlag.POWER_UP.bit());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.pass(301);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  /** Starts a job that reboots n1 and n2, by ResumeProgram or by RebootProgram. */
  private void rebootForAJob(String program) {
    List<Parameter> settings = new ArrayList<>(cluster.state().config().parameters());
    settings.addAll(
        Fixture.parameters("RebootProgram=/reboot", "SlurmctldParameters=reboot_from_controller"));
    cluster.configure(config ->
        config.parameters(settings).release(program.equals("/reboot") ? "26.05" : "24.11"));
    register("n1", firstBoot);
    register("n2", firstBoot);
    cluster.apply(
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .request(Fixture.batch().requiredNodes("n[1-2]").minNodes(2).reboot(true).build())
            .build());
    cluster.schedule();
  }

  private void register(String node, Instant boot) {
    cluster.register(NodeName.of(node), said -> said.bootTime(boot));
  }

  /** Applies what was reported, and works for one round as the dispatcher does. */
  private void nextRound() {
    log.commands().forEach(cluster::apply);
    effects.known().stream()
        .filter(id -> cluster.state().effects().get(id).isEmpty())
        .forEach(effects::forget);
    time.pass(Duration.ofSeconds(1));
    cluster.state().effects().values().stream().filter(PowerPrograms::pays).forEach(effects::see);
    effects.work(cluster.state(), time.monotonicNanos());
  }

  @Test
  void aNewLeaderReportsARebootAsLostAndDoesNotRunIt() {
    rebootForAJob("/resume");
    workAsNewLeader();
    assertEquals(List.of(), events);
    assertTrue(((ScriptEnded) log.commands().get(0)).lost());
  }

  /** No other controller can stop it, and it would end the jobs that start after the repeat. */
  @ParameterizedTest
  @ValueSource(strings = {"/resume", "/reboot"})
  void aDeposedLeaderKillsItsReboot(String program) {
    rebootForAJob(program);
    nextRound();
    register("n1", cluster.now());
    nextRound();
    effects.clear(cluster.state());
    assertEquals(List.of(program + " n[1-2]", "kill " + program + " n[1-2]"), events);
  }

  /** The first run has outlived its leader, and reboots n1 before the second reaches it. */
  @ParameterizedTest
  @CsvSource({"/resume, true", "/resume, false", "/reboot, true", "/reboot, false"})
  void aRepeatedRebootIsKilledWhenOneOfItsNodesIsBack(String program, boolean otherIsStillUp) {
    rebootForAJob(program);
    workAsNewLeader();
    nextRound();
    register("n1", firstBoot);
    register("n2", firstBoot);
    nextRound();
    nextRound();
    assertEquals(List.of(program + " n[1-2]"), events);
    events.clear();
    register("n1", cluster.now());
    nextRound();
    nextRound();
    assertEquals(List.of("kill " + program + " n[1-2]"), events);
    events.clear();
    register("n2", otherIsStillUp ? firstBoot : cluster.now());
    nextRound();
    assertEquals(otherIsStillUp ? List.of(program + " n2") : List.of(), events);
  }

  /** The nodes are off, so they cannot show that the boot was lost. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostBootIsRepeatedOnceInPlaceOfItsTimeout(boolean comesUp) {
    JobId job = wakeIntoAFeature();
    workAsNewLeader();
    nextRound();
    passTime(300);
    assertEquals(List.of(), events, "the first run may have begun the boot");
    passTime(1);
    assertEquals(List.of("/resume n[1-2] b"), events);
    runs.get(0).told().accept(true);
    submitter.takeUp();
    nextRound();
    if (comesUp) {
      registerBoth("b", cluster.now());
    }
    passTime(301);
    assertEquals(comesUp, cluster.job(job).launchState() == LaunchState.OWED);
    assertEquals(!comesUp, events.contains("/failed n[1-2]"));
  }

  /** The repeat may be about to reboot that node. */
  @Test
  void aBootFromBeforeTheRepeatStartsNoJob() {
    JobId job = wakeIntoAFeature();
    workAsNewLeader();
    nextRound();
    passTime(301);
    registerBoth("b", cluster.now().minusSeconds(100));
    assertTrue(JobLifecycle.isRunning(cluster.job(job)));
    assertTrue(JobLifecycle.isConfiguring(cluster.job(job)));
  }

  /** Starts a job on n1 and n2, which were powered down with another feature. */
  private JobId wakeIntoAFeature() {
    FeatureHelpers helpers = FeatureHelpers.builder().changeable(List.of("a", "b")).build();
    cluster.configure(config -> config.featureHelpers(helpers));
    registerBoth("a", firstBoot);
    allNodesSleep();
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).features("b"));
    cluster.schedule();
    return job;
  }

  private void registerBoth(String feature, Instant boot) {
    for (String node : List.of("n1", "n2")) {
      cluster.register(
          NodeName.of(node),
          said -> said.featuresAvailable("a,b").featuresActive(feature).bootTime(boot));
    }
  }

  private void passTime(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    nextRound();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/resume", "/reboot"})
  void aFirstRebootRunsToItsEnd(String program) {
    rebootForAJob(program);
    nextRound();
    register("n1", cluster.now());
    nextRound();
    assertEquals(List.of(program + " n[1-2]"), events);
  }

  /** Many sites' ResumeProgram reboots a node that is on. */
  @Test
  void aLatePowerUpSparesNodesThatRunTheirJobs() {
    wake(1);
    wake(2);
    cluster.register(NodeName.of("n1"));
    work();
    assertEquals(List.of(List.of("/resume", "n2")), runs.stream().map(Run::command).toList());
  }

  @Test
  void theMinimumIntervalCollectsPowerUpsAndDropsCancelledOnes() {
    List<Parameter> settings = new ArrayList<>(cluster.state().config().parameters());
    settings.add(
        Parameter.builder()
            .name("SlurmctldParameters")
            .value("power_save_min_interval=30")
            .build());
    cluster.configure(config -> config.parameters(settings));
    for (int node = 1; node <= 4; node++) {
      wake(node);
      work();
      time.pass(Duration.ofSeconds(5));
    }
    cluster.setNode(NodeName.of("n4"), NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    work();
    time.pass(Duration.ofSeconds(10));
    work();
    assertEquals(
        List.of(List.of("/resume", "n1"), List.of("/suspend", "n4"), List.of("/resume", "n[2-3]")),
        runs.stream().map(Run::command).toList());
  }
}
