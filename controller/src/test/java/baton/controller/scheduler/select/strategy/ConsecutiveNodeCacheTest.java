package baton.controller.scheduler.select.strategy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** What stands from one job to the next is what a look at all nodes would find. */
class ConsecutiveNodeCacheTest {
  private static final int NODES = 60;
  private static final int JOBS = 80;
  private static final int MOST_CPUS = 8;

  private static NodeOffer offer(int place, int cpus, int weight) {
    NodeDefinition defined =
        NodeDefinition.builder()
            .name(NodeName.of("n" + place))
            .cpus(MOST_CPUS)
            .coresPerSocket(MOST_CPUS)
            .build();
    Node node = Node.builder().name(defined.name()).definition(defined).weight(weight).build();
    return new NodeOffer(node, place, null, cpus, null, null, null);
  }

  private static NodeChoice choice(JobRequest request, int nodes, int most, boolean firstFit) {
    return new NodeChoice(
        new ConsecutiveStrategy(firstFit), new Tally(request, false, Set.of(), nodes, most, nodes));
  }

  @Property(tries = 300)
  void aClusterThatFillsUpGivesTheSameNodes(@ForAll long seed) {
    Random random = new Random(seed);
    NodeOffer[] now = new NodeOffer[NODES];
    for (int place = 0; place < NODES; place++) {
      int cpus = random.nextInt(MOST_CPUS + 1);
      now[place] = cpus == 0 ? null : offer(place, cpus, 1 + random.nextInt(5) / 4);
    }
    ConsecutiveNodeCache standing = new ConsecutiveNodeCache(NODES, listed(now));
    for (int job = 0; job < JOBS; job++) {
      int nodes = 1 + random.nextInt(3) * random.nextInt(3);
      JobRequest request =
          JobRequest.builder().minCpus(nodes + random.nextInt(2 * MOST_CPUS)).build();
      int most = nodes + random.nextInt(2) * NODES;
      boolean firstFit = most == 1 && random.nextBoolean();
      standing.refresh(place -> now[place]);
      assertEquals(listed(now), standing.all());
      Map<Integer, Integer> taken = choice(request, nodes, most, firstFit).choose(standing);
      Map<Integer, Integer> expected = choice(request, nodes, most, firstFit).choose(listed(now));
      if (taken != null) {
        assertEquals(expected, taken);
      }
      if (expected != null) {
        expected.forEach((place, cpus) -> {
          int left = now[place].cpus() - cpus;
          // for jobs that want GPUs, the weight of a node changes with its free ones
          now[place] = left == 0 ? null : offer(place, left, 1 + random.nextInt(5) / 4);
          standing.taken(place);
        });
      }
    }
  }

  private static List<NodeOffer> listed(NodeOffer[] offers) {
    return new ArrayList<>(Stream.of(offers).filter(one -> one != null).toList());
  }
}
