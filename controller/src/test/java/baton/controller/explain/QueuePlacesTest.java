package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job counts as ahead if the scheduler holds others back for it. n1 and n2 are busy. */
class QueuePlacesTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void fillTwoNodes() {
    cluster.configure(config -> config.release("24.11").schedulerType("sched/builtin"));
    cluster.accepted(on("n[1-2]", 2).minCpus(8));
    cluster.schedule();
  }

  @Test
  void aJobWithAChoiceOfOtherNodesIsAhead() {
    cluster.accepted(on("n[1-2]", 1));
    JobId id = cluster.accepted(on("n3", 1));
    int position = position(id);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(2, position);
  }

  @Test
  void aJobThatNeedsAllOfOtherNodesIsNot() {
    cluster.accepted(on("n[1-2]", 2));
    JobId id = cluster.accepted(on("n3", 1));
    int position = position(id);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(1, position);
  }

  private static JobRequest.Builder on(String nodes, int count) {
    return Fixture.batch().requiredNodes(nodes).minNodes(count).maxNodes(count).minCpus(count);
  }

  private int position(JobId id) {
    ClusterState state = cluster.state();
    Requester root =
        new Requester(
            Uid.ROOT, Gid.of(0), true, EmulatedRelease.of(state.config()), 0, cluster.now());
    return Explainer.of(state, root, null, cluster.job(id)).queue().get(0).position();
  }
}
