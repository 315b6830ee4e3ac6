package baton.controller.rules.step;

import baton.controller.model.GresGroup;
import baton.controller.model.NodeGres;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The devices that a step gets of its job, node by node: those near cores that no step uses come
 * first.
 *
 * <p>Source of the behaviour: 22.05-23.11 src/slurmctld/gres_ctld.c, 24.05-26.05
 * src/stepmgr/gres_stepmgr.c.
 */
final class StepGresSelection {
  private static final long ALL = Long.MAX_VALUE;

  private final StepResources room;
  private final boolean overlaps;
  private final List<GresNeed> needs;
  private final boolean bringCpus;
  private final Map<GresNeed, Long> sofar = new HashMap<>();

  /**
   * What a step gets on one node.
   *
   * @param gres the devices
   * @param memoryMiB memory that comes with them
   * @param cpus CPUs that come with them; 0 for no say
   * @param isEnough false if the node has less than it must give
   */
  record Taken(Gres gres, long memoryMiB, long cpus, boolean isEnough) {}

  StepGresSelection(StepResources room, StepRequest request, GresRequest gres) {
    this.room = room;
    this.overlaps = StepFlag.OVERLAP.isIn(request.flags());
    this.needs = gres.needs();
    this.bringCpus = Behaviour.GPUS_OF_STEPS_BRING_CPUS.in(EmulatedRelease.of(room.config()));
  }

  /**
   * Takes.
   *
   * @param tasks of the step there
   * @param nodesLeft nodes of the step that are left to come, with this one
   */
  Taken take(int n, int tasks, int nodesLeft) {
    Gres all = Gres.NONE;
    long memoryMiB = 0;
    long cpus = 0;
    boolean isEnough = true;
    for (GresNeed need : needs) {
      Part part = new Part(n, need, tasks, nodesLeft);
      part.take();
      all = all.plus(part.gres());
      memoryMiB += part.count * need.memoryMiBEach();
      cpus += bringCpus ? part.count * need.cpusEach() : 0;
      sofar.merge(need, part.count, Long::sum);
      isEnough &= part.needed == 0 || part.needed == ALL;
    }
    return new Taken(all, memoryMiB, cpus, isEnough);
  }

  /**
   * Cores beside the devices: those beside all of them, those beside any, then all of the job's,
   * unless it must not have them.
   */
  List<BitString> cores(int n, Gres gres, boolean bound) {
    BitString ofJob = room.held(n).cores();
    BitString besideAll = ofJob;
    BitString besideAny = BitString.EMPTY;
    boolean known = gres.isNone();
    for (NodeGres one : room.node(n).gres()) {
      BitString devices = gres.devices(one.name());
      for (GresGroup group : one.groups()) {
        if (!group.devices().intersects(devices)) {
          continue;
        }
        known = true;
        BitString near = group.cores() == null ? ofJob : group.cores();
        besideAny = besideAny.or(near);
        besideAll = besideAll.and(near);
      }
    }
    besideAny = besideAny.and(ofJob);
    List<BitString> order = new ArrayList<>(List.of(besideAll));
    if (known && !gres.isNone()) {
      order.add(besideAny);
    }
    if (!gres.isNone() && !bound) {
      order.add(ofJob);
    }
    return order;
  }

  /** What one node gives of one thing that is asked for. */
  private final class Part {
    private final int n;
    private final GresNeed need;
    private final Map<GresKind, GresAmount> taken = new LinkedHashMap<>();

    /** Still to be had, and more that may be. */
    private long needed;

    private long more;
    private long count;

    Part(int n, GresNeed need, int tasks, int nodesLeft) {
      this.n = n;
      this.need = need;
      if (need.perNode() > 0) {
        needed = need.perNode();
      } else if (need.perTask() > 0) {
        needed = need.perTask() * tasks;
      } else if (need.tasksEach() > 0) {
        needed = tasks / need.tasksEach();
      } else if (need.perJob() > 0) {
        long missing = Math.max(0, need.perJob() - sofar.getOrDefault(need, 0L));
        boolean last = nodesLeft == 1;
        needed = last ? missing : Math.min(1, missing);
        // one is left for each node to come, if there are as many
        long spare = missing - (nodesLeft - 1);
        more = last ? 0 : spare > 0 ? spare : missing;
      } else {
        needed = ALL;
      }
    }

    void take() {
      take(true);
      take(false);
    }

    private void take(boolean near) {
      for (Map.Entry<GresKind, GresAmount> held : room.held(n).gres().amounts().entrySet()) {
        if ((needed > 0 || more > 0)
            && held.getValue().count() != 0
            && need.kind().includes(held.getKey())) {
          take(held.getKey(), held.getValue(), near);
        }
      }
    }

    private void take(GresKind kind, GresAmount held, boolean near) {
      if (held.isUncounted()) {
        taken.put(kind, held);
        needed = needed == ALL ? ALL : 0;
        return;
      }
      GresAmount used = overlaps ? GresAmount.NONE : room.used(n).gres().of(kind);
      GresAmount own = taken.getOrDefault(kind, GresAmount.NONE);
      long free = held.count() - used.count() - own.count();
      boolean upTo = more > 0 && !overlaps;
      long wanted = needed == ALL ? free : Math.min(free, upTo ? more : needed);
      GresAmount got;
      if (held.devices().size() == 0) {
        got = GresAmount.counted(wanted);
      } else if (held.perDevice().isEmpty()) {
        got =
            devices(
                kind, held.devices().andNot(used.devices()).andNot(own.devices()), wanted, near);
      } else {
        got = parts(kind, held, used.plus(own), wanted, near);
      }
      if (got.count() <= 0) {
        return;
      }
      taken.put(kind, own.count() == 0 ? got : own.plus(got));
      count += got.count();
      more = upTo ? more - got.count() : more;
      needed = needed == ALL ? ALL : Math.max(0, needed - got.count());
    }

    private GresAmount devices(GresKind kind, BitString free, long wanted, boolean near) {
      BitSet picked = new BitSet();
      BitSet open = free.toBitSet();
      for (int i = open.nextSetBit(0);
          i >= 0 && picked.cardinality() < wanted;
          i = open.nextSetBit(i + 1)) {
        picked.set(i, !near || isNear(kind, i));
      }
      return GresAmount.of(BitString.of(free.size(), picked));
    }

    private GresAmount parts(
        GresKind kind, GresAmount held, GresAmount used, long wanted, boolean near) {
      long[] parts = new long[held.perDevice().size()];
      long missing = wanted;
      for (int i = 0; i < parts.length; i++) {
        long busy = i < used.perDevice().size() ? used.perDevice().get(i) : 0;
        boolean open = !near || isNear(kind, i);
        parts[i] = open ? Math.min(missing, held.perDevice().get(i) - busy) : 0;
        missing -= parts[i];
      }
      return GresAmount.ofParts(parts);
    }

    /** Slurm knows which cores are free only where the job has one node. */
    private boolean isNear(GresKind kind, int device) {
      for (NodeGres one : room.node(n).gres()) {
        for (GresGroup group :
            one.name().equals(kind.name()) ? one.groups() : List.<GresGroup>of()) {
          if (group.devices().get(device)) {
            boolean known = room.size() == 1 && group.cores() != null;
            return group.cores() == null
                || (known && group.cores().intersects(room.left(n).cores()));
          }
        }
      }
      return true;
    }

    Gres gres() {
      return new Gres(taken);
    }
  }
}
