package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.conf.UserLookup;
import baton.controller.rules.accounting.AccountingRecords;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds users whose stored uid is wrong: the login is new, its uid changed, or its uid went to
 * another user, who would inherit the accounts and rights. A missing login alone proves nothing: a
 * name service outage looks the same.
 *
 * <p>Thousands of users take long, so it looks on another thread: at all of them each hour and when
 * asked; at those without an id after a minute, two, four, and so on. For the agent's thread, but
 * for {@link #request}.
 */
final class LoginAudit {
  private static final Logger LOG = LoggerFactory.getLogger(LoginAudit.class);
  private static final long SOONEST_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long INTERVAL_NANOS = Duration.ofHours(1).toNanos();

  private final UserLookup users;
  private final Executor background;
  private final TimeSource time;
  private volatile boolean requested = true;
  private long allNanos;
  private long missingNanos;
  private long againNanos = SOONEST_NANOS;
  private CompletableFuture<Map<String, Long>> running;

  LoginAudit(UserLookup users, Executor background, TimeSource time) {
    this.users = users;
    this.background = background;
    this.time = time;
  }

  /** All are to be looked at soon. */
  void request() {
    requested = true;
  }

  /** Somebody was not found. Many of those must not put the next look off. */
  void missed() {
    if (againNanos > SOONEST_NANOS) {
      againNanos = SOONEST_NANOS;
      missingNanos = time.monotonicNanos();
    }
  }

  /** Those without an id are looked at now: an administrator has just named one of them. */
  void requestMissing() {
    againNanos = SOONEST_NANOS;
    missingNanos = time.monotonicNanos() - againNanos;
  }

  boolean isRunning() {
    return running != null;
  }

  /**
   * Begins an audit if one is due. Never waits.
   *
   * @param known the ids of the state by name; nobody's for those who have none
   * @return the right ids of those whom an audit has found wrong since the last call
   */
  Map<String, Long> poll(Supplier<Map<String, Long>> known) {
    long now = time.monotonicNanos();
    boolean all = requested || now - allNanos >= INTERVAL_NANOS;
    if (running == null && (all || now - missingNanos >= againNanos)) {
      againNanos = requested ? SOONEST_NANOS : Math.min(2 * againNanos, INTERVAL_NANOS);
      missingNanos = now;
      Map<String, Long> ids = known.get();
      if (all) {
        requested = false;
        allNanos = now;
      } else {
        ids.values().removeIf(id -> id != AccountingRecords.NOBODY);
      }
      running = ids.isEmpty() ? null : CompletableFuture.supplyAsync(() -> right(ids), background);
    }
    if (running == null || !running.isDone()) {
      return Map.of();
    }
    CompletableFuture<Map<String, Long>> ended = running;
    running = null;
    return ended.join();
  }

  private Map<String, Long> right(Map<String, Long> known) {
    Map<String, Long> right = new HashMap<>();
    try {
      right.putAll(users.uids(known.keySet()));
      List<String> gone =
          known.keySet().stream()
              .filter(name -> !right.containsKey(name))
              .filter(name -> known.get(name) != AccountingRecords.NOBODY)
              .toList();
      Map<Uid, String> holders =
          users.names(gone.stream().map(name -> Uid.of(known.get(name))).toList());
      for (String name : gone) {
        String holder = holders.getOrDefault(Uid.of(known.get(name)), name);
        if (!holder.equalsIgnoreCase(name)) {
          LOG.warn(
              "slurmdbd user {} no longer has a login; its uid now belongs to {}", name, holder);
          right.put(name, AccountingRecords.NOBODY);
        }
      }
    } catch (RuntimeException failure) {
      LOG.warn("Cannot look up slurmdbd's users at the moment: {}", failure.getMessage());
    }
    right.entrySet().removeAll(known.entrySet());
    return right;
  }
}
