package baton.controller.dispatch.credential;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.query.IdentityText;
import baton.protocol.auth.Caller;
import baton.protocol.auth.UserDatabase;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves users through the C library, including LDAP. Entries are cached, since bursts of starts
 * need the same few users, and do not expire while the name service is down. Blocks; thread-safe.
 */
public final class NameService implements IdentitySource {
  private static final Logger LOG = LoggerFactory.getLogger(NameService.class);
  private static final int MAX_KEPT = 4096;
  private static final Duration KEPT_FOR = Duration.ofMinutes(1);

  /** A name service that is down may say that there is no such user, and his launches fail. */
  private static final Duration UNKNOWN_FOR = Duration.ofSeconds(1);

  /** A question to the user database. */
  private interface Question<T> {
    T ask() throws IOException;
  }

  /** Who was looked up. */
  private record Key(Uid user, Gid group) {}

  /** What was found, and when. */
  private record Kept(Identity identity, long nanos) {
    boolean counts(long now) {
      return now - nanos < (isFound(identity) ? KEPT_FOR : UNKNOWN_FOR).toNanos();
    }
  }

  private final UserDatabase database = new UserDatabase();
  private final TimeSource time;
  private final BooleanSupplier namesGroups;
  private final ClientIdentities clients;
  private final Map<Key, Kept> kept =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Kept> eldest) {
          return size() > MAX_KEPT;
        }
      };

  /** One whose identities have no group names. */
  public NameService(TimeSource time) {
    this(time, () -> false);
  }

  /**
   * @param namesGroups whether identities need the names of their groups, at a look-up for each
   */
  public NameService(TimeSource time, BooleanSupplier namesGroups) {
    this.time = time;
    this.namesGroups = namesGroups;
    this.clients = new ClientIdentities(time);
  }

  /** What is told there goes before this host's own answers. */
  public ClientIdentities clients() {
    return clients;
  }

  @Override
  public Identity identity(Uid user, Gid group) {
    return clients.of(user, group).orElseGet(() -> local(user, group));
  }

  /** The name of one of a user's groups; empty if neither his token nor this host tells it. */
  public Optional<String> groupName(Identity user, Gid group) {
    return IdentityText.groupName(user, group).or(() -> groupName(group));
  }

  private Identity local(Uid user, Gid group) {
    Key key = new Key(user, group);
    long now = time.monotonicNanos();
    Kept known = known(key);
    if (known != null && known.counts(now)) {
      return known.identity();
    }
    Identity.Builder builder = Identity.builder().userId(user).groupId(group);
    Identity identity;
    try {
      // a name service that is down may say that there is no such user
      identity =
          lookUp(user, builder)
              .orElseGet(() -> known == null ? unknown(user, builder) : known.identity());
    } catch (NameServiceFailure silent) {
      if (known == null) {
        throw silent;
      }
      return known.identity();
    }
    synchronized (kept) {
      kept.put(key, new Kept(identity, now));
    }
    return identity;
  }

  @Override
  public void askAgain() {
    long old = time.monotonicNanos() - KEPT_FOR.toNanos();
    synchronized (kept) {
      kept.replaceAll((key, one) -> new Kept(one.identity(), old));
    }
  }

  /** False for what stands in for a user whom the name service does not know. */
  static boolean isFound(Identity identity) {
    return identity.userName() != null;
  }

  private Kept known(Key key) {
    synchronized (kept) {
      return kept.get(key);
    }
  }

  private static Identity unknown(Uid user, Identity.Builder builder) {
    LOG.warn(
        "user {} is not known on this host, so this user's jobs cannot start. The"
            + " controller host must resolve all cluster users (getent passwd USER)",
        user);
    return builder.build();
  }

  /** A user's own group; empty for a user that the name service does not know. */
  public Optional<Gid> groupOf(Uid user) {
    return answer(() -> database.user(user)).map(UserDatabase.User::loginGroup);
  }

  /** The user with this name, or else with this number, in the login group. Not cached. */
  public Optional<Caller> named(String name) {
    return answer(() -> database.userOrUid(name)).map(NameService::inLoginGroup);
  }

  /** The same by name alone: a student's number must not pass for somebody else's uid. */
  public Optional<Caller> withLogin(String name) {
    return answer(() -> database.user(name)).map(NameService::inLoginGroup);
  }

  private static Caller inLoginGroup(UserDatabase.User user) {
    return new Caller(user.uid(), user.loginGroup(), Optional.empty());
  }

  /** A group's name; empty for a group that the name service does not know. */
  public Optional<String> groupName(Gid group) {
    return answer(() -> database.groupName(group));
  }

  /** Nodes need as many names as ids, so a group without a name goes by its number. */
  private List<String> names(Longs groups) {
    return groups.stream().mapToObj(id -> groupName(Gid.of(id)).orElse(Long.toString(id))).toList();
  }

  private Optional<Identity> lookUp(Uid user, Identity.Builder builder) {
    return answer(() -> database.user(user)).map(found -> identityOf(found, builder));
  }

  private Identity identityOf(UserDatabase.User user, Identity.Builder builder) {
    // from the login group: after newgrp the job has another one, and the user keeps both
    Longs groups = database.groups(user);
    return builder
        .userName(user.name())
        .gecos(user.gecos())
        .homeDirectory(user.home())
        .shell(user.shell())
        .groupIds(groups)
        .groupNames(namesGroups.getAsBoolean() ? names(groups) : List.of())
        .build();
  }

  private static <T> T answer(Question<T> question) {
    try {
      return question.ask();
    } catch (IOException silent) {
      throw new NameServiceFailure(silent.getMessage(), silent);
    }
  }
}
