package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Qos;
import baton.controller.model.Usage;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.AssociationManagerFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.limit.LimitUse;
import baton.controller.rules.limit.RelativeLimits;
import baton.controller.rules.limit.RunningUsage;
import baton.controller.rules.share.ShareNode;
import baton.controller.rules.share.ShareTree;
import baton.protocol.message.AssociationManagerRequest;
import baton.protocol.message.AssociationManagerResponse;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.AssociationWithUsage;
import baton.protocol.message.QosRecord;
import baton.protocol.message.QosWithUsage;
import baton.protocol.message.UsedLimits;
import baton.protocol.message.UserDetail;
import baton.protocol.message.UserRecord;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the cluster goes by of the accounting database, with what is in use of its limits: {@code
 * scontrol show assoc_mgr}.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/assoc_mgr.c.
 */
public final class AccountingAnswers {

  /** NO_VAL64, without a sign, as a double. */
  private static final double NO_SHARES = 0x1p64;

  private final ClusterState state;
  private final Accounting accounting;
  private final Requester requester;
  private final AssociationManagerRequest asked;
  private final Failures failures;
  private final TresColumns columns;
  private final LimitUse use;
  private final JobCounts counts;

  private AccountingAnswers(
      ClusterState state, Requester requester, AssociationManagerRequest asked, Failures failures) {
    this.state = state;
    this.accounting = state.accounting();
    this.requester = requester;
    this.asked = asked;
    this.failures = failures;
    this.columns =
        accounting.tres().isEmpty() ? TresColumns.BASIC : new TresColumns(accounting.tres());
    // slurmctld counts no jobs where no limit is held against them
    boolean counted = AccountingSettings.enforcesLimits(state.config());
    this.use =
        counted ? LimitUse.of(state, requester.now()) : LimitUse.none(state, requester.now());
    this.counts = counted ? JobCounts.of(state, requester.now()) : JobCounts.none();
  }

  /** What was asked for; of others' an asker sees as much as of their shares. */
  public static AssociationManagerResponse of(
      ClusterState state, Requester requester, AssociationManagerRequest asked, Failures failures) {
    return new AccountingAnswers(state, requester, asked, failures).answer();
  }

  private AssociationManagerResponse answer() {
    long what = asked.flags();
    return AssociationManagerResponse.builder()
        .tresNames(columns.names())
        .associations(AssociationManagerFlag.ASSOCIATIONS.isIn(what) ? associations() : List.of())
        .qos(AssociationManagerFlag.QOS.isIn(what) ? qos() : List.of())
        .users(AssociationManagerFlag.USERS.isIn(what) ? users() : List.of())
        .build();
  }

  /** Those that are named come in the order of the question, each once. */
  private List<QosWithUsage> qos() {
    List<Qos> all = List.copyOf(accounting.qos().values());
    if (asked.qosNames() != null && !asked.qosNames().isEmpty()) {
      Map<String, Qos> left = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      all.stream().filter(one -> one.name() != null).forEach(one -> left.put(one.name(), one));
      all =
          asked.qosNames().stream()
              .filter(Objects::nonNull)
              .map(left::remove)
              .filter(Objects::nonNull)
              .toList();
    }
    return shown("showing QOS", all, Qos::name, any -> true, this::of);
  }

  private List<UserRecord> users() {
    NameFilter names = new NameFilter(asked.users());
    Map<String, String> wckeys = new HashMap<>();
    for (Wckey key : accounting.wckeys().values()) {
      if (key.isDefault()) {
        wckeys.putIfAbsent(key.user(), key.name());
      }
    }
    return shown(
        "showing user",
        accounting.users().values(),
        AccountingUser::name,
        one -> names.has(one.name()) && maySee(one.userId()),
        one -> of(one, wckeys.getOrDefault(one.name(), "")));
  }

  private <T, R> List<R> shown(
      String task,
      Iterable<T> records,
      Function<T, String> name,
      Predicate<T> isAsked,
      Function<T, R> view) {
    List<R> shown = new ArrayList<>();
    failures.each(
        task,
        records,
        name,
        one -> {
          if (isAsked.test(one)) {
            shown.add(view.apply(one));
          }
        });
    return shown;
  }

  private boolean maySee(Uid user) {
    return requester.operator()
        || requester.uid().equals(user)
        || !PrivateDataFlag.USERS.isIn(state.config().privateData());
  }

