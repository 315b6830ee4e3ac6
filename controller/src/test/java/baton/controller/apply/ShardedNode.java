package baton.controller.apply;

import baton.controller.model.GresLine;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.rules.gres.GresFlag;
import java.util.List;

/** Makes n1 a cluster's only node, with two GPUs of four shards each. */
public final class ShardedNode {
  private static final NodeName N1 = NodeName.of("n1");

  private ShardedNode() {}

  /** The parameters are the bits of SelectTypeParameters. */
  public static void use(Fixture cluster, String parameters) {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(N1)
            .cpus(8)
            .coresPerSocket(8)
            .realMemoryMiB(4000)
            .gres("gpu:2,shard:8")
            .build();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu,shard").build();
    cluster.configure(config ->
        config
            .nodes(List.of(node))
            .parameters(List.of(types))
            .selectTypeParameters(Integer.decode(parameters)));
    GresLine gpus = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    GresLine shards =
        GresLine.builder().name("shard").count(4).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(
        N1,
        told ->
            told.cpus(8).coresPerSocket(8).realMemoryMiB(4000).gres(List.of(gpus, shards, shards)));
  }
}
