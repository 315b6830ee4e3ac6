package baton.controller.rules.step;

import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.topology.TaskRanks;
import baton.protocol.type.Longs;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A job's nodes in the order of their {@link TaskRanks}, or in the job's own order without ranks.
 *
 * <p>Source of the behaviour: 26.05 src/stepmgr/stepmgr.c, src/common/slurm_step_layout.c.
 */
final class RankOrder {
  private final Longs ranks;
  private final int size;

  /** Nodes by their numbers in the job, and the position at which the next search begins. */
  record Choice(BitSet nodes, int next) {}

  RankOrder(StepResources room) {
    ranks = TaskRanks.of(room.job().allocation().get(0).nodes());
    size = room.size();
  }

  /**
   * As {@link CpuCover#of}, from a position in this order. The next step begins in the next unit.
   */
  Choice cover(BitSet from, int start, int nodes, long cpus, int[] usable) {
    if (ranks.isEmpty()) {
      CpuCover cover = CpuCover.of(from, start, nodes, cpus, usable);
      return cover == null ? null : new Choice(cover.nodes(), (cover.last() + 1) % size);
    }
    int[] order = sorted(IntStream.range(0, size).toArray());
    BitSet positions = new BitSet();
    IntStream.range(0, size).filter(i -> from.get(order[i])).forEach(positions::set);
    CpuCover cover = CpuCover.of(positions, start, nodes, cpus, permuted(usable, order));
    if (cover == null) {
      return null;
    }
    BitSet picked = new BitSet();
    cover.nodes().stream().forEach(i -> picked.set(order[i]));
    long last = ranks.get(order[cover.last()]);
    int next =
        IntStream.range(1, size)
            .map(i -> (cover.last() + i) % size)
            .filter(i -> !TaskRanks.shareUnit(last, ranks.get(order[i])))
            .findFirst()
            .orElse((cover.last() + 1) % size);
    return new Choice(picked, next);
  }

  /** As {@link TaskMap#of}. With ranks, a block distribution follows them and never packs. */
  Optional<List<Longs>> tasks(
      StepRequest request,
      int[] chosen,
      int tasks,
      int[] cpus,
      int[] cpusPerTask,
      boolean packNodes) {
    long distribution = request.taskDistribution();
    if (ranks.isEmpty()
        || TaskDistribution.isCyclicOverNodes(distribution)
        || TaskDistribution.base(distribution) == TaskDistribution.PLANE) {
      return TaskMap.of(distribution, request.planeSize(), tasks, cpus, cpusPerTask, packNodes);
    }
    int[] order = sorted(chosen);
    return TaskMap.of(
            distribution & ~TaskDistribution.PACK_NODES,
            request.planeSize(),
            tasks,
            permuted(cpus, order),
            permuted(cpusPerTask, order),
            false)
        .map(byRank -> restored(byRank, order));
  }

  /** Indices into {@code nodes}, by rank. */
  private int[] sorted(int[] nodes) {
    return IntStream.range(0, nodes.length)
        .boxed()
        .sorted(Comparator.comparingLong(i -> ranks.get(nodes[i])))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private static int[] permuted(int[] values, int[] order) {
    return Arrays.stream(order).map(i -> values[i]).toArray();
  }

  private static List<Longs> restored(List<Longs> byRank, int[] order) {
    Longs[] byNode = new Longs[order.length];
    for (int i = 0; i < order.length; i++) {
      byNode[order[i]] = byRank.get(i);
    }
    return List.of(byNode);
  }
}
