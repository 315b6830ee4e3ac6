package baton.controller.apply.node;

import static baton.controller.apply.Fixture.ROOT;
import static baton.controller.apply.Fixture.batch;
import static baton.controller.model.job.SignalNumbers.SIGKILL;
import static baton.controller.model.job.SignalNumbers.SIGSTOP;
import static baton.controller.model.job.SignalNumbers.SIGTERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Deadlines;
import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.EffectAnswered;
import baton.controller.command.JobChanges;
import baton.controller.command.NodeRegistered;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeSet;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that nobody uses are powered down, and up again for a job. */
class NodePowerTest {
  private static final int IDLE_SECONDS = 100;
  private static final int DOWN_SECONDS = 10;
  private static final int UP_SECONDS = 60;

  private final Fixture fixture = Fixture.withNodes(2);

  @BeforeEach
  void saving() {
    set("SuspendExcNodes=n2");
  }

  private void set(String more) {
    fixture.configure(config ->
        config.parameters(
            Fixture.parameters(
                "SuspendProgram=/sbin/suspend",
                "ResumeProgram=/sbin/resume",
                "ResumeFailProgram=/sbin/failed",
                "SuspendTime=" + IDLE_SECONDS,
                "SuspendTimeout=" + DOWN_SECONDS,
                "ResumeTimeout=" + UP_SECONDS,
                more)));
  }

  private Node node(String name) {
    return fixture.state().nodes().require(NodeName.of(name));
  }

  private void pass(long seconds) {
    fixture.pass(seconds);
    if (NodePower.isDue(fixture.state(), fixture.now(), null)) {
      fixture.apply(TimePassed.builder().time(fixture.now()).build());
    }
  }

