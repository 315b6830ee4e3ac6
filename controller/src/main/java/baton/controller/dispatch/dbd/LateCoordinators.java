package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.protocol.message.AccountingUpdate;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which users are read again after a push was answered, and when. Newer slurmdbd take coordinators
 * from a cache, which they update only when all clusters have answered. So what is read before the
 * answer is the old list: a coordinator who was removed would keep his rights. Nothing tells when
 * the cache is current, and another cluster may be slow, so it is read at growing intervals for
 * some minutes. Thread-safe.
 *
 * <p>Source of the behaviour: 24.11, 26.05 src/plugins/accounting_storage/mysql/as_mysql_user.c and
 * accounting_storage_mysql.c.
 */
final class LateCoordinators {
  private static final int COORDINATOR_ADDED = 3;
  private static final int COORDINATOR_REMOVED = 8;

  /** Each counts from the reading before it. */
  private static final List<Duration> PAUSES =
      List.of(
          Duration.ofMillis(200),
          Duration.ofMillis(500),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMinutes(2));

  private final TimeSource time;
  private final Set<String> named = new TreeSet<>();
  private final Set<String> accounts = new HashSet<>();
  private boolean anyAccount;
  private int readings = PAUSES.size();
  private long sinceNanos;

  LateCoordinators(TimeSource time) {
    this.time = time;
  }

  /**
   * slurmdbd has told of a change.
   *
   * @param changed what it names; empty if anything may have changed
   */
  synchronized void pushed(AccountingUpdate told, Optional<ChangedRecords> changed) {
    // the cache has the accounts of a renamed user under his old name until then
    if (ChangedRecords.renames(told)
        || told.type() == COORDINATOR_ADDED
        || told.type() == COORDINATOR_REMOVED) {
      named.addAll(ChangedRecords.names(told));
      begin();
    } else if (changed.isEmpty() || !changed.get().accounts().isEmpty()) {
      // an account that comes, goes or moves has the coordinators of those above it
      anyAccount |= changed.isEmpty();
      changed.ifPresent(some -> accounts.addAll(some.accounts()));
      begin();
    }
  }

  private void begin() {
    readings = 0;
    sinceNanos = time.monotonicNanos();
  }

  /** The users who are to be read now, which counts as done; none between two readings. */
  synchronized Set<String> due(Accounting known) {
    long now = time.monotonicNanos();
    if (readings == PAUSES.size() || now - sinceNanos < PAUSES.get(readings).toNanos()) {
      return Set.of();
    }
    if (anyAccount || !accounts.isEmpty()) {
      named.addAll(coordinators(known));
    }
    Set<String> due = new TreeSet<>(named);
    sinceNanos = now;
    readings++;
    if (readings == PAUSES.size()) {
      named.clear();
      accounts.clear();
      anyAccount = false;
    }
    return Collections.unmodifiableSet(due);
  }

  /**
   * Those of the changed accounts and of their parents. A coordinator's list has all accounts below
   * his own, so that this finds those further up too.
   */
  private List<String> coordinators(Accounting known) {
    Set<String> near = new HashSet<>(accounts);
    for (Association one : known.associations().values()) {
      Association parent = accounts.contains(one.account()) ? known.above(one) : null;
      if (parent != null) {
        near.add(parent.account());
      }
    }
    return known.users().values().stream()
        .filter(user ->
            user.coordinates().stream().anyMatch(led -> anyAccount || near.contains(led.account())))
        .map(AccountingUser::name)
        .toList();
  }
}
