package baton.controller.check;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** In a healthy cluster, waiting steps start, empty ones go, and time limits are enforced. */
final class StepProgress {
  private static final long NANOS = 1_000_000_000;

  /** srun asks again within 70 s, even if nobody wakes it. */
  private static final long LAG_NANOS = 120 * NANOS;

  /** Nodes are asked every two minutes, and srun may still listen at the first time. */
  private static final long EMPTY_NANOS = 360 * NANOS;

  private final BiConsumer<String, String> found;

  StepProgress(BiConsumer<String, String> found) {
    this.found = found;
  }

  void check(ClusterState state, Collection<StepBook> steps, List<SrunBook> waiting, long nanos) {
    for (SrunBook srun : waiting) {
      Job job = StepAudit.jobOf(state, srun);
      // under gang scheduling each retry may meet a suspension, as with slurmctld
      boolean runs =
          job != null
              && job.state() == JobState.RUNNING
              && Objects.equals(job.suspendTime(), srun.switched);
      srun.switched = job == null ? null : job.suspendTime();
      srun.roomNanos = runs && hasRoom(state, steps, srun, job) ? srun.roomNanos + nanos : 0;
      if (srun.roomNanos > LAG_NANOS) {
        found.accept("live", srun + " waits though its job has room");
      }
    }
    for (StepBook step : steps) {
      Job job = StepAudit.jobOf(state, step.srun);
      Step record = StepAudit.recordOf(state, step);
      if (job == null || job.state() != JobState.RUNNING || record == null) {
        step.emptyNanos = 0;
        continue;
      }
      boolean isEmpty =
          !step.isHeld() && step.parts.values().stream().noneMatch(part -> part.isPresent);
      boolean isInTheWay =
          waiting.stream().anyMatch(srun -> srun.job == step.srun.job && srun.run == step.srun.run);
      step.emptyNanos = isEmpty && isInTheWay ? step.emptyNanos + nanos : 0;
      if (step.emptyNanos > EMPTY_NANOS) {
        found.accept("live", step + " is on no node, and other steps wait for it");
      }
      checkLimit(step, nanos);
    }
  }

  private void checkLimit(StepBook step, long nanos) {
    long limitNanos = step.srun.wish.limitMinutes() * 60L * NANOS;
    if (limitNanos > 0
        && step.parts.values().stream().anyMatch(part -> part.runs && !part.gotTimeLimit)) {
      step.overdueNanos += nanos;
      if (step.overdueNanos > limitNanos + LAG_NANOS) {
        found.accept("live", step + " runs on after its time limit");
      }
    }
  }

  private static boolean hasRoom(
      ClusterState state, Collection<StepBook> steps, SrunBook srun, Job job) {
    int fitting = 0;
    for (NodeAllocation held : job.allocation().get(0).nodes()) {
      BitSet free = held.cores().toBitSet();
      for (StepBook other : steps) {
        Step record = StepAudit.recordOf(state, other);
        if (record != null && other.srun.job == srun.job && !other.srun.wish.overlaps()) {
          record.shares().stream()
              .filter(share -> share.node().equals(held.node()))
              .map(StepShare::cores)
              .forEach(cores -> free.andNot(cores.toBitSet()));
        }
      }
      int needed =
          Math.max(srun.wish.tasksPerNode(), srun.wish.whole() ? held.cores().cardinality() : 0);
      fitting += free.cardinality() >= needed ? 1 : 0;
    }
    return fitting >= srun.wish.nodes();
  }
}
