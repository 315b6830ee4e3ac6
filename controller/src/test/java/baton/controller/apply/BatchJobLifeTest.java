package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.LaunchesSending;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LaunchState;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A batch job from its submission to its end, on each of its ways. */
class BatchJobLifeTest {
  private static final NodeName N1 = NodeName.of("n1");
  private final Fixture cluster = Fixture.withNodes(2);

  @Test
  void startsAtOnceAndOwesOneLaunch() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    Job job = cluster.job(id);
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(LaunchState.OWED, job.launchState());
    assertEquals(N1, job.batchHost());
    assertEquals(List.of(EffectKind.LAUNCH_BATCH), owedKinds());
  }

  @Test
  void flagsThatAreTheControllersAreNotTakenFromAClient() {
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .bitFlags(RequestFlag.STEPS_MADE_ON_NODE.bit() | RequestFlag.SPREAD.bit()));
    long flags = cluster.job(id).request().bitFlags();
    assertEquals(
        RequestFlag.SPREAD.bit(), flags & (RequestFlag.CONTROLLERS | RequestFlag.SPREAD.bit()));
  }

  @Test
  void endsWithItsScriptsStatusOnceItsNodeHasCleanedUp() {
    JobId id = running();
    complete(id, 3 << 8);
    Job ending = cluster.job(id);
    assertEquals(JobState.FAILED, ending.state());
    assertEquals(3 << 8, ending.exitCode());
    assertEquals(JobReason.NON_ZERO_EXIT_CODE, ending.reason());
    assertEquals(JobFlag.COMPLETING.bit(), ending.stateFlags() & JobFlag.COMPLETING.bit());
    assertEquals(1, cluster.state().holdingsOn(N1).size(), "held until the node has cleaned up");
    epilog(id);
    assertEquals(0, cluster.job(id).stateFlags() & JobFlag.COMPLETING.bit());
    assertTrue(cluster.state().holdingsOn(N1).isEmpty());
    assertTrue(cluster.state().effects().isEmpty());
  }

  @Test
  void aCancelledJobLearnsItsStatusLater() {
    JobId id = running();
    cancel(id);
    assertEquals(JobState.CANCELLED, cluster.job(id).state());
    Reply late = complete(id, 15);
    assertEquals(new Reply.Accepted(SlurmError.ESLURM_ALREADY_DONE), late);
    assertEquals(15, cluster.job(id).exitCode());
  }

  @Test
  void aSecondCancelIsRefusedAndChangesNothing() {
    JobId id = running();
    cancel(id);
    Outcome again = cancel(id);
    assertEquals(Reply.rejected(SlurmError.ESLURM_ALREADY_DONE), again.reply());
    assertSame(cluster.job(id), again.next().jobs().require(id));
    assertEquals(Delta.NONE, again.delta());
  }

  @Test
  void timesOutThroughTheNodes() {
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(1));
    cluster.schedule();
    cluster.pass(60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.job(id).state());
    assertEquals(List.of(EffectKind.KILL_TIME_LIMIT), owedKinds());
  }

  @Test
  void aLaunchThatNoControllerCouldBeToldOfIsRepeated() {
    JobId id = sending();
    launchFailed(id);
    Job again = cluster.job(id);
    assertEquals(JobState.PENDING, again.state());
    assertEquals(0, again.stateFlags() & JobFlag.REQUEUE_HOLD.bit());
    epilog(id);
    cluster.pass(31);
    assertEquals(1, cluster.schedule().starts().size());
  }

  @Test
  void aLaunchThatFailedAfterItsAnswerIsHeld() {
    JobId id = running();
    launchFailed(id);
    epilog(id);
    assertEquals(JobReason.HELD_BY_USER, cluster.job(id).reason());
    assertEquals("launch failed requeued held", cluster.job(id).stateDescription());
    cluster.pass(200);
    assertTrue(cluster.schedule().starts().isEmpty());
  }

  /** Its slurmd gives the launch up, and asks for another, when the job was cancelled long ago. */
  @Test
  void whoWasCancelledStaysSoWhenItsLaunchFails() {
    JobId id = sending();
    cancel(id);
    launchFailed(id);
    assertEquals(JobState.CANCELLED, cluster.job(id).state());
    epilog(id);
    launchFailed(id);
    assertEquals(JobState.CANCELLED, cluster.job(id).state());
    cluster.pass(200);
    assertTrue(cluster.schedule().starts().isEmpty());
  }

  /** As slurmd asks for. */
  private void launchFailed(JobId id) {
    cluster.apply(
        RequeueJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .flags(JobFlag.REQUEUE_HOLD.bit() | JobFlag.LAUNCH_FAILED.bit())
            .build());
  }

  @Test
  void startTimeNowDoesNotStartAJobInTheSecondOfItsRequeue() {
    JobId id = running();
    cluster.pass(10);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    epilog(id);
    cluster.update(id, JobChanges.builder().beginTime(cluster.now()));
    assertEquals(0, cluster.schedule().starts().size());
    cluster.pass(2);
    assertEquals(1, cluster.schedule().starts().size());
  }

  @Test
  void whatRunsOnANodeTakenDownIsEndedBeforeTheJobRunsAgain() {
    JobId id = running();
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(List.of(EffectKind.ABORT_JOB), owedKinds());
    Effect fence = cluster.state().effects().values().iterator().next();
    assertEquals(List.of(N1), fence.nodes());
    cluster.pass(1);
    cluster.apply(
        EffectAnswered.builder()
            .time(cluster.now())
            .effectId(fence.id())
            .nodes(List.of(N1))
            .build());
    assertTrue(cluster.state().effects().isEmpty());
    assertEquals(NodeState.DOWN, cluster.state().nodes().require(N1).baseState());
  }

  @Test
  void aRefusalDoesNotBlameCpusIfOneNodeHasEnough() {
    Fixture mixed = Fixture.withNodes(2);
    List<NodeDefinition> nodes = new ArrayList<>(mixed.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().cpus(2).coresPerSocket(2).build());
    Partition limited =
        mixed.state().config().partitions().get(0).toBuilder().maxCpusPerNode(3).build();
    mixed.configure(config -> config.nodes(nodes).partitions(List.of(limited)));
    Reply refused = mixed.submit(Fixture.batch().minCpusPerNode(3).shareMode(0).build());
    assertNull(assertInstanceOf(Reply.JobFailed.class, refused).text());
  }

  @Test
  void aRefusalNamesWhatTheLastOfTheHeaviestNodesLacks() {
    assertEquals("CPU count per node can not be satisfied", refusalIfTheSmallNodeWeighs(5));
    assertEquals("Memory specification can not be satisfied", refusalIfTheSmallNodeWeighs(1));
  }

  private static String refusalIfTheSmallNodeWeighs(long weight) {
    Fixture mixed = Fixture.withNodes(2);
    List<NodeDefinition> nodes = mixed.state().config().nodes();
    NodeDefinition small =
        nodes.get(0).toBuilder().cpus(2).coresPerSocket(2).weight(weight).build();
    NodeDefinition large = nodes.get(1).toBuilder().weight(1).build();
    mixed.configure(config -> config.nodes(List.of(small, large)));
    Reply refused = mixed.submit(Fixture.batch().minCpusPerNode(4).memoryMiB(5000).build());
    return assertInstanceOf(Reply.JobFailed.class, refused).text();
  }

  @Test
  void aJobThatNoNodeCanHoldIsRefused() {
    JobId waits = cluster.accepted(Fixture.batch().minCpus(100));
    assertEquals(JobReason.PARTITION_CONFIG, cluster.job(waits).reason());
    Reply refused = cluster.submit(Fixture.batch().memoryMiB(5000).build());
    assertEquals(
        new Reply.JobFailed(
            JobId.of(waits.value() + 1),
            SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
            "Memory specification can not be satisfied"),
        refused);
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(JobId.of(waits.value() + 1)).reason());
  }

  @Test
  void aHeldJobWaitsForItsRelease() {
    JobId id = cluster.accepted(Fixture.batch().priorityAsked(0));
    assertTrue(cluster.schedule().starts().isEmpty());
    assertEquals(JobReason.HELD_BY_USER, cluster.job(id).reason());
    assertNull(cluster.job(id).eligibleTime());
  }

  private JobId running() {
    JobId id = sending();
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .effectId(launch().id())
            .jobId(id)
            .node(N1)
            .build());
    return id;
  }

  private JobId sending() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    markSending();
    return id;
  }

  private void markSending() {
    cluster.apply(
        LaunchesSending.builder().time(cluster.now()).effects(List.of(launch().id())).build());
  }

  private Effect launch() {
    return assertInstanceOf(Effect.class, cluster.state().effects().values().iterator().next());
  }

  private Reply complete(JobId id, long waitStatus) {
    return cluster
        .apply(
            BatchScriptCompleted.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .jobId(id)
                .node(N1)
                .userId(Uid.of(2001))
                .waitStatus(waitStatus)
                .build())
        .reply();
  }

  private void epilog(JobId id) {
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
  }

  /** It was in the job's prolog when its node was given up, and says so late. */
  @Test
  void aNodeDoesNotCancelWhatIsQueuedAgain() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    assertEquals(LATER, killedByNode(id));
    epilog(id);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    cluster.pass(122);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(LATER, killedByNode(id));
    cluster.pass(122);
    assertEquals(Reply.ACCEPTED, killedByNode(id));
    assertEquals(JobState.CANCELLED, cluster.job(id).state());
  }

  private static final Reply LATER = Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);

  private Reply killedByNode(JobId id) {
    return cluster
        .apply(
            SignalJob.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .jobId(id)
                .ofNode(true)
                .build())
        .reply();
  }

  private Outcome cancel(JobId id) {
    return cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
  }

  private List<EffectKind> owedKinds() {
    return cluster.state().effects().values().stream().map(Effect::kind).toList();
  }
}
