package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobSelector;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The jobs that a job waits for, and whether they can do what it needs. */
final class DependencyConditions {
  /** More are summed up in one condition. */
  private static final int MOST_DEPENDENCIES = 20;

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
    if (term.failed()
        && Dependencies.isUndecided(Dependencies.Known.of(state), job, term, inquiry.now)) {
      return condition(
          JobReason.DEPENDENCY_NEVER_SATISFIED,
          "The job needs %s, but a restore from a backup has lost that outcome."
              .formatted(awaited));
    }
    if (term.failed()) {
      return condition(
          JobReason.DEPENDENCY_NEVER_SATISFIED,
          "The job needs %s, which can no longer happen%s.".formatted(awaited, standing));
    }
    if (other != null && inquiry.awaited.hasFailedTask(job, term)) {
      return failedTask(JobId.of(term.jobId()));
    }
    Condition waits =
        condition(JobReason.DEPENDENCY, "The job waits for %s%s.".formatted(awaited, standing));
    if (other == null || !JobLifecycle.isPending(other)) {
      return waits;
    }
    return waits
        .with(
            inquiry.awaited.needsSomebody(other, term.kind())
                ? Outlook.WHEN_OTHERS_ACT
                : Outlook.YES)
        .with(Advice.EXPLAIN_OTHER_JOB, id);
  }

  private Condition failedTask(JobId array) {
    Condition failed =
        condition(
            JobReason.DEPENDENCY,
            "The job needs array %s to succeed, but a task has already failed or been cancelled."
                .formatted(array));
    return inquiry.awaited.hasPurgedFailure(array)
        ? failed.with(Outlook.NEVER).with(Advice.RESUBMIT_FAILED_TASKS, array)
        : failed.with(Outlook.WHEN_OTHERS_ACT).with(Advice.REQUEUE_FAILED_TASKS, array);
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
            .anyMatch(other -> inquiry.awaited.needsSomebody(other, DependencyTerm.Kind.SINGLETON));
    return condition(
            JobReason.DEPENDENCY,
            "The job waits for its owner's other jobs of the same name to end.")
        .with(isStuck ? Outlook.WHEN_OTHERS_ACT : Outlook.YES)
        .with(Words.some(lines, namesakes.size()));
  }
}
