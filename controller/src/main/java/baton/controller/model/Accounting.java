package baton.controller.model;

import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the cluster goes by of what slurmdbd keeps: resources that are counted, associations with
 * their limits, QOS, users and wckeys. Immutable.
 *
 * @param tres all resources that are counted, by their numbers
 * @param associations those of this cluster
 * @param qos all QOS
 * @param users all users, by login name
 * @param wckeys those of this cluster
 * @param byUser the associations of each user; derived
 * @param operators those of the users who have a say in what is others'; derived
 * @param priorities how many associations have each priority; derived
 */
public record Accounting(
    List<TresKind> tres,
    SortedTable<AssociationId, Association> associations,
    SortedTable<QosId, Qos> qos,
    SortedTable<String, AccountingUser> users,
    SortedTable<WckeyId, Wckey> wckeys,
    SortedTable<Uid, List<AssociationId>> byUser,
    SortedTable<String, AccountingUser> operators,
    SortedTable<Long, Integer> priorities) {

  private static final int OPERATOR = 2;
  private static final int ADMINISTRATOR = 3;

  public static final Accounting NONE =
      new Accounting(
          List.of(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty());

  public Accounting {
    tres = List.copyOf(tres);
  }

  public boolean isNone() {
    return equals(NONE);
  }

  /** With other resources that are counted. */
  public Accounting withTres(List<TresKind> next) {
    return new Accounting(next, associations, qos, users, wckeys, byUser, operators, priorities);
  }

  /** With an association, new or in place of what it was. */
  public Accounting with(Association next) {
    Accounting rest = without(next.id());
    return new Accounting(
        tres,
        rest.associations.with(next.id(), next),
        qos,
        users,
        wckeys,
        hasLogin(next) ? added(rest.byUser, next) : rest.byUser,
        operators,
        counted(rest.priorities, next, 1));
  }

  public Accounting without(AssociationId id) {
    Association old = associations.get(id).orElse(null);
    if (old == null) {
      return this;
    }
    return new Accounting(
        tres,
        associations.without(id),
        qos,
        users,
        wckeys,
        hasLogin(old) ? removed(byUser, old) : byUser,
        operators,
        counted(priorities, old, -1));
  }

  public Accounting with(Qos next) {
    return new Accounting(
        tres,
        associations,
        qos.with(next.id(), next),
        users,
        wckeys,
        byUser,
        operators,
        priorities);
  }

  public Accounting without(QosId id) {
    return new Accounting(
        tres, associations, qos.without(id), users, wckeys, byUser, operators, priorities);
  }

  public Accounting with(AccountingUser next) {
    Accounting rest = withoutUser(next.name());
    boolean hasSay = next.adminLevel() >= OPERATOR;
    return new Accounting(
        tres,
        associations,
        qos,
        rest.users.with(next.name(), next),
        wckeys,
        byUser,
        hasSay ? rest.operators.with(next.name(), next) : rest.operators,
        priorities);
  }

  public Accounting withoutUser(String name) {
    AccountingUser old = users.get(name).orElse(null);
    return old == null
        ? this
        : new Accounting(
            tres,
            associations,
            qos,
            users.without(name),
            wckeys,
            byUser,
            operators.without(name),
            priorities);
  }

  /** True for operators and administrators, who may change what is others'. */
  public boolean isOperator(Uid user) {
    return level(user) >= OPERATOR;
  }

  /** True for those who may do all that SlurmUser may. */
  public boolean isAdministrator(Uid user) {
    return level(user) >= ADMINISTRATOR;
  }

  /** The most that any login name of a user may do; there are few who may do anything. */
  private int level(Uid user) {
    int most = 0;
    for (AccountingUser one : operators.values()) {
      most = one.userId().equals(user) ? Math.max(most, one.adminLevel()) : most;
    }
    return most;
  }

  public Accounting with(Wckey next) {
    return new Accounting(
        tres,
        associations,
        qos,
        users,
        wckeys.with(next.id(), next),
        byUser,
        operators,
        priorities);
  }

  public Accounting without(WckeyId id) {
    return new Accounting(
        tres, associations, qos, users, wckeys.without(id), byUser, operators, priorities);
  }

  /** The highest priority of an association; 1 where none has any. */
  public long topPriority() {
    return Math.max(1, priorities.lastKey().orElse(1L));
  }

  /** A priority as it counts: none is 0. */
  public static long priority(long set) {
    return set == NoVal.NO_VAL || set == NoVal.INFINITE ? 0 : set;
  }

  private static SortedTable<Long, Integer> counted(
      SortedTable<Long, Integer> priorities, Association one, int more) {
    long priority = priority(one.priority());
    int count = priorities.get(priority).orElse(0) + more;
    return count == 0 ? priorities.without(priority) : priorities.with(priority, count);
  }

  /** The thousands who have left the site have no number, and ask for nothing. */
  private static boolean hasLogin(Association one) {
    return one.user() != null && one.userId().value() != NoVal.NO_VAL;
  }

  private static SortedTable<Uid, List<AssociationId>> added(
      SortedTable<Uid, List<AssociationId>> table, Association one) {
    List<AssociationId> ids = new ArrayList<>(table.get(one.userId()).orElse(List.of()));
    ids.add(one.id());
    return table.with(one.userId(), ids.stream().sorted().toList());
  }

  private static SortedTable<Uid, List<AssociationId>> removed(
      SortedTable<Uid, List<AssociationId>> table, Association one) {
    List<AssociationId> ids =
        table.require(one.userId()).stream().filter(id -> !id.equals(one.id())).toList();
    return ids.isEmpty() ? table.without(one.userId()) : table.with(one.userId(), ids);
  }

  /** True if a user coordinates an account, itself or through one above. */
  public boolean coordinates(Uid user, String account) {
    return coordinatedBy(user).stream().anyMatch(led -> led.account().equalsIgnoreCase(account));
  }

  /** All accounts that a user coordinates. */
  public List<CoordinatedAccount> coordinatedBy(Uid user) {
    return of(user).stream()
        .findFirst()
        .flatMap(one -> users.get(one.user()))
        .map(AccountingUser::coordinates)
        .orElse(List.of());
  }

  /** The association above; null for the root's. */
  public Association above(Association one) {
    boolean isRoot = one.parentId().equals(AssociationId.NONE);
    return isRoot ? null : associations.get(one.parentId()).orElse(null);
  }

  /** True if an association is one of these, or stands below one, at whatever level. */
  public boolean isWithin(AssociationId id, Predicate<AssociationId> these) {
    Association one = associations.get(id).orElse(null);
    // no more levels than associations, whatever the database says
    for (int level = associations.size(); one != null && level > 0; level--) {
      if (these.test(one.id())) {
        return true;
      }
      one = above(one);
    }
    return false;
  }

  /** The associations of a user, by number. */
  public List<Association> of(Uid user) {
    return byUser.get(user).orElse(List.of()).stream().map(associations::require).toList();
  }

  /**
   * A user's default account; null if he has none. slurmdbd marks only some of his associations
   * with that account as the default.
   */
  public String defaultAccount(Uid user) {
    return of(user).stream()
        .filter(Association::isDefault)
        .map(Association::account)
        .findFirst()
        .orElse(null);
  }

  /**
   * A user's association with an account. One for the partition comes before one for any.
   *
   * @param account null or empty for an association that is marked as the default
   * @param partition null where none is known yet
   */
  public Optional<Association> association(Uid user, String account, PartitionName partition) {
    boolean open = account == null || account.isEmpty();
    Association found = null;
    for (Association one : of(user)) {
      boolean meant = open ? one.isDefault() : one.account().equalsIgnoreCase(account);
      if (meant && partition != null && partition.equals(one.partition())) {
        return Optional.of(one);
      }
      if (meant && one.partition() == null) {
        found = one;
      }
    }
    return Optional.ofNullable(found);
  }

  /** The number of a resource that is counted; nothing if it is not. */
  public Optional<TresKind> tres(String type, String name) {
    return tres.stream()
        .filter(kind -> type.equals(kind.type()) && Objects.equals(name, kind.name()))
        .findFirst();
  }

  /** A QOS by its name, whatever its case. */
  public Optional<Qos> qos(String name) {
    return qos.values().stream().filter(one -> one.name().equalsIgnoreCase(name)).findFirst();
  }
}
