package baton.controller.scheduler.profile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.scheduler.profile.ResourceProfile.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Whoever looks for free nodes finds the same as one who looks at every node in every slot. */
final class AvailabilitySearchTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final int SLOTS = 90;
  private static final int NODES = 70;
  private static final int CORES = 4;

  /** Cores that are left, by node and slot. */
  private final int[][] left = new int[NODES][SLOTS];

  @Property(tries = 200)
  void findsTheFirstSlotFromWhichEnoughNodesStayFree(@ForAll long seed) {
    Random random = new Random(seed);
    Slots slots = Slots.of(NOW, Duration.ofMinutes(SLOTS - 1));
    assertEquals(SLOTS, slots.count());
    ResourceProfile profile = new ResourceProfile(slots, NODES);
    BitSet among = new BitSet();
    for (int node = 0; node < NODES; node++) {
      profile.add(node, CORES, 1, 0);
      among.set(node, random.nextInt(4) > 0);
      for (int slot = 0; slot < SLOTS; slot++) {
        left[node][slot] = CORES;
      }
    }
    Region region = new Region(among);
    for (int round = 0; round < 200; round++) {
      for (int i = 0; i < 10; i++) {
        take(profile, slots, random);
      }
      int nodes = 1 + random.nextInt(1 << random.nextInt(6));
      int cores = 1 << random.nextInt(3);
      int length = 1 + random.nextInt(SLOTS + 10);
      int from = random.nextBoolean() ? 0 : random.nextInt(SLOTS);
      int last = random.nextBoolean() ? SLOTS - 1 : random.nextInt(SLOTS);
      int found =
          profile.outlook(region, new NodeDemand(nodes, cores, 1)).next(from, last, nodes, length);
      int first = first(among, from, last, nodes, cores, length);
      assertEquals(first, found > last ? last + 1 : found, () -> "seed " + seed);
    }
  }

  private void take(ResourceProfile profile, Slots slots, Random random) {
    int node = random.nextInt(NODES);
    int from = random.nextInt(SLOTS);
    int until = Math.min(SLOTS, from + 1 + random.nextInt(SLOTS));
    int least = CORES;
    for (int slot = from; slot < until; slot++) {
      least = Math.min(least, left[node][slot]);
    }
    int taken = random.nextInt(least + 1);
    for (int slot = from; slot < until; slot++) {
      left[node][slot] -= taken;
    }
    Instant end = until == SLOTS ? slots.begin(SLOTS + 1) : slots.begin(until);
    profile.take(node, slots.begin(from), end, taken, 0, 0);
  }

  private int first(BitSet among, int from, int last, int nodes, int cores, int length) {
    for (int start = from; start <= last; start++) {
      int free = 0;
      for (int node = among.nextSetBit(0); node >= 0; node = among.nextSetBit(node + 1)) {
        free += isFree(node, start, Math.min(SLOTS, start + length), cores) ? 1 : 0;
      }
      if (free >= nodes) {
        return start;
      }
    }
    return last + 1;
  }

  private boolean isFree(int node, int from, int until, int cores) {
    for (int slot = from; slot < until; slot++) {
      if (left[node][slot] < cores) {
        return false;
      }
    }
    return true;
  }
}
