package baton.controller.rules.tres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.TresKind;
import baton.controller.model.resource.Tres;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Prices of a node with 4 CPUs, 8 GiB and 2 GPUs. */
class BillingTest {
  private static final int SUM = 0;
  private static final int MAX_TRES = 0x2;
  private static final int MAX_TRES_GRES = 0x800;

  private static final NodeDefinition NODE =
      NodeDefinition.builder().name(NodeName.of("n1")).gres("gpu:a100:1(S:0),gpu:1").build();

  private static final Accounting ACCOUNTING =
      Accounting.NONE.withTres(
          List.of(gres(1001, "gpu:a100"), gres(1002, "gpu"), gres(1003, "fpga")));

  private static final OtherTres TRACKED = OtherTres.ofNodes(ACCOUNTING, List.of(NODE));

  private static TresKind gres(long id, String name) {
    return TresKind.builder().id(id).type("gres").name(name).build();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "CPU=1.0,Mem=1.0G; 12; 8; 8",
        "cpu=1.5,mem=.50G; 10; 6; 6",
        "CPU=1,GRES/gpu=3; 10; 6; 10",
        "CPU=1,GRES/gpu:a100=3; 7; 4; 7",
        "CPU=2,Mem=-0.5G; 4; 8; 8",
        "Mem=1M; 8192; 8192; 8192",
        "Mem=1K; 8192; 8192; 8192",
        "CPU=1K,Node=5e-1; 0.50390625; 0.5; 0.5",
        "CPU=0,Mem=0; 0; 0; 0"
      })
  void weights(String weights, double sum, double dearest, double dearestAndGres) {
    assertEquals(sum, price(weights, SUM));
    assertEquals(dearest, price(weights, MAX_TRES));
    assertEquals(dearestAndGres, price(weights, MAX_TRES_GRES));
  }

  private static double price(String weights, int flags) {
    ClusterConfig config =
        ClusterConfig.builder().priority(PriorityConfig.builder().flags(flags).build()).build();
    Partition partition =
        Partition.builder().name(PartitionName.of("main")).billingWeights(weights).build();
    return new Billing(new Tres(1, 4, 8192), TRACKED).in(partition, config);
  }

  /** Nodes are alike in large groups, and counted so. */
  @Test
  void aClusterHasWhatAllOfItsNodesHave() {
    NodeDefinition other = NODE.toBuilder().name(NodeName.of("n3")).gres("gpu:a100:4").build();
    ClusterState one = cluster(NODE, NODE.toBuilder().name(NodeName.of("n2")).build(), other);
    assertEquals(8, OtherTres.all(one).of("gres/gpu"));
    assertEquals(6, OtherTres.all(one).of("gres/gpu:a100"));
    ClusterState less = one.toBuilder().config(cluster(NODE).config()).build();
    assertEquals(2, OtherTres.all(less).of("gres/gpu"), "and no more than it has now");
  }

  private static ClusterState cluster(NodeDefinition... nodes) {
    return ClusterState.builder()
        .config(ClusterConfig.builder().nodes(List.of(nodes)).build())
        .accounting(ACCOUNTING)
        .build();
  }

  @Test
  void aTypeThatNobodyAskedForCountsWhereOnlyTypesDo() {
    assertEquals(0, TRACKED.withTypesOf(OtherTres.NONE).of("gres/gpu:a100"));
    Accounting typed = Accounting.NONE.withTres(List.of(gres(1001, "gpu:a100")));
    assertEquals(
        1, OtherTres.ofNodes(typed, List.of(NODE)).withTypesOf(OtherTres.NONE).of("gres/gpu:a100"));
  }

  @Test
  void genericResourcesAreCountedWhereAccountingTracksThem() {
    assertEquals(2, TRACKED.of("gres/gpu"));
    assertEquals(1, TRACKED.of("gres/gpu:a100"));
    assertEquals(0, TRACKED.of("gres/fpga"));
    assertEquals(OtherTres.NONE, OtherTres.ofNodes(Accounting.NONE, List.of(NODE)));
  }
}
