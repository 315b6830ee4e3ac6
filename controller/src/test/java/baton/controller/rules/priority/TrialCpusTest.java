package baton.controller.rules.priority;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.model.JobRequest;
import baton.controller.model.PriorityConfig;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job with a range of nodes is ranked by the nodes of its planned start. */
final class TrialCpusTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void weighSizes() {
    cluster.configure(config ->
        config
            .release("24.11")
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightJobSize(10000).build()));
  }

  @Test
  void tasksPerNodeCountOnEachPlannedNode() {
    occupy(3, 30);
    assertEquals(9, cpusWhenHeld(upToThreeNodes().tasksPerNode(3).minCpus(3).minCpusPerNode(3)));
  }

  @Test
  void anExclusiveJobCountsEachPlannedNode() {
    occupy(3, 30);
    assertEquals(12, cpusWhenHeld(upToThreeNodes().shareMode(0)));
  }

  @Test
  void nodesThatBecomeFreeLaterDoNotCount() {
    occupy(2, 30);
    occupy(1, 600);
    assertEquals(8, cpusWhenHeld(upToThreeNodes().shareMode(0)));
  }

  private static JobRequest.Builder upToThreeNodes() {
    return Fixture.batch().minNodes(1).maxNodes(3).timeLimitMinutes(10);
  }

  private void occupy(int nodes, int minutes) {
    cluster.accepted(
        Fixture.batch().minNodes(nodes).minCpus(nodes).shareMode(0).timeLimitMinutes(minutes));
    cluster.schedule();
  }

  private long cpusWhenHeld(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    cluster.update(id, JobChanges.builder().priority(0));
    cluster.schedule();
    return cluster.job(id).trialCpus();
  }
}
