package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.protocol.message.Identity;
import baton.protocol.message.KillJob;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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

  private KillJob termination(Job ended) {
    return kill(ended, EffectKind.TERMINATE_JOB);
  }

  private KillJob kill(Job ended, EffectKind kind) {
    return (KillJob)
        NodeMessages.kill(cluster.state(), effect, ended, Identity.DEFAULT, Release.NEWEST, kind)
            .body();
  }
}
