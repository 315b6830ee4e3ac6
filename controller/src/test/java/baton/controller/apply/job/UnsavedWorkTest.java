package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Configure;
import baton.controller.command.CronStart;
import baton.controller.command.CronStarts;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ImportState;
import baton.controller.command.LaunchLost;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Allocation;
import baton.controller.model.CronSchedule;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.UnsavedBoot;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No job runs twice, and none is killed, for what slurmctld had done and not saved. */
final class UnsavedWorkTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final JobId ID = JobId.of(7);
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final long EXTERN_STEP = 0xfffffffcL;
  private static final int ALL_STARS = 0b111110;
  private static final int ALLOC_AND_CONTAIN = 0x5;
  private static final PartitionName MAIN = PartitionName.of("main");

  private final Fixture cluster = Fixture.withNodes(2);

  private Job.Builder waiting() {
    return Job.builder()
        .id(ID)
        .submitTime(cluster.now().minusSeconds(1000))
        .request(Fixture.batch().partitions(List.of(MAIN)).build())
        .partition(MAIN)
        .priority(1000)
        .dependencySatisfied(true);
  }

  private Job.Builder running(boolean requeue) {
    NodeAllocation share =
        NodeAllocation.builder().node(N1).cores(BitString.ofIndices(4, 0)).cpuCount(1).build();
    return waiting()
        .request(waiting().build().request().toBuilder().requeue(requeue).build())
        .state(JobState.RUNNING)
        .batchHost(N1)
        .launchState(LaunchState.ACCEPTED)
        .startTime(cluster.now().minusSeconds(500))
        .launchAnswerTime(cluster.now().minusSeconds(500))
        .endTime(cluster.now().plusSeconds(6000))
        .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()));
  }

  /** Takes a job over from a slurmctld that had died, or had ended in good order. */
  private void take(Job.Builder job, boolean unsaved) {
    take(job, ImportState.builder().unsaved(unsaved));
  }

  private void take(Job.Builder job, ImportState.Builder last) {
    cluster.apply(ImportState.builder().time(cluster.now()).jobs(List.of(job.build())).build());
    cluster.apply(last.time(cluster.now()).part(1).last(true).nextJobId(JobId.of(90)).build());
  }

  /** The node registers with the scripts of these jobs. */
  private void register(int... jobs) {
    cluster.register(
        N1,
        Arrays.stream(jobs)
            .mapToObj(job -> RunningStep.builder().jobId(JobId.of(job)).stepId(BATCH_STEP).build())
            .toArray(RunningStep[]::new));
  }

  private boolean owes(EffectKind kind) {
    return cluster.state().effects().values().stream().anyMatch(one -> one.kind() == kind);
  }

  private void missTwice() {
    register();
    cluster.pass(15);
    register();
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, PENDING",
    "true, false, PENDING",
    "false, true, NODE_FAIL",
    "false, false, NODE_FAIL"
  })
  void aScriptThatMayBeUnsentIsHeldIfItsNodeGoesDown(boolean late, boolean died, JobState state) {
    take(running(false).unseen(late), died);
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(state, cluster.job(ID).state());
    assertEquals(late, DoubtfulHolds.isOn(cluster.job(ID)));
  }

  /** Saved while its node boots. */
  private void takeBooting(JobState state) {
    takeBooting(state, node -> NodePowerUp.comingUp(node, cluster.now().minusSeconds(500)));
  }

  private void savePower(UnaryOperator<Node> saved) {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters("SuspendProgram=/off", "ResumeProgram=/on", "SuspendTime=60")));
    cluster.show(now -> now.with(saved.apply(now.nodes().require(N1))));
  }

  private void takeBooting(JobState state, UnaryOperator<Node> saved) {
    savePower(saved);
    take(
        running(true)
            .state(state)
            .suspendTime(state == JobState.SUSPENDED ? cluster.now().minusSeconds(400) : null)
            .stateFlags(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit())
            .beforeSuspendSeconds(state == JobState.SUSPENDED ? 100 : 0)
            .timeLimitMinutes(10)
            .endTime(cluster.now().plusSeconds(100))
            .launchState(LaunchState.NONE)
            .launchAnswerTime(null),
        true);
    cluster.pass(5);
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, true", "RUNNING, false", "SUSPENDED, true", "SUSPENDED, false"})
  void aJobSavedDuringItsBootIsLaunchedUnlessItsNodeShowsTheScript(JobState saved, boolean shown) {
    takeBooting(saved);
    register(shown ? new int[] {7} : new int[0]);
    if (saved == JobState.SUSPENDED) {
      cluster.setSuspended(ID, false);
    }
    Job job = cluster.job(ID);
    assertEquals(shown ? LaunchState.ACCEPTED : LaunchState.OWED, job.launchState());
    assertEquals(!shown, owes(EffectKind.LAUNCH_BATCH));
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(0, job.stateFlags());
    assertEquals(cluster.now().plusSeconds(600), job.endTime(), "the boot is no run time");
  }

  /** As the import does for a script that slurmctld's log has. */
  private void markAsRun(JobId id) {
    cluster.show(now -> now.with(cluster.job(id).toBuilder().mayBeUnsent(true).build()));
  }

  private void giveUpSearch() {
    cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
        .toList()
        .forEach(effect ->
            cluster.apply(LaunchLost.builder().time(cluster.now()).effectId(effect.id()).build()));
  }

  @Test
  void aScriptThatMayHaveEndedSinceItsBootIsLookedForAndHeld() {
    takeBooting(JobState.RUNNING);
    markAsRun(ID);
    register();
    assertEquals(LaunchState.SENDING, cluster.job(ID).launchState());
    giveUpSearch();
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  @Test
  void suchAScriptGoesOnIfItsNodeShowsIt() {
    takeBooting(JobState.RUNNING);
    markAsRun(ID);
    register(7);
    assertEquals(LaunchState.ACCEPTED, cluster.job(ID).launchState());
    assertFalse(cluster.job(ID).mayBeUnsent());
  }

  @Test
  void suchAScriptIsHeldIfItsNodeNeverRegisters() {
    takeBooting(JobState.RUNNING);
    markAsRun(ID);
    letTimePass(200);
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  @Test
  void suchAScriptIsHeldIfItsNodeFailsDuringTheSearch() {
    takeBooting(JobState.RUNNING);
    markAsRun(ID);
    register();
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  /** A prolog that fails the second time would requeue the job. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void suchAScriptGetsNoSecondPrologSlurmctld(boolean mayHaveRun) {
    cluster.configure(config -> config.parameters(Fixture.parameters("PrologSlurmctld=/prolog")));
    take(
        running(true)
            .stateFlags(JobFlag.CONFIGURING.bit())
            .launchState(LaunchState.NONE)
            .mayBeUnsent(mayHaveRun),
        true);
    assertEquals(!mayHaveRun, owes(EffectKind.RUN_PROLOG));
  }

  /** The job was saved while n2 booted, and n1 has not registered with Baton. */
  private JobId startBeforeCrash(boolean together) {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters("SuspendProgram=/off", "ResumeProgram=/on", "SuspendTime=60")));
    cluster.show(now -> now.with(poweredDown(now.nodes().require(N2))));
    JobId id =
        together
            ? cluster.acceptedTogether(
                Fixture.batch().requiredNodes("n1"), Fixture.batch().requiredNodes("n2"))
            : cluster.accepted(Fixture.batch().minNodes(2));
    cluster.schedule();
    Node unheard = cluster.state().nodes().require(N1).toBuilder().registration(List.of()).build();
    cluster.show(
        now -> now.with(unheard).with(now.facts().toBuilder().unsavedAt(cluster.now()).build()));
    cluster.pass(5);
    return id;
  }

  @Test
  void suchAScriptOfAHeterogeneousJobIsLookedForToo() {
    JobId id = startBeforeCrash(true);
    markAsRun(id);
    register();
    cluster.register(N2, said -> said.bootTime(cluster.now()));
    assertEquals(LaunchState.SENDING, cluster.job(id).launchState());
    giveUpSearch();
    assertTrue(DoubtfulHolds.isOn(cluster.job(id)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void suchAScriptIsHeldIfItsBootingNodeLeavesSlurmConf(boolean together) {
    JobId id = startBeforeCrash(together);
    markAsRun(id);
    cluster.configure(config -> Fixture.withNodes(1).state().config().toBuilder().release("23.11"));
    assertFalse(cluster.state().nodes().contains(N2));
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertTrue(DoubtfulHolds.isOn(cluster.job(id)));
  }

  @ParameterizedTest
  @CsvSource({"true, ACCEPTED, n1", "false, OWED, n2"})
  void aGuessedHostThatRegistersFirstDecidesNothing(boolean shown, LaunchState then, String host) {
    JobId id = startBeforeCrash(false);
    Job job = cluster.job(id);
    JobRequest asked = job.request().toBuilder().batchFeatures("fast").build();
    cluster.show(now -> now.with(job.toBuilder().request(asked).batchHost(N2).build()));
    cluster.register(N2, said -> said.bootTime(cluster.now()));
    assertEquals(LaunchState.NONE, cluster.job(id).launchState());
    register(shown ? new int[] {(int) id.value()} : new int[0]);
    assertEquals(then, cluster.job(id).launchState());
    assertEquals(NodeName.of(host), cluster.job(id).batchHost());
  }

  private static Node poweredDown(Node node) {
    return node.toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).registration(List.of()).build();
  }

  private void letTimePass(int seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  /** The job started 505 s ago. A boot before that is not the one that it waits for. */
  @ParameterizedTest
  @CsvSource({"400, ACCEPTED, RUNNING", "600, NONE, PENDING"})
  void aNodeSavedAsPoweredDownMayHaveBootedSince(int uptime, LaunchState launch, JobState later) {
    takeBooting(JobState.RUNNING, UnsavedWorkTest::poweredDown);
    letTimePass(0);
    assertEquals(JobState.RUNNING, cluster.job(ID).state(), "the timeout begins at the takeover");
    List<RunningStep> script = List.of(RunningStep.builder().jobId(ID).stepId(BATCH_STEP).build());
    Instant boot = cluster.now().minusSeconds(uptime);
    cluster.register(N1, said -> said.bootTime(boot).runningSteps(script));
    letTimePass(200);
    assertEquals(later, cluster.job(ID).state());
    assertEquals(launch, cluster.job(ID).launchState());
  }

  /** A step saves the jobs alone. The end of the boot has become the job's start time. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeSavedAsPoweredDownUnderARunningJobIsUp(boolean wokenAgain) {
    Instant boot = cluster.now().minusSeconds(550);
    savePower(node -> poweredDown(node).toBuilder().lastResponse(boot.minusSeconds(900)).build());
    take(running(true).batchHost(NodeName.of("n2")), true);
    cluster.pass(5);
    if (wokenAgain) {
      cluster.accepted(Fixture.batch().requiredNodes("n1"));
      cluster.schedule();
    }
    cluster.register(N1, said -> said.bootTime(boot));
    letTimePass(200);
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
    assertEquals(0, cluster.state().nodes().require(N1).flags());
  }

  /** The batch host n1 was saved as up, and registers after the node that was saved booting. */
  @ParameterizedTest
  @CsvSource({
    "false, false, true", "false, false, false",
    "true, false, true", "true, false, false",
    "true, true, true", "true, true, false"
  })
  void noScriptIsLaunchedBeforeItsHostHasSpoken(
      boolean together, boolean followerIsCancelled, boolean shown) {
    NodeName other = NodeName.of("n2");
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters("SuspendProgram=/off", "ResumeProgram=/on", "SuspendTime=60")));
    Node off =
        cluster.state().nodes().require(other).toBuilder()
            .flags(NodeFlag.POWERED_DOWN.bit())
            .build();
    cluster.show(now -> now.with(off));
    JobId id =
        together
            ? cluster.acceptedTogether(
                Fixture.batch().requiredNodes("n1"), Fixture.batch().requiredNodes("n2"))
            : cluster.accepted(Fixture.batch().minNodes(2).waitAllNodes(1));
    cluster.schedule();
    Node unheard = cluster.state().nodes().require(N1).toBuilder().registration(List.of()).build();
    cluster.show(
        now -> now.with(unheard).with(now.facts().toBuilder().unsavedAt(cluster.now()).build()));
    cluster.pass(5);
    if (followerIsCancelled) {
      JobId follower = JobId.of(id.value() + 1);
      cluster.apply(
          SignalJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(follower).build());
    } else {
      cluster.register(other, said -> said.bootTime(cluster.now()));
    }
    assertEquals(LaunchState.NONE, cluster.job(id).launchState());
    register(shown ? new int[] {(int) id.value()} : new int[0]);
    assertEquals(shown ? LaunchState.ACCEPTED : LaunchState.OWED, cluster.job(id).launchState());
    assertTrue(cluster.state().jobs().values().stream().noneMatch(JobLifecycle::isConfiguring));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void theNodeThatTellsOfAScriptReplacesAGuessedHost(boolean heldBack, boolean shown) {
    if (heldBack) {
      takeBooting(JobState.RUNNING);
    } else {
      take(running(true), true);
    }
    Job job = cluster.job(ID);
    JobRequest asked = job.request().toBuilder().batchFeatures("fast").build();
    cluster.show(
        now -> now.with(job.toBuilder().request(asked).batchHost(NodeName.of("n2")).build()));
    if (shown) {
      register(7);
      assertEquals(N1, cluster.job(ID).batchHost());
    }
    cluster.apply(
        BatchScriptCompleted.builder()
            .caller(Fixture.ROOT)
            .jobId(ID)
            .node(N1)
            .time(cluster.now())
            .build());
    assertEquals(JobState.COMPLETE, cluster.job(ID).state());
  }

  @Test
  void whatHadBegunIsHeldAndRunsOn() {
    take(waiting(), true);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(ID).state(), "its node may run it");
    cluster.pass(1);
    register(7);
    cluster.pass(60);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertEquals(0, cluster.job(ID).priority());
    assertFalse(owes(EffectKind.ABORT_JOB), "it is not killed");
    assertTrue(
        NodeLifecycle.has(cluster.state().nodes().require(N1), NodeFlag.DRAIN),
        "nobody else gets its cores");
  }

  @Test
  void whatHadNotBegunStartsWhenNodesHaveSpoken() {
    take(waiting(), true);
    register();
    cluster.pass(16);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  @Test
  void whatItDoesNotKnowRunsOnAndItsNumberIsNotGivenAgain() {
    take(waiting(), true);
    register(95);
    assertFalse(owes(EffectKind.ABORT_JOB));
    assertTrue(cluster.accepted(Fixture.batch()).value() > 1000);
  }

  /** Its record says only which tasks waited when it was saved. */
  @Test
  void anArrayIsHeldIfATaskOfItMayRun() {
    take(waiting().arrayJobId(ID).arrayPendingTasks(BitString.ofIndices(10, 3, 4)), true);
    register(95);
    cluster.pass(60);
    cluster.schedule();
    assertEquals(0, cluster.job(ID).priority());
    assertEquals(1, cluster.state().jobs().size(), "no task starts");
  }

  /** slurmctld may have given them records under other numbers, and started them. */
  @Test
  void tasksThatTheImportHasSplitOffAreHeldToo() {
    JobId first = JobId.of(5);
    Job.Builder like =
        waiting().id(first).arrayJobId(first).arrayTaskId(3).state(JobState.COMPLETE);
    Job.Builder tasks =
        waiting()
            .arrayJobId(ID)
            .arrayPendingTasks(BitString.ofIndices(10, 3, 4))
            .request(waiting().build().request().toBuilder().dependency("aftercorr:5_*").build())
            .dependencySatisfied(false);
    take(
        tasks,
        ImportState.builder().unsaved(true).jobs(List.of(like.endTime(cluster.now()).build())));
    register(95);
    cluster.pass(60);
    cluster.schedule();
    assertEquals(3, cluster.state().jobs().size());
    assertTrue(cluster.state().jobs().values().stream().noneMatch(JobLifecycle::isRunning));
  }

  /** Nobody could release it, so it waits for its next time. */
  @Test
  void aCrontabsJobThatHadBegunDoesNotStartBesideIt() {
    take(eachMinute(waiting()), true);
    register(7);
    cluster.pass(60);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertTrue(cluster.job(ID).cronDue());
  }

  private static Job.Builder eachMinute(Job.Builder job) {
    return job.request(
        job.request().toBuilder()
            .bitFlags(RequestFlag.CRON_JOB.bit())
            .cron(List.of(CronSchedule.builder().stars(ALL_STARS).build()))
            .build());
  }

  /** A job that n1 still cleaned up after when it was saved. */
  private Job.Builder completing(JobState state) {
    return running(true)
        .state(state)
        .stateFlags(JobFlag.COMPLETING.bit())
        .endTime(cluster.now().minusSeconds(200))
        .completingNodes(List.of(N1));
  }

  private void showScriptOn(NodeName node) {
    cluster.register(node, RunningStep.builder().jobId(ID).stepId(BATCH_STEP).build());
  }

  private List<NodeName> toldToEndIt() {
    return cluster.state().effects().values().stream()
        .filter(one -> one.kind().isKill() || one.kind() == EffectKind.ABORT_JOB)
        .flatMap(one -> one.nodes().stream())
        .toList();
  }

  private void cleanUp() {
    register();
    assertEquals(List.of(N1), toldToEndIt());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(ID).node(N1).build());
  }

  /** The later run is on the old node, or on another that registers before or after that. */
  @ParameterizedTest
  @CsvSource({
    "cron, n1, false", "cron, n2, false", "cron, n2, true",
    "requeue, n1, false", "requeue, n2, false", "requeue, n2, true",
    "exit code, n1, false", "exit code, n2, false", "exit code, n2, true"
  })
  void aRunAfterOneThatWasSavedAsCompletingGoesOn(String cause, String name, boolean late) {
    NodeName node = NodeName.of(name);
    cluster.configure(config -> config.requeueExit(Longs.of(3)));
    take(
        switch (cause) {
          case "cron" -> eachMinute(completing(JobState.COMPLETE));
          case "requeue" -> completing(JobState.PENDING).restartCount(1);
          default -> completing(JobState.FAILED).exitCode(3 << 8);
        },
        true);
    assertEquals(List.of(), toldToEndIt());
    if (late) {
      cleanUp();
    }
    showScriptOn(node);
    if (!late && !node.equals(N1)) {
      cleanUp();
    }
    cluster.pass(600);
    showScriptOn(node);
    cluster.schedule();
    assertEquals(List.of(), toldToEndIt());
    assertTrue(UnknownWork.isOn(cluster.state().nodes().require(node)));
    Job job = cluster.job(ID);
    assertEquals(JobState.PENDING, job.state());
    assertFalse(JobLifecycle.isCompleting(job));
    assertEquals(cause.equals("cron"), job.cronDue());
    assertEquals(!cause.equals("cron"), DoubtfulHolds.isOn(job));
  }

  @Test
  void aRequeuedJobWhoseLaterRunReportsItsEndIsHeld() {
    take(requeued(true), true);
    scriptEnds(7);
    cleanUp();
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  /** Its prolog hid it from the first registration. */
  @Test
  void aLaterRunThatTheCleanupEndsIsHeld() {
    take(requeued(true), true);
    register();
    register(7);
    scriptEnds(7);
    cleanUp();
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  @Test
  void aRequeuedJobThatNoNodeShowsIsCleanedUpOnceAndRunsAgain() {
    take(requeued(true), true);
    register();
    cleanUp();
    cluster.pass(600);
    cluster.schedule();
    assertEquals(N1, cluster.job(ID).batchHost());
    showScriptOn(N2);
    assertEquals(List.of(N2), toldToEndIt(), "the doubt ends with that start");
  }

  /** The backfill scheduler clears the start time of a requeued job that is still completing. */
  private Job.Builder requeued(boolean hasStart) {
    Job.Builder job = completing(JobState.PENDING).restartCount(1);
    return hasStart ? job : job.startTime(null);
  }

  /** Time alone sets no node down that is saved as off. It may be off, or out of reach. */
  @ParameterizedTest
  @CsvSource({"false, true", "true, true", "true, false"})
  void aSilentNodeKeepsNoJobCompleting(boolean off, boolean hasStart) {
    savePower(node -> off ? poweredDown(node) : node);
    cluster.configure(config -> config.slurmdTimeoutSeconds(30));
    take(requeued(hasStart), true);
    for (int round = 0; round < 2; round++) {
      assertTrue(JobLifecycle.isCompleting(cluster.job(ID)));
      assertEquals(List.of(), toldToEndIt());
      letTimePass(1 + 40 * round);
      cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
    }
    assertFalse(JobLifecycle.isCompleting(cluster.job(ID)));
    assertTrue(cluster.state().isFenced(N1));
    assertEquals(off, DoubtfulHolds.isOn(cluster.job(ID)), "it may run where nobody can ask");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterRunOnANodeSavedAsPoweredDownGoesOn(boolean hasStart) {
    savePower(UnsavedWorkTest::poweredDown);
    take(requeued(hasStart), true);
    Node off = cluster.state().nodes().require(N1);
    assertTrue(UnsavedBoot.mayBeAwake(cluster.state(), off, null), "it is asked");
    showScriptOn(N1);
    assertEquals(List.of(), toldToEndIt());
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  /** Nobody asks it to register. */
  @Test
  void aFutureNodeIsToldToCleanUpAtOnce() {
    Node future =
        cluster.state().nodes().require(N1).toBuilder().baseState(NodeState.FUTURE).build();
    take(requeued(true), ImportState.builder().unsaved(true).nodes(List.of(future)));
    assertEquals(List.of(N1), toldToEndIt());
  }

  /** What the node shows is the run that Baton has ended. */
  @Test
  void aKillThatIsOwedOutlastsARegistration() {
    take(eachMinute(running(true)), true);
    scriptEnds(7);
    register(7);
    assertTrue(JobLifecycle.isCompleting(cluster.job(ID)));
    assertEquals(List.of(N1), toldToEndIt());
    assertFalse(UnknownWork.isOn(cluster.state().nodes().require(N1)));
  }

  /** The old run's EpilogSlurmctld runs again, and the job completes until that has ended. */
  @Test
  void aLaterRunIsHeldWhileTheControllersEpilogRuns() {
    cluster.configure(config -> config.parameters(Fixture.parameters("EpilogSlurmctld=/after")));
    take(requeued(true), true);
    showScriptOn(N1);
    assertTrue(owes(EffectKind.RUN_EPILOG));
    assertEquals(List.of(), toldToEndIt());
    assertTrue(DoubtfulHolds.isOn(cluster.job(ID)));
  }

  /** RequeueExitHold starts nothing without a release, which slurmctld saves. */
  @ParameterizedTest
  @CsvSource({"PENDING, false", "CANCELLED, true", "TIMEOUT, true"})
  void aJobThatCannotHaveRestartedIsCleanedUpAtOnce(JobState state, boolean died) {
    cluster.configure(config -> config.requeueExitHold(Longs.of(3)));
    take(completing(state).exitCode(3 << 8), died);
    assertEquals(List.of(N1), toldToEndIt());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrontabsJobSavedAsRunningMayHaveMovedUntilItsNodeShowsIt(boolean shown) {
    take(eachMinute(running(true)), true);
    register(shown ? new int[] {7} : new int[0]);
    showScriptOn(N2);
    assertEquals(shown ? List.of(N2) : List.of(), toldToEndIt());
  }

  private Instant nextTime() {
    return CronJobs.nextStart(cluster.state(), cluster.job(ID), cluster.now(), ZoneOffset.UTC)
        .orElseThrow();
  }

  @Test
  void anUnsavedRunOfACrontabsJobOutlivesTheNextStart() {
    take(eachMinute(waiting()), true);
    register(7);
    CronStart next = CronStart.builder().jobId(ID).begin(nextTime()).build();
    cluster.apply(CronStarts.builder().time(cluster.now()).starts(List.of(next)).build());
    cluster.pass(120);
    cluster.schedule();
    assertEquals(N2, cluster.job(ID).batchHost());
    register(7);
    assertEquals(List.of(), toldToEndIt());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrontabsJobWaitsForNodesToo(boolean wasCompleting) {
    cluster.pass(115 - cluster.now().getEpochSecond() % 60);
    take(eachMinute(wasCompleting ? completing(JobState.COMPLETE) : waiting().cronDue(true)), true);
    if (wasCompleting) {
      cluster.pass(600); // after baton import, no controller ran
      cleanUp();
    }
    assertEquals(cluster.now().plusSeconds(65), nextTime());
  }

  /** slurmctld saves a node that is set down at once, and its jobs later: they may have ended. */
  @Test
  void aJobOnANodeThatIsTakenOverAsDownIsHeld() {
    Node down = cluster.state().nodes().require(N1).toBuilder().baseState(NodeState.DOWN).build();
    take(running(true), ImportState.builder().unsaved(true).nodes(List.of(down)));
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertFalse(JobLifecycle.isCompleting(cluster.job(ID)), "nobody waits for that node");
    assertEquals(0, cluster.job(ID).priority());
  }

  @Test
  void afterAnEndInGoodOrderNothingIsInDoubt() {
    take(waiting(), false);
    register(95);
    assertTrue(owes(EffectKind.ABORT_JOB));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
    assertEquals(JobId.of(90), cluster.accepted(Fixture.batch()));
  }

  @Test
  void whatHadEndedDoesNotRunAgain() {
    take(running(true), true);
    missTwice();
    assertEquals(JobState.NODE_FAIL, cluster.job(ID).state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatMayNeverHaveBeenSentIsHeld(boolean requeue) {
    take(running(requeue).unseen(true), true);
    missTwice();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertEquals(0, cluster.job(ID).priority());
    assertEquals(DoubtfulHolds.UNSENT, cluster.job(ID).stateDescription());
  }

  /** It was saved while PrologSlurmctld ran, and may have run and ended since. */
  @Test
  void whatWasAboutToBeSentIsHeld() {
    take(running(true).launchState(LaunchState.SENDING), true);
    cluster.loseLaunch(ID);
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertEquals(0, cluster.job(ID).priority());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theEndOfAPrologMayHaveGoneUnsaved(boolean died) {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN));
    take(
        running(true)
            .reason(JobReason.PROLOG)
            .prologNodes(List.of(N1))
            .launchTime(cluster.now().minusSeconds(500)),
        died);
    assertEquals(died, owes(EffectKind.LAUNCH_PROLOG));
    assertEquals(died, cluster.job(ID).launchTime().equals(cluster.now()), "a fresh credential");
  }

  @Test
  void whatMayNeverHaveBeenSentDoesNotTimeOut() {
    cluster.configure(config -> config.hasProlog(true));
    take(running(false).unseen(true).timeLimitMinutes(1).endTime(cluster.now()), true);
    cluster.pass(30);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    missTwice();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertEquals(0, cluster.job(ID).priority());
  }

  /** A node answers a repeated order at once, and shows the script only when its prolog is over. */
  @Test
  void theAnswerToARepeatedPrologProvesNothing() {
    cluster.configure(config -> config.hasProlog(true).prologFlags(ALLOC_AND_CONTAIN));
    take(running(true).reason(JobReason.PROLOG).prologNodes(List.of(N1)), true);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(ID).node(N1).build());
    RunningStep extern = RunningStep.builder().jobId(ID).stepId(EXTERN_STEP).build();
    for (int i = 0; i < 4; i++) {
      cluster.register(N1, extern);
      cluster.pass(15);
    }
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  @Test
  void whatHadEndedDoesNotTimeOut() {
    cluster.configure(config -> config.hasProlog(true));
    take(running(false).timeLimitMinutes(1).endTime(cluster.now()), true);
    cluster.pass(30);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    missTwice();
    assertEquals(JobState.NODE_FAIL, cluster.job(ID).state());
  }

  @Test
  void whatItsNodeHasShownWasSent() {
    take(running(false).unseen(true), true);
    register(7);
    missTwice();
    assertEquals(JobState.NODE_FAIL, cluster.job(ID).state());
  }

  @Test
  void whatItsNodeHasShownMayRunAgain() {
    take(running(true), true);
    register(7);
    cluster.pass(60);
    missTwice();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  /** The power had failed for all. */
  @Test
  void whatItsNodeLostMayRunAgain() {
    take(running(true), true);
    cluster.configure(config -> config.returnToService(2));
    for (int i = 0; i < 2; i++) {
      cluster.register(N1, said -> said.bootTime(cluster.now().minusSeconds(100)));
      cluster.pass(15);
    }
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  /** It waited for a thread of slurmctld, which sends nothing once it is told to end. */
  @Test
  void whatMayNotHaveBeenSentRunsWhateverItsUserSaid() {
    take(running(false).unseen(true), false);
    missTwice();
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  @ParameterizedTest
  @CsvSource({"1,false,PENDING", "1,true,RUNNING", "3,false,RUNNING"})
  void noScriptWaitsForAPrologThatHasReportedItsEnd(int flags, boolean runs, JobState state) {
    cluster.configure(config -> config.prologFlags(flags));
    take(running(false).unseen(true).prologNodes(runs ? List.of(N1) : List.of()), false);
    missTwice();
    assertEquals(state, cluster.job(ID).state());
  }

  @ParameterizedTest
  @CsvSource({"false,PENDING", "true,TIMEOUT"})
  void onlyAScriptThatRunsTimesOut(boolean runs, JobState state) {
    cluster.configure(config -> config.hasProlog(true).overTimeLimitMinutes(5));
    take(
        running(false).unseen(true).timeLimitMinutes(1).endTime(cluster.now().plusSeconds(60)),
        false);
    cluster.register(N1);
    cluster.pass(361);
    RunningStep script = RunningStep.builder().jobId(ID).stepId(0xfffffffbL).build();
    for (int i = 0; i < 2; i++) {
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
      if (cluster.state().nodes().require(N1).registrationOwed()) {
        cluster.register(N1, told -> told.runningSteps(runs ? List.of(script) : List.of()));
      }
      cluster.pass(15);
    }
    assertEquals(state, cluster.job(ID).state());
  }

  /**
   * It ended as TIMEOUT without having run, before its node had shown that the script is absent.
   */
  @Test
  void aLaunchInDoubtDefersTheTimeLimit() {
    take(running(false).launchState(LaunchState.SENDING).timeLimitMinutes(1), false);
    for (JobState state : List.of(JobState.RUNNING, JobState.TIMEOUT)) {
      cluster.pass(400);
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
      assertEquals(state, cluster.job(ID).state());
    }
  }

  /** PrologFlags=DeferBatch: slurmctld had dropped the order for the prolog. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aScriptThatWasHeldBackInVainIsQueuedAgain(int restarts) {
    cluster.configure(config -> config.prologFlags(0x21));
    take(
        heldBack()
            .restartCount(restarts)
            .timeLimitMinutes(1)
            .endTime(cluster.now().plusSeconds(60)),
        false);
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  /** A reconfiguration after the takeover has ended the slurmd that ran the prolog. */
  @Test
  void soIsOneWhosePrologWasDropped() {
    cluster.configure(config -> config.prologFlags(0x21));
    Instant old = cluster.now().minusSeconds(900);
    take(heldBack(), false);
    cluster.pass(10);
    cluster.register(N1, said -> said.slurmdStartTime(old));
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
    cluster.pass(10);
    cluster.register(N1, said -> said.slurmdStartTime(cluster.now()));
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  /** The second node's slurmd was away at the takeover, and takes the repeated order later. */
  @Test
  void butNotIfTheNewSlurmdTookTheOrder() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.prologFlags(0x21).parameters(List.of(prolog)));
    NodeName second = NodeName.of("n2");
    NodeAllocation share = heldBack().build().allocation().get(0).nodes().get(0);
    List<NodeAllocation> shares = List.of(share, share.toBuilder().node(second).build());
    take(
        heldBack()
            .allocation(List.of(Allocation.builder().nodes(shares).build()))
            .prologNodes(List.of(N1, second)),
        false);
    cluster.register(N1, said -> said.slurmdStartTime(cluster.now().minusSeconds(900)));
    cluster.pass(10);
    cluster.takePrologOrder(ID);
    cluster.register(second, said -> said.slurmdStartTime(cluster.now()));
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  /** With an old reason, its script may have run and died with an earlier slurmd. */
  @Test
  void butNotIfTheSlurmdOfItsStartNeverRegistered() {
    cluster.configure(config -> config.prologFlags(0x21));
    take(heldBack(), false);
    for (int i = 0; i < 2; i++) {
      cluster.pass(10);
      cluster.register(N1, said -> said.slurmdStartTime(cluster.now()));
      assertEquals(JobState.RUNNING, cluster.job(ID).state());
    }
  }

  @Test
  void aScriptWithAnOldReasonIsFoundOnANodeWhoseClockIsBehind() {
    cluster.configure(config -> config.prologFlags(0x21));
    take(heldBack(), false);
    RunningStep script = RunningStep.builder().jobId(ID).stepId(BATCH_STEP).build();
    cluster.register(
        N1, said -> said.madeAt(cluster.now().minusSeconds(5)).runningSteps(List.of(script)));
    assertEquals(LaunchState.ACCEPTED, cluster.job(ID).launchState());
  }

  /** Each srun of the script was refused. */
  @Test
  void soIsOneWhoseStepManagerMayNotHaveBeenStarted() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/sbin/pro").build();
    cluster.configure(config -> config.prologFlags(0x25).parameters(List.of(prolog)));
    take(heldBack().hasStepManager(true), false);
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  /** A slurmctld that crashed once keeps the reason Prolog for a job that runs. */
  @Test
  void anOldReasonQueuesNothingAgain() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/sbin/pro").build();
    cluster.configure(config -> config.prologFlags(0x25).parameters(List.of(prolog)));
    Job.Builder old = heldBack().launchTime(cluster.now().minusSeconds(600)).restartCount(1);
    take(
        old.hasStepManager(true).timeLimitMinutes(1).endTime(cluster.now().plusSeconds(60)), false);
    register((int) ID.value());
    assertEquals(LaunchState.ACCEPTED, cluster.job(ID).launchState());
    cluster.end(ID, 0);
    assertEquals(JobState.COMPLETE, cluster.job(ID).state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePrologOfAnAllocationWithAStepManagerIsRepeatedOnlyAfterADeath(boolean died) {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/sbin/pro").build();
    cluster.configure(config -> config.prologFlags(0x5).parameters(List.of(prolog)));
    Job.Builder waits = heldBack().launchState(LaunchState.NONE).hasStepManager(true);
    take(waits.request(waits.request().toBuilder().batch(false).build()), died);
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
    assertEquals(died, cluster.job(ID).prologRepeated());
  }

  /** The stale reason would make a later takeover believe that the script was never sent. */
  @Test
  void aJobThatLosesTheNodeOfItsLastPrologWaitsForNoneAnyMore() {
    Fixture two = Fixture.withNodes(2);
    two.configure(config -> config.prologFlags(0x1));
    JobId id = two.accepted(Fixture.batch().minNodes(2).minCpus(2).killOnNodeFail(false));
    two.schedule();
    two.apply(PrologCompleted.builder().time(two.now()).jobId(id).node(N1).build());
    assertEquals(JobReason.PROLOG, two.job(id).reason());
    two.setNode(NodeName.of("n2"), NodeState.DOWN.value());
    assertEquals(JobReason.NONE, two.job(id).reason());
  }

  @Test
  void theEndOfAnEarlierRunDoesNotEndOneThatBatonHasYetToLaunch() {
    take(
        running(false)
            .launchState(LaunchState.NONE)
            .stateFlags(JobFlag.CONFIGURING.bit())
            .restartCount(1),
        false);
    register();
    cluster.pass(60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(LaunchState.OWED, cluster.job(ID).launchState());
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(ID)
            .node(N1)
            .build());
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  private Job.Builder heldBack() {
    return running(false)
        .launchState(LaunchState.OWED)
        .reason(JobReason.PROLOG)
        .launchTime(cluster.now())
        .prologNodes(List.of(N1));
  }

  @Test
  void aNodeThatNeverRegistersDefersNoTimeLimitForLong() {
    take(running(false).unseen(true).timeLimitMinutes(1).endTime(cluster.now()), false);
    for (JobState state : List.of(JobState.RUNNING, JobState.TIMEOUT)) {
      cluster.pass(400);
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
      assertEquals(state, cluster.job(ID).state());
    }
  }

  /** PrologFlags=Contain: that step is ordered by a message of its own. */
  @Test
  void anExternalStepIsNoScript() {
    take(running(false).unseen(true), false);
    for (int i = 0; i < 2; i++) {
      RunningStep extern = RunningStep.builder().jobId(ID).stepId(EXTERN_STEP).build();
      cluster.register(N1, extern);
      cluster.pass(15);
    }
    assertEquals(JobState.PENDING, cluster.job(ID).state());
  }

  @Test
  void whatWasSentAndIsNotToRunAgainDoesNot() {
    take(running(false), false);
    missTwice();
    assertEquals(JobState.NODE_FAIL, cluster.job(ID).state());
  }

  /** slurmctld had saved the end of the other job, and not the start that followed. */
  @Test
  void aJobWhoseDependencyHasEndedWaitsForNodesToo() {
    JobRequest request =
        waiting().build().request().toBuilder().dependency("afterany:3(unfulfilled)").build();
    take(waiting().request(request).dependencySatisfied(false), true);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(ID).state(), "its node may run it");
    cluster.pass(16);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  /** baton import: no node can register before a controller starts. */
  @Test
  void theWaitForNodesBeginsWithTheFirstController() {
    take(waiting(), ImportState.builder().unsaved(true).keepsPartitions(true));
    cluster.pass(60);
    cluster.apply(
        Configure.builder()
            .time(cluster.now())
            .config(cluster.state().config())
            .start(true)
            .build());
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(ID).state(), "its node may run it");
    cluster.pass(16);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  /** The script has ended while nobody ran the cluster, and reports that before its node does. */
  private void scriptEnds(int job) {
    cluster.pass(1);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(JobId.of(job))
            .node(N1)
            .build());
    register();
    cluster.pass(60);
    cluster.schedule();
  }

  @Test
  void aWaitingJobWhoseScriptEndsIsHeld() {
    take(waiting(), true);
    scriptEnds(7);
    assertEquals(JobState.PENDING, cluster.job(ID).state());
    assertEquals(0, cluster.job(ID).priority());
  }

  @Test
  void anArrayIsHeldIfAnUnknownScriptEnds() {
    take(waiting().arrayJobId(ID).arrayPendingTasks(BitString.ofIndices(10, 3, 4)), true);
    scriptEnds(95);
    assertEquals(1, cluster.state().jobs().size(), "no task starts");
  }

  private void registerExternal(int job) {
    cluster.register(N1, RunningStep.builder().jobId(JobId.of(job)).stepId(EXTERN_STEP).build());
  }

  private boolean isDrained() {
    return NodeLifecycle.has(cluster.state().nodes().require(N1), NodeFlag.DRAIN);
  }

  /** PrologFlags=Contain: that step ends only when a controller ends it. */
  @Test
  void resumingANodeEndsTheExternalStepThatIsLeft() {
    take(waiting(), true);
    registerExternal(95);
    registerExternal(95);
    assertTrue(isDrained());
    assertFalse(owes(EffectKind.ABORT_JOB), "its script may run on another node");
    cluster.setNode(N1, NodeFlag.RESUME.bit());
    registerExternal(95);
    assertFalse(isDrained());
    assertTrue(owes(EffectKind.ABORT_JOB));
  }

  @Test
  void resumingANodeEndsNoScript() {
    take(waiting(), true);
    register(95);
    cluster.setNode(N1, NodeFlag.RESUME.bit());
    register(95);
    assertTrue(isDrained());
    assertFalse(owes(EffectKind.ABORT_JOB));
  }

  /** PrologFlags=RunInJob: the prolog runs in the external step, and the script waits for it. */
  @Test
  void aScriptIsNotMissedWhileItsPrologRuns() {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN).slurmdTimeoutSeconds(300));
    take(running(false).launchAnswerTime(cluster.now()).prologNodes(List.of(N1)), true);
    for (int i = 0; i < 5; i++) {
      registerExternal(7);
      cluster.pass(15);
    }
    assertEquals(JobState.RUNNING, cluster.job(ID).state());
  }

  private Job givenUpByItsNode() {
    cluster.apply(
        RequeueJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(ID)
            .flags(JobFlag.LAUNCH_FAILED.bit() | JobFlag.REQUEUE_HOLD.bit())
            .build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(ID).node(N1).build());
    return cluster.job(ID);
  }

  /** slurmd was paused, and finds nobody to answer when it goes on. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaunchThatSlurmctldSentJustBeforeItsEndIsMadeAgain(boolean requeue) {
    take(running(requeue).unseen(true), false);
    Job job = givenUpByItsNode();
    assertEquals(JobState.PENDING, job.state());
    assertEquals(1000, job.priority());
  }

  @Test
  void aLaunchIsMadeAgainOnlyWhenNodesHaveForgottenItsProlog() {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN));
    take(running(true).launchState(LaunchState.SENDING), false);
    assertEquals(cluster.now().plusSeconds(121), givenUpByItsNode().request().beginTime());
  }

  /** Its script may run on the first node, while the prolog fails on the second. */
  @Test
  void aJobWithoutRequeueIsNotQueuedAgainForAnotherNodesProlog() {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN));
    NodeAllocation first = running(false).build().allocation().get(0).nodes().get(0);
    NodeAllocation second = first.toBuilder().node(NodeName.of("n2")).build();
    Allocation both = Allocation.builder().nodes(List.of(first, second)).build();
    take(running(false).unseen(true).allocation(List.of(both)), false);
    assertEquals(0, givenUpByItsNode().restartCount());
  }
}
