package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobSelector;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The jobs that a job waits for, and whether they can do what it needs. */
final class DependencyConditions {
  /** More are summed up in one condition. */
  private static final int MOST_DEPENDENCIES = 20;

  private record Visit(Job job, boolean hasSeenAwaited) {}

  private final Map<JobId, Boolean> cancelled = new HashMap<>();
  private final Inquiry inquiry;
  private final ClusterState state;
  private final Job job;

  DependencyConditions(Inquiry inquiry, Job job) {
    this.inquiry = inquiry;
    this.state = inquiry.state;
    this.job = job;
  }

  List<Condition> all() {
    Dependencies.Status standing = Dependencies.standing(job);
    if (standing == Dependencies.Status.MET) {
      return List.of();
    }
    JobReason reason =
        standing == Dependencies.Status.NEVER
            ? JobReason.DEPENDENCY_NEVER_SATISFIED
            : JobReason.DEPENDENCY;
    DependencyExpression expression = DependencyExpression.of(job.request().dependency());
    List<DependencyTerm> terms = expression.terms();
    if (terms.isEmpty()) {
      return List.of(condition(reason));
    }
    if (terms.size() == 1 || (!expression.any() && terms.size() <= MOST_DEPENDENCIES)) {
      return terms.stream().map(this::dependency).toList();
    }
    String text =
        "The job waits for %s of %s."
            .formatted(expression.any() ? "one" : "all", Words.count(terms.size(), "other job"));
    List<Condition> each =
        terms.stream()
            .map(this::dependency)
            .sorted(Comparator.comparing(Condition::waitingHelps).reversed())
            .toList();
    Outlook outlook =
        each.stream()
            .map(Condition::waitingHelps)
            .reduce(expression.any() ? Outlook::or : Outlook::and)
            .orElseThrow();
    return List.of(
        condition(reason, text)
            .with(outlook)
            .with(Words.some(each.stream().map(Condition::text), terms.size())));
  }

  private Condition dependency(DependencyTerm term) {
    if (term.kind() == DependencyTerm.Kind.SINGLETON) {
      return singleton();
    }
    boolean isArray = term.arrayTask() == DependencyTerm.WHOLE_ARRAY;
    String id =
        term.jobId() + (isArray || term.arrayTask() == NoVal.NO_VAL ? "" : "_" + term.arrayTask());
    String awaited = (isArray ? "array " : "job ") + id + " to " + event(term);
    Job other =
        JobSelector.parse(id)
            .flatMap(named -> JobFinder.find(state, named))
            .map(named -> counterpart(term, named))
            .filter(inquiry.visibility::showsOwner)
            .orElse(null);
    String standing = other == null || isArray ? "" : "; that job is " + JobWords.state(other);
    if (term.failed()) {
      return condition(
          JobReason.DEPENDENCY_NEVER_SATISFIED,
          "The job needs %s, which can no longer happen%s.".formatted(awaited, standing));
    }
    if (other != null && needsEveryTask(job, term)) {
      Optional<Condition> failed = failedTask(JobId.of(term.jobId()));
      if (failed.isPresent()) {
        return failed.get();
      }
    }
    Condition waits =
        condition(JobReason.DEPENDENCY, "The job waits for %s%s.".formatted(awaited, standing));
    if (other == null || !JobLifecycle.isPending(other)) {
      return waits;
    }
    return waits
        .with(needsSomebody(other, term.kind()) ? Outlook.WHEN_OTHERS_ACT : Outlook.YES)
        .with(Advice.EXPLAIN_OTHER_JOB, id);
  }

  private static boolean needsEveryTask(Job dependent, DependencyTerm term) {
    return term.arrayTask() == DependencyTerm.WHOLE_ARRAY
        && (term.kind() == DependencyTerm.Kind.AFTER_OK
            || (term.kind() == DependencyTerm.Kind.AFTER_CORRESPONDING
                && !JobArrays.isPart(dependent)));
  }

  /** The dependency itself fails only when the last task has ended. */
  private Optional<Condition> failedTask(JobId array) {
    Condition failed =
        condition(
            JobReason.DEPENDENCY,
            "The job needs array %s to succeed, but a task has already failed or been cancelled."
                .formatted(array));
    // a task without a record cannot be requeued
    if (state.jobs().get(array).filter(head -> head.arrayHighestExit() != 0).isPresent()) {
      return Optional.of(failed.with(Outlook.NEVER).with(Advice.RESUBMIT_FAILED_TASKS, array));
    }
    return state.arrays().counts(array).failed() > 0
        ? Optional.of(failed.with(Outlook.WHEN_OTHERS_ACT).with(Advice.REQUEUE_FAILED_TASKS, array))
        : Optional.empty();
  }

