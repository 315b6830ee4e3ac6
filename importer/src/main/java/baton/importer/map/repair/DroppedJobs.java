package baton.importer.map.repair;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.model.job.DependencyTerm.Kind;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Records that an import leaves out, and the jobs that depend on them. A condition on an unknown
 * job counts as fulfilled, so one that asks for such a record's outcome is stored as failed, and a
 * person decides. A restore does the same (ADR 0055). For one thread.
 */
public final class DroppedJobs {
  private static final int MOST_NAMED = 5;

  private final Set<JobId> records = new HashSet<>();
  private final Set<JobId> arrays = new HashSet<>();

  /**
   * Notes a record that is left out.
   *
   * @param array the array that it belongs to; 0 for none
   */
  public void add(JobId record, JobId array) {
    records.add(record);
    if (array.value() != 0) {
      arrays.add(array);
    }
  }

  /**
   * The state in which their dependents wait for a decision.
   *
   * @param told hears of each such job
   */
  public ClusterState withUndecided(ClusterState state, Consumer<String> told) {
    if (records.isEmpty()) {
      return state;
    }
    Dependencies.Known known = Dependencies.Known.of(state);
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      DependencyExpression asked = DependencyExpression.of(job.request().dependency());
      if (!JobLifecycle.isPending(job) || asked.isHopeless()) {
        continue;
      }
      List<DependencyTerm> lost =
          asked.terms().stream().filter(term -> isLost(known, job, term)).toList();
      if (!lost.isEmpty()) {
        DependencyExpression left = withFailed(asked, Set.copyOf(lost));
        next = next.with(undecided(job, left));
        told.accept(notice(job, lost, left.isHopeless()));
      }
    }
    return next;
  }

  private boolean isLost(Dependencies.Known known, Job self, DependencyTerm term) {
    if (term.failed() || !(term.asksForOutcome() || term.kind() == Kind.EXPAND)) {
      return false;
    }
    JobId named = JobId.of(term.jobId());
    if (known.awaited(term).isEmpty()) {
      return records.contains(named) || arrays.contains(named);
    }
    if (!arrays.contains(named)) {
      return false;
    }
    return term.kind() == Kind.AFTER_CORRESPONDING
        ? !hasCounterparts(known, self, term)
        : term.arrayTask() == DependencyTerm.WHOLE_ARRAY;
  }

  /** Without a counterpart, a job is judged by the whole array, of which a part is missing. */
  private static boolean hasCounterparts(Dependencies.Known known, Job self, DependencyTerm term) {
    if (JobArrays.isUnsplit(self)) {
      return self.arrayPendingTasks().indices().allMatch(task -> hasTask(known, term, task));
    }
    return self.arrayTaskId() != NoVal.NO_VAL && hasTask(known, term, self.arrayTaskId());
  }

  private static boolean hasTask(Dependencies.Known known, DependencyTerm term, long task) {
    return known.awaited(new DependencyTerm(term.kind(), term.jobId(), task, 0, false)).isPresent();
  }

  private static DependencyExpression withFailed(
      DependencyExpression asked, Set<DependencyTerm> lost) {
    return new DependencyExpression(
        asked.terms().stream().map(term -> lost.contains(term) ? term.asFailed() : term).toList(),
        asked.any());
  }

  private static Job undecided(Job job, DependencyExpression left) {
    Dependencies.Parsed judged =
        new Dependencies.Parsed(left.text(), left.isHopeless(), true, null, job.expands());
    Job.Builder next = job.toBuilder().request(judged.into(job.request().toBuilder()).build());
    // a held job keeps the reason of its hold
    if (judged.never() && job.priority() != 0) {
      next.reason(JobReason.DEPENDENCY_NEVER_SATISFIED).stateDescription(null).eligibleTime(null);
    }
    return next.build();
  }

  private static String notice(Job job, List<DependencyTerm> lost, boolean isHopeless) {
    List<String> named =
        lost.stream().limit(MOST_NAMED).map(term -> term.asFailed().text()).toList();
    return "job %s depends on a job that is left out: %s%s. %s"
        .formatted(
            job.id(),
            String.join(", ", named),
            lost.size() > MOST_NAMED ? " and more" : "",
            isHopeless
                ? "It stays pending: cancel it, or run scontrol update JobId=%s Dependency=..."
                    .formatted(job.id())
                : "Only its other conditions can let it start");
  }
}
