package baton.controller.apply.job;

import baton.controller.apply.accounting.UsageCount;
import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.job.Nice;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.attempt.TrialCpus;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.priority.Multifactor;
import baton.controller.rules.priority.PriorityFactors;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Priorities that change with time. priority/multifactor computes them anew every
 * PriorityCalcPeriod, and when what counts for a job is changed; priority/basic never.
 */
public final class Priorities {
  /** Priority of the first job under priority/basic; each later one gets one less. */
  private static final long TOP_PRIORITY = 0xffff0000L;

  private Priorities() {}

  /** True if it is time to compute priorities anew. */
  public static boolean areDue(ClusterConfig config, ClusterFacts facts, Instant now) {
    if (!PriorityPlugin.isMultifactor(config)) {
      return false;
    }
    Instant last = facts.prioritiesAt();
    return last == null || !last.plusSeconds(config.priority().calcPeriodSeconds()).isAfter(now);
  }

  public static void timePassed(Change change) {
    if (areDue(change.config(), change.facts(), change.now())) {
      computeAnew(change);
    }
  }

  /** slurmctld computes priorities whenever it starts. Other settings count at once too. */
  public static void configured(Change change, ClusterConfig before, boolean start) {
    boolean restarts =
        storesFactors(change)
            && (start
                || Behaviour.RECONFIGURES_COMPUTE_PRIORITIES.in(
                    EmulatedRelease.of(change.config())));
    boolean isDue =
        change.follows(AccountingRule.FAIR_SHARE_IS_ALWAYS_KNOWN)
            && change.facts().ownership().runs()
            && change.facts().prioritiesAt() != null
            && (restarts || !change.config().priority().equals(before.priority()));
    if (isDue && PriorityPlugin.isMultifactor(change.config())) {
      computeAnew(change);
    }
  }

  public static void computeAnew(Change change) {
    UsageCount.timePassed(change);
    AgeAccrual.periodPassed(change);
    change.put(change.facts().toBuilder().prioritiesAt(change.now()));
    weigh(change);
  }

  /** An import has brought jobs: slurmctld gives all that wait their priority when it starts. */
  public static void imported(Change change) {
    if (change.follows(AccountingRule.FAIR_SHARE_IS_ALWAYS_KNOWN)
        && PriorityPlugin.isMultifactor(change.config())) {
      UsageCount.rank(change);
      weigh(change);
    }
    if (change.follows(ClusterRule.NEW_JOBS_FOLLOW_IMPORTED_ONES)
        && !PriorityPlugin.isMultifactor(change.config())) {
      change.jobs().values().stream()
          .filter(job -> job.priority() > 1 && !job.prioritySetByAdmin())
          // slurmctld counts down from the priority that a job had before its nice value
          .mapToLong(
              job -> Math.min(TOP_PRIORITY, job.priority() + job.request().nice() - Nice.OFFSET))
          .filter(plain -> plain > 1)
          .min()
          .ifPresent(lowest -> change.put(change.facts().toBuilder().lowestPriority(lowest)));
    }
  }

  private static void weigh(Change change) {
    Multifactor factors = Multifactor.of(change.state());
    List<Job> counted = new ArrayList<>();
    for (Job job : change.jobs().values()) {
      boolean counts =
          JobLifecycle.isPending(job) || (factors.countsRunning() && JobLifecycle.isRunning(job));
      if (counts && Multifactor.weighs(job)) {
        counted.add(job);
      }
    }
    change.each(
        "computing the priority of job",
        counted,
        Job::id,
        job -> recalculate(change, factors, job));
  }

  private static void recalculate(Change change, Multifactor factors, Job old) {
    long cpus = TrialCpus.of(change.state(), old, change.now());
    Job job = cpus == old.trialCpus() ? old : old.toBuilder().trialCpus(cpus).build();
    Multifactor.Factors current = factors.of(job, change.partition(job.partition()), change.now());
    long priority = factors.recalculated(job, current);
    if (priority != job.priority()
        || (storesFactors(change) && PriorityFactors.areStale(job, current))) {
      change.put(rank(change, job.toBuilder(), current).priority(priority));
    }
  }

