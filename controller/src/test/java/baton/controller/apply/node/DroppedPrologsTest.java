package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.PrologCompleted;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.PrologFlag;
import baton.controller.rules.job.DeferredLaunch;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** slurmd restarts while a script waits for the prologs of two nodes (PrologFlags=DeferBatch). */
final class DroppedPrologsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final int DEFERRED = PrologFlag.ALLOC.bit() | PrologFlag.DEFER_BATCH.bit();

  private Fixture cluster = Fixture.withNodes(2);

  private JobId started(int prologFlags) {
    cluster.configure(config -> config.hasProlog(true).prologFlags(prologFlags));
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).requeue(false));
    cluster.schedule();
    return id;
  }

  private void register(NodeName node, Instant slurmdStart) {
    cluster.register(node, said -> said.slurmdStartTime(slurmdStart).madeAt(cluster.now()));
  }

  private void suspend(JobId id, boolean suspend) {
    cluster.setSuspended(id, suspend);
    assertEquals(suspend ? JobState.SUSPENDED : JobState.RUNNING, cluster.job(id).state());
  }

  private void restart(NodeName node) {
    cluster.pass(10);
    register(node, cluster.now());
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void theJobIsQueuedAgainBecauseNoReportWillCome(String node) {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    restart(NodeName.of(node));
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(1, cluster.job(id).restartCount());
  }

  /** As in slurmctld, although the script was never sent. */
  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void aNodeThatGoesDownEndsAJobThatMayNotBeRequeued(String node) {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.setNode(NodeName.of(node), NodeState.DOWN.value());
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
  }

  @Test
  void aNodeThatHasReportedMayRestart() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    restart(N1);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void soMayOneThatIsStillOwedTheOrder() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1);
    restart(N2);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  /** slurmd serves the orders in its socket before it dates its start. */
  @Test
  void aNewSlurmdMayTakeTheOrderBeforeItRegisters() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1);
    cluster.pass(8);
    cluster.takePrologOrder(id, N2);
    cluster.pass(1);
    register(N2, cluster.now());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  /** The slurmd that starts now may or may not be the one that takes the order. */
  private Instant orderAroundRestart(JobId id) {
    cluster.takePrologOrder(id, N1, N2);
    return cluster.now();
  }

  @ParameterizedTest
  @CsvSource({"n1, 300, 2070", "n2, 300, 2070", "n1, 30, 270", "n1, 0, 2070"})
  void aRestartAroundTheOrderCountsOnlyWhenSlurmctldWouldGiveUp(
      String node, int slurmdTimeout, int seconds) {
    cluster.configure(config -> config.slurmdTimeoutSeconds(slurmdTimeout));
    JobId id = started(DEFERRED);
    assertWaits(id, NodeName.of(node), seconds);
  }

  @Test
  void slurmctldGivesUpLaterIfItHasManyNodesToAsk() {
    cluster = Fixture.withNodes(30);
    Parameter width = Parameter.builder().name("TreeWidth").value("1").build();
    cluster.configure(config -> config.parameters(List.of(width)));
    assertWaits(started(DEFERRED), N1, 3170);
  }

  private void assertWaits(JobId id, NodeName node, int seconds) {
    Instant restarted = orderAroundRestart(id);
    cluster.pass(seconds);
    register(node, restarted);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    cluster.pass(1);
    register(node, restarted);
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @Test
  void aPrologMayTakeAnyTimeWithoutARestart() {
    Instant before = cluster.now();
    cluster.pass(10);
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.pass(3000);
    register(N1, before);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void anExternalStepOnTheBatchHostKeepsAnOverdueJob() {
    JobId id = started(DEFERRED | PrologFlag.CONTAIN.bit());
    Instant restarted = orderAroundRestart(id);
    cluster.pass(3000);
    register(N2, restarted);
    RunningStep extern = RunningStep.builder().jobId(id).stepId(StepId.EXTERN.value()).build();
    cluster.register(
        N1,
        said ->
            said.slurmdStartTime(restarted).madeAt(cluster.now()).runningSteps(List.of(extern)));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    register(N1, restarted);
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @Test
  void anOrderThatIsRepeatedForOneNodeHidesNoRestartOfAnother() {
    register(N1, cluster.now());
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    restart(N1);
    cluster.takePrologOrder(id, N1);
    register(N2, cluster.now());
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @Test
  void anOrderThatIsTakenDuringASuspensionCountsToo() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1);
    suspend(id, true);
    cluster.pass(10);
    Instant restarted = cluster.now();
    cluster.takePrologOrder(id, N2);
    suspend(id, false);
    register(N2, restarted);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aSuspendedJobIsQueuedAgainOnlyAfterItsResumption() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    suspend(id, true);
    restart(N2);
    Instant restarted = cluster.now();
    suspend(id, false);
    register(N2, restarted);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    awaitNextRun(id);
    assertEquals(1, cluster.schedule().starts().size());
  }

  @Test
  void aLateOrderHidesNoRestartDuringASuspension() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1);
    suspend(id, true);
    restart(N1);
    Instant restarted = cluster.now();
    cluster.pass(10);
    cluster.takePrologOrder(id, N2);
    suspend(id, false);
    register(N1, restarted);
    assertEquals(JobState.PENDING, cluster.job(id).state());

    awaitNextRun(id);
    cluster.schedule();
    cluster.takePrologOrder(id);
    register(N1, restarted);
    assertEquals(JobState.RUNNING, cluster.job(id).state(), "its next run is not affected");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartNoLongerCountsOnceItsNodeHasReportedOrLeftTheJob(boolean reports) {
    Instant before = cluster.now();
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    suspend(id, true);
    restart(N2);
    suspend(id, false);
    if (reports) {
      // after SIGTERM, the old slurmd still waits for its prolog
      cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N2).build());
    } else {
      cluster.update(id, JobChanges.builder().requiredNodes("n1"));
    }
    assertEquals(List.of(N1), cluster.job(id).prologNodes());
    register(N1, before);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aRestartBeforeTheOrderDoesNotCountBecauseOfAnotherNodesRestart() {
    JobId id = started(DEFERRED);
    restart(N1);
    Instant beforeOrder = cluster.now();
    cluster.takePrologOrder(id, N1, N2);
    suspend(id, true);
    restart(N2);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N2).build());
    suspend(id, false);
    register(N1, beforeOrder);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aResumptionAsksOnlyTheNodesThatHaveNotReported() {
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    suspend(id, true);
    restart(N1);
    restart(N2);
    assertFalse(isAsked(N2));
    suspend(id, false);
    assertFalse(isAsked(N1));
    assertTrue(isAsked(N2));
  }

  private boolean isAsked(NodeName node) {
    return cluster.state().nodes().get(node).orElseThrow().registrationOwed();
  }

  @Test
  void aClockThatIsSteppedBackDropsNoProlog() {
    Instant ahead = cluster.now().plusSeconds(60);
    cluster.register(N1, said -> said.slurmdStartTime(ahead).madeAt(ahead));
    JobId id = started(DEFERRED);
    cluster.takePrologOrder(id, N1, N2);
    cluster.pass(100);
    register(N1, ahead);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aScriptThatIsSentIsLeftAlone() {
    JobId id = started(PrologFlag.ALLOC.bit());
    cluster.takePrologOrder(id, N1, N2);
    cluster.sendLaunch(id);
    restart(N2);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void noScriptWaitsForTheReportsThatNoHoldTurnsOff() {
    JobId id = started(DEFERRED | PrologFlag.NO_HOLD.bit());
    assertFalse(DeferredLaunch.waits(cluster.state().config(), cluster.job(id)));
  }

  /** Both nodes clean up, and the delay after a requeue passes. */
  private void awaitNextRun(JobId id) {
    for (NodeName node : List.of(N1, N2)) {
      cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    }
    cluster.pass(200);
  }
}