  /** True if a pending job cannot fulfil such a dependency until somebody acts. */
  private boolean needsSomebody(Job awaited, DependencyTerm.Kind kind) {
    if (needsSuccess(kind)) {
      return isStuck(awaited);
    }
    return awaited.request().deadline() == null && isStuck(awaited) && !willBeCancelled(awaited);
  }

  private boolean isStuck(Job pending) {
    List<Job> parts =
        HetGroups.isComponent(pending) ? HetGroups.withOthers(state, pending) : List.of(pending);
    return pending.priority() == 0
        || Dependencies.standing(pending) == Dependencies.Status.NEVER
        || parts.stream().map(inquiry::ofAwaited).anyMatch(Outlook::needsSomebody);
  }

  private static boolean needsSuccess(DependencyTerm.Kind kind) {
    return kind == DependencyTerm.Kind.AFTER_OK || kind == DependencyTerm.Kind.AFTER_CORRESPONDING;
  }

  /**
   * True if a pending job's dependency is bound to fail, and that cancels the job. Each job is
   * judged once, after those that it awaits. A chain may be too long for recursion.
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
    if (needsEveryTask(pending, term) && failedTask(JobId.of(term.jobId())).isPresent()) {
      // the other tasks must end first
      return awaited.filter(rest -> needsSomebody(rest, DependencyTerm.Kind.AFTER_ANY)).isEmpty();
    }
    return awaited.filter(one -> willBeCancelled(one) || missesDeadline(one)).isPresent();
  }

  private Optional<Job> pendingRecord(DependencyTerm term) {
    JobId named = JobId.of(term.jobId());
    return state
        .jobs()
        .get(state.arrays().task(named, term.arrayTask()).orElse(named))
        .filter(JobLifecycle::isPending);
  }

  private boolean missesDeadline(Job pending) {
    return pending.request().deadline() != null && isStuck(pending);
  }

  /** Under aftercorr, the task that this job's first task waits for; otherwise the named job. */
  private Job counterpart(DependencyTerm term, Job named) {
    if (term.kind() != DependencyTerm.Kind.AFTER_CORRESPONDING || !JobArrays.isPart(job)) {
      return named;
    }
    long task =
        JobArrays.isUnsplit(job)
            ? job.arrayPendingTasks().toBitSet().nextSetBit(0)
            : job.arrayTaskId();
    return state
        .arrays()
        .task(JobId.of(term.jobId()), task)
        .flatMap(state.jobs()::get)
        .orElse(named);
  }

  private static String event(DependencyTerm term) {
    return switch (term.kind()) {
      case AFTER ->
          term.minutes() == 0
              ? "start"
              : "have started " + Words.count(term.minutes(), "minute") + " ago";
      case AFTER_ANY, AFTER_BURST_BUFFER, SINGLETON -> "end";
      case AFTER_OK -> "succeed";
      case AFTER_NOT_OK -> "fail";
      case AFTER_CORRESPONDING -> "succeed in the task of the same number";
      case EXPAND -> "run";
    };
  }

  private Condition singleton() {
    List<Job> namesakes =
        state.index().named().of(job.request().userId(), job.request().name()).stream()
            .map(state.jobs()::require)
            .filter(other -> other.id().compareTo(job.id()) < 0 || !JobLifecycle.isPending(other))
            .filter(inquiry.visibility::showsOwner)
            .toList();
    Stream<String> lines =
        namesakes.stream().map(other -> "job " + Words.id(other) + " is " + JobWords.state(other));
    boolean isStuck =
        namesakes.stream()
            .filter(JobLifecycle::isPending)
            .anyMatch(other -> needsSomebody(other, DependencyTerm.Kind.SINGLETON));
    return condition(
            JobReason.DEPENDENCY,
            "The job waits for its owner's other jobs of the same name to end.")
        .with(isStuck ? Outlook.WHEN_OTHERS_ACT : Outlook.YES)
        .with(Words.some(lines, namesakes.size()));
  }
}
