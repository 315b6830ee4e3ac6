package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.PriorityConfig;
import baton.controller.model.flag.ShareMode;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running job that asked for one CPU and holds a node of four, on two nodes. */
final class RefusedUpdateTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void weighSize() {
    cluster.configure(
        config ->
            config
                .priorityType("priority/multifactor")
                .priority(PriorityConfig.builder().weightJobSize(1600).build()));
  }

  private Job running(int nodes) {
    JobId id =
        cluster.accepted(Fixture.batch().shareMode(ShareMode.ALONE).minNodes(nodes).minCpus(nodes));
    cluster.schedule();
    return cluster.job(id);
  }

  @Test
  void thePriorityIsComputedAgain() {
    Job job = running(1);
    assertEquals(500, job.priority());
    Reply reply = cluster.update(job.id(), JobChanges.builder().minCpus(4).comment("no"));
    assertEquals(SlurmError.ESLURM_JOB_NOT_PENDING, ArrayOutcomes.error(reply));
    assertEquals(800, cluster.job(job.id()).priority());
    assertEquals(job.request(), cluster.job(job.id()).request());
  }

  @Test
  void aResizeIsUndone() {
    Job job = running(2);
    int effects = cluster.state().effects().size();
    Reply reply = cluster.update(job.id(), JobChanges.builder().requiredNodes("n1").minCpus(4));
    assertEquals(SlurmError.ESLURM_JOB_NOT_PENDING, ArrayOutcomes.error(reply));
    assertEquals(1600, cluster.job(job.id()).priority());
    assertEquals(job.allocation(), cluster.job(job.id()).allocation());
    assertEquals(effects, cluster.state().effects().size());
  }
}
