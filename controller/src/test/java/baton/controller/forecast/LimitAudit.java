package baton.controller.forecast;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Counts what one start adds to the running jobs, without the code of {@code rules.limit}. */
final class LimitAudit {
  private static final long UNSET = NoVal.INFINITE;

  private final ClusterState state;
  private final Instant now;
  private final Job job;
  private final List<Job> others;
  private final List<String> exceeded = new ArrayList<>();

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
    }
    if ((job.liftedLimits() & ~(LiftedLimit.TIME | LiftedLimit.QOS)) == 0) {
      state.accounting().tres().forEach(audit::checkTres);
    }
    return audit.exceeded;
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
    String name = kind.type();
    ToLongFunction<List<Job>> sum =
        name.equals("node")
            ? this::nodes
            : jobs -> jobs.stream().mapToLong(one -> amount(one, kind)).sum();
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
    ToLongFunction<List<Job>> left =
        jobs -> jobs.stream().mapToLong(one -> amount(one, kind) * secondsLeft(one)).sum() / 60;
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

  private long amount(Job one, TresKind kind) {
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
    Optional<Qos> first = qosOf(job).filter(qos -> limit.applyAsLong(qos) != UNSET).findFirst();
    first.ifPresent(
        qos ->
            check(
                name + " of " + qos.name(),
                limit.applyAsLong(qos),
                whose.and(one -> qosOf(one).anyMatch(qos::equals)),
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
