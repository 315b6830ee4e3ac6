package baton.controller.forecast;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeGres;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.Usage;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.share.UsageSums;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Counts what one job adds to the others, without the code of {@code rules.limit}. */
final class LimitAudit {
  private static final long UNSET = NoVal.INFINITE;

  private final ClusterState state;
  private final Instant now;
  private final Job job;
  private final List<Job> others;
  private final List<String> exceeded = new ArrayList<>();

  /** A limit on past usage and what has been used of it, in minutes. */
  private record Budget(String name, long limit, long used, Predicate<Job> whose) {}

  private LimitAudit(ClusterState state, Instant now, Job job, List<Job> others) {
    this.state = state;
    this.now = now;
    this.job = job;
    this.others = others;
  }

  /** The limits that a job has exceeded by starting now, beside these others. */
  static List<String> exceeded(ClusterState state, Instant now, Job job, List<Job> others) {
    LimitAudit audit = new LimitAudit(state, now, job, others);
    audit.checkJobs();
    if ((job.liftedLimits() & LiftedLimit.TIME) == 0) {
      audit.checkWall();
      audit.checkWallBudgets();
    }
    if ((job.liftedLimits() & ~(LiftedLimit.TIME | LiftedLimit.QOS)) == 0) {
      state.accounting().tres().forEach(audit::checkTres);
    }
    return audit.exceeded;
  }

  /** The limits on submitted jobs that a new job exceeds beside these others. */
  static List<String> overfull(ClusterState state, Instant now, Job job, List<Job> others) {
    List<String> exceeded = new ArrayList<>();
    for (PartitionName partition : job.request().partitions()) {
      LimitAudit audit =
          new LimitAudit(state, now, job.toBuilder().partition(partition).build(), others);
      audit.checkSubmissions();
      exceeded.addAll(audit.exceeded);
    }
    return exceeded;
  }

  /** True if a running job has used up a limit on minutes. slurmctld skips the root's here. */
  static boolean isSpent(ClusterState state, Instant now, Job job) {
    LimitAudit audit = new LimitAudit(state, now, job, List.of());
    Stream<Budget> ofTres =
        state.accounting().tres().stream()
            .filter(kind -> audit.held(job, kind) > 0)
            .flatMap(audit::budgets);
    return Stream.concat(audit.wallBudgets(), ofTres)
            .anyMatch(budget -> !budget.name().equals("root") && budget.used() >= budget.limit())
        || state.accounting().tres().stream().anyMatch(audit::hasSpentItsOwn);
  }

  private boolean hasSpentItsOwn(TresKind kind) {
    Instant since = job.suspendTime() == null ? job.startTime() : job.suspendTime();
    long minutes = (Duration.between(since, now).toSeconds() + job.beforeSuspendSeconds()) / 60;
    long limit =
        firstQos(of(kind, Qos::maxTresMinutesPerJob))
            .map(qos -> qos.maxTresMinutesPerJob().of(kind.id(), UNSET))
            .orElse(own().maxTresMinutesPerJob().of(kind.id(), UNSET));
    return limit != UNSET && minutes * held(job, kind) >= limit;
  }

  private void checkSubmissions() {
    ToLongFunction<List<Job>> count = jobs -> jobs.stream().mapToLong(JobArrays::jobCount).sum();
    if (!checkQos("GrpSubmit", Qos::groupSubmitJobs, any -> true, count)) {
      checkAccounts("GrpSubmit", Association::groupSubmitJobs, count);
    }
    boolean ofUser = checkQos("MaxSubmitPU", Qos::maxSubmitJobsPerUser, this::hasUser, count);
    boolean ofAccount =
        checkQos("MaxSubmitPA", Qos::maxSubmitJobsPerAccount, this::hasAccount, count);
    if (!ofUser && !ofAccount) {
      check("MaxSubmit", own().maxSubmitJobs(), one -> accountsOf(one).contains(own()), count);
    }
  }

  /** As in slurmctld, what running jobs may still use does not count against GrpWall. */
  private void checkWallBudgets() {
    wallBudgets().forEach(budget -> checkBudget("GrpWall", budget, job.timeLimitMinutes()));
  }

