package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.priority.Multifactor;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.message.JobPriority;
import baton.protocol.message.PriorityFactorsRequest;
import baton.protocol.message.PriorityFactorsResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Priorities of waiting jobs as {@code sprio} sees them. priority/basic has no factors: up to 22.05
 * it names no jobs, and from 23.02 on jobs with factors of 0.
 */
public final class PriorityAnswers {
  private static final Set<JobReason> NOT_ELIGIBLE =
      Set.of(JobReason.ARRAY_TASK_LIMIT, JobReason.INVALID_QOS, JobReason.INVALID_ACCOUNT);

  private PriorityAnswers() {}

  /**
   * The waiting jobs that the asker may see; that their partition may be hidden from him, or not
   * for him, does not matter here.
   *
   * @param asked what a client of 22.05 selects; null for all
   * @param failures takes jobs that cannot be shown
   */
  public static PriorityFactorsResponse of(
      ClusterState state, Requester requester, PriorityFactorsRequest asked, Failures failures) {
    boolean multifactor = PriorityPlugin.isMultifactor(state.config());
    if (!multifactor
        && Behaviour.PRIORITIES_NEED_MULTIFACTOR.in(requester.release())
        && asked != null) {
      return PriorityFactorsResponse.builder().jobs(null).build();
    }
    Multifactor factors = Multifactor.of(state);
    Visibility visibility = new Visibility(state, requester);
    List<JobPriority> jobs = new ArrayList<>();
    failures.each(
        "showing the priority of job",
        state.jobs().values(),
        Job::id,
        job -> {
          boolean counts =
              JobLifecycle.isPending(job)
                  || (multifactor && factors.countsRunning() && JobLifecycle.isRunning(job));
          if (counts
              && job.priority() != 0
              && visibility.showsOwner(job)
              && ((multifactor && factors.accruesAlways()) || isEligible(state, job, requester))) {
            add(state, requester, asked, multifactor ? factors : null, job, jobs);
          }
        });
    return PriorityFactorsResponse.builder().jobs(jobs.isEmpty() ? null : jobs).build();
  }

  /** A job that may not run yet has no priority to be seen. */
  private static boolean isEligible(ClusterState state, Job job, Requester requester) {
    boolean pending = JobLifecycle.isPending(job);
    if (pending && job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED) {
      // slurmctld no longer tests such a job, and so never erases its begin time
      Instant since = JobTimes.eligible(job, requester.now());
      return since != null && !since.isAfter(requester.now());
    }
    if (pending && (!job.dependencySatisfied() || NOT_ELIGIBLE.contains(job.reason()))) {
      return false;
    }
    Instant begin = job.request().beginTime();
    if (begin != null) {
      return !begin.isAfter(requester.now());
    }
    // an eligible time from before its reservation was set or moved stays valid
    return !pending
        || (job.eligibleTime() != null && !job.eligibleTime().isAfter(requester.now()))
        || Reservations.areUsable(state.reservations(), job.request(), requester.now());
  }

  /** One record for each partition and QOS of the job, by PriorityTier and the QOS's priority. */
  private static void add(
      ClusterState state,
      Requester requester,
      PriorityFactorsRequest asked,
      Multifactor factors,
      Job job,
      List<JobPriority> jobs) {
    if (!isAsked(asked, job)) {
      return;
    }
    List<PartitionName> names = TierOrder.tried(job);
    if (factors == null || names.size() < 2 || !JobLifecycle.isPending(job)) {
      names = List.of(job.partition());
    } else {
      names = names.stream().sorted(TierOrder.names(state)).toList();
    }
    Set<String> wanted =
        asked == null || asked.partitions() == null
            ? Set.of()
            : Set.of(asked.partitions().split(","));
    List<Job> choices =
        factors != null && JobLifecycle.isPending(job) ? JobQos.each(state, job) : List.of(job);

    for (PartitionName name : names) {
      if (wanted.isEmpty() || wanted.contains(name.value())) {
        Partition partition = state.partitions().get(name).orElse(null);
        for (Job choice : choices) {
          JobPriority priority = of(choice, name, partition, factors, requester.now());
          jobs.add(priority.toBuilder().qos(JobQos.name(state, choice)).build());
        }
      }
    }
  }

  private static boolean isAsked(PriorityFactorsRequest asked, Job job) {
    if (asked == null) {
      return true;
    }
    boolean byId = asked.jobIds() == null || contains(asked.jobIds(), job.id().value());
    return byId
        && (asked.userIds() == null || contains(asked.userIds(), job.request().userId().value()));
  }

  private static boolean contains(Longs ids, long id) {
    return ids.size() == 0 || ids.stream().anyMatch(one -> one == id);
  }

  private static JobPriority of(
      Job job, PartitionName name, Partition partition, Multifactor factors, Instant now) {
    JobPriority.Builder priority =
        JobPriority.builder()
            .account(job.request().account())
            .sluid(job.sluid().value())
            .jobId(job.id())
            .partition(name.value())
            .directPriority(job.prioritySetByAdmin() ? (double) job.priority() : 0)
            .siteFactor(job.request().siteFactor())
            .nice(job.request().nice())
            .userId(job.request().userId());
    if (factors == null || job.prioritySetByAdmin()) {
      return priority.build();
    }
    Multifactor.Factors parts = factors.last(job, partition, now);
    priority
        .nice(parts.nice())
        .agePriority(parts.age())
        .associationPriority(parts.association())
        .fairSharePriority(parts.fairShare())
        .jobSizePriority(parts.size())
        .partitionPriority(parts.partition())
        .qosPriority(parts.qos());
    if (!parts.tres().isEmpty()) {
      priority
          .tresPriorities(parts.tres())
          .tresCount(factors.tresNames().size())
          .tresNames(factors.tresNames())
          .tresWeights(factors.tresWeights());
    }
    return priority.build();
  }
}
