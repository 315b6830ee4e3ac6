package baton.controller.apply.gang;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.GangOrder;
import baton.controller.apply.job.SuspendRepeats;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.Ownership;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the jobs that gang scheduling must reconsider after a command or a time slice. */
public final class GangScheduling {
  static final String TASK = "gang scheduling job";

  private GangScheduling() {}

  /** Follows every command, so no committed state has conflicting jobs that both run. */
  public static void update(Change change) {
    if (!change.facts().ownership().runs()) {
      return;
    }
    if (!Gang.isOn(change.state())) {
      change.each(TASK, waiting(change.state()), Job::id, job -> resumeUnlessHeld(change, job));
      return;
    }
    GangPass pass = GangPass.withinSlice(change);
    if (concernsAllJobs(change)) {
      Collection<Job> all = change.state().index().subsets().timed().values();
      change.each(TASK, all, Job::id, job -> adopt(change, pass, job));
    } else {
      change.each(TASK, new TreeSet<>(change.changedJobs()), id -> id, id -> see(change, pass, id));
      change.changedNodes().forEach(pass::addWaitingOn);
    }
    pass.run();
    // the jobs of an import may already be in the state before the command that takes over
    boolean isFirstSlice = takesOver(change) || waiting(change.before()).isEmpty();
    if (isFirstSlice && !waiting(change.state()).isEmpty()) {
      change.put(change.facts().toBuilder().sliceStart(change.now()));
    }
  }

  private static void resumeUnlessHeld(Change change, Job job) {
    if (job.priority() != 0) {
      Turns.run(change, job, GangRole.NONE);
    }
  }

  @SuppressWarnings("ReferenceEquality") // what no rule has replaced is the same object
  private static boolean concernsAllJobs(Change change) {
    ClusterState before = change.before();
    return !Gang.isOn(before)
        || takesOver(change)
        || before.config() != change.config()
        || before.partitions() != change.partitions();
  }

  /** True if nodes may have had orders that the state does not know. */
  private static boolean takesOver(Change change) {
    ClusterFacts before = change.before().facts();
    return !before.ownership().runs()
        || !Objects.equals(before.restoredAt(), change.facts().restoredAt());
  }

  private static void adopt(Change change, GangPass pass, Job job) {
    if (Gang.manages(job)) {
      if (takesOver(change)) {
        change.put(SuspendRepeats.begin(change, job.toBuilder()));
      }
      join(change, pass, change.job(job.id()));
    }
  }

  private static void see(Change change, GangPass pass, JobId id) {
    Job old = change.jobBefore(id);
    Job job = change.job(id);
    if (job != null
        && Gang.manages(job)
        && (old == null
            || job.gangRole() == GangRole.NONE
            || (old.priority() == 0 && job.priority() != 0)
            || !old.allocation().equals(job.allocation()))) {
      join(change, pass, job);
    }
  }

  private static void join(Change change, GangPass pass, Job job) {
    pass.add(job.gangPlace() == 0 ? GangOrder.moveToBack(change, job) : job);
  }

  /** True if a job waits and the slice is over. A handback stops the rotation. */
  public static boolean isSliceOver(ClusterState state, Instant now) {
    Instant start = state.facts().sliceStart();
    return !waiting(state).isEmpty()
        && Gang.isOn(state)
        && state.facts().ownership() == Ownership.ACTIVE
        && (start == null
            || !start.plus(Settings.SCHEDULER_TIME_SLICE.in(state.config())).isAfter(now));
  }

  /** Begins the next slice if it is due. Only waiting jobs and their rivals take part. */
  public static void timePassed(Change change) {
    if (!isSliceOver(change.state(), change.now())) {
      return;
    }
    change.put(change.facts().toBuilder().sliceStart(change.now()));
    GangPass pass = GangPass.atNewSlice(change);
    Set<Job> rotating =
        new TreeSet<>(Comparator.comparingLong(Job::gangPlace).thenComparing(Job::id));
    change.each(
        TASK,
        waiting(change.state()),
        Job::id,
        job -> {
          rotating.add(job);
          pass.rivalsOf(job)
              .filter(rival -> rival.partition().equals(job.partition()))
              .forEach(rotating::add);
        });
    change.each(
        TASK,
        rotating,
        Job::id,
        job ->
            pass.add(job.gangRole() == GangRole.ACTIVE ? GangOrder.moveToBack(change, job) : job));
    pass.run();
  }

  private static Collection<Job> waiting(ClusterState state) {
    return state.index().subsets().gangSuspended().values();
  }
}
