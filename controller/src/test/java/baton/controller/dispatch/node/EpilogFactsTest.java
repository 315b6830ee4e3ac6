package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.Sluid;
import baton.controller.rules.node.EndedRun;
import baton.protocol.message.Identity;
import baton.protocol.message.KillJob;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node takes the environment of its epilog from the message that ends the job. */
class EpilogFactsTest {
  private static final JobId LEADER = JobId.of(7);

  private final Fixture cluster = Fixture.withNodes(1);
  private Job job;
  private Effect effect;

  @BeforeEach
  void start() {
    JobId id = cluster.accepted(Fixture.batch().workDir("/home/alice"));
    cluster.schedule();
    job = cluster.job(id).toBuilder().hetJobId(LEADER).build();
    effect =
        Effect.builder().jobId(id).nodes(List.of(job.batchHost())).madeAt(cluster.now()).build();
  }

  @Test
  void anAbortedJobIsItsOwners() {
    KillJob told = (KillJob) NodeMessages.abort(cluster.state(), effect, job).body();
    assertEquals(job.request().userId(), told.userId());
    assertEquals(job.request().groupId(), told.groupId());
    assertEquals("/home/alice", told.workDirectory());
    assertEquals(LEADER, told.hetJobId());
  }

  @Test
  void aComponentNamesItsHeterogeneousJob() {
    assertEquals(LEADER, termination(job).hetJobId());
  }

  @Test
  void aRequeuedJobNamesTheNodeFailureThatEndedItsRun() {
    Job.Builder requeued = cluster.job(job.id()).toBuilder().state(JobState.PENDING).stateFlags(0);
    assertEquals(JobState.PENDING.value(), termination(requeued.build()).jobState());
    requeued.failedNode(NodeName.of("lost-earlier"));
    assertEquals(JobState.PENDING.value(), termination(requeued.build()).jobState());
    requeued.failedNode(job.batchHost());
    assertEquals(JobState.NODE_FAIL.value(), termination(requeued.build()).jobState());
    requeued.missedTime(cluster.now());
    assertEquals(JobState.PENDING.value(), termination(requeued.build()).jobState(), "only lost");
  }

  @Test
  void aTimeoutNamesItsCauseOnce() {
    effect = effect.toBuilder().text("the reservation has ended").build();
    assertEquals("the reservation has ended", kill(job, EffectKind.KILL_TIME_LIMIT).details());
    assertNull(termination(job).details());
  }

  @ParameterizedTest
  @EnumSource(names = {"TERMINATE_JOB", "KILL_TIME_LIMIT", "KILL_PREEMPTED"})
  void aKillNamesTheRunThatEnds(EffectKind kind) {
    assertNotEquals(0, job.sluid().value());
    assertEquals(job.sluid().value(), kill(job, kind).stepId().sluid());
    assertEquals(job.sluid().value(), kill(job, kind).credential().body().stepId().sluid());
  }

  @Test
  void aKillNamesNoRunIfTheNodeMayHaveALaterOne() {
    assertEquals(0, termination(job.toBuilder().restored(true).build()).stepId().sluid());
    assertEquals(0, termination(job.toBuilder().restartInDoubt(true).build()).stepId().sluid());
    ClusterFacts restored =
        cluster.state().facts().toBuilder().restoredAt(job.startTime().plusSeconds(1)).build();
    assertEquals(Sluid.NONE, EndedRun.of(restored, job));
  }

  @Test
  void aCrontabsRunFromBeforeACrashIsNotNamed() {
    ClusterFacts crashed =
        cluster.state().facts().toBuilder().unsavedAt(job.startTime().plusSeconds(1)).build();
    JobRequest line = job.request().toBuilder().bitFlags(RequestFlag.CRON_JOB.bit()).build();
    assertEquals(job.sluid(), EndedRun.of(crashed, job));
    assertEquals(Sluid.NONE, EndedRun.of(crashed, job.toBuilder().request(line).build()));
  }

  @Test
  void aFenceNamesItsRunAfterTheRequeue() {
    cluster.sendLaunch(job.id());
    cluster.pass(10);
    cluster.setNode(job.batchHost(), NodeState.DOWN.value());
    assertNotEquals(job.sluid(), cluster.job(job.id()).sluid());
    assertEquals(job.sluid().value(), abortedRun(job.id()));
  }

  @ParameterizedTest
  @CsvSource({"V25_05, false", "V25_11, true"})
  void anAbortNamesTheRunThatTheNodeHasListed(Release release, boolean isNamed) {
    JobId forgotten = JobId.of(99);
    long sluid = Sluid.of(0xfff, forgotten, cluster.now()).value();
    RunningStep step = RunningStep.builder().jobId(forgotten).sluid(sluid).build();
    cluster.register(
        job.batchHost(),
        said -> said.protocolVersion(release.protocolVersion()).runningSteps(List.of(step)));
    assertEquals(isNamed ? sluid : 0, abortedRun(forgotten));
  }

  private long abortedRun(JobId id) {
    Effect fence =
        cluster.state().effectsOf(id).stream()
            .filter(owed -> owed.kind() == EffectKind.ABORT_JOB)
            .findFirst()
            .orElseThrow();
    Job now = cluster.state().jobs().get(id).orElse(null);
    return ((KillJob) NodeMessages.abort(cluster.state(), fence, now).body()).stepId().sluid();
  }

  private KillJob termination(Job ended) {
    return kill(ended, EffectKind.TERMINATE_JOB);
  }

  private KillJob kill(Job ended, EffectKind kind) {
    return (KillJob)
        NodeMessages.kill(cluster.state(), effect, ended, Identity.DEFAULT, Release.NEWEST, kind)
            .body();
  }
}
