package baton.controller.rules.preemption;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.GangRole;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.PreemptType;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.QosOrder;
import baton.controller.rules.reservation.Borrowing;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.PreemptSettings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The preemption rules of one state. Cheap to create, and for one thread.
 *
 * <p>A heterogeneous job is preempted as a whole, so any component stands for all of them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/preempt, preempt.c, acct_policy.c.
 */
public final class PreemptionPolicy {
  /** slurmctld ranks victims by 16 bits of their QOS's priority. */
  private static final long MAX_RANK = 0xffff;

  /** A job that cleans up for longer may be stuck, so preemptors stop waiting for it. */
  private static final Duration MAX_CLEANUP = Duration.ofMinutes(5);

  private final ClusterState state;
  private final PreemptType type;

  // made when first needed, because few sites compare priorities
  private PreemptorPriorities priorities;

  private PreemptionPolicy(ClusterState state) {
    this.state = state;
    this.type = PreemptType.of(state);
  }

  public static PreemptionPolicy of(ClusterState state) {
    return new PreemptionPolicy(state);
  }

  /** Whether a job may preempt for licenses. select/linear ignores the setting. */
  public static boolean reclaimsLicenses(ClusterConfig config) {
    return PreemptSettings.RECLAIM_LICENSES.in(config) && !SelectPlugin.isLinear(config);
  }

  public PreemptType type() {
    return type;
  }

  public boolean isEnabled() {
    return type != PreemptType.NONE;
  }

  /**
   * True for a job that has been preempted, and keeps its allocation until its end time. A
   * PreemptTime does not prove that: slurmctld also gives one to the jobs that it suspends.
   */
  public static boolean isInGraceTime(ClusterState state, Job job) {
    return job.preemptTime() != null
        && JobLifecycle.isActive(job)
        && of(state).modeOf(job).endsRun();
  }

  /** True if a job will free its allocation without another preemption. */
  public boolean isLeaving(Job job, Instant now) {
    return JobLifecycle.isCompleting(job)
        || (isInGraceTime(state, job) && (!outlastsGraceTime(job) || job.endTime().isAfter(now)));
  }

  /**
   * True for a job that only an operator can resume. It may be in nobody's way, and a requeue would
   * hold it, so its grace time does not end it. A preemptor that needs its room does.
   */
  public static boolean outlastsGraceTime(Job job) {
    return JobLifecycle.isSuspended(job) && (!GangRole.isWaiting(job) || job.priority() == 0);
  }

  /** True if preemption requeues a job, instead of ending or suspending it. */
  public boolean requeues(Job victim) {
    return modeOf(victim) == PreemptMode.REQUEUE
        && victim.request().batch()
        && HetGroups.mayRequeue(state, victim);
  }

  /**
   * True for a victim that slurmctld could run once too often. It needs a flag to requeue a job
   * that exits in its grace time. If the job is killed instead, the flag stays for the next run.
   */
  public boolean isUnsafeToHandBack(Job job) {
    return isInGraceTime(state, job)
        && requeues(job)
        && Behaviour.EXITS_IN_GRACE_TIME_ARE_PREEMPTIONS.in(EmulatedRelease.of(state.config()));
  }

  /**
   * True for a pending job that has had victims, or that fits into what another's victims leave.
   */
  public static boolean awaitsRoom(Job job) {
    return job.preemptorTime() != null || !job.clearedRooms().isEmpty();
  }

  /** True for such a job if it also needs licenses, which jobs on any node could take. */
  public static boolean awaitsRoomWithLicenses(Job job) {
    return awaitsRoom(job) && job.request().licenses() != null;
  }

  /** When preemptors stop waiting for a job that is leaving. */
  public static Instant awaitedUntil(Job job, Instant now) {
    // a job that was suspended ends with the time of its suspension
    return Stream.of(job.endTime(), job.preemptTime())
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .orElse(now)
        .plus(MAX_CLEANUP);
  }