  /** A running job has booked all its time that is not in the usage yet. */
  private void checkTresBudgets(TresKind kind) {
    for (Budget budget : budgets(kind).toList()) {
      List<Job> jobs =
          Stream.concat(others.stream().filter(budget.whose()), Stream.of(job)).toList();
      ToLongFunction<Job> seconds = one -> uncountedSeconds(state, one, now) + secondsLeft(one);
      String name = "GrpTRESMins " + kind.type();
      boolean leavesDevices =
          job.allocation().get(0).oversubscribed() && amount(job, kind) > held(job, kind);
      if (leavesDevices) {
        Budget unused = new Budget(budget.name(), budget.limit(), 0, budget.whose());
        checkBudget(name, unused, amount(job, kind) * seconds.applyAsLong(job) / 60);
      }
      if (!leavesDevices || held(job, kind) > 0) {
        ToLongFunction<Job> counted = one -> leavesDevices ? held(one, kind) : amount(one, kind);
        long booked =
            jobs.stream()
                .mapToLong(one -> counted.applyAsLong(one) * seconds.applyAsLong(one))
                .sum();
        checkBudget(name, budget, booked / 60);
      }
    }
  }

  /** How long a job has run since usage was counted last. */
  static long uncountedSeconds(ClusterState state, Job job, Instant now) {
    Instant last = state.facts().prioritiesAt();
    Instant since = last == null || last.isBefore(job.startTime()) ? job.startTime() : last;
    return Duration.between(since, now).toSeconds();
  }

  private void checkBudget(String name, Budget budget, long booked) {
    boolean isSafe = AccountingSettings.enforcesSafely(state.config());
    if (budget.used() + (isSafe ? booked : 1) > budget.limit()) {
      exceeded.add(
          "job %s, %s of %s: %d used and %d booked of %d"
              .formatted(job.id(), name, budget.name(), budget.used(), booked, budget.limit()));
    }
  }

  private Stream<Budget> wallBudgets() {
    return budgets(Qos::groupWallMinutes, Association::groupWallMinutes, Usage::wallSeconds);
  }

  private Stream<Budget> budgets(TresKind kind) {
    return budgets(
        of(kind, Qos::groupTresMinutes),
        of(kind, Association::groupTresMinutes),
        usage -> UsageSums.of(usage, kind.id()));
  }

  private Stream<Budget> budgets(
      ToLongFunction<Qos> ofQos,
      ToLongFunction<Association> ofAssociation,
      ToDoubleFunction<Usage> seconds) {
    Qos qos = firstQos(ofQos).orElse(null);
    if (qos != null) {
      long used = (long) seconds.applyAsDouble(state.usages().of(qos.id())) / 60;
      return Stream.of(new Budget(qos.name(), ofQos.applyAsLong(qos), used, one -> has(one, qos)));
    }
    return accountsOf(job).stream()
        .filter(level -> ofAssociation.applyAsLong(level) != UNSET)
        .map(level ->
            new Budget(
                level.account(),
                ofAssociation.applyAsLong(level),
                minutesBelow(level, seconds),
                one -> accountsOf(one).contains(level)));
  }

  private long minutesBelow(Association level, ToDoubleFunction<Usage> seconds) {
    double sum =
        state.usages().associations().values().stream()
            .filter(one -> state.accounting().isWithin(one.association(), level.id()::equals))
            .mapToDouble(one -> seconds.applyAsDouble(one.usage()))
            .sum();
    return (long) sum / 60;
  }

  private void checkJobs() {
    ToLongFunction<List<Job>> count = List::size;
    if (JobArrays.isPart(job) && job.arrayThrottle() > 0) {
      check(
          "throttle", job.arrayThrottle(), one -> job.arrayJobId().equals(one.arrayJobId()), count);
    }
    if (!checkQos("GrpJobs", Qos::groupJobs, any -> true, count)) {
      checkAccounts("GrpJobs", Association::groupJobs, count);
    }
    boolean ofUser = checkQos("MaxJobsPU", Qos::maxJobsPerUser, this::hasUser, count);
    boolean ofAccount = checkQos("MaxJobsPA", Qos::maxJobsPerAccount, this::hasAccount, count);
    if (!ofUser && !ofAccount) {
      check("MaxJobs", own().maxJobs(), one -> accountsOf(one).contains(own()), count);
    }
  }

