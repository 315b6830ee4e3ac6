package baton.controller.apply.job;

import baton.controller.apply.array.ArrayRecords;
import baton.controller.apply.array.ArraySplit;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.DependencyRule;
import baton.controller.model.ArrayIndex;
import baton.controller.model.Job;
import baton.controller.model.StateIndex;
import baton.controller.model.job.DependencyExpression;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds the jobs whose dependencies may be decided by some that have changed. For one command. */
final class DependentSearch {
  private final Change change;
  private final Set<JobId> found = new TreeSet<>();

  // already searched: one command may change all tasks of an array
  private final Set<JobId> arrays = new HashSet<>();
  private final Set<Namesakes> names = new HashSet<>();

  /** Jobs of one owner and name. */
  private record Namesakes(Uid owner, String name) {}

  DependentSearch(Change change) {
    this.change = change;
  }

  Set<JobId> found() {
    return found;
  }

  void add(Job stirred) {
    found.addAll(change.dependents(stirred.id()));
    if (JobArrays.isPart(stirred)) {
      if (!isNarrow() || (mayDecideArray(stirred) && arrays.add(stirred.arrayJobId()))) {
        found.addAll(change.dependents(stirred.arrayJobId()));
      }
      found.addAll(ofTask(change, stirred));
      found.addAll(likes(change, stirred));
    }
    addSingletons(stirred);
  }

  /** Earlier formats judged more jobs, and so mended dependencies that were out of date. */
  private boolean isNarrow() {
    return change.follows(DependencyRule.DEPENDENCIES_ARE_NEVER_STALE);
  }

  /** True if the task may be the last of its array to start or to end. */
  private boolean mayDecideArray(Job task) {
    Job head = change.job(task.arrayJobId());
    if (head == null) {
      return true;
    }
    ArrayIndex.Counts all =
        change.state().arrays().counts(head.id()).plus(ArrayIndex.Counts.of(head));
    Job before = change.jobBefore(task.id());
    return all.open() == 0
        || (all.pending() == 0 && (before == null || JobLifecycle.isPending(before)));
  }

  private static List<JobId> ofTask(Change change, Job task) {
    Set<JobId> dependents = change.dependents(task.arrayJobId());
    if (dependents.isEmpty()) {
      return List.of();
    }
    return change
        .state()
        .index()
        .subsets()
        .afterTasks()
        .of(task.arrayJobId(), task.arrayTaskId())
        .stream()
        .filter(dependents::contains)
        .toList();
  }

  private void addSingletons(Job stirred) {
    Namesakes namesakes = new Namesakes(stirred.request().userId(), stirred.request().name());
    Set<JobId> singletons = change.dependents(DependencyExpression.NAMESAKES);
    if (singletons.isEmpty() || names.contains(namesakes)) {
      return;
    }
    Collection<JobId> named =
        change.state().index().named().of(namesakes.owner(), namesakes.name());
    if (isNarrow() && !named.isEmpty()) {
      // all others wait for the first
      Job first = change.job(named.iterator().next());
      named = HetGroups.withOthers(change.state(), first).stream().map(Job::id).toList();
    }
    // there may be very many of either, seldom of both
    for (JobId id : named.size() < singletons.size() ? named : singletons) {
      if (singletons.contains(id) && Dependencies.areNamesakes(stirred, change.job(id))) {
        found.add(id);
      }
    }
    names.add(namesakes);
  }

  /**
   * Tasks that wait for their likes in another array (aftercorr) get records of their own when
   * those have ended: the likes of a task, or, for an array that waits anew, of all its tasks.
   */
  private static Set<JobId> likes(Change change, Job stirred) {
    Set<JobId> alone = new TreeSet<>();
    if (JobArrays.isUnsplit(stirred) && waitsAnew(change, stirred)) {
      part(change, stirred.id(), stirred.arrayPendingTasks().indices(), alone);
    } else if (JobArrays.isTask(stirred) && JobLifecycle.isCompleted(stirred)) {
      for (JobId id : ofTask(change, stirred)) {
        part(change, id, IntStream.of((int) stirred.arrayTaskId()), alone);
      }
    }
    return alone;
  }

  /** True if this command has submitted or requeued the job, or changed its dependency. */
  private static boolean waitsAnew(Change change, Job job) {
    if (!change.follows(DependencyRule.DEPENDENCIES_ARE_NEVER_STALE)) {
      return job.version() == 1;
    }
    Job before = change.jobBefore(job.id());
    String open = StateIndex.openDependency(job);
    return open != null && (before == null || !open.equals(StateIndex.openDependency(before)));
  }

  static void part(Change change, JobId id, IntStream candidates, Set<JobId> alone) {
    Job head = change.job(id);
    // an array that ended as it came, and was never changed since, is stirred once more: forgotten
    if (head == null || !JobArrays.isUnsplit(head) || !JobLifecycle.isPending(head)) {
      return;
    }
    BitString pending = head.arrayPendingTasks();
    List<JobId> arrays =
        Dependencies.corresponding(DependencyExpression.of(StateIndex.openDependency(head)));
    Dependencies.Known known = Dependencies.Known.of(change.state());
    int[] tasks =
        candidates
            .filter(task -> task < pending.size() && pending.get(task))
            .filter(task -> Dependencies.standsAlone(known, arrays, task))
            .toArray();
    if (tasks.length > 0) {
      ArraySplit.split(change, head, tasks);
      alone.add(id);
      IntStream.of(tasks).forEach(task -> alone.add(ArrayRecords.record(change, id, task)));
    }
  }
}
