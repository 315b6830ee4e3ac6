package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.UpdateReservation;
import baton.controller.model.ClusterState;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A refused reservation tests nothing, and no property would notice. */
final class RandomClusterTest {
  private static final int ROUNDS = 4;

  private final List<Boolean> ofNodes = new ArrayList<>();
  private final List<Boolean> ofCores = new ArrayList<>();

  @Test
  void mostReservationsOfAClusterAreMade() {
    assertMostAreMade(150, cluster -> cluster::liveOn);
  }

  @Test
  void mostReservationsOfASiteAreMade() {
    Random random = new Random(1);
    assertMostAreMade(80, cluster -> new RandomReservations(cluster, random)::liveOn);
  }

  private void assertMostAreMade(int clusters, Function<RandomCluster, Runnable> generator) {
    for (long seed : new Random(1).longs(clusters).toArray()) {
      RandomCluster cluster = new RandomCluster(seed);
      cluster
          .fixture()
          .onCommand((before, command, outcome) -> {
            if (command instanceof UpdateReservation update && update.create()) {
              count(update, before, outcome.next());
            }
          });
      Runnable round = generator.apply(cluster);
      for (int i = 0; i < ROUNDS; i++) {
        round.run();
      }
    }
    assertMost(ofNodes, "nodes");
    assertMost(ofCores, "cores");
  }

  private void count(UpdateReservation update, ClusterState before, ClusterState after) {
    (update.changes().coreCount() == NoVal.NO_VAL ? ofNodes : ofCores)
        .add(after.reservations().size() > before.reservations().size());
  }

  private static void assertMost(List<Boolean> wishes, String kind) {
    long made = wishes.stream().filter(isMade -> isMade).count();
    assertTrue(2 * made > wishes.size(), made + " of " + wishes.size() + " for " + kind);
  }
}
