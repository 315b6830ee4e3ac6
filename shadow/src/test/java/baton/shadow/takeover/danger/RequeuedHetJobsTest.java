package baton.shadow.takeover.danger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.model.Job;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RequeuedHetJobsTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private JobId leader;
  private JobId plain;

  @BeforeEach
  void startJobs() {
    cluster.configure(config ->
        config
            .release("25.11")
            .preemptMode(PreemptMode.REQUEUE.bit())
            .parameters(Fixture.parameters("PreemptType=preempt/qos")));
    leader = cluster.acceptedTogether(Fixture.batch(), Fixture.batch());
    plain = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(leader);
    cluster.sendLaunch(plain);
  }

  @Test
  void aRequeueIsADangerUntilAllNodesHaveCleanedUp() {
    List<Job> running = List.copyOf(cluster.state().jobs().values());
    assertEquals(List.of(), endangered(Release.V25_11));
    for (JobId job : List.of(leader, plain)) {
      cluster.apply(
          RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(job).build());
    }
    assertEquals(List.of("1", "2"), endangered(Release.V25_11));
    assertEquals(List.of(), endangered(Release.V25_05));
    cleanUp(running.get(0));
    assertEquals(List.of("2"), endangered(Release.V26_05));
    cleanUp(running.get(1));
    assertEquals(List.of(), endangered(Release.V25_11));
  }

  @Test
  void aGraceTimeIsADangerBecauseTheHandbackWouldRequeue() {
    for (JobId id : List.of(leader, plain)) {
      Job victim = cluster.job(id).toBuilder().preemptTime(cluster.now()).build();
      cluster.show(state -> state.with(victim));
    }
    assertEquals(List.of("1"), endangered(Release.V25_11));
  }

  private void cleanUp(Job run) {
    cluster.apply(
        EpilogCompleted.builder()
            .time(cluster.now())
            .jobId(run.id())
            .node(run.allocation().getFirst().nodes().getFirst().node())
            .build());
  }

  private List<String> endangered(Release slurmctld) {
    return RequeuedHetJobs.of(cluster.state(), slurmctld).map(Danger::jobs).orElse(List.of());
  }
}
