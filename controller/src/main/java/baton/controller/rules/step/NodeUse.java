package baton.controller.rules.step;

import baton.controller.model.StepRequest;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.BitSet;

/**
 * How many CPUs of each node of the job a step can use now, and how much more it could use if other
 * steps were gone.
 */
final class NodeUse {

  private final StepResources room;
  private final StepRequest request;
  private final int cpusPerTask;
  private final StepGresAvailability gres;
  private long nodesToCome;
  private int nodesWithoutGres;

  /** Nodes where at least one task could start. */
  final BitSet available;

  /** CPUs usable on each. */
  final int[] cpus;

  /** CPUs and nodes that other steps keep from this one, by CPUs and by memory. */
  int cpusInUse;

  int nodesInUse;
  int cpusWithoutMemory;
  int nodesWithoutMemory;

  /** Why no step like this one can start now, known already; else null. */
  SlurmError refusal;

  NodeUse(
      StepResources room,
      StepRequest request,
      int cpusPerTask,
      long maxNodes,
      StepGresAvailability gres,
      BitSet candidates) {
    this.room = room;
    this.request = request;
    this.cpusPerTask = cpusPerTask;
    this.gres = gres;
    this.nodesToCome = maxNodes;
    this.available = candidates;
    this.cpus = new int[room.size()];
    for (int n = candidates.nextSetBit(0);
        n >= 0 && refusal == null;
        n = candidates.nextSetBit(n + 1)) {
      look(n);
    }
    if (refusal == null && gres.isNeeded() && isWithoutGres()) {
      refusal = SlurmError.ESLURM_INVALID_GRES;
    }
  }

  /** True if too many nodes could never give the step its devices. */
  private boolean isWithoutGres() {
    long needed = request.minNodes() == NoVal.INFINITE ? room.size() : request.minNodes();
    return looksForGres()
        ? nodesWithoutGres > room.size() - needed
        : nodesWithoutGres > 0 && nodesWithoutGres >= needed;
  }

  private boolean looksForGres() {
    return Behaviour.STEPS_LOOK_FOR_GRES.in(EmulatedRelease.of(room.config()));
  }

  private boolean has(StepFlag flag) {
    return flag.isIn(request.flags());
  }

  private void look(int n) {
    cpus[n] = room.held(n).cpus();
    if (!has(StepFlag.OVERLAP)) {
      int used = room.used(n).cpus();
      cpusInUse += used;
      cpus[n] = has(StepFlag.WHOLE) && used > 0 ? 0 : Math.max(0, cpus[n] - used);
      if (cpus[n] == 0) {
        nodesInUse++;
      }
    }
    if (cpus[n] == 0) {
      available.clear(n);
    } else if ((request.memory() != 0 && room.memoryCounts()) || gres.isNeeded()) {
      limit(n);
    }
  }

  /** How many CPUs of one node memory and devices leave to the step. */
  private static final class Limit {
    private long ever;
    private long now;

    /** Why it is so few now. */
    private SlurmError error = SlurmError.ESLURM_NODES_BUSY;

    Limit(int cpus) {
      this.ever = cpus;
      this.now = cpus;
    }
  }

  private void limit(int n) {
    Limit limit = new Limit(cpus[n]);
    if (request.memory() != 0 && room.memoryCounts()) {
      byMemory(n, limit);
    }
    if (gres.isNeeded()) {
      byGres(n, limit);
    }
    cpus[n] = (int) limit.now;
    int unit = Math.max(1, cpusPerTask);
    cpusWithoutMemory += (int) (limit.ever - limit.now);
    if (limit.now / unit > 0) {
      gres.found();
      nodesToCome -= looksForGres() ? 0 : 1;
      return;
    }
    boolean allNodes = request.minNodes() == NoVal.INFINITE || request.minNodes() == room.size();
    if (allNodes) {
      refusal = limit.ever / unit == 0 ? limit.error : SlurmError.ESLURM_NODES_BUSY;
    }
    available.clear(n);
    nodesWithoutMemory++;
  }

  private void byMemory(int n, Limit limit) {
    long each = request.memory() & ~MemoryFlag.PER_CPU;
    long all = room.held(n).memoryMiB();
    long left = has(StepFlag.OVERLAP) ? all : room.left(n).memoryMiB();
    if ((request.memory() & MemoryFlag.PER_CPU) != 0) {
      limit.ever = Math.min(limit.ever, all / each);
      if (left / each < limit.now) {
        limit.now = Math.max(0, left / each);
        limit.error = SlurmError.ESLURM_INVALID_TASK_MEMORY;
      }
    } else {
      limit.ever = all < each ? 0 : limit.ever;
      if (left < each) {
        limit.now = 0;
        limit.error = SlurmError.ESLURM_INVALID_TASK_MEMORY;
      }
    }
  }

  private void byGres(int n, Limit limit) {
    long ever = gres.cpus(n, cpusPerTask, nodesToCome, true);
    long now = has(StepFlag.OVERLAP) ? ever : gres.cpus(n, cpusPerTask, nodesToCome, false);
    limit.ever = Math.min(limit.ever, ever);
    if (now < limit.now) {
      limit.now = now;
      limit.error =
          gres.lacksMemory()
              ? SlurmError.ESLURM_INVALID_TASK_MEMORY
              : SlurmError.ESLURM_INVALID_GRES;
      nodesWithoutGres += limit.ever == 0 ? 1 : 0;
    }
  }

  /** CPUs usable on all of these nodes together. */
  int cpusOf(BitSet nodes) {
    return nodes.stream().map(n -> cpus[n]).sum();
  }
}
