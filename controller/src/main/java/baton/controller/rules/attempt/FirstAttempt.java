package baton.controller.rules.attempt;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Tries a new job in its partitions and QOS until one gives a conclusive answer. That answer
 * decides whether the job is queued, and what its client is told.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, _select_nodes_parts().
 */
public final class FirstAttempt {
  /** EnforcePartLimits=ALL. */
  private static final int ALL_LIMITS = 1;

  private static final SlurmError FITS = SlurmError.SLURM_SUCCESS;
  private static final SlurmError DOWN = SlurmError.ESLURM_PARTITION_DOWN;
  private static final SlurmError DENIED = SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;

  private static final Set<SlurmError> BUSY =
      Set.of(SlurmError.ESLURM_NODES_BUSY, SlurmError.ESLURM_RESERVATION_BUSY);

  private static final Set<SlurmError> CONCLUSIVE =
      Set.of(
          FITS,
          DOWN,
          SlurmError.ESLURM_ACCOUNTING_POLICY,
          SlurmError.ESLURM_JOB_HELD,
          SlurmError.ESLURM_LICENSES_UNAVAILABLE,
          SlurmError.ESLURM_NODE_NOT_AVAIL,
          SlurmError.ESLURM_RESERVATION_NOT_USABLE);

  /** The checks that depend on other jobs and on nodes. */
  public interface Selection {
    /** True if a limit on jobs or wall time holds the job. */
    boolean isAtLimit(Job job, Partition partition);

    /**
     * Looks for nodes, and returns SLURM_SUCCESS if there are enough.
     *
     * @param mayStart false for a trial, which ignores the cores that other jobs use
     */
    SlurmError select(Job job, Partition partition, boolean mayStart);
  }

  /**
   * The answer.
   *
   * @param partition the one that was tried last
   * @param isBarred whether that partition's limits or state keep the job waiting
   * @param denial what keeps the job out of all its partitions; null if one takes it
   */
  public record Result(
      SlurmError error,
      PartitionName partition,
      boolean isBarred,
      PartitionAdmission.Denial denial) {
    /** True if the job is refused even without --immediate. */
    public boolean isFatal(ClusterConfig config) {
      return error == DENIED ? config.enforcePartLimits() != 0 : !letsJobWait(error);
    }
  }

  private record Turn(Job job, Partition partition, PartitionAdmission.Denial denial) {}

  private final ClusterState state;
  private final Selection selection;
  private final PartitionAdmission admission;
  private final Release release;

  public FirstAttempt(ClusterState state, Selection selection) {
    this.state = state;
    this.selection = selection;
    this.admission = new PartitionAdmission(state);
    this.release = EmulatedRelease.of(state.config());
  }

  public static boolean needsAllPartitions(ClusterConfig config) {
    return config.enforcePartLimits() == ALL_LIMITS;
  }

  /** True for an answer that refuses only a job with --immediate, whatever the configuration. */
  public static boolean letsJobWait(SlurmError error) {
    return CONCLUSIVE.contains(error) || BUSY.contains(error);
  }

  /** What a waiting client prints for this answer; null for nothing. */
  public static SlurmError note(SlurmError error) {
    boolean isPrinted =
        error == DENIED
            || (CONCLUSIVE.contains(error)
                && error != FITS
                && error != SlurmError.ESLURM_ACCOUNTING_POLICY);
    return isPrinted ? error : null;
  }

  /** Tries a job, all of whose partitions must exist. */
  public Result of(Job job, boolean mayStart) {
    List<Turn> turns = turns(job);
    boolean hasList =
        PartitionList.existsFor(job) || Reservations.namesOf(job.request()).size() > 1;
    if (hasList || turns.size() > 1 || Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(release)) {
      return best(turns, mayStart);
    }
    Turn only = turns.get(0);
    JobReason bar = bar(only);
    SlurmError error =
        bar == null || bar == JobReason.PARTITION_DOWN ? answer(only, bar, mayStart) : DENIED;
    return new Result(error, only.partition().name(), bar != null, only.denial());
  }

