package baton.controller.apply;

import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.SelectTypeParameter;
import java.util.ArrayList;
import java.util.List;

/** Variants of {@link Fixture}'s configuration, for measuring plans. */
public final class TestSites {
  private TestSites() {}

  /** The first half of the nodes is heavier. */
  public static ClusterConfig.Builder linearWithTwoWeights(ClusterConfig.Builder config) {
    List<NodeDefinition> nodes = new ArrayList<>(config.build().nodes());
    nodes.subList(0, nodes.size() / 2).replaceAll(node -> node.toBuilder().weight(2).build());
    return config
        .selectType("select/linear")
        .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit())
        .nodes(nodes);
  }

  /** PreemptMode=GANG with OverSubscribe=FORCE:2. */
  public static ClusterConfig.Builder gangWithTwoRows(ClusterConfig.Builder config) {
    List<Partition> partitions =
        config.build().partitions().stream()
            .map(one -> one.toBuilder().maxShare(OverSubscribeFlag.FORCE.bit() | 2).build())
            .toList();
    return config.preemptMode(PreemptFlag.GANG.bit()).partitions(partitions);
  }
}
