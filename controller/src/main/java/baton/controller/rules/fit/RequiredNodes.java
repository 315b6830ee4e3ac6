package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.List;

/**
 * The nodes that a job names (--nodelist). It gets all of them; if it asks for fewer than it names,
 * it gets some of them and no others. For 22.05, see {@link #covered}.
 *
 * @param all those that it must have; empty if there are none
 * @param any the only ones that it may have; empty if it may have others
 */
public record RequiredNodes(HostList all, HostList any) {

  /** Throws if the request names no proper hosts, as an accepted one does not. */
  public static RequiredNodes of(JobRequest request) {
    if (request.requiredNodes() == null) {
      return new RequiredNodes(HostList.empty(), HostList.empty());
    }
    HostList named;
    try {
      named = HostList.parse(request.requiredNodes()).unique();
    } catch (HostListException broken) {
      throw new IllegalStateException(
          "accepted a job with the host list " + request.requiredNodes(), broken);
    }
    return named.size() > request.minNodes()
        ? new RequiredNodes(HostList.empty(), named)
        : new RequiredNodes(named, HostList.empty());
  }

  /**
   * The request with room for all named nodes, where the release knows no choice among them. A
   * submission has that room, but an update may name more nodes or ask for fewer.
   */
  public static JobRequest covered(ClusterState state, JobRequest request) {
    // JobUpdateRule.UPDATED_NODE_LISTS_ARE_NO_CHOICE
    if (request.requiredNodes() == null
        || Behaviour.NAMED_NODES_ARE_A_CHOICE.in(EmulatedRelease.of(state.config()))
        || !state.facts().format().atLeast(Format.V5)) {
      return request;
    }
    long named = of(request).any().size();
    return named == 0
        ? request
        : request.toBuilder().minNodes(named).minCpus(Math.max(request.minCpus(), named)).build();
  }

  /**
   * The list as a submission is checked against it: null if the job needs no particular node.
   * Before format 5 a choice counted too.
   */
  public static String mandatory(ClusterState state, JobRequest request) {
    return state.facts().format().atLeast(Format.V5) && of(covered(state, request)).all().isEmpty()
        ? null
        : request.requiredNodes();
  }

  /** The nodes that the job must have under the emulated release. */
  public static List<NodeName> needed(ClusterState state, JobRequest request) {
    return of(covered(state, request)).all().hosts().stream().map(NodeName::of).toList();
  }

  /** True if the job's list has as many nodes as it asks for at least. */
  public static boolean namesAll(ClusterState state, JobRequest request) {
    return request.requiredNodes() != null && needed(state, request).size() >= request.minNodes();
  }

  /** The list as clients know it, with the gaps that --contiguous fills; null for none. */
  public static String written(JobRequest request) {
    return request.writtenNodes() == null ? request.requiredNodes() : request.writtenNodes();
  }

  /** True if the job may have the node at all. */
  public boolean allows(String node) {
    return any.isEmpty() || any.contains(node);
  }
}
