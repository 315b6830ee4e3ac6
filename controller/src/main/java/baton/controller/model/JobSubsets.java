package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.TaskDependents;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Jobs that are gone through again and again; derived from all jobs. Plans need not pass over those
 * that have ended, nor the clock over those that just wait. Immutable.
 *
 * @param pending those that wait
 * @param planned those of them for which backfill keeps nodes
 * @param unaged those of them that have an eligible time and no hold, but accrue no age
 * @param timed those for which something may fall due: all but those that wait without a deadline
 * @param unfit those that wait for nodes of a kind that the cluster lacks
 * @param cron those of crontabs
 * @param delayed those that wait until another has run for some time, or until they are cancelled
 *     for their dependency
 * @param gangSuspended those that gang scheduling has suspended
 * @param exclusiveTopo those that run or are suspended with {@code --exclusive=topo}
 * @param afterTasks those that wait for single tasks of arrays
 */
public record JobSubsets(
    SortedTable<JobId, Job> pending,
    SortedTable<JobId, Job> planned,
    SortedTable<Turn, Job> unaged,
    SortedTable<JobId, Job> timed,
    SortedTable<JobId, Job> unfit,
    SortedTable<JobId, Job> cron,
    SortedTable<JobId, Job> delayed,
    SortedTable<JobId, Job> gangSuspended,
    SortedTable<JobId, Job> exclusiveTopo,
    TaskDependents afterTasks) {
  static final JobSubsets NONE = of(List.of());

  /** Jobs of one kind have the same accrue limits. They take turns by their places. */
  public record Turn(CountedFor kind, long place, JobId id) implements Comparable<Turn> {
    private static Turn of(Job job) {
      return new Turn(CountedFor.of(job), JobSubsets.place(job).value(), job.id());
    }

    @Override
    public int compareTo(Turn other) {
      int order = kind.compareTo(other.kind);
      order = order == 0 ? Long.compare(place, other.place) : order;
      return order == 0 ? id.compareTo(other.id) : order;
    }
  }

  static JobSubsets of(Iterable<Job> jobs) {
    TaskDependents afterTasks = TaskDependents.NONE;
    for (Job job : jobs) {
      afterTasks = afterTasks.with(null, dependent(job));
    }
    return new JobSubsets(
        those(jobs, JobSubsets::waits),
        those(jobs, JobSubsets::isPlanned),
        unaged(jobs),
        those(jobs, JobSubsets::isTimed),
        those(jobs, JobSubsets::isUnfit),
        those(jobs, JobSubsets::isOfCron),
        those(jobs, JobSubsets::isDelayed),
        those(jobs, GangRole::isWaiting),
        those(jobs, JobSubsets::holdsExclusiveTopo),
        afterTasks);
  }

  /** The same once {@code next} has replaced {@code old}; null stands for no such job. */
  JobSubsets with(Job old, Job next) {
    return new JobSubsets(
        replace(pending, old, next, JobSubsets::waits),
        replace(planned, old, next, JobSubsets::isPlanned),
        unagedWith(old, next),
        replace(timed, old, next, JobSubsets::isTimed),
        replace(unfit, old, next, JobSubsets::isUnfit),
        replace(cron, old, next, JobSubsets::isOfCron),
        replace(delayed, old, next, JobSubsets::isDelayed),
        replace(gangSuspended, old, next, GangRole::isWaiting),
        replace(exclusiveTopo, old, next, JobSubsets::holdsExclusiveTopo),
        afterTasks.with(dependent(old), dependent(next)));
  }

  /** The unaged jobs of each kind, in the order of their turns. Reads none of the jobs. */
  public List<Collection<Job>> unagedByKind() {
    List<Collection<Job>> kinds = new ArrayList<>();
    Optional<Turn> first = unaged.firstKey();
    while (first.isPresent()) {
      Turn end = new Turn(first.get().kind(), Long.MAX_VALUE, first.get().id());
      kinds.add(unaged.range(first.get(), end).values());
      first = unaged.higherEntry(end).map(Map.Entry::getKey);
    }
    return kinds;
  }

  /** The id that tells where a job stands in a list of all jobs. */
  public static JobId place(Job job) {
    return job.listedAs() == null || job.listedAs().value() == 0 ? job.id() : job.listedAs();
  }

  private static SortedTable<Turn, Job> unaged(Iterable<Job> jobs) {
    Map<Turn, Job> found = new TreeMap<>();
    for (Job job : jobs) {
      if (isUnaged(job)) {
        found.put(Turn.of(job), job);
      }
    }
    return SortedTable.copyOf(found);
  }

  private SortedTable<Turn, Job> unagedWith(Job old, Job next) {
    SortedTable<Turn, Job> others = isUnaged(old) ? unaged.without(Turn.of(old)) : unaged;
    return isUnaged(next) ? others.with(Turn.of(next), next) : others;
  }

  private static SortedTable<JobId, Job> those(Iterable<Job> jobs, Predicate<Job> belongs) {
    Map<JobId, Job> found = new TreeMap<>();
    for (Job job : jobs) {
      if (belongs.test(job)) {
        found.put(job.id(), job);
      }
    }
    return SortedTable.copyOf(found);
  }

  private static SortedTable<JobId, Job> replace(
      SortedTable<JobId, Job> jobs, Job old, Job next, Predicate<Job> belongs) {
    if (belongs.test(next)) {
      return jobs.with(next.id(), next);
    }
    return belongs.test(old) ? jobs.without(old.id()) : jobs;
  }

  private static boolean waits(Job job) {
    return job != null && job.state() == JobState.PENDING;
  }

  private static boolean isPlanned(Job job) {
    return waits(job) && job.expectedNodes() != null;
  }

  public static boolean isUnaged(Job job) {
    return waits(job)
        && job.accrueTime() == null
        && job.priority() != 0
        && job.eligibleTime() != null;
  }

  private static boolean isTimed(Job job) {
    return job != null && (!waits(job) || job.request().deadline() != null);
  }

  private static boolean isUnfit(Job job) {
    return waits(job) && job.reason() == JobReason.BAD_CONSTRAINTS;
  }

  private static boolean isOfCron(Job job) {
    return job != null && (job.cronDue() || RequestFlag.CRON_JOB.isIn(job.request().bitFlags()));
  }

  private static boolean holdsExclusiveTopo(Job job) {
    return job != null
        && (job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED)
        && job.request().shareMode() == ShareMode.FOR_TOPOLOGY;
  }

  private static boolean isDelayed(Job job) {
    String dependency = StateIndex.openDependency(job);
    return dependency != null
        && (job.dependencyKillTime() != null
            || (dependency.indexOf('+') >= 0
                && !DependencyExpression.of(dependency).waitsFor().isEmpty()));
  }

  private static TaskDependents.Dependent dependent(Job job) {
    return waits(job) && job.request().dependency() != null
        ? new TaskDependents.Dependent(job.id(), job.arrayTaskId(), job.request().dependency())
        : null;
  }
}