  private List<Turn> turns(Job job) {
    List<Turn> turns = new ArrayList<>();
    for (PartitionName name :
        TierOrder.tried(job).stream().sorted(TierOrder.names(state)).toList()) {
      for (Job choice : JobQos.each(state, job)) {
        Job one = WallLimits.under(state, job, choice.qosId(), name);
        Partition partition = JobsPartition.of(state, one, state.partitions().require(name));
        turns.add(
            new Turn(
                one,
                partition,
                admission.denial(PartitionAdmission.Candidate.of(state, one), partition)));
      }
    }
    return turns;
  }

  private Result best(List<Turn> turns, boolean mayStart) {
    boolean needsAll = needsAllPartitions(state.config());
    boolean busySuffices = !needsAll || Behaviour.BUSY_PARTITIONS_ALWAYS_SUFFICE.in(release);
    PartitionAdmission.Denial denial =
        turns.stream().allMatch(turn -> turn.denial() != null) ? turns.get(0).denial() : null;
    SlurmError kept = null;
    SlurmError latest = DENIED;
    Result result = null;
    for (Turn turn : turns) {
      JobReason bar = bar(turn);
      boolean isDown = bar == JobReason.PARTITION_DOWN;
      boolean isTried = isTriedDespite(bar);
      latest = isTried ? answer(turn, bar, mayStart) : latest;
      if (needsAll && (!isTried || latest == DENIED)) {
        return new Result(DENIED, turn.partition().name(), true, denial);
      }
      boolean isLast = false;
      if (CONCLUSIVE.contains(latest)) {
        kept = latest;
        isLast = !needsAll || (mayStart && bar == null);
      } else if (needsAll && isDown) {
        kept = DOWN;
      } else if (BUSY.contains(latest) && kept == null && busySuffices) {
        kept = mayStart ? latest : null;
        isLast = !mayStart;
      }
      SlurmError last = isDown ? DOWN : latest;
      result = new Result(kept == null ? last : kept, turn.partition().name(), bar != null, denial);
      if (isLast) {
        break;
      }
    }
    return result;
  }

  private boolean isTriedDespite(JobReason bar) {
    int enforced = state.config().enforcePartLimits();
    if (bar == null || enforced != 0) {
      return bar == null || (enforced == ALL_LIMITS && bar == JobReason.PARTITION_DOWN);
    }
    return switch (bar) {
      case PARTITION_CONFIG -> !Behaviour.MISCONFIGURED_JOBS_ARE_NOT_JUDGED.in(release);
      case PARTITION_NODE_LIMIT -> !Behaviour.TOO_LARGE_JOBS_ARE_NOT_JUDGED.in(release);
      default -> true;
    };
  }

  /** What keeps the job out of the partition's queue; null for nothing. */
  private JobReason bar(Turn turn) {
    PartitionAdmission.Candidate candidate = PartitionAdmission.Candidate.of(state, turn.job());
    PartitionAdmission.Denial denial = turn.denial();
    if (denial == null || admission.isFoundLate(denial)) {
      return null;
    }
    return admission.isBarredByLists(candidate, turn.partition())
        ? JobReason.PARTITION_CONFIG
        : denial.reason();
  }

  private SlurmError answer(Turn turn, JobReason bar, boolean mayStart) {
    Job job = bar == null ? turn.job() : whileBarred(turn.job(), turn.partition());
    if (selection.isAtLimit(job, turn.partition())) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    if (admission.refusalByLists(PartitionAdmission.Candidate.of(state, job), turn.partition())
        != null) {
      return DENIED;
    }
    if (job.priority() == 0) {
      return SlurmError.ESLURM_JOB_HELD;
    }
    SlurmError error = selection.select(job, turn.partition(), mayStart && bar == null);
    return error == FITS && bar == JobReason.PARTITION_DOWN ? DOWN : error;
  }

  private Job whileBarred(Job job, Partition partition) {
    return job.toBuilder()
        .request(PartitionMemory.whileBarred(state, partition, job.request()))
        .build();
  }
}
