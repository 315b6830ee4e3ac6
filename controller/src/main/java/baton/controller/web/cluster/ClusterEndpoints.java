package baton.controller.web.cluster;

import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.query.NodeAnswers;
import baton.controller.query.PartitionAnswers;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Serves the cluster's summary, its partitions and its nodes. */
public final class ClusterEndpoints {
  private final Census census;
  private final Quarantine quarantine;

  public ClusterEndpoints(Census census, Quarantine quarantine) {
    this.census = census;
    this.quarantine = quarantine;
  }

  public void register(Api api) {
    api.get("/api/v1/cluster", call -> ApiJson.answer(seen(call).summary()));
    Api onBaton = api.onlyOnBaton();
    onBaton.get("/api/v1/partitions", call -> ApiJson.answer(partitions(call)));
    onBaton
        .taking("state", "search", "free_gpus", "partition", "offset", "limit")
        .get("/api/v1/nodes", call -> ApiJson.answer(nodes(call)));
    onBaton.get("/api/v1/nodes/{name}", call -> ApiJson.answer(node(call)));
    onBaton
        .taking("state", "search", "free_gpus")
        .get("/api/v1/node-grid", call -> ApiJson.answer(grid(call)));
  }

  PartitionList partitions(ApiCall call) {
    if (PartitionAnswers.denied(call.state(), call.requester())) {
      throw withheld("partitions");
    }
    return new PartitionList(seen(call).summary().partitions());
  }

  NodeList nodes(ApiCall call) {
    requireNodes(call);
    Paging paging = Paging.of(call);
    Predicate<NodeRow> filter = filter(call);
    VisibleCluster cluster = seen(call);
    List<NodeRow> matching = cluster.nodes(call.request().parameter("partition"), filter);
    return new NodeList(
        matching.size(), paging.offset(), cluster.withPartitions(paging.of(matching)));
  }

  NodeGrid grid(ApiCall call) {
    requireNodes(call);
    return seen(call).grid(filter(call));
  }

  NodeDetail node(ApiCall call) {
    requireNodes(call);
    Failures failures = new Failures();
    Optional<NodeDetail> detail =
        NodeDetails.of(call.state(), call.requester(), call.request().variable("name"), failures);
    quarantine.failed(failures.all());
    return detail.orElseThrow(
        () -> new ApiError(HttpAnswer.NOT_FOUND, "There is no node of that name."));
  }

  private static Predicate<NodeRow> filter(ApiCall call) {
    HttpRequest request = call.request();
    List<String> known = Arrays.stream(NodeCondition.values()).map(NodeCondition::word).toList();
    List<String> states =
        request.parameter("state").map(text -> List.of(text.split(",", -1))).orElse(known);
    if (!known.containsAll(states)) {
      throw new ApiError(
          HttpAnswer.BAD_REQUEST, "state must be among " + String.join(", ", known) + ".");
    }
    String search = request.parameter("search").orElse("");
    int freeGpus = call.number("free_gpus", 0, Integer.MAX_VALUE);
    return node ->
        states.contains(node.state())
            && node.gpus().free() >= freeGpus
            && (node.name().contains(search)
                || node.gpuTypes().contains(search)
                || (node.reason() != null && node.reason().contains(search)));
  }

  private VisibleCluster seen(ApiCall call) {
    return census.seenBy(call.state(), call.requester());
  }

  private static void requireNodes(ApiCall call) {
    if (NodeAnswers.denied(call.state(), call.requester())) {
      throw withheld("nodes");
    }
  }

  private static ApiError withheld(String what) {
    return new ApiError(
        HttpAnswer.FORBIDDEN,
        "This cluster shows its " + what + " only to operators (PrivateData).");
  }
}