  private void checkWall() {
    checkJob(
        "MaxWall", Qos::maxWallMinutesPerJob, own().maxWallMinutesPerJob(), job.timeLimitMinutes());
  }

  private void checkTres(TresKind kind) {
    long has = amount(job, kind);
    checkLeast(kind, has);
    if (has == 0) {
      return;
    }
    checkTresBudgets(kind);
    String name = kind.type();
    ToLongFunction<List<Job>> sum =
        name.equals("node") ? this::nodes : jobs -> total(jobs, kind, any -> 1);
    if (!checkQos("GrpTRES " + name, of(kind, Qos::groupTres), any -> true, sum)) {
      checkAccounts("GrpTRES " + name, of(kind, Association::groupTres), sum);
    }
    checkQos("MaxTRESPU " + name, of(kind, Qos::maxTresPerUser), this::hasUser, sum);
    checkQos("MaxTRESPA " + name, of(kind, Qos::maxTresPerAccount), this::hasAccount, sum);
    checkJob(
        "MaxTRES " + name,
        of(kind, Qos::maxTresPerJob),
        own().maxTresPerJob().of(kind.id(), UNSET),
        has);
    checkJob(
        "MaxTRESPerNode " + name,
        of(kind, Qos::maxTresPerNode),
        own().maxTresPerNode().of(kind.id(), UNSET),
        has / distinctNodes(Stream.of(job)));
    checkJob(
        "MaxTRESMins " + name,
        of(kind, Qos::maxTresMinutesPerJob),
        own().maxTresMinutesPerJob().of(kind.id(), UNSET),
        has * job.timeLimitMinutes());
    ToLongFunction<List<Job>> left = jobs -> total(jobs, kind, this::secondsLeft) / 60;
    if (!checkQos("GrpTRESRunMins", of(kind, Qos::groupTresRunMinutes), any -> true, left)) {
      checkAccounts("GrpTRESRunMins", of(kind, Association::groupTresRunMinutes), left);
    }
  }

  private void checkLeast(TresKind kind, long has) {
    qosOf(job)
        .mapToLong(of(kind, Qos::minTresPerJob))
        .filter(least -> least != UNSET)
        .limit(1)
        .filter(least -> has < least)
        .forEach(least -> exceeded.add("job %s, MinTRES: %d < %d".formatted(job.id(), has, least)));
  }

  private static <T> ToLongFunction<T> of(TresKind kind, Function<T, TresAmounts> limits) {
    return one -> limits.apply(one).of(kind.id(), UNSET);
  }

  /** If the starting job shares its nodes, the GRES that it does not hold add to nobody's. */
  private long total(List<Job> jobs, TresKind kind, ToLongFunction<Job> factor) {
    if (!job.allocation().get(0).oversubscribed() || amount(job, kind) == held(job, kind)) {
      return jobs.stream().mapToLong(one -> amount(one, kind) * factor.applyAsLong(one)).sum();
    }
    long all = jobs.stream().mapToLong(one -> held(one, kind) * factor.applyAsLong(one)).sum();
    return Math.max(amount(job, kind) * factor.applyAsLong(job), held(job, kind) == 0 ? 0 : all);
  }

  private boolean isForcedToShare(Job one) {
    return one.allocation().get(0).oversubscribed()
        && one.request().shareMode() != ShareMode.ALONE
        && OverSubscribeFlag.FORCE.isIn(state.partitions().require(one.partition()).maxShare());
  }

