package baton.controller.rules.node;

import baton.controller.model.NodeDefinition;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Chooses a node's boards for a block distribution: the fewest boards, then the fewest sockets,
 * then the fewest free cores. Among equals, the last boards win.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select, dist_tasks.c.
 */
public final class BoardChoice {
  /** All sets of boards are tried. Like slurmctld, Baton ignores the boards of a larger node. */
  private static final int MOST_BOARDS = 8;

  private static final Comparator<Option> BEST_FIRST =
      Comparator.comparingInt((Option one) -> one.sockets().length)
          .thenComparingInt(Option::usedSockets)
          .thenComparingInt(Option::freeCores)
          .thenComparing(Option::sockets, (a, b) -> Arrays.compare(b, a));

  @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
  private record Option(int[] sockets, int usedSockets, int freeCores) {}

  private BoardChoice() {}

  /**
   * The sockets of the best boards for so many cores, in ascending order.
   *
   * @param freeOf the free cores of a socket
   */
  public static int[] sockets(NodeDefinition node, IntUnaryOperator freeOf, int cores) {
    int[] all = IntStream.range(0, node.sockets()).toArray();
    int boards = node.boards();
    if (boards <= 1 || boards > MOST_BOARDS || all.length % boards != 0) {
      return all;
    }
    int[] free = Arrays.stream(all).map(freeOf).toArray();
    int each = all.length / boards;
    return IntStream.range(1, 1 << boards)
        .mapToObj(
            set -> Arrays.stream(all).filter(one -> (set & (1 << (one / each))) != 0).toArray())
        .map(sockets -> option(sockets, free, cores))
        .filter(option -> option.freeCores() >= cores)
        .min(BEST_FIRST)
        .map(Option::sockets)
        .orElse(all);
  }

  private static Option option(int[] sockets, int[] free, int cores) {
    int[] sizes = Arrays.stream(sockets).map(socket -> free[socket]).sorted().toArray();
    int used = 0;
    for (int found = 0; found < cores && used < sizes.length; used++) {
      found += sizes[sizes.length - 1 - used];
    }
    return new Option(sockets, used, Arrays.stream(sizes).sum());
  }
}
