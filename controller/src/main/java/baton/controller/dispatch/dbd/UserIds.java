package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.UserLookup;
import baton.controller.lifecycle.accounting.AccountingRecords;
import baton.controller.model.Accounting;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ids that slurmdbd's users have on this host. Who has one in the state keeps it, whatever the
 * name service says for a while: without it he could not submit. Others are looked up when they are
 * met first, and again after a minute, two, four, up to an hour: a name service that is down may
 * say that there is no such user. All are looked up with a reconfiguration, and so are those whose
 * id a {@link LoginAudit} has found wrong. For the agent's thread alone, but for {@link #lookAnew}.
 */
final class UserIds {
  private static final Logger LOG = LoggerFactory.getLogger(UserIds.class);
  private static final long SOONEST_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long LATEST_NANOS = Duration.ofHours(1).toNanos();

  private final UserLookup users;
  private final TimeSource time;
  private final Set<String> missing = new HashSet<>();
  private final LoginAudit audit;
  private final Set<String> wrong = new HashSet<>();
  private Map<String, Long> found = Map.of();
  private boolean isSilent;
  private long lookedNanos;
  private long againNanos = SOONEST_NANOS;
  private volatile boolean anew;

  UserIds(UserLookup users, Executor background, TimeSource time) {
    this.audit = new LoginAudit(users, background, time);
    this.users = users;
    this.time = time;
  }

  /** All are looked up with the next reading; from any thread. */
  void lookAnew() {
    anew = true;
    audit.request();
  }

  /** Logins may have changed while this controller had no session. */
  void auditSoon() {
    audit.request();
  }

  /** Takes what an audit of the state's ids has found, and begins one if it is due. */
  void audit(Accounting known) {
    wrong.addAll(audit.poll(() -> idsOf(known)));
  }

  /** Whether somebody who had no id may have one by now. */
  boolean isDue() {
    long since = time.monotonicNanos() - lookedNanos;
    return anew || !wrong.isEmpty() || (!missing.isEmpty() && since > againNanos);
  }

  /**
   * Looks up who is to be, many at a time.
   *
   * @param again whether those who had no id are looked up, too: then all must be among the names
   */
  void lookUp(Accounting known, Collection<String> names, boolean again) {
    boolean all = again && anew;
    int before = missing.size();
    if (again) {
      anew = false;
      missing.clear();
      againNanos = Math.min(2 * againNanos, LATEST_NANOS);
    }
    isSilent = false;
    Map<String, Long> ids = idsOf(known);
    if (again) {
      ids.keySet().removeAll(wrong);
      wrong.clear();
    }
    List<String> asked =
        names.stream()
            .filter(name -> name != null && !name.isEmpty())
            .filter(name -> all || !(ids.containsKey(name) || missing.contains(name)))
            .distinct()
            .toList();
    found = ids;
    if (asked.isEmpty()) {
      return;
    }
    // a new user must not put off the next look for those who have no id
    lookedNanos = again || before == 0 ? time.monotonicNanos() : lookedNanos;
    try {
      Map<String, Long> told = users.uids(asked);
      if (!all && !Collections.disjoint(Set.copyOf(told.values()), ids.values())) {
        audit.request(); // two names have one id, and one of them may be gone
      }
      ids.putAll(told);
      asked.stream().filter(name -> !ids.containsKey(name)).forEach(missing::add);
      againNanos = missing.size() > before ? SOONEST_NANOS : againNanos;
    } catch (NameServiceFailure failure) {
      LOG.warn("Users of slurmdbd are not looked up for now: {}", failure.getMessage());
      isSilent = true;
      // the next reading forgets the silence, and must not forget them
      missing.addAll(asked);
      againNanos = SOONEST_NANOS;
    } catch (RuntimeException one) {
      LOG.debug("each is looked up alone", one);
    }
  }

  private static Map<String, Long> idsOf(Accounting known) {
    Map<String, Long> ids = new HashMap<>();
    known.associations().values().forEach(one -> keep(ids, one.user(), one.userId().value()));
    known.users().values().forEach(one -> keep(ids, one.name(), one.userId().value()));
    return ids;
  }

  private static void keep(Map<String, Long> ids, String name, long id) {
    if (name != null && id != AccountingRecords.NOBODY) {
      ids.put(name, id);
    }
  }

  /** The id of a user; nobody's if he has none. */
  long of(String name) {
    if (name == null || name.isEmpty()) {
      return AccountingRecords.NOBODY;
    }
    Long id = found.get(name);
    if (id != null) {
      return id;
    }
    return isSilent || missing.contains(name)
        ? AccountingRecords.NOBODY
        : users.uid(name).orElse(AccountingRecords.NOBODY);
  }
}
