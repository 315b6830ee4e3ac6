package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies.Known;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Conditions on an outcome that a restore from a backup has lost, or may have (ADR 0055). */
public final class LostOutcomes {
  private LostOutcomes() {}

  /** The pending jobs with such a condition that is still open. Reads all jobs. */
  public static List<Job> awaitedBy(ClusterState state) {
    Known known = Known.of(state);
    Set<JobId> arrays =
        state.jobs().values().stream()
            .filter(job -> putsArrayInDoubt(known, job))
            .map(Job::arrayJobId)
            .collect(Collectors.toSet());
    return state.jobs().values().stream()
        .filter(JobLifecycle::isPending)
        .filter(job ->
            DependencyExpression.of(job.request().dependency()).terms().stream()
                .anyMatch(term -> isOpenAndInDoubt(known, arrays, term)))
        .toList();
  }

  private static boolean putsArrayInDoubt(Known known, Job record) {
    return record.arrayRestored()
        && (record.arrayHighestExit() != 0
            || (JobLifecycle.isFinished(record) && record.state() != JobState.COMPLETE)
            || BackedUpRuns.isOutcomeUnknown(known.facts(), record));
  }

  private static boolean isOpenAndInDoubt(Known known, Set<JobId> arrays, DependencyTerm term) {
    if (term.failed() || !term.asksForOutcome()) {
      return false;
    }
    if (term.arrayTask() == DependencyTerm.WHOLE_ARRAY) {
      return arrays.contains(JobId.of(term.jobId()));
    }
    Job other = Dependencies.find(known, term);
    return other == null
        ? isOfForgottenTask(known, term)
        : BackedUpRuns.isOutcomeUnknown(known.facts(), other);
  }

  /**
   * For a task without a record. One that has run since the backup is cancelled by hand. That
   * leaves only an exit code in the array's record, or ends that record if no other task waits.
   */
  static boolean isOfForgottenTask(Known known, DependencyTerm term) {
    Job head = term.asksForOutcome() ? Dependencies.first(known, JobId.of(term.jobId())) : null;
    return head != null
        && head.arrayRestored()
        && (head.arrayHighestExit() != 0
            || (JobArrays.isUnsplit(head) && JobLifecycle.isFinished(head)));
  }
}
