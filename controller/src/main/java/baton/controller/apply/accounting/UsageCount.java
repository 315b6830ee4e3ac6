package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.ForgetUsage;
import baton.controller.command.ResetUsage;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.Qos;
import baton.controller.model.QosUsage;
import baton.controller.model.TresKind;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.QosOrder;
import baton.controller.rules.share.ShareTree;
import baton.controller.rules.share.UncountedUsage;
import baton.controller.rules.share.UsagePeriod;
import baton.controller.rules.share.UsageSums;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts what jobs use for their associations and QOS: all that run whenever priorities are
 * computed anew, and what is left of one when it ends. What was used counts half after
 * PriorityDecayHalfLife.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/priority/multifactor/priority_multifactor.c.
 */
public final class UsageCount {
  /** The logarithm of 2, as slurmctld has it. */
  private static final double HALF = 0.693;

  private static final String TASK = "counting the usage of job";

  private UsageCount() {}

  private static boolean resetsNow(ClusterConfig config) {
    return config.priority().usageReset() == UsagePeriod.NOW;
  }

  private static boolean isOn(Change change) {
    ClusterConfig config = change.config();
    return change.follows(AccountingRule.SLURMDBD_IS_TOLD)
        && PriorityPlugin.isMultifactor(config)
        && AccountingSettings.isOn(config);
  }

  /**
   * After each command: where limits count, so does the last part of each job. All is forgotten
   * once where PriorityUsageResetPeriod becomes NOW.
   */
  public static void update(Change change) {
    boolean isReset = resetsNow(change.config()) && !resetsNow(change.before().config());
    if (isReset) {
      reset(change, change.now());
    }
    if (!isOn(change)) {
      return;
    }
    if (change.follows(AccountingRule.USAGE_IS_OF_WHAT_JOBS_HAD)) {
      change.each(TASK, List.copyOf(change.changedJobs()), id -> id, id -> resized(change, id));
    }
    countEnded(change);
  }

  private static void countEnded(Change change) {
    if (change.transitions().isEmpty() || !AccountingSettings.enforcesLimits(change.config())) {
      return;
    }
    change.each(
        TASK,
        change.transitions(),
        one -> one.to().id(),
        one -> {
          Job run = one.from();
          if (run != null && holds(run) && (one.ends() || one.requeues())) {
            count(change, LastSize.of(change, run));
          }
        });
  }

  /** One that has more or less from now on has used what it had until now. */
  private static void resized(Change change, JobId id) {
    Job before = change.jobBefore(id);
    Job job = change.job(id);
    if (before != null
        && job != null
        && holds(before)
        && holds(job)
        && !Objects.equals(before.resizeTime(), job.resizeTime())) {
      count(change, before);
    }
  }

  /** After a restore, usage decays but does not grow: the running jobs may have ended long ago. */
  public static void skipUntilNow(Change change) {
    Instant last = change.facts().prioritiesAt();
    if (last == null) {
      return;
    }
    if (isOn(change)) {
      decay(change, Math.max(0, Duration.between(last, change.now()).toSeconds()));
    }
    change.put(change.facts().toBuilder().prioritiesAt(change.now()));
  }

  /** The time for all: older usage counts less, and that of jobs that run is added. */
  public static void timePassed(Change change) {
    Instant last = change.facts().prioritiesAt();
    if (!isOn(change)) {
      return;
    }
    if (change.facts().usageResetAt() == null) {
      change.put(change.facts().toBuilder().usageResetAt(change.now()));
    }
    if (last != null) {
      decay(change, Math.max(0, Duration.between(last, change.now()).toSeconds()));
    }
    if (change.follows(AccountingRule.LAST_PERIODS_ARE_CHARGED)) {
      // the follow-up comes after the new period has begun, and finds no time left to count
      countEnded(change);
    }
    change.each(
        TASK,
        change.jobs().values(),
        Job::id,
        job -> {
          if (holds(job) && !boots(change, job)) {
            count(change, job);
          }
        });
    rank(change);
  }

  /** Who has had how much of his part, for the priorities of his jobs. */
  public static void rank(Change change) {
    if (!isOn(change)) {
      return;
    }
    change.put(
        ShareTree.ranked(
            change.state(), UsageRounding.isOn(change) ? UsageSums::kept : factor -> factor));
  }

  /** A new period: what was used before does not count. */
  public static Reply reset(Change change, ResetUsage command) {
    reset(change, command.since());
    return Reply.ACCEPTED;
  }

  private static void reset(Change change, Instant since) {
    change.put(Usages.NONE);
    change.put(change.facts().toBuilder().usageResetAt(since));
    if (change.follows(AccountingRule.FAIR_SHARE_IS_ALWAYS_KNOWN)) {
      rank(change);
    }
  }

