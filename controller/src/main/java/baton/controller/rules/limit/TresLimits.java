package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/** One job against limits on what it asks for, and how long it may have that. */
final class TresLimits {
  private static final LimitReasons QOS_GROUP = LimitReasons.of("QOS_GRP_*");
  private static final LimitReasons QOS_MINUTES = LimitReasons.of("QOS_GRP_*_MIN");
  private static final LimitReasons QOS_RUN_MINUTES = LimitReasons.of("QOS_GRP_*_RUN_MIN");
  private static final LimitReasons QOS_JOB_MINUTES = LimitReasons.of("QOS_MAX_*_MINS_PER_JOB");
  private static final LimitReasons QOS_JOB = LimitReasons.of("QOS_MAX_*_PER_JOB");
  private static final LimitReasons QOS_NODE = LimitReasons.of("QOS_MAX_*_PER_NODE");
  private static final LimitReasons QOS_LEAST = LimitReasons.of("QOS_MIN_*");
  private static final LimitReasons QOS_ACCOUNT = LimitReasons.of("QOS_MAX_*_PER_ACCT");
  private static final LimitReasons QOS_USER = LimitReasons.of("QOS_MAX_*_PER_USER");
  private static final LimitReasons QOS_ACCOUNT_RUN =
      LimitReasons.of("QOS_MAX_*_RUN_MINS_PER_ACCT");
  private static final LimitReasons QOS_USER_RUN = LimitReasons.of("QOS_MAX_*_RUN_MINS_PER_USER");
  private static final LimitReasons GROUP = LimitReasons.of("ASSOC_GRP_*");
  private static final LimitReasons MINUTES = LimitReasons.of("ASSOC_GRP_*_MIN");
  private static final LimitReasons RUN_MINUTES = LimitReasons.of("ASSOC_GRP_*_RUN_MIN");
  private static final LimitReasons JOB_MINUTES = LimitReasons.of("ASSOC_MAX_*_MINS_PER_JOB");
  private static final LimitReasons JOB = LimitReasons.of("ASSOC_MAX_*_PER_JOB");
  private static final LimitReasons NODE = LimitReasons.of("ASSOC_MAX_*_PER_NODE");

  private final LimitLedger books;
  private final Accounting accounting;
  private final LimitedJob limited;
  private final Amounts asked;
  private final Amounts time;

  /** What it adds to the usage once it runs. */
  private final Amounts kept;

  private final BitSet nodes;
  private final LimitPrecedence before;

  /** Submissions ask too, so the format decides (AccountingRule.OPEN_JOBS_FOLLOW_LIMITS). */
  private final boolean endlessCounts;

  /** Null unless all limits that are met are wanted. */
  private LimitNotes notes;

  /**
   * @param nodes those that it would have; null while that is not known
   */
  TresLimits(LimitLedger books, LimitedJob limited, Amounts asked, BitSet nodes) {
    this.books = books;
    this.accounting = books.state().accounting();
    this.limited = limited;
    this.asked = asked;
    this.kept = limited.sharesWholeNodes() ? withOwnDevices() : asked;
    this.endlessCounts = books.state().facts().format().atLeast(Format.V5);
    this.time =
        endlessCounts
            ? asked.timesBounded(limited.minutes())
            : asked.times(limited.minutes() == NoVal.INFINITE ? 0 : limited.minutes());
    this.nodes = nodes;
    this.before = LimitPrecedence.of(books.state(), limited, asked.nodes());
  }

  private Amounts withOwnDevices() {
    JobRequest sized = limited.job().request().toBuilder().minNodes(asked.nodes()).build();
    return Amounts.of(
        new Tres(asked.nodes(), asked.of(TresId.CPU), asked.of(TresId.MEMORY)),
        OtherTres.asked(accounting, sized),
        asked.of(TresId.BILLING));
  }

  /** The limit that keeps it from starting; null for none. */
  JobReason met() {
    return met(false);
  }

  /** Notes every limit that keeps it from starting. */
  void noteAll(LimitNotes all) {
    notes = all;
    for (Qos one : limited.qos()) {
      all.at(one);
      of(one, false);
    }
    for (Association one = limited.association(); one != null; one = accounting.above(one)) {
      all.at(one);
      of(one, limited.limitFactor(), false);
    }
  }

  /** True for a limit that a job may meet as it asks, and pass with the nodes that it gets. */
  static boolean dependsOnNodes(JobReason reason) {
    return QOS_LEAST.has(reason) || isPerNode(reason);
  }

