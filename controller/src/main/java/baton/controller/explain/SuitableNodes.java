package baton.controller.explain;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.scheduler.select.NodeSelector;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Tells the nodes that could be among a job's, whatever their state. */
final class SuitableNodes implements Predicate<Node> {
  private final JobRequest request;
  private final FeatureRequest features;
  private final List<GresNeed> needs;
  private final Set<String> only;
  private final Set<String> excluded;

  SuitableNodes(ClusterConfig config, JobRequest request) {
    this.request = request;
    this.features = FeatureRequest.of(config, request);
    this.needs = GresRequest.of(request).needs();
    List<String> exact = exactlyNamed(request);
    this.only = new HashSet<>(exact.isEmpty() ? RequiredNodes.of(request).any().hosts() : exact);
    this.excluded = new HashSet<>(NodeSelector.hosts(request.excludedNodes()).hosts());
  }

  /** The nodes of --nodelist if the job gets all of them and no others; otherwise empty. */
  static List<String> exactlyNamed(JobRequest request) {
    RequiredNodes named = RequiredNodes.of(request);
    boolean namesAll =
        named.all().size() >= Math.max(1, Math.max(request.minNodes(), request.maxNodes()));
    return namesAll ? named.all().hosts() : List.of();
  }

  @Override
  public boolean test(Node node) {
    String name = node.name().value();
    return !excluded.contains(name)
        && (only.isEmpty() || only.contains(name))
        && features.accepts(node)
        && Feasibility.isLargeEnough(request, node.definition())
        && needs.stream()
            .allMatch(need ->
                Misfits.count(NodeResources.offeredBy(node).gres(), need.kind())
                    >= Math.max(1, need.perNode()));
  }
}
