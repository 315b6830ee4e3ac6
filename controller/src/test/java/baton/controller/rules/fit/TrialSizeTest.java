package baton.controller.rules.fit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.SelectTypeParameter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The nodes that slurmctld shows for a pending job, on nodes of 2, 8 and 2 CPUs. */
final class TrialSizeTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private static NodeDefinition node(String name, int cpus) {
    return NodeDefinition.builder()
        .name(NodeName.of(name))
        .cpus(cpus)
        .coresPerSocket(cpus)
        .realMemoryMiB(1000)
        .build();
  }

  private long shown(int selectParameters, JobRequest.Builder request) {
    List<NodeDefinition> nodes = List.of(node("n1", 2), node("n2", 8), node("n3", 2));
    cluster.configure(config -> config.nodes(nodes).selectTypeParameters(selectParameters));
    return cluster.job(cluster.accepted(request)).trialNodes();
  }

  private static JobRequest.Builder tasks(int count) {
    return Fixture.batch().maxNodes(0).taskCount(count).minCpus(count);
  }

  @Test
  void onlyBestFitLooksForANodeThatSufficesAlone() {
    assertEquals(1, shown(0x14, tasks(4)));
    assertEquals(2, shown(0x14 | SelectTypeParameter.CR_LLN.bit(), tasks(4)));
  }

  @Test
  void theNeighboursOfARequiredNodeComeFirst() {
    assertEquals(2, shown(0x14, tasks(9).requiredNodes("n3")));
  }
}
