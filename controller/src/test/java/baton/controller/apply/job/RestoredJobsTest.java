package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RebootNodes;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.TemporaryDrain;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster goes on from a backup, and knows nothing of what happened since. */
final class RestoredJobsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final long KILL_INVALID = 0x1;
  private static final int SKIPPED = 1000;

  private final Fixture cluster = Fixture.withNodes(1);

  private void restore() {
    cluster.apply(RestoreCluster.builder().time(cluster.now()).idsSkipped(SKIPPED).build());
  }

  private static RunningStep script(JobId id) {
    return RunningStep.builder().jobId(id).stepId(BATCH_STEP).build();
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private boolean owesAnAbort() {
    return cluster.state().effects().values().stream()
        .anyMatch(effect -> effect.kind() == EffectKind.ABORT_JOB);
  }

  @Test
  void whoWaitedIsHeldUntilItIsReleased() {
    JobId id = cluster.accepted(Fixture.batch());
    restore();
    assertTrue(cluster.schedule().starts().isEmpty());
    assertEquals(JobReason.HELD_BY_ADMIN, cluster.job(id).reason());
    assertEquals(
        "restored from a backup: it may have run since", cluster.job(id).stateDescription());
    JobId next = cluster.accepted(Fixture.batch());
    assertEquals(id.value() + 1 + SKIPPED, next.value());
  }

  @Test
  void aScriptIsNotSentThatMayHaveBeenSentBefore() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertFalse(cluster.state().effects().isEmpty());
    restore();
    assertTrue(cluster.state().effects().isEmpty());
    cluster.pass(3600);
    cluster.register(N1);
    cluster.pass(10);
    cluster.register(N1);
    Job held = cluster.job(id);
    assertEquals(JobState.PENDING, held.state());
    assertEquals(0, held.priority());
    assertEquals(BackedUpRuns.IN_DOUBT, held.stateDescription());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScriptThatWasRunningAndIsGoneHasEnded(boolean justTakenOver) {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.register(N1, script(id));
    cluster.show(state -> state.with(cluster.job(id).toBuilder().unseen(justTakenOver).build()));
    restore();
    cluster.pass(3600);
    cluster.register(N1);
    cluster.pass(10);
    cluster.register(N1);
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobThatWasConfiguringIsNotLaunchedAgain(boolean suspended) {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertTrue(JobLifecycle.isConfiguring(cluster.job(id)));
    if (suspended) {
      cluster.suspend(id);
    }
    restore();
    cluster.register(N1, script(id));
    assertTrue(cluster.state().effects().isEmpty());
    assertEquals(BackedUpRuns.IN_DOUBT, cluster.job(id).stateDescription());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theScriptOfAHeterogeneousJobConfirmsAllComponents(boolean stillRuns) {
    Fixture two = Fixture.withNodes(2);
    JobId leader =
        two.acceptedTogether(
            Fixture.batch().requiredNodes("n1"), Fixture.batch().requiredNodes("n2"));
    JobId component = JobId.of(leader.value() + 1);
    two.schedule();
    two.register(N1, script(leader));
    two.apply(RestoreCluster.builder().time(two.now()).idsSkipped(SKIPPED).build());
    two.register(NodeName.of("n2"));
    if (stillRuns) {
      two.register(N1, script(leader));
    } else {
      two.register(N1);
    }
    assertEquals(JobState.RUNNING, two.job(component).state());
    assertEquals(!stillRuns, two.job(component).restored());
  }

  @Test
  void theAbortOfAnEarlierRunIsNotRepeated() {
    JobId id = cluster.accepted(Fixture.batch().requeue(true));
    cluster.schedule();
    cluster.setNode(N1, NodeState.DOWN.value());
    assertTrue(owesAnAbort());
    restore();
    cluster.register(N1, script(id));
    assertFalse(owesAnAbort());
  }

  @Test
  void aJobThatWasBeingRequeuedIsHeldAndNotTerminatedAgain() {
    JobId id = cluster.accepted(Fixture.batch().requeue(true));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.register(N1, script(id));
    cluster.pass(100);
    cluster.register(N1);
    cluster.pass(20);
    cluster.register(N1);
    assertTrue(JobLifecycle.isCompleting(cluster.job(id)));
    restore();
    assertTrue(cluster.state().effects().isEmpty());
    assertEquals(BackedUpRuns.IN_DOUBT, cluster.job(id).stateDescription());
  }

  @Test
  void stepIdsFromAfterTheBackupAreNotReused() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.register(N1, script(id));
    restore();
    assertEquals(10_000, cluster.job(id).nextStepId());
    cluster.register(N1, script(id), RunningStep.builder().jobId(id).stepId(12_000).build());
    assertEquals(12_001, cluster.job(id).nextStepId());
  }

  @Test
  void theTimeSinceTheBackupIsNotCharged() {
    cluster.show(
        state -> state.with(state.facts().toBuilder().prioritiesAt(cluster.now()).build()));
    cluster.pass(86_400);
    restore();
    assertEquals(cluster.now(), cluster.state().facts().prioritiesAt());
  }

  @ParameterizedTest
  @EnumSource(names = {"POWERING_UP", "POWERING_DOWN"})
  void aNodeThatWasChangingItsPowerCountsAsOff(NodeFlag flag) {
    cluster.show(state -> state.with(node().toBuilder().flags(flag.bit()).build()));
    restore();
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node().flags());
  }

  @Test
  void aLostNodeIsNotBusyOnceItIsSetDown() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.register(N1, script(id));
    restore();
    drain(TemporaryDrain.RESTORE.reason());
    cluster.setNode(N1, NodeState.DOWN.value());
    assertFalse(UnknownWork.isBusy(cluster.state(), N1));
  }

  @Test
  void aCancelledPowerDownLeavesNoDrain() {
    cluster.show(state ->
        state.with(
            node().toBuilder().flags(NodeFlag.POWER_DOWN.bit() | NodeFlag.DRAIN.bit()).build()));
    restore();
    assertEquals(0, node().flags());
  }

  @Test
  void whatRunsAndIsNotKnownIsLeftAloneAndGetsNoCompany() {
    JobId waited = cluster.accepted(Fixture.batch());
    restore();
    cluster.register(N1, script(waited), script(JobId.of(waited.value() + 1)));
    assertFalse(owesAnAbort());
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
    assertEquals(
        "runs job " + waited + ", which has started here since the backup", node().reason());
  }

  @Test
  void theReasonNamesTheRestoreAfterAnEarlierCrashOfSlurmctld() {
    cluster.show(state -> state.with(state.facts().toBuilder().unsavedAt(cluster.now()).build()));
    cluster.pass(100);
    restore();
    cluster.register(N1, script(JobId.of(7)));
    assertEquals("runs job 7, which has started here since the backup", node().reason());
  }

  @Test
  void whoWasHeldMayHaveBeenReleasedSince() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.update(id, JobChanges.builder().priority(0));
    restore();
    cluster.schedule();
    cluster.register(N1, script(id));
    assertFalse(owesAnAbort());
    assertEquals(JobReason.HELD_BY_USER, cluster.job(id).reason());
  }

  @Test
  void whatRanMayRunElsewhereNow() {
    Fixture two = Fixture.withNodes(2);
    JobId id = two.accepted(Fixture.batch());
    two.schedule();
    two.register(N1, script(id));
    two.pass(100);
    two.apply(RestoreCluster.builder().time(two.now()).idsSkipped(SKIPPED).build());
    two.register(NodeName.of("n2"), script(id));
    assertTrue(two.state().effects().isEmpty(), "it is not aborted");
    assertTrue(UnknownWork.isOn(two.state().nodes().require(NodeName.of("n2"))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slurmdbdKeepsWhatItKnowsBetter(boolean launched) {
    cluster.accounted();
    JobId ran = cluster.accepted(Fixture.batch());
    cluster.schedule();
    if (launched) {
      cluster.register(N1, script(ran));
    }
    JobId waited = cluster.accepted(Fixture.batch());
    int told = cluster.state().dbdMessages().size();
    cluster.pass(100);
    restore();
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(waited).build());
    for (int i = 0; i < 2; i++) {
      cluster.pass(100);
      cluster.register(N1);
    }
    assertEquals(JobState.CANCELLED, cluster.job(waited).state());
    assertEquals(launched ? JobState.NODE_FAIL : JobState.PENDING, cluster.job(ran).state());
    assertEquals(told, cluster.state().dbdMessages().size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeLimitIsRecordedOnlyForARunThatANodeHasShown(boolean shown) {
    cluster.accounted();
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(10));
    cluster.schedule();
    cluster.register(N1, script(id));
    restore();
    if (shown) {
      cluster.register(N1, script(id));
    }
    int told = cluster.state().dbdMessages().size();
    cluster.pass(700);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.job(id).state());
    assertEquals(shown, cluster.state().dbdMessages().size() > told);
  }

  @Test
  void aDependencyThatOnlySeemsToHaveFailedKillsNoJob() {
    JobId first = cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId second =
        cluster.accepted(Fixture.batch().dependency("afterok:" + first).bitFlags(KILL_INVALID));
    restore();
    cluster.end(first, 1 << 8);
    cluster.register(N1, script(second));
    assertEquals(JobState.PENDING, cluster.job(second).state());
    assertFalse(owesAnAbort());
  }

  private void drain(String reason) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(NodeFlag.DRAIN.bit())
            .reason(reason)
            .build());
    assertEquals(reason, node().reason());
  }

  @Test
  void aNodeThatWasDrainedBeforeNamesItToo() {
    drain("bad disk");
    restore();
    cluster.register(N1, script(JobId.of(7)), script(JobId.of(8)));
    cluster.register(N1, script(JobId.of(7)));
    assertFalse(owesAnAbort());
    assertTrue(UnknownWork.isOn(node()));
    assertEquals(
        "runs job 7, which has started here since the backup; before that: bad disk",
        node().reason());
  }

  /** Without accounting, 24.11 keeps the reason of a resumed node. */
  @Test
  void aNodeThatWasResumedTooEarlyNamesTheJobThatStillRuns() {
    cluster.configure(config -> config.release("24.11"));
    restore();
    cluster.register(N1, script(JobId.of(7)), script(JobId.of(8)));
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(NodeFlag.RESUME.bit())
            .build());
    cluster.register(N1, script(JobId.of(8)));
    assertEquals("runs job 8, which has started here since the backup", node().reason());
  }

  @Test
  void aRebootWaitsForIt() {
    restore();
    cluster.register(N1, script(JobId.of(7)));
    drain("kernel");
    cluster.apply(
        RebootNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .reason("new kernel")
            .build());
    runTimersAfter(60);
    assertFalse(NodeLifecycle.has(node(), NodeFlag.REBOOT_ISSUED));
    cluster.register(N1);
    runTimersAfter(60);
    assertTrue(NodeLifecycle.has(node(), NodeFlag.REBOOT_ISSUED));
  }

  private void savePower() {
    savePower(cluster);
  }

  private static void savePower(Fixture cluster) {
    cluster.configure(config ->
        config.parameters(
            List.of(
                Parameter.builder().name("SuspendProgram").value("/bin/true").build(),
                Parameter.builder().name("ResumeProgram").value("/bin/true").build(),
                Parameter.builder().name("SuspendExcStates").value("NOT_RESPONDING").build(),
                Parameter.builder().name("SuspendTime").value("120").build())));
    cluster.pass(1);
  }

  @Test
  void aNodeThatPowerSavingHasTurnedOffSinceCanBeWoken() {
    savePower();
    restore();
    cluster.apply(
        NodesSilent.builder()
            .time(cluster.now())
            .nodes(List.of(NodeSilence.builder().node(N1).askedTime(cluster.now()).build()))
            .build());
    runTimersAfter(400);
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node().flags());
    cluster.accepted(Fixture.batch());
    assertEquals(1, cluster.schedule().starts().size());
  }

  /** The component was cancelled after the backup. */
  @Test
  void aComponentWhoseNodeIsOffSinceEndsWithoutItsLeader() {
    Job component = afterN2HasTimedOut(Fixture.batch().requiredNodes("n2"));
    assertEquals(JobState.NODE_FAIL, component.state());
    assertTrue(component.restored(), "slurmdbd must keep its true end");
  }

  @Test
  void aComponentWithNoKillGoesOnWithoutThatNode() {
    JobRequest.Builder request =
        Fixture.batch().requiredNodes("n[2-3]").minNodes(2).minCpus(2).killOnNodeFail(false);
    assertEquals(JobState.RUNNING, afterN2HasTimedOut(request).state());
  }

  /** Restores a heterogeneous job whose script must go on, and returns its second component. */
  private static Job afterN2HasTimedOut(JobRequest.Builder component) {
    Fixture cluster = Fixture.withNodes(3);
    savePower(cluster);
    JobId leader = cluster.acceptedTogether(Fixture.batch().requiredNodes("n1"), component);
    cluster.schedule();
    cluster.register(N1, script(leader));
    cluster.apply(RestoreCluster.builder().time(cluster.now()).idsSkipped(SKIPPED).build());
    NodeSilence silence =
        NodeSilence.builder()
            .node(NodeName.of("n2"))
            .askedTime(cluster.now().plusSeconds(1))
            .build();
    cluster.pass(1);
    cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(List.of(silence)).build());
    cluster.register(N1, script(leader));
    cluster.pass(400);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(leader).state());
    return cluster.job(JobId.of(leader.value() + 1));
  }

  @Test
  void powerSavingWaitsForIt() {
    savePower();
    restore();
    runTimersAfter(130);
    assertFalse(NodeLifecycle.has(node(), NodeFlag.POWERING_DOWN), "it has not registered yet");
    cluster.register(N1, script(JobId.of(7)));
    runTimersAfter(130);
    assertFalse(NodeLifecycle.has(node(), NodeFlag.POWERING_DOWN));
    cluster.register(N1);
    runTimersAfter(130);
    assertTrue(NodeLifecycle.has(node(), NodeFlag.POWERING_DOWN));
  }

  @Test
  void aRebootFromTheBackupIsNotRepeated() {
    cluster.apply(
        RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1)).build());
    assertFalse(cluster.state().effects().isEmpty());
    restore();
    assertTrue(cluster.state().effects().isEmpty());
    cluster.register(N1, told -> told.bootTime(cluster.now().minusSeconds(5)));
    assertTrue(NodeLifecycle.isAvailable(node()));
  }

  private void runTimersAfter(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  @Test
  void aNewReasonHidesItOnlyWhenItHasEnded() {
    JobId id = JobId.of(7);
    restore();
    cluster.register(N1, script(id));
    drain("bad disk");
    assertTrue(node().registrationOwed());
    cluster.register(N1, script(id));
    assertTrue(UnknownWork.isOn(node()));
    drain("bad disk");
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(StepId.EXTERN.value()).build());
    assertEquals("bad disk", node().reason());
  }

  @Test
  void laterStraysAreEndedAsEver() {
    JobId waited = cluster.accepted(Fixture.batch());
    restore();
    cluster.register(N1, script(JobId.of(waited.value() + 1 + SKIPPED)));
    assertTrue(owesAnAbort());
  }
}
