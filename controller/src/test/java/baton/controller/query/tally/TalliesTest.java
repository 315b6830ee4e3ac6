package baton.controller.query.tally;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TalliesTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private final Tallies tallies = new Tallies();
  private final Failures failures = new Failures();

  @Test
  void countsWhatRunsAndWhatWaits() {
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    cluster.accepted(Fixture.batch().minCpus(2).taskCount(2));
    cluster.schedule();
    cluster.accepted(Fixture.batch().arrayIndexes("1-5"));
    JobTotals jobs = tallies.jobs(cluster.state(), failures);
    assertEquals(2, jobs.sum(JobGroup::isActive).cpus());
    assertEquals(5, jobs.sum(JobGroup::isPending).tasks());
    assertEquals(1, jobs.sum(JobGroup::isPending).records());
    List<NodeFigures> nodes = tallies.nodes(cluster.state(), failures);
    assertEquals(
        List.of(NodeStanding.MIXED, NodeStanding.IDLE, NodeStanding.DRAINED),
        nodes.stream().map(NodeFigures::standing).toList());
    assertEquals(new NodeFigures.Usage(2, 6, 4), NodeFigures.Usage.sum(nodes, NodeFigures::cpus));
  }

  @Test
  void followingStatesInAnyOrderEqualsCountingAnew() {
    List<ClusterState> states = new ArrayList<>(List.of(cluster.state()));
    for (int i = 0; i < 20; i++) {
      JobId id = cluster.accepted(Fixture.batch().account("a" + i % 3));
      states.add(cluster.state());
      cluster.schedule();
      states.add(cluster.state());
      if (i % 3 == 0 && JobLifecycle.isRunning(cluster.job(id))) {
        cluster.end(id, i % 2);
        states.add(cluster.state());
      }
    }
    Collections.shuffle(states, new Random(1));
    for (ClusterState state : states) {
      Tallies anew = new Tallies();
      assertEquals(
          Set.copyOf(anew.jobs(state, failures).rows()),
          Set.copyOf(tallies.jobs(state, failures).rows()));
      assertEquals(state.jobs().size(), tallies.jobs(state, failures).sum().records());
      assertEquals(anew.occupiedNodes(state, failures), tallies.occupiedNodes(state, failures));
      assertEquals(queue(anew, state), queue(tallies, state));
      assertEquals(anew.nodes(state, failures), tallies.nodes(state, failures));
    }
    assertEquals(List.of(), failures.all());
  }

  /** Without the examples, which depend on the order of counting. */
  private List<String> queue(Tallies of, ClusterState state) {
    return of.queue(state, failures).stream()
        .map(one ->
            one.example().request().account()
                + new QueueGroup(
                    null, one.partitions(), one.active(), one.pending(), one.firstEligible()))
        .sorted()
        .toList();
  }
}