  private List<AssociationWithUsage> associations() {
    ShownAssociations shown =
        new ShownAssociations(state, requester, asked.users(), asked.accounts());
    List<AssociationWithUsage> all = new ArrayList<>();
    failures.each(
        "showing association",
        ShareTree.of(state).branches(),
        one -> one.association().id(),
        one -> {
          if (shown.has(one.association())) {
            all.add(of(one));
          }
        });
    return all;
  }

  private AssociationWithUsage of(ShareNode branch) {
    Association one = branch.association();
    RunningUsage used = use.of(one);
    JobCounts.Count count = counts.of(one.id());
    return withShares(branch)
        .record(record(branch))
        .accrueCount(count.accruing())
        .groupUsedTres(columns.amounts(used::amount))
        .groupUsedTresRunSeconds(columns.amounts(used::seconds))
        .groupUsedWall(branch.used().wallSeconds())
        .usageRaw(TresColumns.text(branch.used().billedSeconds()))
        .usageTresRaw(columns.seconds(branch.used()))
        .usedJobs(used.jobs())
        .usedSubmitJobs(count.submitted())
        .validQos(branch.isUser() ? bits(one.qos()) : null)
        .groupTresMinutes(columns.limits(one.groupTresMinutes()))
        .groupTresRunMinutes(columns.limits(one.groupTresRunMinutes()))
        .groupTres(columns.limits(one.groupTres()))
        .maxTresMinutes(columns.limits(one.maxTresMinutesPerJob()))
        .maxTresRunMinutes(columns.limits(one.maxTresRunMinutes()))
        .maxTres(columns.limits(one.maxTresPerJob()))
        .maxTresPerNode(columns.limits(one.maxTresPerNode()))
        .build();
  }

  /** Without priority/multifactor nothing is shared out, and slurmctld leaves these unset. */
  private AssociationWithUsage.Builder withShares(ShareNode branch) {
    if (!PriorityPlugin.isMultifactor(state.config())) {
      return AssociationWithUsage.builder()
          .levelShares(NoVal.NO_VAL)
          .sharesNormalized(NO_SHARES)
          .usageEffective(TresColumns.text(0))
          .usageNormalized(TresColumns.text(NoVal.NO_VAL))
          .levelFairShare(TresColumns.text(0));
    }
    boolean isRoot = branch.parent() == null;
    return AssociationWithUsage.builder()
        .fairShareFactor(branch.factor())
        .levelShares(branch.siblingsShares())
        .sharesNormalized(branch.shares())
        .usageEffective(TresColumns.text(branch.effective()))
        .usageNormalized(TresColumns.text(isRoot ? NoVal.NO_VAL : branch.usage()))
        .levelFairShare(TresColumns.text(branch.level()));
  }

  private AssociationRecord record(ShareNode branch) {
    Association one = branch.association();
    boolean hasParent = branch.parent() != null && !branch.isUser();
    return AssociationRecord.builder()
        .account(one.account())
        .cluster(state.config().clusterName())
        .comment(one.comment())
        .defaultQosId(one.defaultQos().value())
        .flags(one.flags())
        .sharesRaw(one.shares())
        .groupJobs(one.groupJobs())
        .groupJobsAccrue(one.groupJobsAccrue())
        .groupSubmitJobs(one.groupSubmitJobs())
        .groupWall(one.groupWallMinutes())
        .id(one.id().value())
        .isDefault(one.isDefault() ? 1 : 0)
        .lineage(one.lineage())
        .left(one.left())
        .maxJobs(one.maxJobs())
        .maxJobsAccrue(one.maxJobsAccrue())
        .minPriorityThreshold(one.minPriorityThreshold())
        .maxSubmitJobs(one.maxSubmitJobs())
        .maxWallPerJob(one.maxWallMinutesPerJob())
        .parentAccount(hasParent ? branch.parent().association().account() : null)
        .parentId(one.parentId().value())
        .partition(one.partition() == null ? null : one.partition().value())
        .priority(Accounting.priority(one.priority()))
        .userId(one.userId().value())
        .user(one.user())
        .build();
  }

