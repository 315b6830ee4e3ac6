package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.ApplyPlan;
import baton.controller.command.EffectAnswered;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that was given up with a job, and is in service again. */
class FenceTest {
  private static final NodeName N1 = NodeName.of("n1");
  private final Fixture cluster = Fixture.withNodes(1);

  private JobId sending() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    return id;
  }

  private void setNode(long state) {
    cluster.setNode(N1, state);
  }

  private Effect fence() {
    List<Effect> owed =
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.ABORT_JOB)
            .toList();
    assertEquals(1, owed.size());
    return owed.get(0);
  }

  private void answerFence() {
    cluster.apply(
        EffectAnswered.builder()
            .time(cluster.now())
            .effectId(fence().id())
            .nodes(List.of(N1))
            .build());
  }

  @Test
  void noNewWorkBeforeTheNodeHasEndedTheOld() {
    sending();
    JobId next = cluster.accepted(Fixture.batch());
    ApplyPlan early =
        Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited()).toCommand(cluster.now());
    assertEquals(1, early.starts().size());
    setNode(NodeState.DOWN.value());
    setNode(NodeFlag.RESUME.bit());
    cluster.register(N1);
    assertTrue(NodeLifecycle.isAvailable(cluster.state().nodes().require(N1)), "as sinfo shows it");
    cluster.apply(early);
    assertEquals(JobState.PENDING, cluster.job(next).state(), "whatever a plan says");
    assertTrue(cluster.schedule().starts().isEmpty());
    assertEquals(JobReason.RESOURCES, cluster.job(next).reason());
    answerFence();
    assertFalse(cluster.state().isFenced(N1));
    assertEquals(1, cluster.schedule().starts().size());
    assertEquals(JobState.RUNNING, cluster.job(next).state());
  }

  @Test
  void whoAnswersTheFenceIsNotSilent() {
    sending();
    setNode(NodeState.DOWN.value());
    setNode(NodeFlag.RESUME.bit());
    assertTrue(NodeLifecycle.has(cluster.state().nodes().require(N1), NodeFlag.NO_RESPOND));
    answerFence();
    assertTrue(NodeLifecycle.isAvailable(cluster.state().nodes().require(N1)));
  }

  @Test
  void whatMayBeInItsPrologThereWaitsAsLongAsWhatRan() {
    JobId id = sending();
    setNode(NodeState.DOWN.value());
    assertEquals(id, fence().jobId());
    assertEquals(cluster.now().plusSeconds(121), cluster.job(id).request().beginTime());
  }
}
