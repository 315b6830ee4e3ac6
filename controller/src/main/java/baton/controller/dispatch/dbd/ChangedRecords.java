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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What slurmdbd said was changed there: these alone are read again, since reading all of thousands
 * of users takes long. QOS, TRES and licences are few, and are read each time.
 *
 * @param accounts by name; all associations of each are read
 * @param associations by number, as slurmdbd asks for them
 * @param users by name
 * @param wckeys by number
 */
record ChangedRecords(
    Set<String> accounts, Set<String> associations, Set<String> users, Set<String> wckeys) {
  static final ChangedRecords NONE = ofUsers(Set.of());

  /** More are read faster all together. */
  private static final int MOST = 500;

  private static final int ASSOCIATION_MODIFIED = 5;
  private static final String ROOT = "root";

  /** What an update says of what is known; empty if anything may have changed. */
  static Optional<ChangedRecords> of(AccountingUpdate told, Accounting known) {
    return switch (told.type()) {
      // a new name is that of the user's associations and wckeys too
      case 1, 3, 4, 6, 8 -> renames(told) ? Optional.empty() : Optional.of(ofUsers(names(told)));
      case 2, ASSOCIATION_MODIFIED, 7 -> ofAssociations(told, known);
      case 12, 13, 14 -> Optional.of(ofWckeys(each(told.wckeys()), known));
      // QOS, licences and TRES; usage is not read
      case 9, 11, 17, 18, 19, 20, 21, 22 -> Optional.of(NONE);
      // a QOS that is removed leaves associations, too
      default -> Optional.empty();
    };
  }

  static boolean renames(AccountingUpdate told) {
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
    return new ChangedRecords(Set.of(), Set.of(), names, Set.of());
  }

  /**
   * With an association its user may have become a coordinator. Limits of an account are those of
   * all below it, which slurmdbd does not always name.
   */
  private static Optional<ChangedRecords> ofAssociations(AccountingUpdate told, Accounting known) {
    Set<String> accounts = new HashSet<>();
    Map<AssociationId, Owner> ofUsers = new HashMap<>();
    for (AssociationRecord one : each(told.associations())) {
      AssociationId id = AssociationId.of(one.id());
      // of one that was modified or removed slurmdbd tells the number alone
      Owner owner =
          known.associations().get(id).map(Owner::of).orElse(new Owner(one.account(), one.user()));
      if (owner.isUser()) {
        ofUsers.put(id, owner);
      } else if (owner.account() == null || owner.account().equals(ROOT)) {
        return Optional.empty();
      } else {
        accounts.add(owner.account());
      }
    }
    Set<String> below = withSubaccounts(accounts, known);
    Set<String> ids = new HashSet<>();
    Set<String> users = new HashSet<>();
    ofUsers.forEach((id, owner) -> {
      if (told.type() != ASSOCIATION_MODIFIED || !below.contains(owner.account())) {
        ids.add(Long.toString(id.value()));
        users.add(owner.user());
      }
    });
    return Optional.of(new ChangedRecords(below, ids, users, Set.of()));
  }

  /** Whose an association is; that of an account has no user. */
  private record Owner(String account, String user) {
    static Owner of(Association association) {
      return new Owner(association.account(), association.user());
    }

    boolean isUser() {
      return user != null && !user.isEmpty();
    }
  }

  /** The same, and all accounts that are below the named ones there. */
  ChangedRecords withSubaccounts(Accounting known) {
    return new ChangedRecords(withSubaccounts(accounts, known), associations, users, wckeys);
  }

  private static Set<String> withSubaccounts(Set<String> accounts, Accounting known) {
    if (accounts.isEmpty()) {
      return accounts;
    }
    Map<AssociationId, List<Association>> children = new HashMap<>();
    Deque<Association> open = new ArrayDeque<>();
    for (Association one : known.associations().values()) {
      if (!Owner.of(one).isUser()) {
        children.computeIfAbsent(one.parentId(), any -> new ArrayList<>()).add(one);
        if (accounts.contains(one.account())) {
          open.add(one);
        }
      }
    }
    Set<String> all = new HashSet<>(accounts);
    while (!open.isEmpty()) {
      for (Association child : children.getOrDefault(open.remove().id(), List.of())) {
        if (all.add(child.account())) {
          open.add(child);
        }
      }
    }
    return all;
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
    return new ChangedRecords(Set.of(), Set.of(), Set.of(), ids);
  }

  ChangedRecords plus(ChangedRecords other) {
    return new ChangedRecords(
        union(accounts, other.accounts),
        union(associations, other.associations),
        union(users, other.users),
        union(wckeys, other.wckeys));
  }

  /** Whether a full read finds them faster. */
  boolean areMany() {
    return Stream.of(accounts, associations, users, wckeys).anyMatch(some -> some.size() > MOST);
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    Set<String> union = new TreeSet<>(one);
    union.addAll(other);
    return union;
  }
}
