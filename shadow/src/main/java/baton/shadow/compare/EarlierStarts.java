package baton.shadow.compare;

import baton.controller.lifecycle.Settings;
import baton.controller.lifecycle.job.JobArrays;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sorts the jobs that Baton would start while slurmctld lets them wait. Some are by design:
 * slurmctld's backfill keeps whole nodes for a waiting job, rounds times to bf_resolution and stops
 * at a depth, so it misses gaps that Baton uses.
 */
final class EarlierStarts {
  /** No cycle of backfill runs out of time before so many jobs. */
  private static final int CERTAIN_DEPTH = 100;

  /** The default of bf_max_job_array_resv: each of so many tasks counts as a job. */
  private static final int TASKS_OF_AN_ARRAY = 20;

  private static final Set<JobReason> WAITS_FOR_TURN =
      EnumSet.of(JobReason.NONE, JobReason.PRIORITY, JobReason.RESOURCES);

  private final ClusterState real;
  private final Instant now;
  private final Budget budget;

  EarlierStarts(ClusterState real, Instant now, Budget budget) {
    this.real = real;
    this.now = now;
    this.budget = budget;
  }

  /** The kind of difference for each of these jobs: slurmctld's reason, unless it is by design. */
  Map<JobId, String> kinds(Set<JobId> early) {
    List<Job> queue =
        real.pendingJobs().stream()
            .filter(job -> job.priority() != 0 || early.contains(job.id()))
            .sorted(order())
            .toList();
    List<Job> ahead = queue.stream().takeWhile(job -> !early.contains(job.id())).toList();
    boolean fitsGap = !ahead.isEmpty() && !delays(early, ahead);
    double perUser = depth("bf_max_job_user", "bf_max_job_user_part", "bf_max_job_assoc");
    double inAll = depth("bf_max_job_test", "bf_max_job_part");
    Map<JobId, String> kinds = new TreeMap<>();
    Map<Uid, Integer> ofUsers = new HashMap<>();
    int examined = 0;
    for (Job job : queue) {
      Uid user = job.request().userId();
      boolean waitsForTurn = WAITS_FOR_TURN.contains(job.reason());
      if (early.contains(job.id())) {
        String kind = job.reason().toString();
        if (waitsForTurn && fitsGap && (examined > 0 || job.reason() == JobReason.PRIORITY)) {
          kind = "fitsGap";
        } else if (job.priority() != 0
            && (examined >= inAll || ofUsers.getOrDefault(user, 0) >= perUser)) {
          kind = "beyondBackfill"; // so its reason may be outdated
        }
        kinds.put(job.id(), kind);
      }
      if (waitsForTurn) {
        int entries =
            Math.min(TASKS_OF_AN_ARRAY, JobArrays.jobCount(job))
                * job.request().partitions().size();
        examined += entries;
        ofUsers.merge(user, entries, Integer::sum);
      }
    }
    return kinds;
  }

  /** slurmctld's, by its own priorities. */
  private Comparator<Job> order() {
    return Comparator.comparing((Job job) -> job.request().reservation() != null)
        .thenComparingLong(this::tier)
        .thenComparingLong(Job::priority)
        .reversed()
        .thenComparing(Job::id);
  }

  private long tier(Job job) {
    return job.request().partitions().stream()
        .flatMap(name -> real.partitions().get(name).stream())
        .mapToLong(Partition::priorityTier)
        .max()
        .orElse(0);
  }

  private double depth(String... parameters) {
    return Arrays.stream(parameters)
        .mapToDouble(name -> Settings.number(real.config(), "SchedulerParameters", name, 0))
        .filter(depth -> depth > 0)
        .reduce(CERTAIN_DEPTH, Math::min);
  }

  /** Whether a job ahead of them is planned later with them than without. */
  private boolean delays(Set<JobId> early, List<Job> ahead) {
    ClusterState others = real;
    for (JobId id : early) {
      others = others.without(id);
    }
    Map<JobId, Instant> without = planned(others, ahead);
    return planned(real, ahead).entrySet().stream()
        .anyMatch(
            with -> with.getValue().isAfter(without.getOrDefault(with.getKey(), Instant.MAX)));
  }

  private Map<JobId, Instant> planned(ClusterState state, List<Job> jobs) {
    ClusterState unplanned = state;
    Set<JobId> ids = new HashSet<>();
    // a plan tells only what differs from the state; far behind, slurmctld keeps no nodes either
    for (Job job : jobs.subList(0, Math.min(jobs.size(), CERTAIN_DEPTH))) {
      unplanned = unplanned.with(job.toBuilder().expectedStart(null).build());
      if (job.request().partitions().size() == 1) { // in its other partitions it may not be ahead
        ids.add(job.id());
      }
    }
    Plan plan = Scheduler.plan(unplanned, now, budget);
    Map<JobId, Instant> starts = new HashMap<>();
    plan.waits().stream()
        .filter(wait -> wait.expectedStart() != null)
        .forEach(wait -> starts.put(wait.jobId(), wait.expectedStart()));
    plan.starts().forEach(start -> starts.put(start.jobId(), now));
    starts.keySet().retainAll(ids);
    return starts;
  }
}