  private static boolean storesFactors(Change change) {
    return change.follows(AccountingRule.PRIORITY_FACTORS_ARE_STORED)
        && PriorityPlugin.isMultifactor(change.config());
  }

  private static Job.Builder rank(Change change, Job.Builder next, Multifactor.Factors factors) {
    next.priority(factors.priority());
    return storesFactors(change) ? next.priorityFactors(PriorityFactors.encode(factors)) : next;
  }

  /** Gives a new job its first priority, by this request. */
  public static Job.Builder submitted(
      Change change, JobRequest request, CountedFor whose, Job.Builder job) {
    return storesFactors(change) && request.priorityAsked() == NoVal.NO_VAL
        ? rank(change, job, firstFactors(change, request, whose))
        : job.priority(ofNew(change, request, whose));
  }

  private static Multifactor.Factors firstFactors(
      Change change, JobRequest request, CountedFor whose) {
    Partition first = change.partition(request.partitions().get(0));
    return Multifactor.of(change.state())
        .of(request, whose, first, request.timeLimitMinutes(), null, change.now());
  }

  /**
   * Stores the size that a job's new reason implies under select/linear. Once its nodes are down,
   * nothing else would tell that slurmctld had found it a place.
   */
  public static void keepTrial(Change change, Job.Builder next) {
    if (next.trialNodes() == 0 && next.trialCpus() == 0 && SelectPlugin.isLinear(change.config())) {
      next.trialCpus(TrialCpus.of(change.state(), next.build(), change.now()));
    }
  }

  /** Any update computes the factors again. A new size has not had its trial selection yet. */
  public static Job.Builder updated(Change change, Job before, Job updated, Job.Builder next) {
    if (!storesFactors(change)) {
      return next.priority(now(change, updated));
    }
    next.trialCpus(TrialCpus.of(change.state(), before, change.now()));
    return Multifactor.weighs(updated) ? renew(change, next) : next;
  }

  /** Gives a job the priority that it would get now, whatever it had. */
  public static Job.Builder renew(Change change, Job.Builder next) {
    Job job = next.build();
    if (!storesFactors(change)) {
      return next.priority(fresh(change, job));
    }
    Partition partition = change.partition(job.partition());
    return rank(change, next, Multifactor.of(change.state()).of(job, partition, change.now()));
  }

  /** The job's priority in its partition and QOS. One that is held, set by hand or basic stays. */
  public static long now(Change change, Job job) {
    if (!Multifactor.weighs(job) || !PriorityPlugin.isMultifactor(change.config())) {
      return job.priority();
    }
    return Multifactor.of(change.state())
        .priority(job, change.partition(job.partition()), change.now());
  }

  /**
   * priority/multifactor: the sum of its factors. priority/basic: each job one below the lowest so
   * far, less its nice value.
   */
  private static long ofNew(Change change, JobRequest request, CountedFor whose) {
    if (request.priorityAsked() != NoVal.NO_VAL && request.priorityAsked() != 0) {
      return request.priorityAsked();
    }
    if (PriorityPlugin.isMultifactor(change.config())) {
      return firstFactors(change, request, whose).priority();
    }
    ClusterFacts facts = change.facts();
    long lowest = facts.lowestPriority() >= 2 ? facts.lowestPriority() - 1 : TOP_PRIORITY;
    change.put(facts.toBuilder().lowestPriority(lowest));
    long nice = request.nice() - Nice.OFFSET;
    return Math.max(1, Math.min(NoVal.NO_VAL - 1, lowest - nice));
  }

  /** False until a job's reservation has begun and has nodes. It is not eligible before that. */
  public static boolean mayAge(Change change, JobRequest request) {
    return !change.follows(ReservationRule.RESERVATIONS_MAKE_ELIGIBLE)
        || Reservations.areUsable(change.reservations(), request, change.now());
  }

  /** The priority that the scheduler would give now. */
  public static long fresh(Change change, Job job) {
    JobRequest request = job.request().toBuilder().priorityAsked(NoVal.NO_VAL).build();
    return ofNew(change, request, CountedFor.of(job));
  }
}