  /** What preemption does to a job. A heterogeneous job has the mildest mode of its components. */
  public PreemptMode modeOf(Job job) {
    if (!HetGroups.isComponent(job)) {
      return ownMode(job);
    }
    List<PreemptMode> modes = HetGroups.withOthers(state, job).stream().map(this::ownMode).toList();
    return Stream.of(PreemptMode.SUSPEND, PreemptMode.REQUEUE)
        .filter(modes::contains)
        .findFirst()
        .orElse(modes.get(0));
  }

  private PreemptMode ownMode(Job job) {
    if (!isEnabled()) {
      return PreemptMode.OFF;
    }
    PreemptMode mode = PreemptMode.of(bitsOf(job));
    return !mode.endsRun() && mustEnd(job) ? PreemptMode.CANCEL : mode;
  }

  private int bitsOf(Job job) {
    int own = ownBits(partitionOf(job), job.qosId());
    return own == NoVal.NO_VAL16 ? state.config().preemptMode() : own;
  }

  private boolean mustEnd(Job job) {
    return Borrowing.yieldsToReservations(state, job)
        && Behaviour.YIELDING_JOBS_ARE_ALWAYS_ENDED.in(EmulatedRelease.of(state.config()));
  }

  /**
   * preempt/partition_prio leaves WITHIN in the mode, so slurmctld takes it for none that it knows.
   * select/cons_tres passes such a job over. Where slurmctld cancels it, Baton follows its mode.
   */
  private boolean isUnrecognised(int bits) {
    return type == PreemptType.PARTITION_PRIO && PreemptFlag.WITHIN.isIn(bits);
  }

  /** True if a job's mode lets a search for room choose it as a victim. */
  public boolean endsForRoom(Job job) {
    if (!modeOf(job).endsRun()) {
      return false;
    }
    Job leader = HetGroups.withOthers(state, job).getFirst();
    return !isUnrecognised(bitsOf(leader))
        || mustEnd(leader)
        || SelectPlugin.isLinear(state.config());
  }

  /** The PreemptMode of a partition or QOS; NO_VAL16 if it has none. A QOS cannot say OFF. */
  private int ownBits(Partition partition, QosId qos) {
    if (type == PreemptType.QOS) {
      return qos(qos).map(Qos::preemptMode).filter(bits -> bits != 0).orElse(NoVal.NO_VAL16);
    }
    return partition == null ? NoVal.NO_VAL16 : partition.preemptMode();
  }

  /** True if the cluster has the flag, or else the preemptor's partition or QOS. */
  public boolean has(PreemptFlag flag, Partition partition, QosId qos) {
    int own = ownBits(partition, qos);
    return flag.isIn(state.config().preemptMode()) || (own != NoVal.NO_VAL16 && flag.isIn(own));
  }

  /**
   * True if a job may preempt a running or suspended one now. The victim's mode may be SUSPEND.
   *
   * @param partition where the preemptor is to run
   */
  public boolean mayPreempt(Job preemptor, Partition partition, Job victim, Instant now) {
    return isPreemptable(victim, now) && prevails(preemptor, partition, victim);
  }

  /** The part of {@link #mayPreempt} that depends on the victim alone. */
  public boolean isPreemptable(Job victim, Instant now) {
    for (Job component : HetGroups.withOthers(state, victim)) {
      if (!JobLifecycle.isActive(component) || isExempt(component, now)) {
        return false;
      }
    }
    return modeOf(victim) != PreemptMode.OFF;
  }

  /** The part of {@link #mayPreempt} that compares the two jobs. */
  public boolean prevails(Job preemptor, Partition partition, Job victim) {
    long priority = comparedPriority(preemptor, partition);
    for (Job component : HetGroups.withOthers(state, victim)) {
      if (!(outranks(preemptor, priority, partition, component)
              || borrowsFrom(component, preemptor))
          || wouldBorrowFrom(preemptor, component)
          || component.id().equals(preemptor.expands())) {
        return false;
      }
    }
    return true;
  }

  /** All that {@link #prevails} reads of a preemptor. Jobs of one rank have the same victims. */
  public record Rank(
      int tier, QosId qos, long priority, String reservation, boolean borrows, JobId expands) {}

