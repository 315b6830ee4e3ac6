package baton.controller.dispatch.dbd;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.UserRecord;
import baton.protocol.message.WckeyRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What slurmdbd said was changed there: these alone are read again, since reading all of thousands
 * of users takes long. QOS, TRES and licences are few, and are read each time.
 *
 * @param all true if anything may have changed
 * @param associations by number, as slurmdbd asks for them
 * @param users by name
 * @param wckeys by number
 */
record ChangedRecords(
    boolean all, Set<String> associations, Set<String> users, Set<String> wckeys) {
  static final ChangedRecords NONE = new ChangedRecords(false, Set.of(), Set.of(), Set.of());
  static final ChangedRecords ALL = new ChangedRecords(true, Set.of(), Set.of(), Set.of());

  /** More are read faster all together. */
  private static final int MOST = 500;

  /** What these say of what is known; all if they say nothing. */
  static ChangedRecords of(List<AccountingUpdate> told, Accounting known) {
    ChangedRecords changed = told.isEmpty() ? ALL : NONE;
    for (AccountingUpdate one : told) {
      changed = changed.plus(of(one, known));
    }
    return changed;
  }

  private static ChangedRecords of(AccountingUpdate told, Accounting known) {
    return switch (told.type()) {
      // a new name is that of the user's associations and wckeys too
      case 1, 3, 4, 6, 8 -> renames(told) ? ALL : ofUsers(names(told));
      case 2, 5, 7 -> ofAssociations(each(told.associations()), known);
      case 12, 13, 14 -> ofWckeys(each(told.wckeys()), known);
      // QOS, licences and TRES; usage is not read
      case 9, 11, 17, 18, 19, 20, 21, 22 -> NONE;
      // a QOS that is removed leaves associations, too
      default -> ALL;
    };
  }

  private static boolean renames(AccountingUpdate told) {
    return each(told.users()).stream()
        .anyMatch(one -> one.present() && one.detail().oldName() != null);
  }

  private static <T> List<T> each(List<T> told) {
    return told == null ? List.of() : told;
  }

  /** The users whom a change names. */
  static Set<String> names(AccountingUpdate told) {
    Set<String> names = new HashSet<>();
    for (UserRecord one : each(told.users())) {
      if (one.present() && one.detail().name() != null) {
        names.add(one.detail().name());
      }
    }
    return names;
  }

  static ChangedRecords ofUsers(Set<String> names) {
    return new ChangedRecords(false, Set.of(), names, Set.of());
  }

  /**
   * With an association its user may have become a coordinator. Limits and coordinators of an
   * account are those of all below it, which slurmdbd does not name.
   */
  private static ChangedRecords ofAssociations(List<AssociationRecord> told, Accounting known) {
    Set<String> ids = new HashSet<>();
    Set<String> users = new HashSet<>();
    for (AssociationRecord one : told) {
      // of one that was modified or removed slurmdbd tells the number alone
      String user =
          known
              .associations()
              .get(AssociationId.of(one.id()))
              .map(Association::user)
              .orElse(one.user());
      if (user == null || user.isEmpty()) {
        return ALL;
      }
      ids.add(Long.toString(one.id()));
      users.add(user);
    }
    return new ChangedRecords(false, ids, users, Set.of());
  }

  /** slurmdbd names a user's new default, and not the one that is his default no more. */
  private static ChangedRecords ofWckeys(List<WckeyRecord> told, Accounting known) {
    Set<String> ids = new HashSet<>();
    Set<String> users = new HashSet<>();
    for (WckeyRecord one : told) {
      ids.add(Long.toString(one.id()));
      users.add(known.wckeys().get(WckeyId.of(one.id())).map(Wckey::user).orElse(one.user()));
    }
    for (Wckey one : known.wckeys().values()) {
      if (one.isDefault() && users.contains(one.user())) {
        ids.add(Long.toString(one.id().value()));
      }
    }
    return new ChangedRecords(false, Set.of(), Set.of(), ids);
  }

  ChangedRecords plus(ChangedRecords other) {
    ChangedRecords both =
        new ChangedRecords(
            all || other.all,
            union(associations, other.associations),
            union(users, other.users),
            union(wckeys, other.wckeys));
    boolean many =
        both.associations.size() > MOST || both.users.size() > MOST || both.wckeys.size() > MOST;
    return both.all || many ? ALL : both;
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    Set<String> union = new TreeSet<>(one);
    union.addAll(other);
    return union;
  }
}
