package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.conf.UserLookup;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds users whose id in the state is wrong: their login has another now, or is gone and somebody
 * else has the id, who would get their accounts and rights. A login that is merely not found proves
 * nothing, since a name service that is down says the same. Thousands of users take long, so it
 * looks on another thread: at first, each hour, and when asked. For the agent's thread, but for
 * {@link #request}.
 */
final class LoginAudit {
  private static final Logger LOG = LoggerFactory.getLogger(LoginAudit.class);
  private static final long INTERVAL_NANOS = Duration.ofHours(1).toNanos();

  private final UserLookup users;
  private final Executor background;
  private final TimeSource time;
  private volatile boolean requested = true;
  private long begunNanos;
  private CompletableFuture<Set<String>> running;

  LoginAudit(UserLookup users, Executor background, TimeSource time) {
    this.users = users;
    this.background = background;
    this.time = time;
  }

  void request() {
    requested = true;
  }

  /**
   * Begins an audit if one is due. Never waits.
   *
   * @param known the ids of the state, by name
   * @return the names that an audit has found since the last call
   */
  Set<String> poll(Supplier<Map<String, Long>> known) {
    if (running == null && (requested || time.monotonicNanos() - begunNanos >= INTERVAL_NANOS)) {
      requested = false;
      begunNanos = time.monotonicNanos();
      Map<String, Long> ids = known.get();
      running = ids.isEmpty() ? null : CompletableFuture.supplyAsync(() -> wrong(ids), background);
    }
    if (running == null || !running.isDone()) {
      return Set.of();
    }
    CompletableFuture<Set<String>> ended = running;
    running = null;
    return ended.join();
  }

  private Set<String> wrong(Map<String, Long> known) {
    Set<String> wrong = new HashSet<>();
    try {
      Map<String, Long> found = users.uids(known.keySet());
      found.forEach(
          (name, id) -> {
            if (!id.equals(known.get(name))) {
              wrong.add(name);
            }
          });
      List<String> gone = known.keySet().stream().filter(name -> !found.containsKey(name)).toList();
      Map<Uid, String> holders =
          users.names(gone.stream().map(name -> Uid.of(known.get(name))).toList());
      for (String name : gone) {
        String holder = holders.getOrDefault(Uid.of(known.get(name)), name);
        if (!holder.equalsIgnoreCase(name)) {
          LOG.warn("User {} of slurmdbd has no login any more; {} has that id", name, holder);
          wrong.add(name);
        }
      }
    } catch (RuntimeException failure) {
      LOG.debug("ids of users are checked again in an hour", failure);
    }
    return wrong;
  }
}
