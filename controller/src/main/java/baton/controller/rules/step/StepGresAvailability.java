package baton.controller.rules.step;

import baton.controller.model.StepRequest;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.protocol.type.Behaviour;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * Whether the nodes of a job have the generic resources that a step asks for. Lives while nodes are
 * gone through once, and counts what was found so far.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 gres_ctld.c and gres_stepmgr.c.
 */
final class StepGresAvailability {
  /** More CPUs than any node has: the step's devices do not limit them. */
  static final long ANY = Long.MAX_VALUE;

  private static final long NONE = -1;

  private final StepResources room;
  private final List<GresNeed> needs;
  private final boolean bringCpus;
  private final boolean testsMemory;
  private final long[] foundEver;
  private final long[] foundNow;
  private boolean isFirst = true;
  private boolean lacksMemory;

  StepGresAvailability(StepResources room, StepRequest request, GresRequest gres) {
    this.room = room;
    this.needs = gres.needs();
    this.bringCpus = Behaviour.GPUS_OF_STEPS_BRING_CPUS.in(EmulatedRelease.of(room.config()));
    this.testsMemory = request.memory() == 0 && room.memoryCounts();
    this.foundEver = new long[needs.size()];
    this.foundNow = new long[needs.size()];
  }

  boolean isNeeded() {
    return !needs.isEmpty();
  }

  /** A node will do: what it has counts from now on. */
  void found() {
    isFirst = false;
  }

  /** True if the last node asked about had devices, but no memory for them. */
  boolean lacksMemory() {
    return lacksMemory;
  }

  /**
   * CPUs of a node that the step can use beside its devices.
   *
   * @param cpusPerTask 0 if not known
   * @param nodesLeft how many nodes the step may still get, with this one
   * @param ever whether what other steps use counts as well
   */
  long cpus(int n, int cpusPerTask, long nodesLeft, boolean ever) {
    lacksMemory = false;
    long least = ANY;
    for (int i = 0; i < needs.size() && least > 0; i++) {
      long count = count(n, needs.get(i).kind(), ever);
      if (count == GresAmount.UNCOUNTED) {
        return ANY;
      }
      least =
          count <= 0
              ? 0
              : Math.min(least, cpus(n, i, count, Math.max(1, cpusPerTask), nodesLeft, ever));
    }
    return least;
  }

  private long cpus(int n, int i, long count, int cpusPerTask, long nodesLeft, boolean ever) {
    GresNeed need = needs.get(i);
    if (isFirst) {
      foundEver[i] = 0;
      foundNow[i] = 0;
    }
    long least = Math.max(1, need.perNode());
    least = Math.max(least, Math.max(need.perSocket(), need.perTask()));
    if (need.perJob() > foundNow[i] && nodesLeft == 1) {
      least = Math.max(least, need.perJob() - (ever ? foundEver[i] : foundNow[i]));
    }
    long memoryMiB = ever ? room.held(n).memoryMiB() : room.left(n).memoryMiB();
    if (least > count) {
      return 0;
    }
    if (testsMemory && memoryMiB < least * need.memoryMiBEach()) {
      lacksMemory = true;
      return 0;
    }
    long[] found = ever ? foundEver : foundNow;
    found[i] += count;
    if (bringCpus && need.cpusEach() > 0) {
      return need.cpusEach() * count;
    }
    return need.perTask() == 0 ? ANY : (count + need.perTask() - 1) / need.perTask() * cpusPerTask;
  }

  /** How much the job has there; less than nothing if it has no such thing. */
  private long count(int n, GresKind asked, boolean ever) {
    long count = NONE;
    for (Map.Entry<GresKind, GresAmount> held : room.held(n).gres().amounts().entrySet()) {
      if (held.getValue().count() == 0 || !asked.includes(held.getKey())) {
        continue;
      }
      if (held.getValue().isUncounted()) {
        return GresAmount.UNCOUNTED;
      }
      long used = ever ? 0 : room.used(n).gres().of(held.getKey()).count();
      count = Math.max(0, count) + held.getValue().count() - used;
    }
    return count;
  }

  /**
   * Leaves those nodes that have together what is asked for as a whole, the ones with an even share
   * first; all if there are none such.
   *
   * @param start the node to begin with, in the order of the job
   */
  void limit(BitSet nodes, long minNodes, int start) {
    for (GresNeed need : needs) {
      if (need.perJob() > 0) {
        limit(nodes, need, Math.max(1, Math.min(minNodes, room.size())), start);
      }
    }
  }

  private void limit(BitSet nodes, GresNeed need, long minNodes, int start) {
    long[] counts = new long[room.size()];
    Arrays.setAll(counts, n -> nodes.get(n) ? Math.max(0, count(n, need.kind(), false)) : 0);
    BitSet picked = new BitSet();
    long missing = need.perJob();
    long share = (missing + minNodes - 1) / minNodes;
    while (share >= 0) {
      long next = -1;
      for (int i = 0; i < counts.length; i++) {
        int n = (start + i) % counts.length;
        if (!nodes.get(n) || picked.get(n)) {
          continue;
        }
        if (counts[n] < share) {
          next = Math.max(next, counts[n]);
          continue;
        }
        picked.set(n);
        missing -= counts[n];
        if (missing <= 0 && picked.cardinality() >= minNodes) {
          nodes.and(picked);
          return;
        }
      }
      share = next;
    }
  }
}