  public Rank rankOf(Job preemptor, Partition partition) {
    boolean byQos = type == PreemptType.QOS;
    return new Rank(
        byQos ? 0 : partition.priorityTier(),
        byQos ? preemptor.qosId() : QosId.NONE,
        comparedPriority(preemptor, partition),
        preemptor.request().reservation(),
        Borrowing.yieldsToReservations(state, preemptor),
        preemptor.expands());
  }

  /** The priority with which a job preempts in a partition; 0 if its mode compares none. */
  public long comparedPriority(Job job, Partition partition) {
    boolean within = has(PreemptFlag.WITHIN, partition, job.qosId());
    if (!within && !has(PreemptFlag.PRIORITY, partition, job.qosId())) {
      return 0;
    }
    if (priorities == null) {
      priorities = new PreemptorPriorities(state);
    }
    return priorities.of(job, partition, within && type == PreemptType.QOS);
  }

  /** False if a job can preempt nobody, whatever runs. */
  public boolean isPreemptor(Job job, Partition partition) {
    boolean hasLowerRanks =
        switch (type) {
          case NONE -> false;
          case PARTITION_PRIO ->
              state.partitions().values().stream()
                  .anyMatch(other ->
                      other.priorityTier() < partition.priorityTier()
                          && other.preemptMode() != PreemptMode.OFF.bit());
          case QOS ->
              has(PreemptFlag.WITHIN, partition, job.qosId())
                  || qos(job.qosId()).filter(qos -> !qos.preempts().isEmpty()).isPresent();
        };
    return hasLowerRanks
        || (job.request().reservation() != null && lendingReservations(job).findAny().isPresent());
  }

  /** When a job may preempt again. Each task of an array may need victims of its own. */
  public Instant nextWave(Job preemptor) {
    ClusterConfig config = state.config();
    return preemptor.preemptorTime() == null || JobArrays.isUnsplit(preemptor)
        ? Instant.MIN
        : preemptor
            .preemptorTime()
            .plusSeconds((long) config.killWaitSeconds() + config.messageTimeoutSeconds());
  }

  /**
   * True if PreemptType ranks a job above another, regardless of exemptions.
   *
   * @param priority the preemptor's {@link #comparedPriority}
   */
  public boolean outranks(Job preemptor, long priority, Partition partition, Job victim) {
    boolean byPriority = has(PreemptFlag.PRIORITY, partition, preemptor.qosId());
    return switch (type) {
      case NONE -> false;
      case PARTITION_PRIO -> {
        Partition lower = partitionOf(victim);
        yield lower != null
            && lower.priorityTier() < partition.priorityTier()
            && lower.preemptMode() != PreemptMode.OFF.bit()
            && (!byPriority || priority >= victim.priority());
      }
      case QOS -> {
        Qos own = qos(preemptor.qosId()).orElse(null);
        boolean isHigher = priority > victim.priority();
        if (own != null && own.id().equals(victim.qosId())) {
          yield isHigher && has(PreemptFlag.WITHIN, partition, own.id());
        }
        yield own != null && own.preempts().contains(victim.qosId()) && (isHigher || !byPriority);
      }
    };
  }

  /** True while no job may preempt this one. */
  public boolean isExempt(Job job, Instant now) {
    // A run that no node has confirmed may have ended already. A requeue would repeat it.
    return job.unseen()
        || job.restored()
        || job.priority() > PreemptSettings.MIN_EXEMPT_PRIORITY.in(state.config())
        || now.isBefore(eligibleTime(job));
  }

  /** When the PreemptExemptTime of a started job ends. */
  public Instant eligibleTime(Job job) {
    for (Qos qos : QosOrder.of(state, job.partition(), job.qosId())) {
      if (qos.preemptExemptSeconds() < NoVal.NO_VAL) {
        return job.startTime().plusSeconds(qos.preemptExemptSeconds());
      }
    }
    return job.startTime().plus(duration(PreemptSettings.EXEMPT_SECONDS.in(state.config())));
  }