  static boolean isPerNode(JobReason reason) {
    return QOS_NODE.has(reason) || NODE.has(reason);
  }

  /** The limit for which it is not let in: slurmctld looks at them in another order then. */
  JobReason refused() {
    return met(true);
  }

  private JobReason met(boolean submitted) {
    for (Qos one : limited.qos()) {
      JobReason reason = of(one, submitted);
      if (reason != null) {
        return reason;
      }
    }
    double factor = limited.limitFactor();
    for (Association one = limited.association(); one != null; one = accounting.above(one)) {
      JobReason reason = of(one, factor, submitted);
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  private JobReason of(Qos one, boolean submitted) {
    RunningUsage all = books.use().of(one);
    RunningUsage ofUser = books.use().of(one, limited.job().request().userId());
    RunningUsage ofAccount = books.use().of(one, limited.account());
    JobReason ofMinutes =
        overPast(
            one.groupTresMinutes(),
            all,
            id -> books.past().minutes(one, id),
            QOS_MINUTES,
            submitted);
    JobReason ofGroup = hiding(Kind.GROUP, one.groupTres(), id -> held(all, id), QOS_GROUP);
    JobReason perAccount =
        hiding(Kind.ACCOUNT, one.maxTresPerAccount(), id -> held(ofAccount, id), QOS_ACCOUNT);
    JobReason perUser = hiding(Kind.USER, one.maxTresPerUser(), id -> held(ofUser, id), QOS_USER);
    JobReason reason =
        first(
            submitted,
            ofMinutes,
            ofGroup,
            hiding(
                Kind.RUN_MINUTES,
                one.groupTresRunMinutes(),
                id -> minutes(all, id),
                QOS_RUN_MINUTES),
            hiding(Kind.JOB_MINUTES, one.maxTresMinutesPerJob(), time::of, QOS_JOB_MINUTES),
            hiding(Kind.JOB, one.maxTresPerJob(), asked::of, QOS_JOB),
            overPerNode(one.maxTresPerNode(), QOS_NODE),
            under(one.minTresPerJob()),
            perAccount,
            perUser,
            hiding(
                Kind.ACCOUNT_RUN,
                one.maxTresRunMinutesPerAccount(),
                id -> minutes(ofAccount, id),
                QOS_ACCOUNT_RUN),
            hiding(
                Kind.USER_RUN,
                one.maxTresRunMinutesPerUser(),
                id -> sum(time, id, ofUser.minutes().of(id)),
                QOS_USER_RUN));
    before.add(Kind.GROUP_MINUTES, one.groupTresMinutes());
    before.add(Kind.NODE, one.maxTresPerNode());
    before.add(Kind.LEAST, one.minTresPerJob());
    return reason;
  }

  /** Those above set limits for all their jobs together; what is for each job was passed on. */
  private JobReason of(Association one, double factor, boolean submitted) {
    RunningUsage all = books.use().of(one);
    TresAmounts groupTres = scaled(one.groupTres(), factor);
    JobReason ofGroup =
        first(
            submitted,
            overPast(
                one.groupTresMinutes(),
                all,
                id -> books.past().minutes(one, id),
                MINUTES,
                submitted),
            above(Kind.GROUP, groupTres, id -> held(all, id), GROUP),
            above(
                Kind.RUN_MINUTES, one.groupTresRunMinutes(), id -> minutes(all, id), RUN_MINUTES));
    if ((ofGroup != null && notes == null) || !limited.isOwn(one)) {
      return ofGroup;
    }
    JobReason minutes = above(Kind.JOB_MINUTES, one.maxTresMinutesPerJob(), time::of, JOB_MINUTES);
    return first(
        submitted,
        minutes,
        above(Kind.JOB, scaled(one.maxTresPerJob(), factor), asked::of, JOB),
        overPerNode(one.maxTresPerNode(), NODE));
  }

  static TresAmounts scaled(TresAmounts limits, double factor) {
    return limits == null || factor == 0
        ? limits
        : limits.withEach((id, limit) -> scaled(limit, factor));
  }

  /** A limit of an association under a QOS's LimitFactor, which is 0 where none is set. */
  static long scaled(long limit, double factor) {
    return limit < 0 || factor == 0 ? limit : (long) (limit * factor);
  }

  /**
   * What all would have with this job. Nodes that they share count once: until it is known which
   * this one gets, they might be those that others have. A job that adds no node passes even a
   * limit that was lowered below their number.
   */
  private long held(RunningUsage used, long id) {
    if (id != TresId.NODE) {
      return sum(asked, id, used.tres().of(id));
    }
    if (nodes == null) {
      return asked.nodes();
    }
    long all = used.nodesWith(nodes);
    return all == used.nodeCount() ? nodes.cardinality() : all;
  }

  /** What all may use yet with this job. */
  private long minutes(RunningUsage used, long id) {
    return sum(time, id, limited.isFree() ? 0 : used.minutes().of(id));
  }

  /**
   * Adds this job's amount or time to that of running jobs. A job that shares whole nodes must pass
   * a limit with all their devices, but only its own add up. slurmctld starts further such jobs,
   * and the other devices may be the very ones that the running jobs hold.
   */
  private long sum(Amounts own, long id, long used) {
    long whole = own.of(id);
    if (!limited.sharesWholeNodes() || kept.of(id) >= asked.of(id)) {
      return whole + used;
    }
    return kept.of(id) == 0 ? whole : Math.max(whole, whole / asked.of(id) * kept.of(id) + used);
  }

  /** What all used up to now; to be safe, with what those that run and this one may still use. */
  private JobReason overPast(
      TresAmounts limits,
      RunningUsage running,
      LongUnaryOperator past,
      LimitReasons reasons,
      boolean submitted) {
    if (submitted && endlessCounts) {
      // What was used decays or is reset: it makes a job wait, and refuses none.
      return above(Kind.GROUP_MINUTES, limits, time::of, reasons);
    }
    return reason(
        Kind.GROUP_MINUTES,
        limits,
        (id, limit) -> {
          // devices that it leaves to others use up no minutes
          long used = limited.isFree() || kept.of(id) == 0 ? 0 : past.applyAsLong(id);
          long booked = limited.isFree() ? 0 : running.bookedMinutes(id);
          boolean unsafe = books.isSafe() && sum(time, id, used + booked) > limit;
          return asked.of(id) > 0 && (used >= limit || unsafe);
        },
        reasons);
  }

  /** A limit of a QOS, which hides that of others. */
  private JobReason hiding(
      Kind kind, TresAmounts limits, LongUnaryOperator all, LimitReasons reasons) {
    JobReason reason = above(kind, limits, all, reasons);
    before.add(kind, limits);
    return reason;
  }

  private JobReason above(
      Kind kind, TresAmounts limits, LongUnaryOperator all, LimitReasons reasons) {
    return reason(
        kind, limits, (id, limit) -> asked.of(id) > 0 && all.applyAsLong(id) > limit, reasons);
  }

  private JobReason overPerNode(TresAmounts limits, LimitReasons reasons) {
    return reason(Kind.NODE, limits, (id, limit) -> asked.perNode(id) > limit, reasons);
  }

  private JobReason under(TresAmounts least) {
    return reason(
        Kind.LEAST, least, (id, limit) -> asked.of(id) < limit && isCounted(id), QOS_LEAST);
  }

  /** No job has any of a resource that is not counted. Before format 5 all of slurmdbd's were. */
  private boolean isCounted(long id) {
    return !books.state().facts().format().atLeast(Format.V5)
        || accounting.tres().stream().anyMatch(kind -> kind.id() == id);
  }

  private JobReason reason(
      Kind kind, TresAmounts limits, LimitPrecedence.Test test, LimitReasons reasons) {
    if (notes != null) {
      before.forEach(
          kind,
          limits,
          (id, limit) -> {
            if (test.isBeyond(id, limit)) {
              notes.add(kind, reasons.of(accounting, id), id, limit, needed(kind, id));
            }
          });
    }
    OptionalLong met = before.met(kind, limits, test);
    return met.isPresent() ? reasons.of(accounting, met.getAsLong()) : null;
  }

  private long needed(Kind kind, long id) {
    return switch (kind) {
      case GROUP_MINUTES, RUN_MINUTES, JOB_MINUTES, ACCOUNT_RUN, USER_RUN -> time.of(id);
      case NODE -> asked.perNode(id);
      default -> asked.of(id);
    };
  }

  /** Takes the reasons in their order at a start. */
  private static JobReason first(boolean submitted, JobReason... reasons) {
    if (submitted) {
      return LimitOrder.AT_SUBMISSION.first(reasons);
    }
    for (JobReason reason : reasons) {
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }
}
