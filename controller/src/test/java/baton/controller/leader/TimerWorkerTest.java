package baton.controller.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.CronStarts;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.Crontab;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Time goes on for all, whatever is wrong with one. */
final class TimerWorkerTest {
  private static final CronSchedule EVERY_MINUTE = CronSchedule.builder().stars(0b111110).build();

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Quarantine quarantine = new Quarantine(faults, time::monotonicNanos);
  private final TimerWorker agent =
      new TimerWorker(log, time, ZoneOffset.UTC, new WakeSignal(), quarantine);

  @BeforeEach
  void startCluster() {
    new OneNode(log, time, 4).join();
  }

  private static Job waiting(long id, List<CronSchedule> cron) {
    return Job.builder()
        .id(JobId.of(id))
        .state(JobState.PENDING)
        .partition(PartitionName.of("main"))
        .submitTime(Instant.EPOCH)
        .cronDue(true)
        .request(
            JobRequest.builder().partitions(List.of(PartitionName.of("main"))).cron(cron).build())
        .build();
  }

  private List<Command> after(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      var _ = agent.doWork();
    }
    return log.commands();
  }

  private Node silentNode() {
    Node node = log.state().nodes().values().iterator().next();
    NodeSilence silence =
        NodeSilence.builder().node(node.name()).askedTime(time.now().plusSeconds(5)).build();
    time.pass(Duration.ofSeconds(10));
    log.apply(NodesSilent.builder().time(time.now()).nodes(List.of(silence)).build());
    return node;
  }

  @Test
  void noNodeIsSetDownWhileThisControllerCanReachNobody() {
    Node node = silentNode();
    agent.cutOff(true);
    after(1000);
    agent.cutOff(false);
    assertIsAskedBeforeItIsDown(node);
  }

  @Test
  void noNodeIsSetDownForThisControllersOwnPause() {
    Node node = silentNode();
    time.pass(Duration.ofSeconds(1000));
    assertIsAskedBeforeItIsDown(node);
  }

  @Test
  void withInactiveLimitANewLeaderListensFirst() {
    Job job = waiting(5, List.of());
    JobRequest missed = job.request().toBuilder().deadline(time.now().minusSeconds(60)).build();
    log.show(state ->
        state.with(job.toBuilder().cronDue(false).request(missed).build()).toBuilder()
            .config(state.config().toBuilder().inactiveLimitSeconds(60).build())
            .build());
    assertFalse(after(10).stream().anyMatch(TimePassed.class::isInstance));
    assertTrue(after(10).stream().anyMatch(TimePassed.class::isInstance));
  }

  @Test
  void theTimerNamesTheJobWhoseTurnToAgeHasCome() {
    Fixture cluster = new LimitedCluster().qos(one -> one.groupJobsAccrue(1)).cluster;
    List<JobId> jobs =
        Stream.generate(() -> cluster.accepted(Fixture.batch().minNodes(2).minCpus(8)))
            .limit(3)
            .toList();
    cluster.schedule();
    time.pass(Duration.between(time.now(), cluster.now()).abs());
    log.show(state -> cluster.state());
    List<Command> commands = after(60);
    assertEquals(List.of(jobs.get(1)), ((TimePassed) commands.getLast()).dueJobs());
  }

  @Test
  void aNewLeaderAsksASilentNodeFirst() {
    Node node = silentNode();
    log.lead(false);
    after(1000);
    log.lead(true);
    assertIsAskedBeforeItIsDown(node);
  }

  @Test
  void aBootOutlastsATimeWithoutALeader() {
    reboot();
    log.lead(false);
    after(1000);
    log.lead(true);
    assertBootTimesOutAfter(180);
  }

  @Test
  void aBootOutlastsATimeWithoutMunged() {
    reboot();
    agent.cutOff(true);
    after(1000);
    agent.cutOff(false);
    assertBootTimesOutAfter(180);
  }

  @Test
  void aBootOutlastsAPause() {
    reboot();
    time.pass(Duration.ofSeconds(1000));
    assertBootTimesOutAfter(180);
  }

  @Test
  void aBootOutlastsAShortStall() {
    reboot();
    time.pass(Duration.ofSeconds(20));
    assertBootTimesOutAfter(180);
  }

  @Test
  void recurringStallsDoNotKeepABootFromTimingOut() {
    reboot();
    stallOften();
    assertFalse(isBooting());
  }

  @Test
  void recurringStallsKeepNoNodePoweringDown() {
    savePower(60);
    powerDown("n1");
    stallOften();
    assertFalse(isPoweringDown("n1"));
  }

  @Test
  void aSecondStallRestartsSuspendTimeoutIfItMayHaveDelayedTheProgram() {
    savePower(20);
    powerDown("n1");
    time.pass(Duration.ofSeconds(10));
    after(5);
    powerDown("n2");
    time.pass(Duration.ofSeconds(25));
    after(20);
    assertTrue(isPoweringDown("n2"));
    after(5);
    assertFalse(isPoweringDown("n2"));
  }

  @Test
  void aStallRestartsSuspendTimeoutIfItMayHaveDelayedANewLeadersRepeat() {
    savePower(20);
    powerDown("n1");
    log.lead(false);
    after(10);
    log.lead(true);
    after(1);
    time.pass(Duration.ofSeconds(25));
    after(20);
    assertTrue(isPoweringDown("n1"));
    after(5);
    assertFalse(isPoweringDown("n1"));
  }

  /** The process runs on, as when a command waits for the disk. */
  @Test
  void aBootOutlastsALongStallThatFollowsAShortOne() {
    reboot();
    time.pass(Duration.ofSeconds(10));
    after(30);
    for (int i = 0; i < 60; i++) {
      time.pass(Duration.ofSeconds(10));
      assertFalse(agent.isRecoveringFromPause());
    }
    assertBootTimesOutAfter(180);
  }

  @Test
  void aNodeWhoseBootWasGivenUpKeepsNoStallFromCounting() {
    savePower(60);
    Node second = log.state().nodes().require(NodeName.of("n2"));
    log.show(state -> state.with(second.toBuilder().powerTime(Instant.EPOCH).build()));
    reboot();
    time.pass(Duration.ofSeconds(20));
    assertBootTimesOutAfter(180);
  }

  private void stallOften() {
    for (int i = 0; i < 10; i++) {
      time.pass(Duration.ofSeconds(10));
      after(30);
    }
  }

  private void savePower(int suspendTimeout) {
    List<Parameter> settings =
        Fixture.parameters(
            "SuspendProgram=/suspend",
            "ResumeProgram=/resume",
            "SuspendTime=10000",
            "SuspendTimeout=" + suspendTimeout);
    Node first = log.state().nodes().require(OneNode.N1);
    NodeName second = NodeName.of("n2");
    ClusterConfig config =
        log.state().config().toBuilder()
            .nodes(List.of(first.definition(), first.definition().toBuilder().name(second).build()))
            .parameters(settings)
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).start(true).build());
    NodeRegistration said = first.registration().get(0).toBuilder().node(second).build();
    log.apply(NodeRegistered.builder().time(time.now()).registration(said).build());
    after(1);
  }

  private void powerDown(String name) {
    log.apply(
        UpdateNodes.builder()
            .time(time.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of(name)))
            .state(NodeFlag.POWER_DOWN.bit())
            .build());
    after(1);
    assertTrue(isPoweringDown(name));
  }

  private boolean isPoweringDown(String name) {
    Node node = log.state().nodes().require(NodeName.of(name));
    return NodeLifecycle.has(node, NodeFlag.POWERING_DOWN);
  }

  @Test
  void withoutAnOutageABootHasOnlyResumeTimeout() {
    reboot();
    assertBootTimesOutAfter(60);
  }

  @Test
  void aRebootRequestTimesOutNoOtherBoot() {
    reboot();
    time.pass(Duration.ofSeconds(1000));
    log.apply(RebootNodes.builder().time(time.now()).caller(Fixture.ROOT).build());
    assertTrue(isBooting());
  }

  private void reboot() {
    after(1);
    List<NodeName> all = log.state().nodes().values().stream().map(Node::name).toList();
    log.apply(RebootNodes.builder().time(time.now()).caller(Fixture.ROOT).nodes(all).build());
  }

  private boolean isBooting() {
    return log.state().nodes().values().stream()
        .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED));
  }

  private void assertBootTimesOutAfter(int seconds) {
    after(seconds);
    assertTrue(isBooting());
    after(20);
    assertFalse(isBooting());
  }

  private void assertIsAskedBeforeItIsDown(Node node) {
    after(10);
    assertFalse(NodeLifecycle.isDown(log.state().nodes().require(node.name())));
    after(10);
    assertTrue(NodeLifecycle.isDown(log.state().nodes().require(node.name())));
  }

  @Test
  void aJobWithoutAScheduleKeepsNoOtherFromItsNextRun() {
    Job odd = waiting(5, List.of());
    Job well = waiting(6, List.of(EVERY_MINUTE));
    Crontab crontab = Crontab.builder().userId(Uid.of(2001)).build();
    log.show(state -> with(state, odd, well).with(crontab));
    List<JobId> started =
        after(3).stream()
            .filter(CronStarts.class::isInstance)
            .flatMap(command -> ((CronStarts) command).starts().stream())
            .map(start -> start.jobId())
            .distinct()
            .toList();
    assertEquals(List.of(JobId.of(6)), started);
    assertTrue(faults.reportedFaults().get(0).contains("job 5"), faults.reportedFaults()::toString);
  }

  /** An import takes the jobs of a table whose file is lost or too large. */
  @Test
  void aJobWithoutItsTableGetsItsNextRun() {
    log.show(state -> state.with(waiting(6, List.of(EVERY_MINUTE))));
    assertTrue(after(3).stream().anyMatch(CronStarts.class::isInstance));
  }

  private static ClusterState with(ClusterState state, Job... jobs) {
    ClusterState next = state;
    for (Job job : jobs) {
      next = next.with(job);
    }
    return next;
  }

  @Test
  void aPassageOfTimeThatFailsIsNotSaidAgainEachSecond() {
    Job late = waiting(5, List.of()).toBuilder().cronDue(false).build();
    Job missed =
        late.toBuilder()
            .request(late.request().toBuilder().deadline(time.now().minusSeconds(60)).build())
            .build();
    log.show(state -> state.with(missed));
    log.fail(TimePassed.class::isInstance);
    after(120);
    assertTrue(log.failed().size() > 3, "it is said again");
    assertTrue(log.failed().size() < 10, "but not " + log.failed().size() + " times");
    assertEquals(1, faults.reportedFaults().size());
  }
}
