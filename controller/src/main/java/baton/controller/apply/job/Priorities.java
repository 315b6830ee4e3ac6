package baton.controller.apply.job;

import baton.controller.apply.accounting.UsageCount;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.job.Nice;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.priority.Multifactor;
import baton.controller.rules.reservation.Reservations;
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
    if (!Multifactor.isConfigured(config)) {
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

  /** A start or a reconfiguration with other settings: they count at once. */
  public static void configured(Change change, ClusterConfig before) {
    boolean isOther =
        change.follows(AccountingRule.FAIR_SHARE_IS_ALWAYS_KNOWN)
            && change.facts().ownership().runs()
            && change.facts().prioritiesAt() != null
            && !change.config().priority().equals(before.priority());
    if (isOther && Multifactor.isConfigured(change.config())) {
      computeAnew(change);
    }
  }

  public static void computeAnew(Change change) {
    UsageCount.timePassed(change);
    AgeAccrual.timePassed(change);
    change.put(change.facts().toBuilder().prioritiesAt(change.now()));
    weigh(change);
  }

  /** An import has brought jobs: slurmctld gives all that wait their priority when it starts. */
  public static void imported(Change change) {
    if (change.follows(AccountingRule.FAIR_SHARE_IS_ALWAYS_KNOWN)
        && Multifactor.isConfigured(change.config())) {
      UsageCount.rank(change);
      weigh(change);
    }
    if (change.follows(ClusterRule.NEW_JOBS_FOLLOW_IMPORTED_ONES)
        && !Multifactor.isConfigured(change.config())) {
      change.jobs().values().stream()
          .filter(job -> job.priority() > 1 && !job.prioritySetByAdmin())
          .mapToLong(Job::priority)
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
        job -> {
          long priority =
              factors.recalculated(job, change.partition(job.partition()), change.now());
          if (priority != job.priority()) {
            change.put(job.toBuilder().priority(priority));
          }
        });
  }

  /** What the job's priority is now; as it stands where it is held, set by hand, or basic. */
  public static long now(Change change, Job job) {
    if (!Multifactor.weighs(job) || !Multifactor.isConfigured(change.config())) {
      return job.priority();
    }
    return Multifactor.of(change.state())
        .priority(job, change.partition(job.partition()), change.now());
  }

  /**
   * priority/multifactor: the sum of its factors. priority/basic: each job one below the lowest so
   * far, less its nice value.
   */
  public static long ofNew(Change change, JobRequest request, CountedFor whose) {
    if (request.priorityAsked() != NoVal.NO_VAL && request.priorityAsked() != 0) {
      return request.priorityAsked();
    }
    if (Multifactor.isConfigured(change.config())) {
      return Multifactor.of(change.state())
          .of(
              request,
              whose,
              change.partition(request.partitions().get(0)),
              request.timeLimitMinutes(),
              null,
              change.now())
          .priority();
    }
    ClusterFacts facts = change.facts();
    long lowest = facts.lowestPriority() >= 2 ? facts.lowestPriority() - 1 : TOP_PRIORITY;
    change.put(facts.toBuilder().lowestPriority(lowest));
    long nice = request.nice() - Nice.OFFSET;
    return Math.max(1, Math.min(NoVal.NO_VAL - 1, lowest - nice));
  }

  /**
   * False before the reservation of a job begins: until then it is not eligible, and stays young.
   */
  public static boolean mayAge(Change change, JobRequest request) {
    return !change.follows(ReservationRule.RESERVATIONS_MAKE_ELIGIBLE)
        || Reservations.haveBegun(change.reservations(), request, change.now());
  }

  /** The priority that the scheduler would give now. */
  public static long fresh(Change change, Job job) {
    JobRequest request = job.request().toBuilder().priorityAsked(NoVal.NO_VAL).build();
    return ofNew(change, request, CountedFor.of(job));
  }
}
