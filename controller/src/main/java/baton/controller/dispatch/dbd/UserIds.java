package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.UserLookup;
import baton.controller.model.Accounting;
import baton.controller.model.collection.LargeSets;
import baton.controller.rules.accounting.AccountingRecords;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local uids of slurmdbd's users. Each user is looked up once. The state keeps the result until
 * a {@link LoginAudit} corrects it, so a failed or slow name service causes no lockout or delay.
 * Agent thread only, except {@link #lookAnew}.
 */
final class UserIds {
  private static final Logger LOG = LoggerFactory.getLogger(UserIds.class);

  private final UserLookup users;
  private final LoginAudit audit;
  private final Map<String, Long> corrections = new HashMap<>();
  private Map<String, Long> found = Map.of();

  UserIds(UserLookup users, Executor background, TimeSource time) {
    this.users = users;
    this.audit = new LoginAudit(users, background, time);
  }

  /** All are looked up again soon; from any thread. */
  void lookAnew() {
    audit.request();
  }

  /** Takes what an audit of the state's ids has found, and begins one if it is due. */
  void audit(Accounting known) {
    corrections.putAll(audit.poll(() -> idsOf(known)));
  }

  /** sacctmgr has changed these users. One who had no login may have just got it. */
  void changed(Accounting known, Set<String> names) {
    if (names.stream()
        .flatMap(name -> known.users().get(name).stream())
        .anyMatch(one -> one.userId().value() == AccountingRecords.NOBODY)) {
      audit.requestMissing();
    }
  }

  boolean isAuditing() {
    return audit.isRunning();
  }

  /** Whether ids of the state are known to be wrong. */
  boolean hasCorrections() {
    return !corrections.isEmpty();
  }

  /** Looks up those of these names whom the state does not have. Corrections count from now on. */
  void lookUp(Accounting known, Collection<String> names) {
    Map<String, Long> ids = idsOf(known);
    corrections.forEach(ids::replace);
    corrections.clear();
    found = ids;
    List<String> asked =
        names.stream()
            .filter(name -> name != null && !name.isEmpty() && !ids.containsKey(name))
            .distinct()
            .toList();
    if (asked.isEmpty()) {
      return;
    }
    Map<String, Long> told = Map.of();
    try {
      told = users.uids(asked);
    } catch (NameServiceFailure failure) {
      LOG.warn("Cannot look up slurmdbd's users at the moment: {}", failure.getMessage());
    } catch (RuntimeException one) {
      LOG.debug("looking up users one at a time", one);
      return;
    }
    if (!Collections.disjoint(LargeSets.copyOf(told.values()), ids.values())) {
      audit.request(); // two names have one id, and one of them may be gone
    }
    if (told.size() < asked.size()) {
      audit.missed();
    }
    for (String name : asked) {
      ids.put(name, told.getOrDefault(name, AccountingRecords.NOBODY));
    }
  }

  private static Map<String, Long> idsOf(Accounting known) {
    Map<String, Long> ids = new HashMap<>();
    known.wckeys().values().forEach(one -> keep(ids, one.user(), one.userId().value()));
    known.associations().values().forEach(one -> keep(ids, one.user(), one.userId().value()));
    known.users().values().forEach(one -> keep(ids, one.name(), one.userId().value()));
    return ids;
  }

  private static void keep(Map<String, Long> ids, String name, long id) {
    if (name != null && (id != AccountingRecords.NOBODY || !ids.containsKey(name))) {
      ids.put(name, id);
    }
  }

  /** The id of a user; nobody's if he has none. */
  long of(String name) {
    if (name == null || name.isEmpty()) {
      return AccountingRecords.NOBODY;
    }
    Long id = found.get(name);
    return id != null ? id : users.uid(name).orElse(AccountingRecords.NOBODY);
  }
}
