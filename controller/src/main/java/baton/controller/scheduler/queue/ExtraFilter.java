package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.rules.fit.ExtraConstraint;
import baton.controller.rules.fit.NodeExtra;
import baton.protocol.type.HostList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Applies extra_constraints by excluding the nodes that do not match, so that node selection need
 * not know of it. Lives within one planning.
 */
public final class ExtraFilter {
  private final ClusterState snapshot;
  private final Map<String, NodeExtra> parsed = new HashMap<>();
  private final Map<String, String> mismatches = new HashMap<>();

  public ExtraFilter(ClusterState snapshot) {
    this.snapshot = snapshot;
  }

  /** Controllers of earlier formats could not read the reason {@code Constraints}. */
  public static boolean concerns(ClusterState snapshot, Job job) {
    return job.request().extra() != null
        && ExtraConstraint.isEnabled(snapshot.config())
        && snapshot.facts().format().atLeast(Format.V5);
  }

  /** The job as nodes are selected for it. */
  public Job narrowed(Job job) {
    JobRequest request = job.request();
    String more =
        concerns(snapshot, job)
            ? mismatches.computeIfAbsent(request.extra(), this::mismatching)
            : "";
    if (more.isEmpty()) {
      return job;
    }
    String excluded = request.excludedNodes() == null ? more : request.excludedNodes() + "," + more;
    return job.toBuilder().request(request.toBuilder().excludedNodes(excluded).build()).build();
  }

  /** An invalid expression is older than the option, and excludes nothing. */
  private String mismatching(String expression) {
    Predicate<NodeExtra> test = ExtraConstraint.parse(expression).orElse(node -> true);
    return HostList.of(
            snapshot.nodes().values().stream()
                .filter(node -> !test.test(extraOf(node)))
                .map(node -> node.name().value())
                .toList())
        .ranged();
  }

  private NodeExtra extraOf(Node node) {
    return parsed.computeIfAbsent(
        node.extra(), text -> NodeExtra.parse(text).orElse(NodeExtra.NONE));
  }
}