  private List<String> programs() {
    return fixture.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.RUN_POWER_PROGRAM)
        .map(effect -> effect.text() + " " + String.join(" ", effect.arguments()))
        .toList();
  }

  /** n1 has been idle for long enough, and is off. */
  private void powerDown() {
    pass(IDLE_SECONDS + 1);
    pass(DOWN_SECONDS + 1);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERED_DOWN));
  }

  private void boots(String name) {
    fixture.apply(
        NodeRegistered.builder()
            .time(fixture.now())
            .registration(
                NodeRegistration.builder()
                    .node(NodeName.of(name))
                    .cpus(4)
                    .sockets(1)
                    .coresPerSocket(4)
                    .threadsPerCore(1)
                    .realMemoryMiB(1000)
                    .bootTime(fixture.now())
                    .build())
            .build());
  }

  @ParameterizedTest
  @CsvSource({"23.02,false", "23.11,true"})
  void aNodeThatIsOffStaysSoWhileItWaitsForSuspendRate(String release, boolean staysOff) {
    fixture.configure(config -> config.release(release));
    set("SuspendRate=1");
    powerDown();
    fixture.setNode(NodeName.of("n1"), NodeFlag.POWER_DOWN.bit());
    pass(1);
    assertEquals(staysOff, NodeLifecycle.has(node("n1"), NodeFlag.POWERED_DOWN));
    assertFalse(NodeLifecycle.isAvailable(node("n1")));
    pass(60);
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node("n1").flags());
    assertEquals(List.of("SuspendProgram n1", "SuspendProgram n1"), programs());
  }

  @Test
  void aNodeThatIsToGoUpAndDownGoesUpFirst() {
    fixture.configure(config -> config.release("24.11"));
    powerDown();
    fixture.setNode(NodeName.of("n1"), NodeFlag.POWER_DOWN.bit());
    fixture.setNode(NodeName.of("n1"), NodeFlag.POWER_UP.bit());
    pass(1);
    assertEquals(List.of("SuspendProgram n1", "ResumeProgram n1"), programs());
    boots("n1");
    pass(1);
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node("n1").flags());
  }

  @Test
  void whatNobodyUsesIsPoweredDown() {
    pass(IDLE_SECONDS - 1);
    assertEquals(List.of(), programs());
    pass(2);
    assertEquals(List.of("SuspendProgram n1"), programs());
    assertFalse(NodeLifecycle.isAvailable(node("n1")), "on its way down it takes no work");
    pass(DOWN_SECONDS + 1);
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node("n1").flags());
    assertEquals(0, node("n2").flags(), "it is excluded");
    assertFalse(NodePower.isDue(fixture.state(), fixture.now(), null));
  }

  /** It cannot tell of its devices before a job wakes it. */
  @Test
  void aNodeThatNeverRegisteredIsWokenForItsGpus() {
    fixture.configure(config -> {
      NodeDefinition unheard =
          config.nodes().get(0).toBuilder().name(NodeName.of("g1")).gres("gpu:2").build();
      Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
      return config
          .parameters(Stream.concat(config.parameters().stream(), Stream.of(types)).toList())
          .nodes(Stream.concat(config.nodes().stream(), Stream.of(unheard)).toList())
          .partitions(
              config.partitions().stream()
                  .map(one -> one.toBuilder().members(List.of(unheard.name())).build())
                  .toList());
    });
    fixture.setNode(NodeName.of("g1"), NodeState.DOWN.value());
    fixture.setNode(NodeName.of("g1"), NodeFlag.RESUME.bit());
    fixture.setNode(NodeName.of("g1"), NodeFlag.POWER_DOWN.bit());
    pass(1);
    pass(DOWN_SECONDS + 1);
    JobId id = fixture.accepted(batch().tresPerNode("gres:gpu:2"));
    fixture.schedule();
    assertTrue(programs().contains("ResumeProgram g1"), programs()::toString);
    assertEquals(
        "0-1", fixture.job(id).allocation().get(0).nodes().get(0).gres().get(0).devices().ranges());
    fixture.configure(config -> config);
    assertEquals(2, node("g1").gres().get(0).deviceCount(), "a reconfiguration keeps them");
  }

  static LongStream waysToResume() {
    return LongStream.of(NodeFlag.RESUME.bit(), NodeFlag.UNDRAIN.bit());
  }

  @ParameterizedTest
  @MethodSource("waysToResume")
  void aPoweredDownNodeThatReturnsToServiceIsWoken(long state) {
    powerDown();
    update(state == NodeFlag.RESUME.bit() ? NodeState.DOWN.value() : NodeFlag.DRAIN.bit());
    update(state);
    fixture.accepted(batch().requiredNodes("n1"));
    fixture.schedule();
    assertTrue(programs().contains("ResumeProgram n1"), programs()::toString);
  }

  /** A new leader runs SuspendProgram again, so no job may wake the node yet. */
  @Test
  void anOutageRestartsSuspendTimeout() {
    pass(IDLE_SECONDS + 1);
    fixture.pass(1000);
    TimePassed.Builder passed = TimePassed.builder().listeningSince(fixture.now());
    fixture.pass(DOWN_SECONDS);
    fixture.apply(passed.time(fixture.now()).build());
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node("n1").flags());
    fixture.pass(1);
    fixture.apply(passed.time(fixture.now()).build());
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node("n1").flags());
  }

  @Test
  void aNodeThatBootsWhileItPowersDownGetsNoJob() {
    pass(IDLE_SECONDS + 1);
    pass(2);
    boots("n1");
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node("n1").flags());
  }

  /** SuspendPrograms say so when they are done early. */
  @Test
  void resumeEndsTheWaitForANodeToPowerDown() {
    pass(IDLE_SECONDS + 1);
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node("n1").flags());
    update(NodeFlag.RESUME.bit());
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node("n1").flags());
  }

  @Test
  void onlyWorkCountsAsUseAndComingUp() {
    pass(IDLE_SECONDS - 1);
    fixture.register(NodeName.of("n1"));
    pass(2);
    assertEquals(List.of("SuspendProgram n1"), programs());
    pass(DOWN_SECONDS + 1);
    update(NodeFlag.POWER_UP.bit());
    pass(1);
    boots("n1");
    pass(IDLE_SECONDS - 1);
    assertEquals(0, node("n1").flags(), "it is idle since it is up");
    pass(2);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_DOWN));
  }

  /** Its time limit counts from the launch on. */
  @Test
  void aJobDoesNotTimeOutWhileItsNodesBoot() {
    List<Parameter> slow =
        fixture.state().config().parameters().stream()
            .map(one ->
                one.name().equals("ResumeTimeout") ? one.toBuilder().value("300").build() : one)
            .toList();
    fixture.configure(config -> config.parameters(slow));
    powerDown();
    JobId id =
        fixture.accepted(batch().minCpus(4).maxNodes(1).requiredNodes("n1").timeLimitMinutes(1));
    fixture.schedule();
    fixture.pass(90);
    assertFalse(Deadlines.isDue(fixture.state(), fixture.job(id), fixture.now()));
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
    assertEquals(JobState.RUNNING, fixture.job(id).state());
    boots("n1");
    assertEquals(fixture.now().plusSeconds(60), fixture.job(id).endTime());
  }

  /** It was heard last before it was powered down. */
  @Test
  void whoWasOffForLongHasResumeTimeoutToComeUp() {
    powerDown();
    fixture.pass(1000);
    update(NodeFlag.POWER_UP.bit());
    pass(1);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_UP));
    assertFalse(Deadlines.isDue(fixture.state().config(), node("n1"), fixture.now()));
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
    assertEquals(NodeState.IDLE, node("n1").baseState());
  }

  @Test
  void aJobGetsItLastAndWaitsUntilItIsUp() {
    powerDown();
    JobId first = fixture.accepted(batch().minCpus(4));
    JobId second = fixture.accepted(batch().minCpus(4).timeLimitMinutes(10));
    fixture.schedule();
    assertEquals(NodeName.of("n2"), fixture.job(first).batchHost());
    Job waits = fixture.job(second);
    assertEquals(NodeName.of("n1"), waits.batchHost());
    assertEquals(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit(), waits.stateFlags());
    assertEquals(LaunchState.NONE, waits.launchState());
    assertTrue(programs().contains("ResumeProgram n1"), programs().toString());
    fixture.pass(30);
    boots("n1");
    Job runs = fixture.job(second);
    assertEquals(0, runs.stateFlags());
    assertEquals(LaunchState.OWED, runs.launchState());
    assertEquals(fixture.now(), runs.startTime(), "its time begins now");
    assertEquals(fixture.now().plusSeconds(600), runs.endTime());
    assertEquals(0, node("n1").flags());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, false, PENDING",
    "24.11, true, PENDING",
    "25.05, false, RUNNING",
    "25.05, true, RUNNING"
  })
  void anInfiniteResumeTimeoutNeverEndsFrom2505(
      String release, boolean ofPartition, JobState expected) {
    Partition endless =
        fixture.state().config().partitions().get(0).toBuilder()
            .resumeTimeoutSeconds(NoVal.INFINITE16)
            .build();
    List<Parameter> parameters =
        fixture.state().config().parameters().stream()
            .map(one ->
                one.name().equals("ResumeTimeout") ? one.toBuilder().value("65535").build() : one)
            .toList();
    fixture.configure(config ->
        ofPartition ? config.partitions(List.of(endless)) : config.parameters(parameters));
    fixture.configure(config -> config.release(release));
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes("n1").timeLimitMinutes(10));
    fixture.schedule();
    pass(NoVal.INFINITE16);
    assertEquals(JobState.RUNNING, fixture.job(id).state());
    pass(1);
    assertEquals(expected, fixture.job(id).state());
  }

  @Test
  void oneThatDoesNotComeUpIsDownAndItsJobIsQueuedAgain() {
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes("n1"));
    fixture.schedule();
    pass(UP_SECONDS + 1);
    assertEquals(NodeState.DOWN, node("n1").baseState());
    assertEquals("ResumeTimeout reached", node("n1").reason());
    assertEquals(JobState.PENDING, fixture.job(id).state());
    assertTrue(programs().contains("ResumeFailProgram n1"), programs().toString());
  }

  @ParameterizedTest
  @CsvSource({"22.05, true", "23.02, false"})
  void oneThatDoesNotComeUpIsNoLongerSilentFrom2302(String release, boolean silent) {
    fixture.configure(config -> config.release(release));
    startWhileN1Boots("n1");
    pass(UP_SECONDS + 1);
    assertEquals(silent, NodeLifecycle.has(node("n1"), NodeFlag.NO_RESPOND));
  }

  @Test
  void aSignalDoesNotWaitForTheScriptOnABootingNode() {
    JobId id = startWhileN1Boots("n[1-2]");
    signal(id, SIGSTOP, one -> one.flags(KillFlag.BATCH_ONLY.bit()));
    signal(id, SIGTERM, one -> one.stepId(StepId.BATCH.value()));
    assertEquals(List.of(), signalled());
    assertFalse(JobFlag.SIGNALING.isIn(fixture.job(id).stateFlags()), "no node would answer");
    signal(id, SIGTERM, one -> one.flags(KillFlag.FULL_JOB.bit()));
    assertEquals(List.of(NodeName.of("n2")), signalled());
  }

  @ParameterizedTest
  @CsvSource({"n1, BATCH_ONLY", "n[1-2], BATCH_ONLY", "n[1-2], STEPS_ONLY"})
  void aKillOfAPartCancelsAJobWhoseNodeBoots(String nodes, KillFlag part) {
    JobId id = startWhileN1Boots(nodes);
    signal(id, SIGKILL, one -> one.flags(part.bit()));
    assertEquals(JobState.CANCELLED, fixture.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"n1, n2", "n2, n1"})
  void aKillOfTheScriptCancelsAllComponentsWhileOneBoots(String first, String second) {
    powerDown();
    Reply reply =
        fixture
            .apply(
                Fixture.together(
                    fixture.now(),
                    ROOT,
                    batch().requiredNodes(first),
                    batch().requiredNodes(second)))
            .reply();
    JobId leader = ((Reply.JobAccepted) reply).jobId();
    fixture.schedule();
    assertEquals(JobState.RUNNING, fixture.job(leader).state());
    signal(leader, SIGKILL, kill -> kill.flags(KillFlag.BATCH_ONLY.bit()));
    assertEquals(JobState.CANCELLED, fixture.job(leader).state());
    assertEquals(JobState.CANCELLED, fixture.job(JobId.of(leader.value() + 1)).state());
  }

  /** The leader is on n2, which is up. Both components have a minute. */
  private JobId startWhileAComponentBoots() {
    powerDown();
    JobId leader =
        fixture.acceptedTogether(
            batch().requiredNodes("n2").timeLimitMinutes(1),
            batch().requiredNodes("n1").timeLimitMinutes(1));
    fixture.schedule();
    return leader;
  }

  @Test
  void aResumedScriptStillWaitsForAComponentThatBoots() {
    JobId leader = startWhileAComponentBoots();
    // its own node has come up since the suspension
    long flags = JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit();
    fixture.show(state -> state.with(fixture.job(leader).toBuilder().stateFlags(flags).build()));
    fixture.suspend(leader);
    fixture.setSuspended(leader, false);
    assertFalse(JobLifecycle.isConfiguring(fixture.job(leader)));
    assertEquals(LaunchState.NONE, fixture.job(leader).launchState());
    boots("n1");
    assertEquals(LaunchState.OWED, fixture.job(leader).launchState());
  }

  @Test
  void aResumedScriptWaitsForNoComponentThatWasCancelledMeanwhile() {
    JobId leader = startWhileAComponentBoots();
    pass(50);
    fixture.suspend(leader);
    signal(JobId.of(leader.value() + 1), SIGKILL, kill -> kill);
    assertEquals(LaunchState.NONE, fixture.job(leader).launchState());
    pass(5);
    fixture.setSuspended(leader, false);
    assertEquals(LaunchState.OWED, fixture.job(leader).launchState());
    assertEquals(fixture.now().plusSeconds(60), fixture.job(leader).endTime());
  }

  /** It may have been resumed, and have run, since the backup. */
  @Test
  void aResumeAfterARestoreLaunchesNoScriptThatWaitedForAComponent() {
    JobId leader = startWhileAComponentBoots();
    fixture.suspend(leader);
    fixture.apply(RestoreCluster.builder().time(fixture.now()).build());
    fixture.setSuspended(leader, false);
    assertEquals(List.of(), List.copyOf(fixture.state().effectsOf(leader)));
    for (Job job : fixture.state().jobs().values()) {
      assertEquals(JobState.PENDING, job.state());
      assertEquals(BackedUpRuns.IN_DOUBT, job.stateDescription());
    }
  }

  /** A resume can be refused for one component alone, as under --core-spec. */
  @Test
  void noTimePassesWhileTheScriptWaitsForASuspendedComponent() {
    JobId leader = startWhileAComponentBoots();
    fixture.suspend(leader);
    Job refused = fixture.job(JobId.of(leader.value() + 1));
    fixture.setSuspended(leader, false);
    fixture.show(state -> state.with(refused));
    boots("n1");
    fixture.pass(100);
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
    assertEquals(JobState.RUNNING, fixture.job(leader).state());
    fixture.setSuspended(leader, false);
    assertEquals(LaunchState.OWED, fixture.job(leader).launchState());
    assertEquals(fixture.now().plusSeconds(60), fixture.job(leader).endTime());
  }

  @Test
  void aResumedComponentIsNotChargedForAnothersBoot() {
    JobId leader = startWhileAComponentBoots();
    pass(50);
    boots("n1");
    pass(20);
    fixture.suspend(leader);
    pass(5);
    fixture.setSuspended(leader, false);
    for (Job job : fixture.state().jobs().values()) {
      assertEquals(fixture.now().plusSeconds(40), job.endTime());
    }
  }

  @Test
  void theReasonOfAPowerDownAsapDoesNotNameSlurmUser() {
    fixture.configure(config -> config.slurmUserUid(Uid.of(64030)));
    Uid before = node("n1").reasonUid();
    fixture.apply(
        UpdateNodes.builder()
            .time(fixture.now())
            .caller(ROOT)
            .nodes(List.of(NodeName.of("n1")))
            .state(NodeFlag.POWER_DOWN.bit() | NodeFlag.POWER_DRAIN.bit())
            .build());
    assertEquals("POWER_DOWN_ASAP", node("n1").reason());
    assertEquals(before, node("n1").reasonUid());
  }

  @Test
  void aJobThatIsSuspendedWhileItsNodeBootsShowsThatAndStartsLater() {
    JobId id = startWhileN1Boots("n1");
    fixture.suspend(id);
    boots("n1");
    assertEquals(JobState.SUSPENDED.value(), JobLifecycle.shownState(fixture.job(id)));
    fixture.setSuspended(id, false);
    assertEquals(LaunchState.OWED, fixture.job(id).launchState());
  }

  @Test
  void aJobThatIsHeldWhileItsNodeBootsKeepsThatReason() {
    JobId id = startWhileN1Boots("n1");
    fixture.update(id, JobChanges.builder().priority(0));
    boots("n1");
    assertEquals(LaunchState.OWED, fixture.job(id).launchState());
    assertEquals(JobReason.HELD_BY_USER, fixture.job(id).reason());
  }

  @Test
  void aSuspensionDuringTheBootCostsNoTimeAtTheNextOne() {
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes("n1").timeLimitMinutes(1));
    fixture.schedule();
    fixture.pass(20);
    fixture.suspend(id);
    fixture.setSuspended(id, false);
    fixture.pass(20);
    boots("n1");
    fixture.pass(10);
    fixture.suspend(id);
    fixture.setSuspended(id, false);
    assertEquals(fixture.now().plusSeconds(50), fixture.job(id).endTime());
  }

  @Test
  void aJobThatGivesUpItsBootingNodeStarts() {
    set("SuspendExcNodes=n1");
    pass(IDLE_SECONDS + 1);
    pass(DOWN_SECONDS + 1);
    JobId id = fixture.accepted(batch().requiredNodes("n[1-2]"));
    fixture.schedule();
    assertTrue(JobLifecycle.isConfiguring(fixture.job(id)));
    assertEquals(Reply.ACCEPTED, fixture.update(id, JobChanges.builder().requiredNodes("n1")));
    assertFalse(JobLifecycle.isConfiguring(fixture.job(id)));
    assertEquals(LaunchState.OWED, fixture.job(id).launchState());
  }

  /** A cloud reclaims a machine under its job, so the node cannot answer before it is woken. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeThatWasLostUnderAJobIsWokenAndAnswersItsFenceBeforeTheLaunch(boolean sameJob) {
    set("SlurmctldParameters=idle_on_node_suspend");
    JobId lost = fixture.accepted(batch().requiredNodes("n1").requeue(sameJob));
    fixture.schedule();
    fixture.sendLaunch(lost);
    fixture.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    Effect fence = fixture.state().effectsOf(lost).get(0);
    assertEquals(EffectKind.ABORT_JOB, fence.kind());
    powerDown();
    pass(IDLE_SECONDS);
    JobId id = sameJob ? lost : fixture.accepted(batch().requiredNodes("n1"));
    fixture.schedule();
    assertTrue(programs().contains("ResumeProgram n1"), programs().toString());
    boots("n1");
    JobId next = fixture.accepted(batch().requiredNodes("n1"));
    fixture.schedule();
    assertEquals(LaunchState.NONE, fixture.job(id).launchState());
    assertEquals(JobState.PENDING, fixture.job(next).state());
    fixture.apply(
        EffectAnswered.builder()
            .time(fixture.now())
            .effectId(fence.id())
            .nodes(fence.nodes())
            .build());
    assertEquals(LaunchState.OWED, fixture.job(id).launchState());
  }

  private JobId startWhileN1Boots(String nodes) {
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes(nodes));
    fixture.schedule();
    assertTrue(JobLifecycle.isConfiguring(fixture.job(id)));
    return id;
  }

  private void signal(JobId id, int signal, UnaryOperator<SignalJob.Builder> more) {
    SignalJob.Builder command =
        SignalJob.builder().time(fixture.now()).caller(ROOT).jobId(id).signal(signal);
    assertEquals(Reply.ACCEPTED, fixture.apply(more.apply(command).build()).reply());
  }

  private List<NodeName> signalled() {
    return fixture.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
        .flatMap(effect -> effect.nodes().stream())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "26.05, defer, false, NODE_FAIL",
    "24.11, requeue_on_resume_failure, false, NODE_FAIL",
    "24.11, requeue_on_resume_failure, true, NODE_FAIL",
    "25.05, requeue_on_resume_failure, false, PENDING",
    "25.05, requeue_on_resume_failure, true, NODE_FAIL",
    "25.11, requeue_on_resume_failure, true, PENDING"
  })
  void aSiteMayQueueEachJobAgainWhoseNodeDoesNotBoot(
      String release, String word, boolean drained, JobState expected) {
    set("SchedulerParameters=" + word);
    fixture.configure(config -> config.release(release));
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes("n1").requeue(false));
    fixture.schedule();
    if (drained) {
      update(NodeFlag.DRAIN.bit());
    } else {
      pass(UP_SECONDS + 1);
    }
    assertEquals(expected, fixture.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"false, SUSPENDED", "true, NODE_FAIL"})
  void aDrainEndsASuspendedJobOnlyIfAnotherRunsOnItsBootingNode(boolean another, JobState state) {
    powerDown();
    JobId id = fixture.accepted(batch().requiredNodes("n1").requeue(false));
    if (another) {
      fixture.accepted(batch().requiredNodes("n1"));
    }
    fixture.schedule();
    fixture.suspend(id);
    update(NodeFlag.DRAIN.bit());
    assertEquals(state, fixture.job(id).state());
  }

  @Test
  void aJobThatHasBegunKeepsItsNoRequeue() {
    set("SchedulerParameters=requeue_on_resume_failure");
    fixture.configure(config -> config.release("26.05"));
    JobId id = fixture.accepted(batch().requiredNodes("n1").requeue(false));
    fixture.schedule();
    fixture.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    assertEquals(JobState.NODE_FAIL, fixture.job(id).state());
  }

  @Test
  void whatASlurmdSaysBeforeItsNodeIsOffIsNotHeard() {
    pass(IDLE_SECONDS + 1);
    NodeRegistration old =
        NodeRegistration.builder()
            .node(NodeName.of("n1"))
            .cpus(4)
            .bootTime(fixture.now().minusSeconds(1000))
            .build();
    fixture.apply(NodeRegistered.builder().time(fixture.now()).registration(old).build());
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_DOWN));
  }

  @Test
  void anAdministratorPowersNodesUpAndDown() {
    set("SuspendExcNodes=n[1-2]");
    update(NodeFlag.POWER_DOWN.bit());
    pass(1);
    assertEquals(List.of("SuspendProgram n1"), programs());
    pass(DOWN_SECONDS + 1);
    update(NodeFlag.POWER_UP.bit());
    pass(1);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_UP));
    Effect last =
        fixture.state().effects().values().stream().reduce((one, next) -> next).orElseThrow();
    assertEquals("ResumeProgram", last.text());
    assertEquals(
        "SLURM_RESUME_FILE={\"all_nodes\":\"n1\",\"all_nodes_resume\":\"n1\",\"jobs\":[]}",
        last.environment().get(1));
  }

  /** Else instances of a cloud that do not come up cost money until ResumeTimeout, or for ever. */
  @Test
  void whatComesUpIsPoweredDownByForceAlone() {
    powerDown();
    update(NodeFlag.POWER_UP.bit());
    pass(1);
    update(NodeFlag.POWER_DOWN.bit());
    pass(1);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_UP));
    update(NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit());
    pass(1);
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_DOWN));
    assertEquals("no more", node("n1").reason());
  }

  @Test
  void aDownNodeIsIdleWhenItIsOffWhereThatIsSet() {
    set("SlurmctldParameters=idle_on_node_suspend");
    fixture.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    update(NodeFlag.POWER_DOWN.bit());
    pass(1);
    assertEquals(NodeState.IDLE, node("n1").baseState());
    assertTrue(NodeLifecycle.has(node("n1"), NodeFlag.POWERING_DOWN));
  }

  private void update(long state) {
    fixture.apply(
        UpdateNodes.builder()
            .time(fixture.now())
            .caller(ROOT)
            .nodes(List.of(NodeName.of("n1")))
            .state(state)
            .reason("no more")
            .build());
  }

  @Test
  void suspendRateCountsANodeThatIsAlreadyOff() {
    set("SuspendRate=1");
    powerDown();
    pass(59 - (DOWN_SECONDS + 1));
    assertEquals(List.of("SuspendProgram n1"), programs());
    pass(1);
    assertEquals(List.of("SuspendProgram n1", "SuspendProgram n2"), programs());
  }

  @Test
  void resumeRateCountsANodeThatIsAlreadyUp() {
    set("ResumeRate=1");
    powerDown();
    update(NodeFlag.POWER_UP.bit());
    fixture.setNode(NodeName.of("n2"), NodeFlag.POWER_UP.bit());
    pass(1);
    boots("n1");
    pass(59);
    assertTrue(NodeLifecycle.has(node("n2"), NodeFlag.POWERED_DOWN));
    pass(1);
    assertTrue(NodeLifecycle.has(node("n2"), NodeFlag.POWERING_UP));
  }

  @Test
  void whereNothingIsSavedNothingIsOff() {
    powerDown();
    fixture.configure(config -> config.parameters(List.of()));
    assertEquals(0, node("n1").flags());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBootForAJobOutlastsPowerSaving(boolean arrives) {
    JobId id = startWhileN1Boots("n1");
    fixture.configure(config -> config.parameters(List.of()).returnToService(0));
    fixture.pass(UP_SECONDS + (arrives ? 0 : 1));
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
    if (arrives) {
      boots("n1");
      assertEquals(LaunchState.OWED, fixture.job(id).launchState());
      assertEquals(0, node("n1").flags());
    } else {
      assertEquals(JobState.PENDING, fixture.job(id).state());
      assertEquals(NodeState.DOWN, node("n1").baseState());
    }
  }

  @Test
  void aNodeSetOrAllMayStayUp() {
    fixture.configure(
        config -> config.nodeSets(List.of(NodeSet.builder().name("onprem").nodes("n1").build())));
    set("SuspendExcNodes=ALL");
    pass(IDLE_SECONDS + 1);
    assertEquals(List.of(), programs());
    set("SuspendExcNodes=n[1-2]:0");
    pass(1);
    assertEquals(List.of(), programs());
    set("SuspendExcNodes=onprem");
    pass(1);
    assertEquals(List.of("SuspendProgram n2"), programs());
  }

  @Test
  void aBusyNodeCountsAmongThoseThatStayUpFrom2405() {
    set("SuspendExcNodes=n[1-2]:1");
    fixture.configure(config -> config.release("23.11"));
    fixture.accepted(Fixture.batch().requiredNodes("n2"));
    fixture.schedule();
    pass(IDLE_SECONDS + 1);
    assertEquals(List.of(), programs());
    fixture.configure(config -> config.release("24.05"));
    pass(1);
    assertEquals(List.of("SuspendProgram n1"), programs());
  }
}
