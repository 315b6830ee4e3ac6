package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RequeueJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** slurmd answers that it rejects the controller's credential. */
final class RejectingNodesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");

  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void configure() {
    cluster.configure(config -> config.slurmdTimeoutSeconds(300));
  }

  private JobId started() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).requeue(false));
    cluster.schedule();
    return id;
  }

  private void pass(int seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void ask(NodeName node, boolean rejected, int seconds) {
    for (int i = 0; i < seconds / 30; i++) {
      pass(30);
      NodeSilence silence =
          NodeSilence.builder().node(node).askedTime(cluster.now()).rejected(rejected).build();
      cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(List.of(silence)).build());
    }
  }

  private void abandon(JobId id) {
    cluster.sendLaunch(id);
    cluster.loseLaunch(id);
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  @Test
  void aScriptInDoubtMayRunAndIsKept() {
    JobId id = started();
    cluster.sendLaunch(id);
    ask(N1, true, 600);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aScriptInDoubtDoesNotStartElsewhereAfterARequeue() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    ask(N1, true, 600);
    assertEquals(List.of(N1), cluster.job(id).completingNodes());
  }

  @Test
  void anAbandonedRunLeavesTheNodeWithAFenceAndSparesItsOtherJobs() {
    JobId other = started();
    cluster.sendLaunch(other);
    JobId id = started();
    abandon(id);
    ask(N1, true, 270);
    assertEquals(List.of(N1, N2), cluster.job(id).completingNodes());
    ask(N1, true, 30);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(List.of(N2), cluster.job(id).completingNodes());
    assertTrue(cluster.state().isFenced(N1));
    ask(N1, true, 600);
    assertFalse(NodeLifecycle.isDown(node()));
    assertEquals(JobState.RUNNING, cluster.job(other).state());
  }

  @Test
  void aLaunchThatWasInDoubtIsAwaitedUntilItsBatchHostHasTakenTheFence() {
    JobId id = started();
    cluster.sendLaunch(id);
    cluster.doubtLaunch(id);
    cluster.loseLaunch(id);
    ask(N1, true, 600);
    assertEquals(List.of(N1, N2), cluster.job(id).completingNodes());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    ask(N2, true, 30);
    assertFalse(JobLifecycle.isCompleting(cluster.job(id)));
    assertTrue(cluster.state().isFenced(N2));
  }

  @Test
  void anAbandonedScriptThatShowsUpIsAwaited() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    abandon(id);
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build());
    ask(N1, true, 600);
    assertEquals(List.of(N1), cluster.job(id).completingNodes());
  }

  @Test
  void anAbandonedScriptThatShowsUpAndEndsHeedsNoRequeue() {
    JobId id = cluster.accepted(Fixture.batch().requeue(false));
    cluster.schedule();
    abandon(id);
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build());
    cluster.end(id, 0);
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
  }

  @Test
  void aScriptThatSlurmctldMayHaveSentIsAwaited() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    Job imported =
        cluster.job(id).toBuilder().restartCount(1).launchAnswerTime(cluster.now()).build();
    cluster.show(state -> state.with(imported));
    cluster.loseLaunch(id);
    ask(N1, true, 600);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(List.of(N1), cluster.job(id).completingNodes());
  }

  @Test
  void theNextRunIsNotAbandoned() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    abandon(id);
    ask(N1, true, 480);
    cluster.schedule();
    assertEquals(N2, cluster.job(id).batchHost());
    assertNull(cluster.job(id).abandonTime());
  }

  /** The controller's clock is corrected, or it cannot look up the node's address. */
  @Test
  void timeWithoutAQuestionSetsNoNodeDown() {
    ask(N1, true, 600);
    pass(3600);
    ask(N1, false, 150);
    assertFalse(NodeLifecycle.isDown(node()));
    pass(30);
    assertTrue(NodeLifecycle.isDown(node()));
  }

  @ParameterizedTest
  @CsvSource({"n1, n2, PENDING", "n2, n1, PENDING", "n1, n1, RUNNING"})
  void aDeferredScriptIsRequeuedOnlyIfTheNodeHasNotTakenItsOrder(
      String rejecting, String taker, JobState expected) {
    int flags = PrologFlag.ALLOC.bit() | PrologFlag.DEFER_BATCH.bit();
    cluster.configure(config -> config.hasProlog(true).prologFlags(flags));
    JobId id = started();
    cluster.takePrologOrder(id, NodeName.of(taker));
    ask(NodeName.of(rejecting), true, 270);
    assertTrue(JobLifecycle.isRunning(cluster.job(id)));
    ask(NodeName.of(rejecting), true, 90);
    assertEquals(expected, cluster.job(id).state());
    ask(NodeName.of(rejecting), true, 300);
    assertFalse(cluster.job(id).completingNodes().contains(NodeName.of(rejecting)));
  }

  @Test
  void aRejectionDoesNotHideABootThatWasOrdered() {
    Node rebooting = node().toBuilder().flags(NodeFlag.REBOOT_ISSUED.bit()).build();
    cluster.show(state -> state.with(rebooting));
    ask(N1, true, 30);
    assertEquals(rebooting.lastResponse(), node().lastResponse());
  }
}
