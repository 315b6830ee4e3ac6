package baton.controller.dispatch.dbd;

import baton.controller.command.AccountingChanged;
import baton.controller.fault.Quarantine;
import baton.controller.lifecycle.accounting.AccountingRecords;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.message.AssociationCondition;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.DbdAssociationList;
import baton.protocol.message.DbdQosList;
import baton.protocol.message.DbdResourceList;
import baton.protocol.message.DbdTresList;
import baton.protocol.message.DbdUserList;
import baton.protocol.message.DbdWckeyList;
import baton.protocol.message.MessageType;
import baton.protocol.message.OptionalAssociationCondition;
import baton.protocol.message.OptionalQosCondition;
import baton.protocol.message.QosRecord;
import baton.protocol.message.ResourceCondition;
import baton.protocol.message.TresCondition;
import baton.protocol.message.UserCondition;
import baton.protocol.message.UserDetail;
import baton.protocol.message.UserRecord;
import baton.protocol.message.WckeyCondition;
import baton.protocol.message.WckeyRecord;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what slurmdbd keeps for this cluster, and tells how that differs from what the state has:
 * all of it with each connection, so that nothing depends on hearing of each change (ADR 0054), and
 * then what slurmdbd says to have changed.
 */
final class AccountingLists {
  private static final Logger LOG = LoggerFactory.getLogger(AccountingLists.class);

  private final DbdSession session;
  private final UserIds ids;
  private final Quarantine quarantine;

  AccountingLists(DbdSession session, UserIds ids, Quarantine quarantine) {
    this.session = session;
    this.ids = ids;
    this.quarantine = quarantine;
  }

  /**
   * Commands that bring the state to what slurmdbd keeps; none if it is there.
   *
   * @param changed what is read; all else is as the state has it
   */
  List<AccountingChanged> changes(ClusterState state, Instant now, ChangedRecords changed)
      throws IOException {
    List<AccountingChanged> changes = new ArrayList<>(records(state, now, changed));
    List<RemoteLicense> licenses = licenses(state.config().clusterName());
    List<RemoteLicense> known =
        state.facts().remoteLicenses().stream()
            .map(one -> one.toBuilder().deficit(0).build())
            .toList();
    if (!known.equals(licenses)) {
      changes.add(
          AccountingChanged.builder().time(now).licensesTold(true).licenses(licenses).build());
    }
    return changes;
  }

