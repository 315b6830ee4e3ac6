package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.Allocation;
import baton.controller.model.Association;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.ExceededLimit;
import baton.controller.rules.limit.ExceededLimit.Measure;
import baton.controller.rules.limit.ExceededLimit.Relief;
import baton.controller.rules.limit.ExceededLimit.Rule;
import baton.controller.rules.limit.ExceededLimit.Scope;
import baton.controller.rules.limit.ExceededLimits;
import baton.controller.rules.limit.QosOrder;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.TresId;
import baton.controller.rules.tres.TresText;
import baton.protocol.type.BasicTres;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The limits of associations and QOS that hold a job, each with its use and its users. */
final class LimitConditions {
  private final Inquiry inquiry;
  private final StartLimits scheduler;
  private final ExceededLimits limits;

  LimitConditions(Inquiry inquiry) {
    this.inquiry = inquiry;
    this.scheduler = new StartLimits(inquiry.state, inquiry.now, inquiry::prospect);
    this.limits = new ExceededLimits(inquiry.state, inquiry.now, inquiry::prospect);
  }

  /**
   * Those of a job in a partition.
   *
   * @param free what it could have at once; null for nothing
   */
  List<Condition> of(Job job, Partition partition, Allocation free) {
    List<Condition> found = new ArrayList<>();
    if (scheduler.lacksAccount(job)) {
      found.add(condition(JobReason.INVALID_ACCOUNT));
    }
    if (scheduler.lacksQos(job)) {
      found.add(condition(JobReason.INVALID_QOS));
    }
    List<ExceededLimit> exceeded = limits.of(job, partition, free);
    Supplier<List<Node>> suitable = new SuitableNodes(job, partition);
    List<ExceededLimit> onAnyNodes =
        exceeded.stream().anyMatch(one -> one.relief() == Relief.OTHER_NODES)
            ? limits.onAnyNodes(job, partition, suitable.get())
            : List.of();
    for (ExceededLimit limit : exceeded) {
      Relief relief = limit.relief();
      if (relief == Relief.OTHER_NODES && limit.isAmong(onAnyNodes)) {
        relief = Relief.NONE;
      } else if (relief == Relief.NONE && limits.passesElsewhere(job, partition, limit, suitable)) {
        relief = Relief.OTHER_NODES;
      }
      found.add(explain(job, partition, limit.with(relief)));
    }
    return found;
  }

  /** Found at most once, and only if a limit depends on them: it takes a look at every node. */
  private final class SuitableNodes implements Supplier<List<Node>> {
    private final Job job;
    private final Partition partition;
    private List<Node> nodes;

    SuitableNodes(Job job, Partition partition) {
      this.job = job;
      this.partition = partition;
    }

    @Override
    public List<Node> get() {
      if (nodes == null) {
        nodes = inquiry.suitable(job, inquiry.members(partition));
      }
      return nodes;
    }
  }

  private Condition explain(Job job, Partition partition, ExceededLimit limit) {
    boolean isEndless = countsTime(limit.rule()) && scheduler.isEndless(job, partition);
    Condition told = isTold(job) ? withFigures(job, limit, isEndless) : condition(limit.reason());
    boolean isAlone = limit.relief() == Relief.NONE || limit.relief() == Relief.OTHER_NODES;
    if (limit.limit() == 0 && isTold(job)) {
      told = told.with(Advice.LIMIT_OF_ZERO);
    } else if (isAlone && isEndless) {
      told = told.with(Advice.SET_TIME_LIMIT);
    } else if (isAlone && limit.rule().scope() != Scope.JOB) {
      told = told.with(Advice.EXCEEDS_LIMIT_ALONE);
    }
    Qos qos = limit.rule().qos();
    if (qos != null && QosOrder.isOf(inquiry.state, partition, qos)) {
      told = told.ofPartitionQos();
    }
    return told.with(
        switch (limit.relief()) {
          case JOBS_END, OTHER_NODES -> Outlook.YES;
          case USAGE_DECAYS -> Outlook.AS_USAGE_DECAYS;
          case NONE -> Outlook.NEVER;
        });
  }

  private boolean isPrivate() {
    return inquiry.hides(PrivateDataFlag.USAGE)
        || inquiry.hides(PrivateDataFlag.USERS)
        || inquiry.hides(PrivateDataFlag.ACCOUNTS);
  }

  /** Owners learn the limits that hold their jobs, whatever is private. */
  private boolean isTold(Job job) {
    return !isPrivate() || inquiry.isOwn(job) || leads(job.request().account());
  }

  private boolean leads(String account) {
    return account != null
        && inquiry.state.accounting().coordinates(inquiry.requester.uid(), account);
  }

  private boolean showsUse(Job job, Rule rule) {
    Association level = rule.association();
    boolean ofOwner = level == null ? rule.scope() == Scope.USER : level.user() != null;
    return !inquiry.hides(PrivateDataFlag.USAGE)
        || (ofOwner && inquiry.isOwn(job))
        || (level != null && leads(level.account()));
  }

