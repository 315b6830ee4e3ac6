package baton.controller.dispatch.dbd;

import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.rules.accounting.AccountingRecords;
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
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks slurmdbd for the lists that it keeps for a cluster. For one thread. */
final class DbdQueries {
  private final DbdSession session;
  private final String cluster;

  /** Records of the lists that grow with the number of users. */
  record Listed(
      List<UserDetail> users, List<AssociationRecord> associations, List<WckeyRecord> wckeys) {

    /** The names of all users in them. */
    List<String> userNames() {
      List<String> names = new ArrayList<>();
      users.forEach(one -> names.add(one.name()));
      associations.forEach(one -> names.add(one.user()));
      wckeys.forEach(one -> names.add(one.user()));
      return names;
    }
  }

  DbdQueries(DbdSession session, String cluster) {
    this.session = session;
    this.cluster = cluster;
  }

  /** With thousands of accounts, slurmdbd takes a minute for this. */
  Listed all() throws IOException {
    return new Listed(users(Set.of()), associations(ofCluster()), wckeys(Set.of()));
  }

  Listed named(ChangedRecords changed) throws IOException {
    return new Listed(
        changed.users().isEmpty() ? List.of() : users(changed.users()),
        associations(changed),
        changed.wckeys().isEmpty() ? List.of() : wckeys(changed.wckeys()));
  }

  /** Those of these associations that exist. */
  Set<String> associationIds(Set<String> ids) throws IOException {
    return associations(ofCluster().ids(List.copyOf(ids))).stream()
        .map(one -> Long.toString(one.id()))
        .collect(Collectors.toSet());
  }

  /** The same of users. */
  Set<String> userNames(Set<String> names) throws IOException {
    return users(names).stream().map(UserDetail::name).collect(Collectors.toSet());
  }

  /** The same of wckeys. */
  Set<String> wckeyIds(Set<String> ids) throws IOException {
    return wckeys(ids).stream().map(one -> Long.toString(one.id())).collect(Collectors.toSet());
  }

  List<TresKind> tres() throws IOException {
    TresCondition condition = TresCondition.builder().withDeleted(1).build();
    DbdTresList told = ask(MessageType.DBD_GET_TRES, condition, DbdTresList.class);
    return AccountingRecords.tres(told.tres());
  }

  List<QosRecord> qos() throws IOException {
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

  private List<AssociationRecord> associations(ChangedRecords changed) throws IOException {
    // slurmdbd answers with what meets all conditions of a question
    List<AssociationRecord> found = new ArrayList<>();
    if (!changed.accounts().isEmpty()) {
      found.addAll(associations(ofCluster().accounts(List.copyOf(changed.accounts()))));
    }
    if (!changed.associations().isEmpty()) {
      found.addAll(associations(ofCluster().ids(List.copyOf(changed.associations()))));
    }
    return found;
  }

  private List<AssociationRecord> associations(AssociationCondition.Builder asked)
      throws IOException {
    return ask(MessageType.DBD_GET_ASSOCS, condition(asked.build()), DbdAssociationList.class)
        .associations();
  }

  private AssociationCondition.Builder ofCluster() {
    return AssociationCondition.builder().clusters(List.of(cluster));
  }

  private static OptionalAssociationCondition condition(AssociationCondition asked) {
    return OptionalAssociationCondition.builder().condition(asked).build();
  }

  private List<WckeyRecord> wckeys(Set<String> ids) throws IOException {
    WckeyCondition.Builder asked = WckeyCondition.builder().clusters(List.of(cluster));
    if (!ids.isEmpty()) {
      asked.ids(List.copyOf(ids));
    }
    return ask(MessageType.DBD_GET_WCKEYS, asked.build(), DbdWckeyList.class).wckeys();
  }

  List<RemoteLicense> licenses() throws IOException {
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
