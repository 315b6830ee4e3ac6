package baton.controller.explain;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What will become of the pending jobs that others wait for. One explanation judges each once. */
final class AwaitedJobs {
  private record Visit(Job job, boolean hasSeenAwaited) {}

  private final Map<JobId, Outlook> outlooks = new HashMap<>();
  private final Map<JobId, Boolean> cancelled = new HashMap<>();
  private final Inquiry inquiry;
  private final ClusterState state;
  private final int mostJudged;

  /**
   * @param mostJudged for how many jobs to ask whether they could get nodes
   */
  AwaitedJobs(Inquiry inquiry, int mostJudged) {
    this.inquiry = inquiry;
    this.state = inquiry.state;
    this.mostJudged = mostJudged;
  }

  /** True if a pending job cannot fulfil such a dependency until somebody acts. */
  boolean needsSomebody(Job awaited, DependencyTerm.Kind kind) {
    if (needsSuccess(kind)) {
      return isStuck(awaited);
    }
    return awaited.request().deadline() == null && isStuck(awaited) && !willBeCancelled(awaited);
  }

  /**
   * True if the job needs every task of an array to succeed, and one has not. The dependency itself
   * fails only when the last task has ended.
   */
  boolean hasFailedTask(Job dependent, DependencyTerm term) {
    JobId array = JobId.of(term.jobId());
    return needsEveryTask(dependent, term)
        && (hasPurgedFailure(array) || state.arrays().counts(array).failed() > 0);
  }

  /** True if a failed task has no record any more, so that nobody can requeue it. */
  boolean hasPurgedFailure(JobId array) {
    return state.jobs().get(array).filter(head -> head.arrayHighestExit() != 0).isPresent();
  }

  private static boolean needsEveryTask(Job dependent, DependencyTerm term) {
    return term.arrayTask() == DependencyTerm.WHOLE_ARRAY
        && (term.kind() == DependencyTerm.Kind.AFTER_OK
            || (term.kind() == DependencyTerm.Kind.AFTER_CORRESPONDING
                && !JobArrays.isPart(dependent)));
  }

  private static boolean needsSuccess(DependencyTerm.Kind kind) {
    return kind == DependencyTerm.Kind.AFTER_OK || kind == DependencyTerm.Kind.AFTER_CORRESPONDING;
  }

  private boolean isStuck(Job pending) {
    List<Job> parts =
        HetGroups.isComponent(pending) ? HetGroups.withOthers(state, pending) : List.of(pending);
    return Dependencies.isHeldOrHopeless(pending)
        || parts.stream().map(this::outlook).anyMatch(Outlook::needsSomebody);
  }

  /** Yes once too many have been judged. */
  private Outlook outlook(Job job) {
    if (!outlooks.containsKey(job.id()) && outlooks.size() < mostJudged) {
      // first, so that the jobs that it awaits in turn find it counted
      outlooks.put(job.id(), Outlook.YES);
      outlooks.put(job.id(), Obstacles.outlookOf(inquiry, job));
    }
    return outlooks.getOrDefault(job.id(), Outlook.YES);
  }

  /**
   * True if a pending job's dependency is bound to fail, and that cancels the job. Each job is
   * judged after those that it awaits. A chain may be too long for recursion.
   */
  private boolean willBeCancelled(Job pending) {
    Deque<Visit> open = new ArrayDeque<>(List.of(new Visit(pending, false)));
    while (!open.isEmpty()) {
      Visit visit = open.pop();
      Job next = visit.job();
      if (visit.hasSeenAwaited()) {
        cancelled.put(next.id(), isBoundToFail(next));
      } else if (Dependencies.killsOnFailure(state.config(), next.request())
          && cancelled.putIfAbsent(next.id(), false) == null) {
        open.push(new Visit(next, true));
        DependencyExpression.of(next.request().dependency()).terms().stream()
            .filter(term -> needsSuccess(term.kind()))
            .flatMap(term -> pendingRecord(term).stream())
            .forEach(awaited -> open.push(new Visit(awaited, false)));
      }
    }
    return cancelled.getOrDefault(pending.id(), false);
  }

  private boolean isBoundToFail(Job pending) {
    DependencyExpression expression = DependencyExpression.of(pending.request().dependency());
    Predicate<DependencyTerm> fails = term -> willFail(pending, term);
    return expression.any()
        ? !expression.terms().isEmpty() && expression.terms().stream().allMatch(fails)
        : expression.terms().stream().anyMatch(fails);
  }

  private boolean willFail(Job pending, DependencyTerm term) {
    if (term.failed() || !needsSuccess(term.kind())) {
      return term.failed();
    }
    Optional<Job> awaited = pendingRecord(term);
    if (hasFailedTask(pending, term)) {
      // the other tasks must end first
      return awaited.filter(rest -> needsSomebody(rest, DependencyTerm.Kind.AFTER_ANY)).isEmpty();
    }
    return awaited.filter(one -> willBeCancelled(one) || missesDeadline(one)).isPresent();
  }

  private Optional<Job> pendingRecord(DependencyTerm term) {
    return Dependencies.Known.of(state).awaited(term).filter(JobLifecycle::isPending);
  }

  private boolean missesDeadline(Job pending) {
    return pending.request().deadline() != null && isStuck(pending);
  }
}