  /** Under select/linear, the starting job mostly counts for all GRES of its nodes. */
  private long amount(Job one, TresKind kind) {
    if (!one.id().equals(job.id())
        || !kind.type().equals("gres")
        || !"select/linear".equals(state.config().selectType())
        || isForcedToShare(one)) {
      return held(one, kind);
    }
    return one.allocation().get(0).nodes().stream()
        .flatMap(share -> state.nodes().require(share.node()).gres().stream())
        .filter(gres -> gres.name().equals(kind.name()))
        .mapToLong(NodeGres::count)
        .sum();
  }

  private long held(Job one, TresKind kind) {
    return (long) JobTres.held(state, one).of(kind.id());
  }

  private long secondsLeft(Job one) {
    return Math.max(0, Duration.between(now, one.endTime()).toSeconds());
  }

  /** A job that adds no node answers only for its own, even if the limit was lowered. */
  private long nodes(List<Job> jobs) {
    long all = distinctNodes(jobs.stream());
    boolean adds = all > distinctNodes(jobs.stream().filter(one -> !one.id().equals(job.id())));
    return adds ? all : distinctNodes(Stream.of(job));
  }

  private static long distinctNodes(Stream<Job> jobs) {
    return jobs.flatMap(one -> one.allocation().get(0).nodes().stream())
        .map(share -> share.node())
        .distinct()
        .count();
  }

  private void checkJob(String name, ToLongFunction<Qos> ofQos, long ofAssociation, long used) {
    if (!checkQos(name, ofQos, any -> false, jobs -> used)) {
      check(name, ofAssociation, any -> false, jobs -> used);
    }
  }

  /** True if a QOS sets the limit, which hides that of the next QOS and of associations. */
  private boolean checkQos(
      String name, ToLongFunction<Qos> limit, Predicate<Job> whose, ToLongFunction<List<Job>> use) {
    Optional<Qos> first = firstQos(limit);
    first.ifPresent(qos ->
        check(
            name + " of " + qos.name(),
            limit.applyAsLong(qos),
            whose.and(one -> has(one, qos)),
            use));
    return first.isPresent();
  }

  private void checkAccounts(
      String name, ToLongFunction<Association> limit, ToLongFunction<List<Job>> use) {
    for (Association level : accountsOf(job)) {
      check(name, limit.applyAsLong(level), one -> accountsOf(one).contains(level), use);
    }
  }

  private void check(String name, long limit, Predicate<Job> whose, ToLongFunction<List<Job>> use) {
    if (limit != UNSET) {
      long used =
          use.applyAsLong(Stream.concat(others.stream().filter(whose), Stream.of(job)).toList());
      if (used > limit) {
        exceeded.add("job %s, %s: %d > %d".formatted(job.id(), name, used, limit));
      }
    }
  }

  private Optional<Qos> firstQos(ToLongFunction<Qos> limit) {
    return qosOf(job).filter(qos -> limit.applyAsLong(qos) != UNSET).findFirst();
  }

  /** A pending job counts for the QOS of all its partitions. */
  private boolean has(Job one, Qos qos) {
    return one.state() == JobState.PENDING
        ? one.request().partitions().stream()
            .flatMap(name -> qosOf(one.toBuilder().partition(name).build()))
            .anyMatch(qos::equals)
        : qosOf(one).anyMatch(qos::equals);
  }

  private Stream<Qos> qosOf(Job one) {
    Qos own = state.accounting().qos().require(one.qosId());
    Stream<Qos> shared =
        state.accounting().qos(state.partitions().require(one.partition()).qos()).stream();
    return QosFlag.OVER_PARTITION_QOS.isIn(own.flags())
        ? Stream.concat(Stream.of(own), shared)
        : Stream.concat(shared, Stream.of(own));
  }

  private List<Association> accountsOf(Job one) {
    Association first = state.accounting().associations().require(one.associationId());
    return Stream.iterate(first, level -> level != null, state.accounting()::above).toList();
  }

  private Association own() {
    return accountsOf(job).get(0);
  }

  private boolean hasUser(Job one) {
    return one.request().userId().equals(job.request().userId());
  }

  private boolean hasAccount(Job one) {
    return accountsOf(one).get(0).account().equals(own().account());
  }
}