  private List<AccountingChanged> records(ClusterState state, Instant now, ChangedRecords changed)
      throws IOException {
    List<String> cluster = List.of(state.config().clusterName());
    Accounting known = state.accounting();
    List<UserDetail> users =
        changed.all() || !changed.users().isEmpty() ? users(changed.users()) : List.of();
    List<AssociationRecord> associations = associations(cluster, changed);
    List<WckeyRecord> wckeys =
        changed.all() || !changed.wckeys().isEmpty()
            ? wckeys(cluster, changed.wckeys())
            : List.of();
    List<String> names = new ArrayList<>();
    users.forEach(one -> names.add(one.name()));
    associations.forEach(one -> names.add(one.user()));
    wckeys.forEach(one -> names.add(one.user()));
    boolean looksAgain = ids.isDue();
    if (looksAgain && !changed.all()) {
      known.users().keys().forEach(names::add);
      known.associations().values().forEach(one -> names.add(one.user()));
      known.wckeys().values().forEach(one -> names.add(one.user()));
    }
    ids.lookUp(known, names, looksAgain);
    Accounting kept = changed.all() ? Accounting.NONE : unchanged(known, changed);
    kept = looksAgain ? withIds(kept) : kept;
    kept = kept.withTres(tres());
    for (QosRecord one : qos()) {
      kept =
          with(
              kept,
              "QOS " + one.name(),
              all -> all.with(AccountingRecords.of(one)),
              all -> known.qos().get(QosId.of(one.id())).map(all::with).orElse(all));
    }
    for (UserDetail one : users) {
      kept =
          with(
              kept,
              "user " + one.name(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.name()))),
              all -> known.users().get(one.name()).map(all::with).orElse(all));
    }
    for (AssociationRecord one : associations) {
      kept =
          with(
              kept,
              "association " + one.id(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.user()))),
              all ->
                  known.associations().get(AssociationId.of(one.id())).map(all::with).orElse(all));
    }
    for (WckeyRecord one : wckeys) {
      kept =
          with(
              kept,
              "wckey " + one.id(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.user()))),
              all -> known.wckeys().get(WckeyId.of(one.id())).map(all::with).orElse(all));
    }
    warnOfUnknownQos(associations, kept);
    return AccountingDifference.between(known, kept, now);
  }

  /**
   * When a QOS is deleted, slurmdbd 22.05 joins the numbers beside it in each list: 1,2,3 to 13.
   */
  private static void warnOfUnknownQos(List<AssociationRecord> read, Accounting kept) {
    List<Association> damaged =
        read.stream()
            .flatMap(one -> kept.associations().get(AssociationId.of(one.id())).stream())
            .filter(one -> !one.qos().stream().allMatch(kept.qos()::contains))
            .toList();
    if (!damaged.isEmpty()) {
      LOG.warn(
          "{} associations in slurmdbd name a QOS that does not exist, for example of account {}."
              + " Their jobs may be refused. Set their lists again: sacctmgr modify ... set QOS=...",
          damaged.size(),
          damaged.get(0).account());
    }
  }

  /** What the state has, without what is read now. */
  private static Accounting unchanged(Accounting known, ChangedRecords changed) {
    Accounting kept = known;
    for (QosId id : known.qos().keys()) {
      kept = kept.without(id);
    }
    for (String name : changed.users()) {
      kept = kept.withoutUser(name);
    }
    if (!changed.accounts().isEmpty()) {
      for (Association one : known.associations().values()) {
        kept = changed.accounts().contains(one.account()) ? kept.without(one.id()) : kept;
      }
    }
    for (String id : changed.associations()) {
      kept = kept.without(AssociationId.of(Long.parseLong(id)));
    }
    for (String id : changed.wckeys()) {
      kept = kept.without(WckeyId.of(Long.parseLong(id)));
    }
    return kept;
  }

  /** Who had no login here may have one now. */
  private Accounting withIds(Accounting known) {
    Accounting kept = known;
    for (AccountingUser one : known.users().values()) {
      Uid id = Uid.of(ids.of(one.name()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    for (Association one : known.associations().values()) {
      Uid id = Uid.of(ids.of(one.user()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    for (Wckey one : known.wckeys().values()) {
      Uid id = Uid.of(ids.of(one.user()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    return kept;
  }

  /** One record more; if it cannot be understood, what the state has of it. */
  private Accounting with(
      Accounting all,
      String what,
      UnaryOperator<Accounting> told,
      UnaryOperator<Accounting> known) {
    try {
      return told.apply(all);
    } catch (RuntimeException unclear) {
      quarantine.failed("reading from slurmdbd", what, null, unclear);
      return known.apply(all);
    }
  }

  private List<TresKind> tres() throws IOException {
    TresCondition condition = TresCondition.builder().withDeleted(1).build();
    DbdTresList told = ask(MessageType.DBD_GET_TRES, condition, DbdTresList.class);
    return AccountingRecords.tres(told.tres());
  }

  private List<QosRecord> qos() throws IOException {
    return ask(MessageType.DBD_GET_QOS, OptionalQosCondition.DEFAULT, DbdQosList.class).qos();
  }

  /** Those of these names, or all. */
  private List<UserDetail> users(Set<String> names) throws IOException {
    UserCondition.Builder condition = UserCondition.builder().withCoordinators(1);
    if (!names.isEmpty()) {
      condition.associations(
          condition(AssociationCondition.builder().users(List.copyOf(names)).build()));
    }
    DbdUserList told = ask(MessageType.DBD_GET_USERS, condition.build(), DbdUserList.class);
    return told.users().stream()
        .filter(user -> user.present() && user.detail().name() != null)
        .map(UserRecord::detail)
        .toList();
  }

  private List<AssociationRecord> associations(List<String> cluster, ChangedRecords changed)
      throws IOException {
    AssociationCondition all = AssociationCondition.builder().clusters(cluster).build();
    if (changed.all()) {
      return associations(all.toBuilder());
    }
    // slurmdbd answers with what meets all conditions of a question
    List<AssociationRecord> found = new ArrayList<>();
    if (!changed.accounts().isEmpty()) {
      found.addAll(associations(all.toBuilder().accounts(List.copyOf(changed.accounts()))));
    }
    if (!changed.associations().isEmpty()) {
      found.addAll(associations(all.toBuilder().ids(List.copyOf(changed.associations()))));
    }
    return found;
  }

  private List<AssociationRecord> associations(AssociationCondition.Builder asked)
      throws IOException {
    return ask(MessageType.DBD_GET_ASSOCS, condition(asked.build()), DbdAssociationList.class)
        .associations();
  }

  private static OptionalAssociationCondition condition(AssociationCondition asked) {
    return OptionalAssociationCondition.builder().condition(asked).build();
  }

  private List<WckeyRecord> wckeys(List<String> cluster, Set<String> ids) throws IOException {
    WckeyCondition.Builder asked = WckeyCondition.builder().clusters(cluster);
    if (!ids.isEmpty()) {
      asked.ids(List.copyOf(ids));
    }
    return ask(MessageType.DBD_GET_WCKEYS, asked.build(), DbdWckeyList.class).wckeys();
  }

  private List<RemoteLicense> licenses(String cluster) throws IOException {
    ResourceCondition condition =
        ResourceCondition.builder().clusters(List.of(cluster)).withClusters(1).build();
    DbdResourceList told = ask(MessageType.DBD_GET_RES, condition, DbdResourceList.class);
    return AccountingRecords.licenses(told.resources(), cluster);
  }

  private <T> T ask(MessageType type, Object condition, Class<T> expected) throws IOException {
    Message answer = session.call(new Message(type, condition));
    if (!expected.isInstance(answer.body())) {
      throw DbdSession.refusal(type, answer);
    }
    return expected.cast(answer.body());
  }
}
