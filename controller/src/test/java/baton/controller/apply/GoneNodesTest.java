package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.ReservationChanges;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EffectKind;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that are no longer in slurm.conf while jobs have them. */
class GoneNodesTest {
  private static final List<NodeName> LEFT = List.of(NodeName.of("n1"));

  private final Fixture cluster = Fixture.withNodes(4);

  /** To end a job on the first node that is gone makes effects to the others. */
  @Test
  void nobodyIsOwedWhatCannotBePaid() {
    JobId ending = cluster.accepted(Fixture.batch().minNodes(2).requiredNodes("n[1,4]"));
    JobId running = cluster.accepted(Fixture.batch().minNodes(3).requiredNodes("n[1-3]"));
    cluster.schedule();
    cluster.sendLaunch(ending);
    cluster.sendLaunch(running);
    cluster.end(ending, 0);
    cluster.configure(_ -> Fixture.config(1).toBuilder().release("23.11"));
    assertEquals(LEFT, List.copyOf(cluster.state().nodes().keys()));
    cluster
        .state()
        .effects()
        .values()
        .forEach(effect -> assertEquals(LEFT, effect.nodes(), effect.toString()));
    assertEquals(
        List.of(running),
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.TERMINATE_JOB)
            .map(effect -> effect.jobId())
            .toList(),
        "the first job had cleaned up on its last node");
    assertEquals(0, cluster.job(ending).stateFlags() & JobFlag.COMPLETING.bit());
    assertEquals(JobState.PENDING, cluster.job(running).state(), "its script's node is there");
  }

  @ParameterizedTest
  @CsvSource({"22.05, n[1-2], true", "23.02, n4, true", "23.11, n4, false", "22.05, ALL, false"})
  void anOlderReleaseKeepsTheNodesThatAReservationWouldLoseForGood(
      String release, String nodes, boolean refused) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("course")
            .users("root")
            .nodes(nodes)
            .start(cluster.now().plusSeconds(3600))
            .durationMinutes(60)
            .build());
    ClusterConfig fewer = Fixture.config(1).toBuilder().release(release).build();
    Reply reply =
        cluster.apply(Configure.builder().time(cluster.now()).config(fewer).build()).reply();
    assertEquals(refused, reply instanceof Reply.Rejected no && no.text().contains("course"));
    assertEquals(refused ? 4 : 1, cluster.state().nodes().size());
  }

  @Test
  void anOlderReleaseRemovesNodesOnlyOnceNoJobRunsThere() {
    JobId job = cluster.accepted(Fixture.batch().requiredNodes("n4"));
    cluster.schedule();
    cluster.sendLaunch(job);
    ClusterConfig fewer = Fixture.config(1).toBuilder().release("23.02").build();
    Configure typo = Configure.builder().time(cluster.now()).config(fewer).build();

    Reply.Rejected refusal = assertInstanceOf(Reply.Rejected.class, cluster.apply(typo).reply());
    assertTrue(refusal.text().contains("(n4)"), refusal.text());
    assertEquals(JobState.RUNNING, cluster.job(job).state());

    cluster.setNode(NodeName.of("n4"), NodeState.DOWN.value());
    cluster.apply(typo);
    assertEquals(LEFT, List.copyOf(cluster.state().nodes().keys()));
  }
}
