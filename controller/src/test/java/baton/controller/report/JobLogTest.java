package baton.controller.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.Configure;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The story of a job, as the log tells it. */
final class JobLogTest {
  private final Fixture cluster = Fixture.withNodes(2);
  private ClusterState before = cluster.state();

  /** What has happened to a job since the last question. */
  private List<String> story(JobId id) {
    Job from = before.jobs().get(id).orElse(null);
    before = cluster.state();
    return JobLogLines.lines(from, cluster.job(id));
  }

  @Test
  void aJobIsSubmittedStartedAndEnded() {
    JobId id = cluster.accepted(Fixture.batch().userName("alice"));
    String job = "JobId=" + id;
    assertEquals(List.of(job + " submitted by alice (uid 2001) to partition main"), story(id));
    cluster.schedule();
    assertEquals(List.of(job + " started on n1 in partition main"), story(id));
    cluster.end(id, 3 << 8);
    assertEquals(List.of(job + " ended: FAILED, exit code 3"), story(id));
  }

  @Test
  void itSaysWhyAJobIsQueuedAgain() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(2, story(id).size(), "submitted and started at once");
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    assertEquals(List.of("JobId=" + id + " requeued, node n1 failed"), story(id));
  }

  @Test
  void itSaysWhereAScriptWasLost() {
    cluster.configure(config -> config.returnToService(2));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .effectId(cluster.state().effects().values().iterator().next().id())
            .jobId(id)
            .node(NodeName.of("n1"))
            .build());
    assertEquals(2, story(id).size(), "submitted and started at once");
    cluster.pass(600);
    cluster.register(NodeName.of("n1"), told -> told.bootTime(cluster.now().minusSeconds(30)));
    assertEquals(List.of("JobId=" + id + " requeued, its script was lost on n1"), story(id));
  }

  @Test
  void itSaysWhoCancelledAJob() {
    JobId id = cluster.accepted(Fixture.batch().userName("alice"));
    var _ = story(id);
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());
    assertEquals(List.of("JobId=" + id + " ended: CANCELLED, by alice (uid 2001)"), story(id));
  }

  /** The state does not say who wanted it. */
  @Test
  void whoChangesSomethingIsNamed() {
    RequeueJob requeue =
        RequeueJob.builder().caller(Fixture.ROOT).jobId(JobId.of(7)).time(cluster.now()).build();
    assertEquals(Optional.of("JobId=7 queued again by uid 0"), RequestLog.line(requeue));
  }

  @Test
  void onlyTheLeaderTellsAndABurstIsCounted() {
    HandTime time = new HandTime();
    LocalLog log = new LocalLog(time);
    List<Runnable> lines = new ArrayList<>();
    AtomicBoolean leads = new AtomicBoolean();
    JobLog jobs = new JobLog(leads::get, lines::add, time);
    log.apply(
        Configure.builder().time(time.now()).config(cluster.state().config()).start(true).build());
    log.follow(jobs);
    submit(log, 1);
    assertEquals(0, lines.size());
    leads.set(true);
    submit(log, 5_100);
    assertEquals(5_000, lines.size());
    time.pass(Duration.ofMinutes(1));
    submit(log, 1);
    assertEquals(5_002, lines.size(), "how many were left out, and the new one");
  }

  private static void submit(LocalLog log, int jobs) {
    for (int i = 0; i < jobs; i++) {
      log.apply(
          SubmitJob.builder()
              .time(Instant.ofEpochSecond(1_700_000_000))
              .caller(Fixture.ALICE)
              .request(Fixture.batch().build())
              .build());
    }
  }
}
