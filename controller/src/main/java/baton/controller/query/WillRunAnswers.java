package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.rules.node.NodeLists;
import baton.controller.scheduler.WillRun;
import baton.protocol.message.JobWillRunResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;

/** What a client is told of the start that a job would have. */
public final class WillRunAnswers {
  private WillRunAnswers() {}

  /** The answer to a client of {@code release}. */
  public static JobWillRunResponse of(
      ClusterState state, WillRun.Expectation expected, Release release) {

    JobWillRunResponse.Builder response =
        JobWillRunResponse.builder()
            .jobId(expected.job())
            .nodeList(NodeLists.text(state.order(), expected.nodes()))
            .partition(expected.partition().value())
            .cpuCount(expected.cpus())
            .preempteeJobIds(
                expected.victims().isEmpty()
                    ? null
                    : Longs.of(expected.victims().stream().mapToLong(JobId::value).toArray()))
            .startTime(expected.time().getEpochSecond());
    if (Behaviour.WILL_RUN_TELLS_USAGE.in(release)) {
      response.systemUsagePercent(usagePercent(state));
    }
    return response.build();
  }

  private static double usagePercent(ClusterState state) {
    long all = 0;
    long used = 0;
    for (Node node : state.nodes().values()) {
      if (node.baseState() != NodeState.FUTURE) {
        all += node.definition().cpus();
        used +=
            state.holdingsOn(node.name()).stream()
                .mapToLong(holding -> holding.held().cpus())
                .sum();
      }
    }
    return all == 0 ? 0 : 100.0 * used / all;
  }
}