  private QosWithUsage of(Qos one) {
    Usage usage = state.usages().of(one.id());
    RunningUsage used = use.of(one);
    JobCounts.OfQos jobs = counts.of(one.id());
    JobCounts.Count count = jobs.all();
    Qos numbers = RelativeLimits.of(state, one);
    return QosWithUsage.builder()
        .record(record(one))
        .groupTresMinutes(columns.limits(numbers.groupTresMinutes()))
        .groupTresRunMinutes(columns.limits(numbers.groupTresRunMinutes()))
        .groupTres(columns.limits(numbers.groupTres()))
        .maxTresMinutesPerJob(columns.limits(numbers.maxTresMinutesPerJob()))
        .maxTresRunMinutesPerAccount(columns.limits(numbers.maxTresRunMinutesPerAccount()))
        .maxTresRunMinutesPerUser(columns.limits(numbers.maxTresRunMinutesPerUser()))
        .maxTresPerAccount(columns.limits(numbers.maxTresPerAccount()))
        .maxTresPerJob(columns.limits(numbers.maxTresPerJob()))
        .maxTresPerNode(columns.limits(numbers.maxTresPerNode()))
        .maxTresPerUser(columns.limits(numbers.maxTresPerUser()))
        .minTresPerJob(columns.limits(numbers.minTresPerJob()))
        .accrueCount(count.accruing())
        .groupUsedJobs(used.jobs())
        .groupUsedSubmitJobs(count.submitted())
        .groupUsedTres(columns.amounts(used::amount))
        .groupUsedTresRunSeconds(columns.amounts(used::seconds))
        .groupUsedWall(usage.wallSeconds())
        .usageRaw(TresColumns.text(usage.billedSeconds()))
        .usageTresRaw(columns.seconds(usage))
        .userLimits(each(jobs.users(), (user, its) -> limits(use.of(one, user), its).userId(user)))
        .accountLimits(
            each(jobs.accounts(), (name, its) -> limits(use.of(one, name), its).account(name)))
        .build();
  }

  /** Null for nobody: scontrol says "No Users" only where there is no list. */
  private static <K> List<UsedLimits> each(
      Map<K, JobCounts.Count> jobs, BiFunction<K, JobCounts.Count, UsedLimits.Builder> view) {
    return jobs.isEmpty()
        ? null
        : jobs.entrySet().stream()
            .map(one -> view.apply(one.getKey(), one.getValue()).build())
            .toList();
  }

  private UsedLimits.Builder limits(RunningUsage used, JobCounts.Count count) {
    return UsedLimits.builder()
        .accrueCount(count.accruing())
        .jobs(used.jobs())
        .submitJobs(count.submitted())
        .tres(columns.amounts(used::amount))
        .tresRunSeconds(columns.amounts(used::seconds));
  }

  private static QosRecord record(Qos one) {
    return QosRecord.builder()
        .description(one.description())
        .id(one.id().value())
        .flags(one.flags())
        .graceTime(one.graceSeconds())
        .groupJobs(one.groupJobs())
        .groupJobsAccrue(one.groupJobsAccrue())
        .groupSubmitJobs(one.groupSubmitJobs())
        .groupWall(one.groupWallMinutes())
        .maxJobsPerAccount(one.maxJobsPerAccount())
        .maxJobsPerUser(one.maxJobsPerUser())
        .maxJobsAccruePerAccount(one.maxJobsAccruePerAccount())
        .maxJobsAccruePerUser(one.maxJobsAccruePerUser())
        .minPriorityThreshold(one.minPriorityThreshold())
        .maxSubmitJobsPerAccount(one.maxSubmitJobsPerAccount())
        .maxSubmitJobsPerUser(one.maxSubmitJobsPerUser())
        .maxWallPerJob(one.maxWallMinutesPerJob())
        .name(one.name())
        .preemptBitmap(bits(one.preempts()))
        .preemptMode(one.preemptMode())
        .preemptExemptTime(one.preemptExemptSeconds())
        .priority(Accounting.priority(one.priority()))
        .usageFactor(one.usageFactor())
        .usageThreshold(one.usageThreshold())
        .limitFactor(one.limitFactor())
        .build();
  }

  private UserRecord of(AccountingUser one, String wckey) {
    String account =
        accounting.of(one.userId()).stream()
            .filter(Association::isDefault)
            .map(Association::account)
            .findFirst()
            .orElse(null);
    return UserRecord.builder()
        .detail(
            UserDetail.builder()
                .adminLevel(one.adminLevel())
                .defaultAccount(account)
                .defaultWckey(wckey)
                .name(one.name())
                .userId(one.userId())
                .build())
        .build();
  }

  private static BitString bits(List<QosId> ids) {
    BitSet bits = new BitSet();
    ids.forEach(id -> bits.set((int) id.value()));
    return BitString.of(bits.length(), bits);
  }
}
