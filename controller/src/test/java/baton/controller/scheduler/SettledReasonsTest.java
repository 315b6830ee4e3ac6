package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A reason depends on the one shown before. If two took turns, the log would grow for ever. */
final class SettledReasonsTest {
  private static final int ROUNDS = 6;
  private static final int MOST_PLANS = 10;

  @Property(tries = 200)
  void plansOfAnUnchangedClusterSoonTellNothing(@ForAll long seed) {
    RandomCluster cluster = new RandomCluster(seed);
    Fixture fixture = cluster.fixture();
    Random random = new Random(~seed);
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      hinder(fixture, random);
      Plan plan = fixture.schedule();
      for (int i = 0; i < MOST_PLANS && !plan.waits().isEmpty(); i++) {
        plan = fixture.schedule();
      }
      assertEquals(List.of(), plan.waits());
    }
  }

  /** Sometimes drains a node, or closes a partition to everybody. */
  private static void hinder(Fixture fixture, Random random) {
    if (random.nextInt(4) == 0) {
      int node = 1 + random.nextInt(fixture.state().nodes().size());
      fixture.setNode(NodeName.of("n" + node), NodeFlag.DRAIN.bit());
    }
    if (random.nextInt(8) == 0) {
      List<Partition> partitions = new ArrayList<>(fixture.state().config().partitions());
      int one = random.nextInt(partitions.size());
      partitions.set(one, partitions.get(one).toBuilder().allowGroups("nobody").build());
      fixture.configure(config -> config.partitions(partitions));
    }
  }
}