  /** PreemptEligibleTime, which clients also see after the job has ended; null for none. */
  public Instant shownEligibleTime(Job job) {
    return isEnabled()
            && !JobLifecycle.isPending(job)
            && job.startTime() != null
            && modeOf(job) != PreemptMode.OFF
        ? eligibleTime(job)
        : null;
  }

  /** When a job ends if it is preempted now. A grace time never restarts, or extends a run. */
  public Instant graceEnd(Job victim, Job preemptor, Instant now) {
    Instant end = now.plus(graceTime(victim, preemptor));
    Instant own = victim.endTime();
    return own != null && (isLeaving(victim, now) || own.isBefore(end)) ? own : end;
  }

  /** How long a victim may still run. */
  public Duration graceTime(Job victim, Job preemptor) {
    return lendersOf(victim, preemptor).findAny().isPresent()
        ? Duration.ofSeconds(victim.request().warnTimeSeconds())
        : configuredGraceTime(victim);
  }

  /** False for a preempted component that got no signal, and only awaits the others' grace time. */
  public boolean hasOwnGraceTime(Job victim) {
    return victim.endTime().isAfter(victim.preemptTime()) || !configuredGraceTime(victim).isZero();
  }

  private Duration configuredGraceTime(Job victim) {
    Optional<Long> seconds =
        type == PreemptType.QOS
            ? qos(victim.qosId()).map(Qos::graceSeconds)
            : state.partitions().get(victim.partition()).map(Partition::graceTimeSeconds);
    return duration(seconds.orElse(0L));
  }

  private static Duration duration(long seconds) {
    return seconds < NoVal.NO_VAL ? Duration.ofSeconds(seconds) : Duration.ZERO;
  }

  /** The order in which victims are tried: the lowest rank and fewest nodes, or the youngest. */
  public Comparator<Job> victimOrder() {
    ClusterConfig config = state.config();
    Comparator<Job> order =
        PreemptSettings.YOUNGEST_FIRST.in(config) || PreemptSettings.OLD_YOUNGEST_FIRST.in(config)
            ? Comparator.comparingLong(job -> -job.startTime().getEpochSecond())
            : Comparator.comparingLong(this::rank)
                .thenComparingInt(job -> job.allocation().get(0).nodes().size());
    return order.thenComparing(JobSubsets::place).thenComparing(Job::id);
  }

  private long rank(Job job) {
    if (type == PreemptType.QOS) {
      return Math.min(
          MAX_RANK, Accounting.priority(qos(job.qosId()).map(Qos::priority).orElse(0L)));
    }
    Partition partition = partitionOf(job);
    return partition == null ? 0 : partition.priorityTier();
  }

  /** The job's reservations that lend their nodes, through MaxStartDelay. */
  private Stream<Reservation> lendingReservations(Job job) {
    return Reservations.namedBy(state.reservations(), job.request())
        .filter(reservation -> reservation.maxStartDelaySeconds() != 0);
  }

  /** True if the victim's reservation would take its nodes back, so each would end the other. */
  private boolean wouldBorrowFrom(Job preemptor, Job victim) {
    return Borrowing.yieldsToReservations(state, preemptor)
        && lendingReservations(victim)
            .anyMatch(reservation -> !Reservations.isNamedBy(reservation, preemptor.request()));
  }

  private boolean borrowsFrom(Job victim, Job preemptor) {
    // Jobs of the same reservation would preempt each other in turns.
    return lendersOf(victim, preemptor)
        .anyMatch(reservation -> !Reservations.isNamedBy(reservation, victim.request()));
  }

  /** The preemptor's lending reservations on whose nodes a yielding job runs, even as a member. */
  private Stream<Reservation> lendersOf(Job victim, Job preemptor) {
    if (!Borrowing.yieldsToReservations(state, victim)) {
      return Stream.empty();
    }
    List<NodeName> nodes = Holding.heldBy(victim).stream().map(Holding::node).toList();
    return lendingReservations(preemptor)
        .filter(reservation -> Reservations.hasAny(reservation, nodes));
  }

  private Partition partitionOf(Job job) {
    return state.partitions().get(job.partition()).orElse(null);
  }

  private Optional<Qos> qos(QosId id) {
    return state.accounting().qos().get(id);
  }
}
