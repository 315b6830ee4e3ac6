package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.JobState;
import baton.protocol.message.JobStateQuery;
import baton.protocol.message.JobStateResponse;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Which jobs an asker gets to see; {@link JobView} tells how one looks. */
public final class JobAnswers {
  private static final String TASK = "checking the visibility of job";

  /** Beyond so many records an answer repeats none: a short question would fill the heap. */
  private static final int MOST_REPEATED = 100;

  private JobAnswers() {}

  /**
   * True if it depends on who asks which jobs he is shown; if not, all operators are shown the
   * same, and so are all others.
   */
  public static boolean arePersonal(ClusterState state, Requester requester) {
    return new Visibility(state, requester).jobsArePersonal();
  }

  /**
   * All jobs.
   *
   * @param failures has those afterwards of which it could not be told whether he may see them: he
   *     does not
   */
  public static List<Job> all(ClusterState state, Requester requester, Failures failures) {
    return shown(state, requester, listed(state.jobs().values()), failures);
  }

  /** Those of one user. */
  public static List<Job> ofUser(
      ClusterState state, Requester requester, Uid user, Failures failures) {
    List<Job> his = new ArrayList<>();
    failures.each(
        TASK,
        state.jobs().values(),
        Job::id,
        job -> {
          if (job.request().userId().equals(user)) {
            his.add(job);
          }
        });
    return shown(state, requester, listed(his), failures);
  }

  /** Those that are named. */
  public static List<Job> named(
      ClusterState state, Requester requester, Collection<Long> ids, Failures failures) {
    List<Job> named = new ArrayList<>();
    Set<Long> answered = new HashSet<>();
    for (long id : ids) {
      if (answered.add(id) || named.size() <= MOST_REPEATED) {
        state.jobs().get(JobId.of(id)).ifPresent(named::add);
      }
    }
    return shown(state, requester, named, failures);
  }

  /** A job by its id, with its components or tasks; none means that the id is not known to him. */
  public static List<Job> single(
      ClusterState state, Requester requester, JobId id, Failures failures) {
    Visibility visibility = new Visibility(state, requester);
    List<Job> shown = new ArrayList<>();
    failures.each(
        TASK,
        records(state, id),
        Job::id,
        job -> {
          if (visibility.showsOwner(job)) {
            shown.add(job);
          }
        });
    return shown;
  }

  /**
   * The records that an id stands for. A leader brings its components. An array's first record
   * comes before the others, of which the latest is first.
   */
  private static List<Job> records(ClusterState state, JobId id) {
    List<Job> found = new ArrayList<>();
    state.jobs().get(id).ifPresent(job -> found.addAll(HetGroups.of(state, job)));
    List<Job> others = new ArrayList<>();
    for (JobId task : state.arrays().tasksOf(id)) {
      if (!task.equals(id)) {
        others.add(state.jobs().require(task));
      }
    }
    others.sort(Comparator.comparing(JobSubsets::place).reversed());
    found.addAll(others);
    return found;
  }

  /**
   * Jobs in slurmctld's order: a task that leaves its array's record takes that record's place, and
   * the record goes to the end.
   */
  static Iterable<Job> listed(Collection<Job> byId) {
    List<Job> moved = new ArrayList<>();
    for (Job job : byId) {
      if (!JobSubsets.place(job).equals(job.id())) {
        moved.add(job);
      }
    }
    if (moved.isEmpty()) {
      return byId;
    }
    moved.sort(Comparator.comparing(JobSubsets::place));
    List<Job> all = new ArrayList<>(byId.size());
    int next = 0;
    for (Job job : byId) {
      if (!JobSubsets.place(job).equals(job.id())) {
        continue;
      }
      while (next < moved.size() && JobSubsets.place(moved.get(next)).compareTo(job.id()) < 0) {
        all.add(moved.get(next));
        next++;
      }
      all.add(job);
    }
    all.addAll(moved.subList(next, moved.size()));
    return all;
  }

  /** The states alone: of the jobs asked for, or of all. */
  public static JobStateResponse states(
      ClusterState state, Requester requester, List<JobStateQuery> asked, Failures failures) {
    List<Job> jobs = new ArrayList<>();
    if (asked.isEmpty()) {
      state.jobs().values().forEach(jobs::add);
    }
    Set<JobStateQuery> answered = new HashSet<>();
    for (JobStateQuery query : asked) {
      if (answered.add(query) || jobs.size() <= MOST_REPEATED) {
        jobs.addAll(records(state, query));
      }
    }
    Visibility visibility = new Visibility(state, requester);
    List<JobState> states = new ArrayList<>();
    failures.each(
        TASK,
        jobs,
        Job::id,
        job -> {
          if (visibility.showsOwner(job)) {
            states.add(state(job));
          }
        });
    return JobStateResponse.builder().jobs(states).build();
  }

  private static List<Job> records(ClusterState state, JobStateQuery query) {
    if (query.arrayTaskId() != NoVal.NO_VAL) {
      Optional<Job> own =
          state.arrays().task(query.jobId(), query.arrayTaskId()).map(state.jobs()::require);
      return own
          .or(() -> state.jobs().get(query.jobId()).filter(job -> standsFor(job, query)))
          .stream()
          .toList();
    }
    long offset = query.hetJobOffset();
    return records(state, query.jobId()).stream()
        .filter(job -> offset == NoVal.NO_VAL || job.hetOffset() == offset)
        .toList();
  }

  private static JobState state(Job job) {
    return JobState.builder()
        .jobId(job.id())
        .arrayJobId(job.arrayJobId() == null ? JobId.of(0) : job.arrayJobId())
        .arrayTaskId(job.arrayTaskId())
        .arrayTaskIds(JobArrays.isUnsplit(job) ? job.arrayPendingTasks() : null)
        .hetJobId(HetGroups.leaderOf(job))
        .jobState(JobLifecycle.shownState(job))
        .build();
  }

  private static boolean standsFor(Job job, JobStateQuery query) {
    return JobArrays.isUnsplit(job)
        && query.arrayTaskId() < job.arrayPendingTasks().size()
        && job.arrayPendingTasks().get((int) query.arrayTaskId());
  }

  private static List<Job> shown(
      ClusterState state, Requester requester, Iterable<Job> jobs, Failures failures) {
    Visibility visibility = new Visibility(state, requester);
    List<Job> shown = new ArrayList<>();
    failures.each(
        TASK,
        jobs,
        Job::id,
        job -> {
          if (visibility.shows(job)) {
            shown.add(job);
          }
        });
    return shown;
  }
}