  private Condition withFigures(Job job, ExceededLimit limit, boolean isEndless) {
    Rule rule = limit.rule();
    boolean isShared = rule.scope() != Scope.JOB;
    Long used = isShared && showsUse(job, rule) ? limit.used() : null;
    String use = used == null ? "" : "; %s: %s".formatted(useLabel(rule), amount(limit, used));
    String asks = isEndless ? "has no time limit" : "needs " + amount(limit, limit.needed());
    String need = rule.measure() == Measure.JOBS ? "" : "; this job " + asks;
    String text =
        "%s %s %s%s (%s)%s%s."
            .formatted(
                level(job, rule),
                rule.measure() == Measure.LEAST_AMOUNT ? "requires" : "allows",
                amount(limit, limit.limit()),
                extent(rule),
                rule.name(),
                use,
                need);
    Holders holders =
        isShared && !rule.measure().isSpent()
            ? Holders.of(
                inquiry,
                other -> rule.counts(inquiry.state, other, job) ? held(limit, other) : 0,
                sum -> amount(limit, sum))
            : Holders.NONE;
    List<String> lines = new ArrayList<>(holders.lines());
    if (limit.relief() == Relief.OTHER_NODES) {
      lines.add(
          "That is what the job would get of an idle partition. Other nodes may give it %s."
              .formatted(rule.measure() == Measure.LEAST_AMOUNT ? "more" : "less"));
    }
    if (countsBookings(rule) && limit.relief() == Relief.JOBS_END) {
      lines.add(
          "What running jobs use stays spent. The job fits only if running jobs end before their time limits, or usage decays or is reset.");
    }
    return condition(limit.reason(), text)
        .with(
            new Condition.Limit(
                rule.name(),
                resource(limit),
                limit.limit(),
                used,
                limit.needed(),
                holders.largest()))
        .with(lines);
  }

  private String useLabel(Rule rule) {
    if (countsBookings(rule)) {
      return "used, or booked by running jobs";
    }
    return rule.measure().isSpent() ? "used so far" : "in use";
  }

  private boolean countsBookings(Rule rule) {
    return rule.measure() == Measure.SPENT_MINUTES
        && AccountingSettings.enforcesSafely(inquiry.state.config());
  }

  private static boolean countsTime(Rule rule) {
    return rule.measure().isSpent()
        || rule.measure() == Measure.WALL
        || rule.measure() == Measure.PROMISED_MINUTES;
  }

  private long held(ExceededLimit limit, Job running) {
    if (limit.rule().measure() == Measure.JOBS) {
      return 1;
    }
    long amount = (long) JobTres.held(inquiry.state, running).of(limit.tres());
    return limit.rule().measure() == Measure.PROMISED_MINUTES && running.endTime() != null
        ? amount
            * Duration.between(inquiry.now, running.endTime()).toSeconds()
            / Duration.ofMinutes(1).toSeconds()
        : amount;
  }

  private String level(Job job, Rule rule) {
    Association level = rule.association();
    if (level == null) {
      return "QOS " + rule.qos().name();
    }
    boolean isNamed =
        !isPrivate()
            || level.account().equalsIgnoreCase(job.request().account())
            || leads(level.account());
    if (level.user() != null) {
      return "For user %s, account %s".formatted(level.user(), level.account());
    }
    return isNamed ? "Account " + level.account() : "An account above the job's";
  }

  private static String extent(Rule rule) {
    if (rule.measure() == Measure.AMOUNT_PER_NODE) {
      return " per node";
    }
    return switch (rule.scope()) {
      case JOB -> " per job";
      case USER -> rule.qos() == null ? "" : " per user";
      case ACCOUNT -> " per account";
      case ALL -> " in total";
    };
  }

  private String amount(ExceededLimit limit, long number) {
    String resource = resource(limit);
    String unit =
        switch (resource) {
          case "cpu" -> "CPU";
          case "gres/gpu" -> "GPU";
          case "mem" -> "MiB";
          case "billing" -> "billing unit";
          case "node" -> "node";
          default -> resource + " unit";
        };
    return switch (limit.rule().measure()) {
      case JOBS -> Words.count(number, "running job");
      case WALL, SPENT_WALL -> Words.limit(number) + " of run time";
      case PROMISED_MINUTES, SPENT_MINUTES -> Words.count(number, unit + "-minute");
      case AMOUNT, AMOUNT_PER_NODE, LEAST_AMOUNT ->
          limit.tres() == TresId.MEMORY
              ? TresText.memory(number) + " of memory"
              : Words.count(number, unit);
    };
  }

  private String resource(ExceededLimit limit) {
    if (limit.tres() == ExceededLimit.NO_TRES) {
      return limit.rule().measure() == Measure.JOBS ? "jobs" : "minutes";
    }
    if (limit.tres() <= BasicTres.NAMES.size()) {
      return BasicTres.NAMES.get((int) limit.tres() - 1);
    }
    return inquiry.state.accounting().tres().stream()
        .filter(kind -> kind.id() == limit.tres())
        .map(kind -> kind.name() == null ? kind.type() : kind.type() + "/" + kind.name())
        .findFirst()
        .orElse("TRES " + limit.tres());
  }
}
