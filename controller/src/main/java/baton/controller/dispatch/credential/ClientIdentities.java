package baton.controller.dispatch.credential;

import baton.controller.clock.TimeSource;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Users as the tokens of their latest requests describe them (use_client_ids). An entry only has to
 * last until a submission is in the log, where the job's record keeps it. Thread-safe.
 */
public final class ClientIdentities {
  private static final int MOST_USERS = 4096;
  private static final Duration KEPT_FOR = Duration.ofMinutes(1);

  private final TimeSource time;

  /** Oldest first. */
  private final Map<Uid, Told> users = new LinkedHashMap<>();

  private record Told(Identity identity, long nanos) {}

  ClientIdentities(TimeSource time) {
    this.time = time;
  }

  /** Takes the identity in a verified token. */
  public synchronized void tell(Identity identity) {
    users.remove(identity.userId());
    users.put(identity.userId(), new Told(identity, time.monotonicNanos()));
    if (users.size() > MOST_USERS) {
      users.remove(users.keySet().iterator().next());
    }
  }

  synchronized Optional<Identity> of(Uid user, Gid group) {
    return Optional.ofNullable(users.get(user))
        .filter(told -> time.monotonicNanos() - told.nanos() < KEPT_FOR.toNanos())
        .map(told -> told.identity().toBuilder().groupId(group).build());
  }
}