  /** What these have used does not count; with an account that is so for all below it. */
  public static Reply forget(Change change, ForgetUsage command) {
    Set<AssociationId> meant = new HashSet<>(command.associations());
    Usages usages = change.usages();
    for (AssociationUsage one : change.usages().associations().values()) {
      if (change.accounting().isWithin(one.association(), meant::contains)) {
        usages = usages.without(one.association());
      }
    }
    for (QosId id : command.qos()) {
      usages = usages.without(id);
    }
    for (QosUsage set : command.rawUsage()) {
      Usage used =
          usages.of(set.qos()).toBuilder().billedSeconds(set.usage().billedSeconds()).build();
      usages = usages.with(set.toBuilder().usage(used).build());
    }
    change.put(usages);
    rank(change);
    return Reply.ACCEPTED;
  }

  /**
   * An association goes: its account keeps what it used.
   *
   * @param left the lists without those that the same command has removed before
   */
  static void leaveToParent(Change change, AssociationId gone, Accounting left) {
    Association association = change.accounting().associations().get(gone).orElse(null);
    Usages usages = change.usages();
    Usage used = usages.of(gone);
    usages = usages.without(gone);
    if (association != null && !used.equals(Usage.DEFAULT)) {
      usages = with(change, usages, heir(change, association, left), used);
    }
    change.put(usages);
  }

  private static AssociationId heir(Change change, Association gone, Accounting left) {
    Association above = change.accounting().above(gone);
    boolean goesToo = above != null && !left.associations().contains(above.id());
    return goesToo && change.follows(AccountingRule.USAGE_OUTLIVES_WHOLE_BRANCHES)
        ? heir(change, above, left)
        : gone.parentId();
  }

  private static boolean holds(Job job) {
    return !JobLifecycle.isPending(job)
        && !JobLifecycle.isFinished(job)
        && job.startTime() != null
        && !job.allocation().isEmpty()
        && !job.associationId().equals(AssociationId.NONE);
  }

  private static boolean boots(Change change, Job job) {
    return JobFlag.POWER_UP_NODE.isIn(job.stateFlags())
        && change.follows(AccountingRule.USAGE_IS_OF_WHAT_JOBS_HAD);
  }

  private static void decay(Change change, long seconds) {
    double factor =
        Math.max(Double.MIN_NORMAL, StrictMath.pow(perSecond(change), (double) seconds));
    if (factor == 1) {
      return;
    }
    Usages usages = change.usages();
    for (AssociationUsage one : usages.associations().values()) {
      Usage left = UsageRounding.kept(change, UsageSums.times(one.usage(), factor));
      usages = usages.with(one.toBuilder().usage(left).build());
    }
    for (QosUsage one : usages.qos().values()) {
      Qos qos = change.accounting().qos().get(one.qos()).orElse(null);
      if (qos == null || !QosFlag.NO_DECAY.isIn(qos.flags())) {
        Usage left = UsageRounding.kept(change, UsageSums.times(one.usage(), factor));
        usages = usages.with(one.toBuilder().usage(left).build());
      }
    }
    change.put(usages);
  }

  private static double perSecond(Change change) {
    double halfLife = change.config().priority().halfLifeSeconds();
    return halfLife > 0 ? 1 - HALF / halfLife : 1;
  }

  /** Adds what a job used since usage was counted last. */
  private static void count(Change change, Job job) {
    double seconds = UncountedUsage.seconds(change.facts(), job, change.now());
    double factor = QosOrder.usageFactor(change.accounting(), job.qosId());
    double faded = seconds * StrictMath.pow(perSecond(change), seconds);
    Usage each = eachSecond(change, job);
    Usage used = UsageSums.times(each, faded * factor);
    Usages usages = with(change, change.usages(), job.associationId(), used);
    for (Qos qos : QosOrder.of(change.state(), job.partition(), job.qosId())) {
      boolean stays = QosFlag.NO_DECAY.isIn(qos.flags());
      Usage more = stays ? UsageSums.times(each, seconds * factor) : used;
      usages = with(change, usages, qos.id(), more);
    }
    change.put(usages);
  }

  private static Usage eachSecond(Change change, Job job) {
    JobTres held = JobTres.held(change.state(), job);
    Map<Long, Double> tres = new TreeMap<>();
    if (AccountingSettings.enforcesLimits(change.config())) {
      boolean whole = change.follows(AccountingRule.BILLING_MINUTES_ARE_WHOLE);
      for (TresKind kind : change.accounting().tres()) {
        double amount = whole ? Math.floor(held.of(kind.id())) : held.of(kind.id());
        if (amount != 0) {
          tres.put(kind.id(), amount);
        }
      }
    }
    Usage.Builder used = Usage.builder().billedSeconds(held.billing()).wallSeconds(1);
    return UsageSums.withTres(used, tres).build();
  }

  private static Usages with(Change change, Usages usages, AssociationId id, Usage more) {
    AssociationUsage old =
        usages.associations().get(id).orElse(AssociationUsage.builder().association(id).build());
    return usages.with(
        old.toBuilder()
            .usage(UsageRounding.kept(change, UsageSums.plus(usages.of(id), more)))
            .build());
  }

  private static Usages with(Change change, Usages usages, QosId id, Usage more) {
    Usage sum = UsageRounding.kept(change, UsageSums.plus(usages.of(id), more));
    return usages.with(QosUsage.builder().qos(id).usage(sum).build());
  }
}
