package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node other than the batch host has listed a step that the job's current run did not make. */
final class EarlierStepsTest {
  private static final NodeName N2 = NodeName.of("n2");

  private final Fixture cluster = Fixture.withNodes(2);
  private final List<NodeName> asked = new ArrayList<>();
  private Job job;

  @BeforeEach
  void start() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    job = cluster.job(id);
  }

  private EarlierSteps listedAt(Instant time) {
    RunningStep old = RunningStep.builder().jobId(job.id()).stepId(0).build();
    cluster.register(N2, said -> said.madeAt(time).runningSteps(List.of(old)));
    return new EarlierSteps(cluster.state(), job, asked::add);
  }

  @Test
  void thatNodeIsAskedUntilTheStepIsGone() {
    EarlierSteps steps = listedAt(job.submitTime());
    assertFalse(steps.areGone(cluster.state(), 0));
    assertEquals(List.of(N2), asked);
    cluster.register(N2);
    assertTrue(steps.areGone(cluster.state(), 1));
  }

  /** Every node of a wide job may have registered while the earlier run was healthy. */
  @Test
  void aRegistrationFromBeforeTheRequeueDelaysNothing() {
    assertTrue(listedAt(job.submitTime().minusSeconds(1)).areGone(cluster.state(), 0));
    assertEquals(List.of(), asked);
  }
}
