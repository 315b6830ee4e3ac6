package baton.controller.web.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SuspendJob;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;

final class JobEventsTest {
  @Test
  void anEndedJobsRunTimeLeavesOutSuspensions() {
    Fixture cluster = Fixture.withNodes(1);
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.pass(5);
    SuspendJob.Builder command = SuspendJob.builder().caller(Fixture.ROOT).jobId(id);
    cluster.apply(command.time(cluster.now()).build());
    cluster.pass(60);
    cluster.apply(command.time(cluster.now()).resume(true).build());
    cluster.pass(2);
    cluster.end(id, 0);

    assertEquals(7, JobEvents.of(cluster.job(id)).elapsedSeconds());
  }
}
