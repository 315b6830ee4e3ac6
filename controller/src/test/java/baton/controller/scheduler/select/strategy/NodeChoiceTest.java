package baton.controller.scheduler.select.strategy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A choice is repeated without small nodes as long as, and only if, that can help. */
class NodeChoiceTest {
  private int attempts;

  private final SelectionStrategy inOrder =
      new SelectionStrategy() {
        @Override
        public boolean select(Tally tally, List<NodeOffer> offers) {
          attempts++;
          return OrderedStrategy.SPREAD.select(tally, offers);
        }

        @Override
        public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
          return false;
        }
      };

  private static List<NodeOffer> offers(IntStream cpus) {
    List<NodeOffer> offers = new ArrayList<>();
    for (int free : cpus.toArray()) {
      NodeName name = NodeName.of("n" + offers.size());
      NodeDefinition defined =
          NodeDefinition.builder().name(name).cpus(free).coresPerSocket(free).build();
      Node node = Node.builder().name(name).definition(defined).build();
      offers.add(new NodeOffer(node, offers.size(), null, free, null, null, null));
    }
    return offers;
  }

  private NodeChoice choice(long cpus, Set<Integer> required, int least, int most) {
    JobRequest request = JobRequest.builder().minCpus(cpus).build();
    return new NodeChoice(inOrder, new Tally(request, false, required, least, most, least));
  }

  @Property(tries = 500)
  void aJobGetsNodesIfTheLargestHaveItsCpus(@ForAll long seed) {
    Random random = new Random(seed);
    List<NodeOffer> offers = offers(random.ints(6, 1, 5));
    Set<Integer> required = random.nextBoolean() ? Set.of() : Set.of(random.nextInt(6));
    int most = 1 + random.nextInt(4);
    int least = 1 + random.nextInt(most);
    int largest =
        offers.stream()
            .sorted(
                Comparator.comparingInt(
                    one -> required.contains(one.index()) ? Integer.MIN_VALUE : -one.cpus()))
            .limit(most)
            .mapToInt(NodeOffer::cpus)
            .sum();
    int cpus = Math.max(least, largest + 1 - random.nextInt(4));
    assertEquals(cpus <= largest, choice(cpus, required, least, most).choose(offers) != null);
  }

  @Example
  void aJobThatNoNodesCanHoldIsTriedOnce() {
    assertNull(choice(100, Set.of(), 2, 2).choose(offers(IntStream.rangeClosed(1, 40))));
    assertEquals(1, attempts);
  }
}
