package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.CreateStep;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RequeueJob;
import baton.controller.command.RestoreCluster;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Heterogeneous jobs: components that come, start, and go together. */
class HetJobTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private long memoryMiB = 100;
  private String dependency;
  private boolean hasScript = true;
  private boolean noKill;

  @Test
  void componentsAreNumberedFromTheirLeader() {
    JobId leader = submitted(2, 1);
    Job second = cluster.job(JobId.of(leader.value() + 1));
    assertEquals(leader, second.hetJobId());
    assertEquals(1, second.hetOffset());
    assertEquals(leader + "-" + second.id(), second.hetJobIds());
    assertTrue(second.request().batch());
  }

  @Test
  void allComponentsOfACancelledJobGetTheScriptsSignal() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.sendLaunch(leader);
    cluster.apply(kill(leader));
    cluster.end(leader, 15);
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.CANCELLED, job.state());
      assertEquals(15, job.exitCode());
    }
  }

  @Test
  void anAbandonedLaunchFreesAllComponentsFromNodesThatRejectCredentials() {
    cluster.configure(config -> config.slurmdTimeoutSeconds(300));
    JobId leader = submitted(1, 2);
    cluster.schedule();
    cluster.sendLaunch(leader);
    cluster.loseLaunch(leader);
    cluster.pass(300);
    List<NodeSilence> rejections =
        cluster.state().nodes().values().stream()
            .map(node -> NodeSilence.builder().node(node.name()).rejected(true).build())
            .toList();
    cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(rejections).build());
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.PENDING, job.state());
      assertEquals(List.of(), job.completingNodes());
    }
  }

  @Test
  void aComponentThatWaitsAgainHasNoRunToAbandon() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    cluster.sendLaunch(leader);
    NodeName node = cluster.job(second).allocation().get(0).nodes().get(0).node();
    RequeueJob.Builder requeue = RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(requeue.jobId(second).alone(true).flags(JobFlag.LAUNCH_FAILED.bit()).build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(second).node(node).build());
    assertEquals(JobState.PENDING, cluster.job(second).state());
    cluster.loseLaunch(leader);
    assertNull(cluster.job(second).abandonTime());
  }

  @Test
  void aKillOfTheScriptSparesAnAllocationWhileAComponentIsConfiguring() {
    hasScript = false;
    JobId leader = submitted(1, 1);
    cluster.schedule();
    Job second = cluster.job(JobId.of(leader.value() + 1));
    cluster.show(
        state -> state.with(second.toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build()));
    cluster.apply(kill(leader).toBuilder().flags(KillFlag.BATCH_ONLY.bit()).build());
    assertEquals(JobState.RUNNING, cluster.job(leader).state());
  }

  @Test
  void oneThatIsRefusedRefusesAll() {
    memoryMiB = 5_000;
    Reply.Rejected refused = assertInstanceOf(Reply.Rejected.class, submit(1, 1));
    assertEquals(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, refused.error());
    assertEquals(0, cluster.state().jobs().size());
  }

  @Test
  void theLeadersPrologIsToldTheNodesOfAll() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId leader = submitted(1, 2);
    cluster.schedule();
    List<String> told =
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.RUN_PROLOG)
            .filter(effect -> effect.jobId().equals(leader))
            .flatMap(effect -> effect.environment().stream())
            .toList();
    assertTrue(told.contains("SLURM_HET_JOB_NODELIST=n[1-3]"), told::toString);
  }

  @Test
  void aRestoreHoldsAllComponentsOfAJobThatWasStarting() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.apply(RestoreCluster.builder().time(cluster.now()).build());
    for (JobId id : List.of(leader, JobId.of(leader.value() + 1))) {
      assertEquals(BackedUpRuns.IN_DOUBT, cluster.job(id).stateDescription());
    }
    assertTrue(cluster.state().effects().isEmpty());
  }

  /** Source: job_mgr.c, _het_job_configuring_test and _het_job_time_limit_incr. */
  @Test
  void itsTimeBeginsWhenAllComponentsAreReady() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    for (JobId id : List.of(leader, second)) {
      cluster.update(id, JobChanges.builder().timeLimitMinutes(1));
    }
    cluster.schedule();
    prologEnds(second);
    cluster.pass(100);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertFalse(Deadlines.isDue(cluster.state(), cluster.job(second), cluster.now()));
    assertEquals(JobState.RUNNING, cluster.job(second).state(), "its script has not begun");
    prologEnds(leader);
    for (JobId id : List.of(leader, second)) {
      assertEquals(cluster.now().plusSeconds(60), cluster.job(id).endTime());
    }
  }

  @Test
  void aSuspendedAllocationIsNotChargedItsWaitForACancelledComponent() {
    cluster.configure(config -> config.parameters(Fixture.parameters("PrologSlurmctld=/prolog")));
    hasScript = false;
    JobId leader = submitted(1, 1);
    cluster.update(leader, JobChanges.builder().timeLimitMinutes(1));
    cluster.schedule();
    prologEnds(leader);
    cluster.pass(50);
    cluster.suspend(leader);
    cluster.pass(5);
    cluster.apply(kill(JobId.of(leader.value() + 1)));
    cluster.pass(5);
    cluster.setSuspended(leader, false);
    assertEquals(cluster.now().plusSeconds(60), cluster.job(leader).endTime());
  }

  @Test
  void componentsStartTogetherOnNodesOfTheirOwn() {
    JobId leader = submitted(1, 2);
    cluster.schedule();
    Job first = cluster.job(leader);
    Job second = cluster.job(JobId.of(leader.value() + 1));
    assertEquals(JobState.RUNNING, first.state());
    assertEquals(JobState.RUNNING, second.state());
    List<NodeName> nodes = new ArrayList<>();
    first.allocation().get(0).nodes().forEach(share -> nodes.add(share.node()));
    second.allocation().get(0).nodes().forEach(share -> nodes.add(share.node()));
    assertEquals(3, nodes.stream().distinct().count());
    long launches =
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
            .count();
    assertEquals(1, launches);
  }

  @Test
  void whereNotAllFindRoomNoneStarts() {
    cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(8));
    cluster.schedule();
    JobId leader = submitted(1, 1);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(leader).state());
    assertEquals(JobState.PENDING, cluster.job(JobId.of(leader.value() + 1)).state());
  }

  @Test
  void aPlanWithoutAComponentStartsNone() {
    JobId leader = submitted(1, 1);
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    assertEquals(2, plan.starts().size());
    cluster.apply(
        ApplyPlan.builder().time(cluster.now()).starts(plan.starts().subList(0, 1)).build());
    assertEquals(JobState.PENDING, cluster.job(leader).state());
  }

  @Test
  void theScriptsEndIsTheEndOfAll() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .jobId(leader)
            .node(cluster.job(leader).batchHost())
            .waitStatus(4 << 8)
            .caller(Fixture.ROOT)
            .build());
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.FAILED, job.state());
      assertEquals(4 << 8, job.exitCode());
    }
  }

  @Test
  void aWaitingJobIsCancelledAsAWhole() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_NOT_WHOLE_HET_JOB), cluster.apply(kill(second)).reply());
    assertEquals(Reply.ACCEPTED, cluster.apply(kill(leader)).reply());
    assertEquals(JobState.CANCELLED, cluster.job(leader).state());
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
  }

  /** It took the reason of an earlier component, and then its owner could release it. */
  @Test
  void aHeldComponentKeepsWhoHeldIt() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    held(leader, JobReason.HELD_BY_USER);
    held(second, JobReason.HELD_BY_ADMIN);
    cluster.schedule();
    assertEquals(JobReason.HELD_BY_USER, cluster.job(leader).reason());
    assertEquals(JobReason.HELD_BY_ADMIN, cluster.job(second).reason());
  }

  @Test
  void soItDoesWhenAllAreRequeued() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    held(leader, JobReason.HELD_BY_USER);
    held(second, JobReason.HELD_BY_ADMIN);
    requeue(leader);
    cleanUp();
    cluster.schedule();
    assertEquals(JobReason.HELD_BY_ADMIN, cluster.job(second).reason());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requeueholdHoldsAllComponentsAsTheOwners(boolean hasEnded) {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    if (hasEnded) {
      cluster.end(leader, 0);
      cleanUp();
    }
    cluster.apply(
        RequeueJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(leader)
            .flags(JobFlag.REQUEUE_HOLD.bit())
            .build());
    cleanUp();
    Job second = cluster.job(JobId.of(leader.value() + 1));
    assertEquals(0, second.priority());
    assertEquals(JobReason.HELD_BY_USER, second.reason());
  }

  @ParameterizedTest
  @CsvSource({"false, HELD_BY_USER", "true, HELD_BY_USER", "false, HELD_BY_ADMIN"})
  void aRequeueWithSpecialExitMarksAllComponents(boolean hasEnded, JobReason hold) {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    if (hasEnded) {
      cluster.end(leader, 0);
      cleanUp();
    } else {
      held(second, hold);
    }
    cluster.apply(
        RequeueJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(leader)
            .flags(JobFlag.REQUEUE_HOLD.bit() | JobFlag.SPECIAL_EXIT.bit())
            .build());
    cleanUp();
    assertSpecialExit(second, hold);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedLaunchHoldsAllComponents(boolean lacksEnvironment) {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    long cause = lacksEnvironment ? JobFlag.NO_ENVIRONMENT.bit() : 0;
    cluster.apply(
        RequeueJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(leader)
            .flags(JobFlag.LAUNCH_FAILED.bit() | cause)
            .build());
    cleanUp();
    Job second = cluster.job(JobId.of(leader.value() + 1));
    assertEquals(0, second.priority());
    assertEquals(JobReason.HELD_BY_USER, second.reason());
    assertEquals(cluster.job(leader).stateDescription(), second.stateDescription());
    assertEquals(1, second.batchFailures());
    cluster.update(leader, JobChanges.builder().priority(NoVal.INFINITE));
    assertAllRunAgain();
  }

  @Test
  void maxBatchRequeueHoldsAllComponentsUntilTheirRelease() {
    cluster.configure(config -> config.maxBatchRequeue(1));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    RequeueJob.Builder requeue = RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(requeue.jobId(leader).flags(JobFlag.LAUNCH_FAILED.bit()).build());
    cleanUp();
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(0, job.priority());
      assertEquals(JobReason.MAX_REQUEUE, job.reason());
      assertEquals("launch failure limit exceeded requeued held", job.stateDescription());
      assertTrue(JobFlag.REQUEUE_HOLD.isIn(job.stateFlags()));
    }
    cluster.update(Fixture.ROOT, leader, JobChanges.builder().priority(NoVal.INFINITE));
    assertAllRunAgain();
  }

  @ParameterizedTest
  @CsvSource({"n1, false", "n2, true"})
  void theScriptsNodeDecidesForAllComponentsWhetherALostRunCounts(String inCloud, boolean held) {
    cluster.configure(config -> config.maxBatchRequeue(1));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.sendLaunch(leader);
    Node node = cluster.state().nodes().require(NodeName.of(inCloud));
    cluster.show(state -> state.with(node.toBuilder().flags(NodeFlag.CLOUD.bit()).build()));
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(leader)
            .node(NodeName.of("n1"))
            .waitStatus(1 << 8)
            .slurmReturnCode(SlurmError.ESLURMD_FORK_FAILED.number())
            .build());
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.PENDING, job.state());
      assertEquals(held, job.priority() == 0, "hold of " + job.id());
    }
  }

  @Test
  void failedLaunchesThatHoldNoJobCountForAllComponents() {
    Parameter noHold =
        Parameter.builder().name("SchedulerParameters").value("nohold_on_prolog_fail").build();
    cluster.configure(config -> config.release("26.05").parameters(List.of(noHold)));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    RequeueJob.Builder requeue = RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(requeue.jobId(leader).flags(JobFlag.LAUNCH_FAILED.bit()).build());
    cleanUp();
    cluster.state().jobs().values().forEach(job -> assertEquals(1, job.batchFailures()));
    assertAllRunAgain();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n3"})
  void anUnansweredLaunchOnASilentNodeIsHeldWhicheverNodeGoesDown(String down) {
    JobId leader = submitted(1, 2);
    Job job = sentWithoutRequeue(leader);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), job.batchHost()));
    cluster.setNode(NodeName.of(down), NodeState.DOWN.value());
    cleanUp();
    assertTrue(DoubtfulHolds.isOn(cluster.job(leader)));
    cluster.state().jobs().values().forEach(one -> assertEquals(JobState.PENDING, one.state()));
  }

  @Test
  void requeueExitHoldHoldsAComponentThatCleansUpAfterItsLeader() {
    cluster.configure(config -> config.requeueExitHold(Longs.of(4)));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.end(leader, 4 << 8);
    cleanUp();
    assertSpecialExit(leader, JobReason.HELD_BY_USER);
    assertSpecialExit(JobId.of(leader.value() + 1), JobReason.HELD_BY_USER);
  }

  private void assertSpecialExit(JobId id, JobReason hold) {
    Job job = cluster.job(id);
    assertEquals(JobState.PENDING, job.state());
    assertTrue(JobFlag.SPECIAL_EXIT.isIn(job.stateFlags()));
    assertEquals(0, job.priority());
    assertEquals(hold, job.reason());
    assertEquals(1, job.restartCount());
  }

  @Test
  void aPlainRequeueDoesNotPassTheLeadersHoldOn() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    held(leader, JobReason.HELD_BY_USER);
    requeue(leader);
    cleanUp();
    assertTrue(cluster.job(JobId.of(leader.value() + 1)).priority() > 0);
  }

  @Test
  void itIsSuspendedEvenIfItsLastComponentHasEnded() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.apply(kill(JobId.of(leader.value() + 1)));
    cluster.suspend(leader);
    assertEquals(JobState.SUSPENDED, cluster.job(leader).state());
  }

  private void held(JobId id, JobReason reason) {
    Job held = cluster.job(id).toBuilder().priority(0).reason(reason).build();
    cluster.show(state -> state.with(held));
  }

  @Test
  void aSingletonDoesNotWaitForItself() {
    dependency = "singleton";
    JobId first = submitted(1, 1);
    JobId second = submitted(1, 1);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(first).state());
    assertFalse(cluster.job(second).dependencySatisfied());
  }

  @Test
  void oneThatHasEndedIsRequeuedAsAWhole() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.end(leader, 1 << 8);
    cleanUp();
    assertEquals(Reply.ACCEPTED, requeue(leader));
    assertAllRunAgain();
  }

  @Test
  void aCancelledComponentIsRequeuedWithItsLeader() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.apply(kill(JobId.of(leader.value() + 1)));
    assertEquals(Reply.ACCEPTED, requeue(leader));
    cleanUp();
    assertAllRunAgain();
  }

  @Test
  void oneThatIsRequeuedIsCancelledWhileItsNodesCleanUp() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    requeue(leader);
    cluster.apply(kill(leader));
    cleanUp();
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.CANCELLED, job.state());
    }
  }

  @Test
  void aComponentThatNeverRanAgainHasNotTheLeadersOldStart() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    cluster.pass(500);
    requeue(leader);
    NodeName node = cluster.job(second).completingNodes().get(0);
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(second).node(node).build());
    cluster.apply(kill(leader));
    assertEquals(cluster.now(), cluster.job(second).startTime());
  }

  @Test
  void allComponentsKnowWhichNodeFailed() {
    JobId second = JobId.of(submitted(1, 1).value() + 1);
    cluster.schedule();
    NodeName node = cluster.job(second).allocation().get(0).nodes().get(0).node();
    cluster.setNode(node, NodeState.DOWN.value());
    assertEquals(node, cluster.job(second).failedNode());
    assertEquals(1, cluster.job(second).restartCount());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostScriptIsANodeFailureInEachRecord(boolean isReported) {
    cluster.accounted();
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.sendLaunch(leader);
    NodeName node = cluster.job(leader).batchHost();
    if (isReported) {
      cluster.apply(
          BatchScriptCompleted.builder()
              .time(cluster.now())
              .caller(Fixture.ROOT)
              .jobId(leader)
              .node(node)
              .slurmReturnCode(SlurmError.SLURM_ERROR.number())
              .waitStatus(1)
              .build());
    } else {
      Job running =
          cluster.job(leader).toBuilder()
              .launchState(LaunchState.ACCEPTED)
              .launchAnswerTime(cluster.now())
              .build();
      cluster.show(state -> state.with(running));
      for (int i = 0; i < 2; i++) {
        cluster.pass(60);
        cluster.register(node);
      }
    }
    assertBothRecordsShowANodeFailure();
    cluster.state().jobs().values().forEach(job -> assertEquals(1, job.batchFailures()));
    cleanUp();
    assertAllRunAgain();
  }

  private void assertBothRecordsShowANodeFailure() {
    List<Long> ends =
        cluster.state().dbdMessages().values().stream()
            .map(one -> PersistentMessage.decode(one.message(), Release.V22_05).body())
            .filter(DbdJobComplete.class::isInstance)
            .map(end -> ((DbdJobComplete) end).jobState() & JobFlag.BASE_STATE)
            .toList();
    assertEquals(List.of(JobState.NODE_FAIL.value(), JobState.NODE_FAIL.value()), ends);
  }

  @Test
  void onlyTheLeaderNamesTheNodeThatLostItsScript() {
    cluster.configure(config -> config.release("24.11"));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.sendLaunch(leader);
    Job job = cluster.job(leader);
    Job running =
        job.toBuilder()
            .request(job.request().toBuilder().requeue(false).build())
            .launchState(LaunchState.ACCEPTED)
            .launchAnswerTime(cluster.now())
            .build();
    cluster.show(state -> state.with(running));
    cluster.pass(60);
    cluster.register(job.batchHost(), said -> said.slurmdStartTime(cluster.now()));
    Job second = cluster.job(JobId.of(leader.value() + 1));
    assertEquals(job.batchHost(), cluster.job(leader).failedNode());
    assertEquals(JobState.NODE_FAIL, second.state());
    assertNull(second.failedNode());
  }

  @Test
  void allWaitForTheReleaseOfAScriptThatMayHaveDiedWithItsNode() {
    cluster.accounted();
    JobId leader = submitted(1, 1);
    Job job = sentWithoutRequeue(leader);
    cluster.register(job.batchHost(), said -> said.slurmdStartTime(cluster.now()));
    cluster.loseLaunch(leader);
    assertBothRecordsShowANodeFailure();
    cleanUp();
    cluster.pass(200);
    assertTrue(cluster.schedule().starts().isEmpty());
    cluster.update(leader, JobChanges.builder().priority(NoVal.INFINITE));
    assertAllRunAgain();
  }

  @Test
  void aComponentIsNotRequeuedAlone() {
    JobId second = JobId.of(submitted(1, 1).value() + 1);
    cluster.schedule();
    assertEquals(Reply.rejected(SlurmError.ESLURM_NOT_HET_JOB_LEADER), requeue(second));
  }

  @Test
  void whoWaitsForAComponentHearsOfItsEnd() {
    JobId leader = submitted(1, 1);
    JobId after = cluster.accepted(Fixture.batch().dependency("afterany:" + (leader.value() + 1)));
    cluster.apply(kill(leader));
    assertTrue(cluster.job(after).dependencySatisfied());
  }

  @Test
  void aSignalReachesAllComponents() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    cluster.apply(kill(leader).toBuilder().signal(10).build());
    assertEquals(2, owedSignals());
  }

  /** 991 is what the MPI plugins of 26.05 send for an abort. */
  @ParameterizedTest
  @ValueSource(ints = {9, 991})
  void aStepIsKilledInAllComponents(int signal) {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    long step = step(leader, NoVal.NO_VAL, 0);
    step(JobId.of(leader.value() + 1), step, 1);
    cluster.apply(kill(leader).toBuilder().stepId(step).signal(signal).build());
    assertEquals(2, owedSignals());
  }

  private long owedSignals() {
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
        .count();
  }

  private Reply requeue(JobId id) {
    return cluster
        .apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build())
        .reply();
  }

  private void cleanUp() {
    for (Job job : List.copyOf(cluster.state().jobs().values())) {
      for (NodeName node : job.completingNodes()) {
        cluster.apply(
            EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
      }
    }
  }

  private void assertAllRunAgain() {
    cluster.pass(200);
    cluster.schedule();
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.RUNNING, job.state());
      assertEquals(1, job.restartCount());
    }
  }

  private long step(JobId component, long asked, long hetComponent) {
    StepRequest request =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .stepId(asked)
            .hetComponent(hetComponent)
            .minNodes(1)
            .maxNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .memory(1L << 63 | 50)
            .taskDistribution(2)
            .flags(StepFlag.OVERLAP.bit())
            .srunPid(700)
            .host("login")
            .port(5000)
            .build();
    CreateStep command =
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(component)
            .request(request)
            .protocolVersion(9728)
            .build();
    Reply reply = cluster.apply(command).reply();
    return assertInstanceOf(Reply.StepCreated.class, reply, reply::toString).step().stepId();
  }

  /** slurmd takes a second step of one number for a message that was sent twice. */
  @Test
  void noTwoStepsOfItsComponentsHaveOneNumber() {
    JobId leader = submitted(1, 1);
    cluster.schedule();
    JobId second = JobId.of(leader.value() + 1);
    assertEquals(0, step(leader, NoVal.NO_VAL, 0));
    assertEquals(0, step(second, 0, 1));
    assertEquals(1, step(second, NoVal.NO_VAL, 0));
    assertEquals(2, step(leader, NoVal.NO_VAL, 0));
  }

  /** slurmctld ends what is left of one that lacks a component when it is started with it. */
  @Test
  void aComponentThatHasEndedIsKnownAsLongAsAnotherRuns() {
    cluster.configure(config -> config.minJobAgeSeconds(300));
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    NodeName node = cluster.job(second).allocation().get(0).nodes().get(0).node();
    cluster.apply(kill(second));
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(second).node(node).build());
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
    cluster.pass(301);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(leader).state());
    assertTrue(cluster.state().jobs().contains(second));
    node = cluster.job(leader).allocation().get(0).nodes().get(0).node();
    cluster.apply(kill(leader));
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(leader).node(node).build());
    cluster.pass(301);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(0, cluster.state().jobs().size());
  }

  private void prologEnds(JobId id) {
    prologEnds(id, false);
  }

  private void prologEnds(JobId id, boolean failed) {
    Effect prolog =
        cluster.state().effectsOf(id).stream()
            .filter(effect -> effect.kind() == EffectKind.RUN_PROLOG)
            .findFirst()
            .orElseThrow();
    cluster.apply(
        ScriptEnded.builder().time(cluster.now()).effectId(prolog.id()).failed(failed).build());
  }

  @Test
  void aFailedPrologOfOneComponentQueuesAllAgain() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    prologEnds(second, true);
    assertEquals(JobState.PENDING, cluster.job(leader).state());
    assertEquals(JobState.PENDING, cluster.job(second).state());
  }

  /** The leader's node takes its order while the script still waits for another component. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDroppedPrologOfAnEarlyLeaderQueuesAllAgain(boolean othersAreReady) {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    int deferred = PrologFlag.ALLOC.bit() | PrologFlag.DEFER_BATCH.bit();
    cluster.configure(config -> config.parameters(List.of(prolog)).prologFlags(deferred));
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    prologEnds(leader);
    cluster.takePrologOrder(leader);
    if (othersAreReady) {
      prologEnds(second);
    }
    cluster.pass(10);
    cluster.register(cluster.job(leader).batchHost(), said -> said.slurmdStartTime(cluster.now()));
    assertEquals(JobState.PENDING, cluster.job(leader).state());
    assertEquals(JobState.PENDING, cluster.job(second).state());
  }

  /** Its srun would not find the others. */
  @Test
  void theScriptStartsWhenAllComponentsAreReady() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.schedule();
    prologEnds(leader);
    assertEquals(0, cluster.job(leader).stateFlags() & JobFlag.CONFIGURING.bit());
    assertEquals(LaunchState.NONE, cluster.job(leader).launchState());
    prologEnds(second);
    assertEquals(LaunchState.OWED, cluster.job(leader).launchState());
    assertEquals(
        List.of(EffectKind.LAUNCH_BATCH),
        cluster.state().effectsOf(leader).stream().map(Effect::kind).toList());
  }

  /** slurmctld would queue the leader again beside its script if it got such a job. */
  @Test
  void aNodeOfAnyComponentFailsForAll() {
    JobId leader = submitted(1, 1, 1);
    cluster.schedule();
    NodeName node =
        cluster.job(JobId.of(leader.value() + 1)).allocation().get(0).nodes().get(0).node();
    cluster.setNode(node, NodeState.DOWN.value());
    for (Job job : cluster.state().jobs().values()) {
      assertEquals(JobState.PENDING, job.state());
      assertEquals(1, job.restartCount());
    }
  }

  /** Starts two components with --no-kill, and sets the first node of one of them down. */
  private List<Job> afterALostNode(int component, int... nodes) {
    noKill = true;
    JobId leader = submitted(nodes);
    cluster.schedule();
    Job hit = HetGroups.of(cluster.state(), cluster.job(leader)).get(component);
    cluster.setNode(hit.allocation().get(0).nodes().get(0).node(), NodeState.DOWN.value());
    return HetGroups.of(cluster.state(), cluster.job(leader));
  }

  private static List<JobState> states(List<Job> jobs) {
    return jobs.stream().map(Job::state).toList();
  }

  @Test
  void aComponentWithNoKillCanSpareItsFirstNode() {
    List<Job> jobs = afterALostNode(1, 1, 2);
    assertEquals(List.of(JobState.RUNNING, JobState.RUNNING), states(jobs));
    assertEquals(1, jobs.get(1).allocation().get(0).nodes().size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaderWithNoKillGoesOnWithoutAComponent(boolean isBatch) {
    hasScript = isBatch;
    assertEquals(List.of(JobState.RUNNING, JobState.NODE_FAIL), states(afterALostNode(1, 2, 1)));
  }

  @Test
  void anAllocatedComponentWithNoKillGoesOnWithoutItsLeader() {
    hasScript = false;
    assertEquals(List.of(JobState.NODE_FAIL, JobState.RUNNING), states(afterALostNode(0, 1, 2)));
  }

  @Test
  void aComponentWithNoKillMayLoseANodeTogetherWithItsLeader() {
    hasScript = false;
    noKill = true;
    JobId leader = submitted(1, 2);
    cluster.schedule();
    List<NodeName> firstOfEach =
        HetGroups.of(cluster.state(), cluster.job(leader)).stream().map(Job::batchHost).toList();
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(firstOfEach)
            .state(NodeState.DOWN.value())
            .reason("by hand")
            .build());
    assertEquals(
        List.of(JobState.NODE_FAIL, JobState.RUNNING),
        states(HetGroups.of(cluster.state(), cluster.job(leader))));
  }

  @Test
  void noKillSavesNoComponentWhoseScriptIsLost() {
    assertEquals(List.of(JobState.PENDING, JobState.PENDING), states(afterALostNode(0, 1, 2)));
  }

  @Test
  void aComponentInUseOutlivesAnInactiveLeader() {
    hasScript = false;
    cluster.configure(config -> config.inactiveLimitSeconds(60));
    JobId leader = submitted(1, 1);
    cluster.schedule();
    JobRequest listening = cluster.job(leader).request().toBuilder().otherPort(5000).build();
    cluster.show(state -> state.with(cluster.job(leader).toBuilder().request(listening).build()));
    cluster.pass(100);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(
        List.of(JobState.TIMEOUT, JobState.RUNNING),
        states(HetGroups.of(cluster.state(), cluster.job(leader))));
  }

  /** Returns the second component, which has an hour. The leader has a minute. */
  private JobId afterTheLeadersTimeout() {
    JobId leader = submitted(1, 1);
    JobId second = JobId.of(leader.value() + 1);
    cluster.update(Fixture.ROOT, leader, JobChanges.builder().timeLimitMinutes(1));
    cluster.update(Fixture.ROOT, second, JobChanges.builder().timeLimitMinutes(60));
    cluster.schedule();
    cluster.pass(60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.job(leader).state());
    return second;
  }

  @Test
  void componentsEndWithAScriptThatTimesOut() {
    assertEquals(JobState.TIMEOUT, cluster.job(afterTheLeadersTimeout()).state());
  }

  @Test
  void aComponentOfAnAllocationHasItsOwnTimeLimit() {
    hasScript = false;
    JobId second = afterTheLeadersTimeout();
    cluster.pass(59 * 60 - 1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(second).state());
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.job(second).state());
  }

  @Test
  void aComponentThatOutlivesItsLeaderEndsWithTheClient() {
    hasScript = false;
    JobId second = afterTheLeadersTimeout();
    cluster.apply(
        JobAllocationCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(cluster.job(second).hetJobId())
            .waitStatus(0)
            .build());
    assertEquals(JobState.COMPLETE, cluster.job(second).state());
  }

  /** slurmctld can cancel a leader alone, and Baton may take over afterwards. */
  @Test
  void theClientReleasesComponentsHoweverTheirLeaderHasEnded() {
    hasScript = false;
    JobId second = afterTheLeadersTimeout();
    Job leader = cluster.job(cluster.job(second).hetJobId());
    cluster.show(state -> state.with(leader.toBuilder().state(JobState.CANCELLED).build()));
    cluster.apply(
        JobAllocationCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(leader.id())
            .build());
    assertEquals(JobState.COMPLETE, cluster.job(second).state());
  }

  @Test
  void aComponentOutlivesTheAgeAtWhichItsLeaderWouldBeForgotten() {
    hasScript = false;
    cluster.configure(config -> config.minJobAgeSeconds(10));
    JobId second = afterTheLeadersTimeout();
    JobId leader = cluster.job(second).hetJobId();
    cluster.apply(
        EpilogCompleted.builder()
            .time(cluster.now())
            .jobId(leader)
            .node(cluster.job(leader).completingNodes().get(0))
            .build());
    cluster.pass(600);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(second).state());
    cluster.apply(kill(leader));
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
  }

  @Test
  void aComponentThatOutlivesItsLeaderIsCancelledByTheLeadersId() {
    hasScript = false;
    JobId second = afterTheLeadersTimeout();
    cluster.apply(kill(cluster.job(second).hetJobId()));
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
  }

  private SignalJob kill(JobId id) {
    return SignalJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .jobId(id)
        .signal(9)
        .build();
  }

  private JobId submitted(int... nodes) {
    return assertInstanceOf(Reply.JobAccepted.class, submit(nodes)).jobId();
  }

  private Reply submit(int... nodes) {
    List<JobRequest.Builder> components = new ArrayList<>();
    for (int count : nodes) {
      JobRequest.Builder request =
          Fixture.batch().minNodes(count).maxNodes(count).minCpus(count).dependency(dependency);
      if (noKill) {
        request.killOnNodeFail(false).minCpus(4L * count).cpusPerTask(4);
      }
      if (!components.isEmpty() || !hasScript) {
        request.batch(false).script(null).memoryMiB(memoryMiB);
      }
      components.add(request);
    }
    return cluster.submitTogether(components.toArray(JobRequest.Builder[]::new));
  }

  /** Starts the job under --no-requeue, and leaves its launch unanswered. */
  private Job sentWithoutRequeue(JobId leader) {
    cluster.schedule();
    Job job = cluster.job(leader);
    JobRequest once = job.request().toBuilder().requeue(false).build();
    cluster.show(state -> state.with(job.toBuilder().request(once).build()));
    cluster.sendLaunch(leader);
    cluster.pass(30);
    return job;
  }
}
