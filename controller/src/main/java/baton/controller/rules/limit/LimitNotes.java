package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.JobReason;
import baton.controller.model.Qos;
import baton.controller.rules.limit.ExceededLimit.Measure;
import baton.controller.rules.limit.ExceededLimit.Relief;
import baton.controller.rules.limit.ExceededLimit.Rule;
import baton.controller.rules.limit.ExceededLimit.Scope;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import java.util.ArrayList;
import java.util.List;

/** Collects the limits that one job meets, with their use, while the checks pass each level. */
final class LimitNotes {
  private final LimitLedger books;
  private final LimitedJob limited;
  private final List<ExceededLimit> found = new ArrayList<>();
  private Qos qos;
  private Association association;

  LimitNotes(LimitLedger books, LimitedJob limited) {
    this.books = books;
    this.limited = limited;
  }

  /** The limits that follow are those of this QOS. */
  LimitNotes at(Qos level) {
    qos = level;
    association = null;
    return this;
  }

  LimitNotes at(Association level) {
    qos = null;
    association = level;
    return this;
  }

  void add(Kind kind, JobReason reason, long tres, long limit, long needed) {
    Rule rule = rule(kind);
    long used = rule.scope() == Scope.JOB ? 0 : used(rule, tres);
    found.add(new ExceededLimit(reason, rule, tres, limit, used, needed, Relief.JOBS_END));
  }

  List<ExceededLimit> found() {
    return found;
  }

  private Rule rule(Kind kind) {
    return switch (kind) {
      case GROUP_JOBS -> rule("GrpJobs", Measure.JOBS, Scope.ALL);
      case USER_JOBS -> rule(qos == null ? "MaxJobs" : "MaxJobsPerUser", Measure.JOBS, Scope.USER);
      case ACCOUNT_JOBS -> rule("MaxJobsPerAccount", Measure.JOBS, Scope.ACCOUNT);
      case WALL -> rule("MaxWall", Measure.WALL, Scope.JOB);
      case GROUP_WALL -> rule("GrpWall", Measure.SPENT_WALL, Scope.ALL);
      case GROUP_MINUTES -> rule("GrpTRESMins", Measure.SPENT_MINUTES, Scope.ALL);
      case GROUP -> rule("GrpTRES", Measure.AMOUNT, Scope.ALL);
      case RUN_MINUTES -> rule("GrpTRESRunMins", Measure.PROMISED_MINUTES, Scope.ALL);
      case JOB_MINUTES -> rule("MaxTRESMinsPerJob", Measure.PROMISED_MINUTES, Scope.JOB);
      case JOB -> rule("MaxTRESPerJob", Measure.AMOUNT, Scope.JOB);
      case NODE -> rule("MaxTRESPerNode", Measure.AMOUNT_PER_NODE, Scope.JOB);
      case LEAST -> rule("MinTRESPerJob", Measure.LEAST_AMOUNT, Scope.JOB);
      case ACCOUNT -> rule("MaxTRESPerAccount", Measure.AMOUNT, Scope.ACCOUNT);
      case USER -> rule("MaxTRESPerUser", Measure.AMOUNT, Scope.USER);
      case ACCOUNT_RUN -> rule("MaxTRESRunMinsPerAccount", Measure.PROMISED_MINUTES, Scope.ACCOUNT);
      case USER_RUN -> rule("MaxTRESRunMinsPerUser", Measure.PROMISED_MINUTES, Scope.USER);
    };
  }

  private Rule rule(String name, Measure measure, Scope scope) {
    return new Rule(name, measure, scope, qos, association);
  }

  private long used(Rule rule, long tres) {
    RunningUsage running = running(rule.scope());
    return switch (rule.measure()) {
      case JOBS -> running.jobs();
      case PROMISED_MINUTES -> running.minutes().of(tres);
      case SPENT_MINUTES ->
          (qos == null ? books.past().minutes(association, tres) : books.past().minutes(qos, tres))
              + running.bookedMinutes(tres);
      case SPENT_WALL ->
          qos == null ? books.past().wallMinutes(association) : books.past().wallMinutes(qos);
      default -> running.tres().of(tres);
    };
  }

  private RunningUsage running(Scope scope) {
    if (qos == null) {
      return books.use().of(association);
    }
    return switch (scope) {
      case USER -> books.use().of(qos, limited.job().request().userId());
      case ACCOUNT -> books.use().of(qos, limited.account());
      case JOB, ALL -> books.use().of(qos);
    };
  }
}
