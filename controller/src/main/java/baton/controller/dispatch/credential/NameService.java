package baton.controller.dispatch.credential;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.protocol.auth.Caller;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.PointerByReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves users through the C library, including LDAP. Entries are cached, since bursts of starts
 * need the same few users, and do not expire while the name service is down. Blocks; thread-safe.
 *
 * <p>The layout of {@code struct passwd} is that of Linux on 64 bits (glibc, musl).
 */
public final class NameService implements IdentitySource {
  private static final Logger LOG = LoggerFactory.getLogger(NameService.class);
  private static final int STRUCT_BYTES = 48;
  private static final int NAME_OFFSET = 0;
  private static final int USER_OFFSET = 16;
  private static final int GROUP_OFFSET = 20;
  private static final int GECOS_OFFSET = 24;
  private static final int HOME_OFFSET = 32;
  private static final int SHELL_OFFSET = 40;
  private static final int TEXT_BYTES = 64 << 10;
  private static final int MAX_GROUP_BYTES = 64 << 20;
  private static final int ERANGE = 34;
  private static final int MAX_GROUPS = 65536;
  private static final int MAX_KEPT = 4096;
  private static final Duration KEPT_FOR = Duration.ofMinutes(1);

  /** A name service that is down may say that there is no such user, and his launches fail. */
  private static final Duration UNKNOWN_FOR = Duration.ofSeconds(1);

  /** What the C library may return for an entry that is not there: EPERM, ENOENT, ESRCH, EBADF. */
  private static final Set<Integer> NOT_THERE = Set.of(1, 2, 3, 9);

  /** The functions of the C library; their names and parameters are POSIX's and glibc's. */
  private interface LibC extends Library {
    int getpwuid_r(int uid, Pointer entry, Pointer text, long textBytes, PointerByReference found);

    int getpwnam_r(
        String name, Pointer entry, Pointer text, long textBytes, PointerByReference found);

    int getgrgid_r(int gid, Pointer entry, Pointer text, long textBytes, PointerByReference found);

    int getgrouplist(String user, int group, int[] groups, IntByReference count);
  }

  /** Who was looked up. */
  private record Key(Uid user, Gid group) {}

  /** What was found, and when. */
  private record Kept(Identity identity, long nanos) {
    boolean counts(long now) {
      return now - nanos < (isFound(identity) ? KEPT_FOR : UNKNOWN_FOR).toNanos();
    }
  }

  private final LibC library = Native.load("c", LibC.class);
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
    for (int i = 0; i < user.groupNames().size(); i++) {
      if (user.groupIds().get(i) == group.value()) {
        return Optional.of(user.groupNames().get(i));
      }
    }
    return groupName(group);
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
    try (Memory entry = new Memory(STRUCT_BYTES);
        Memory text = new Memory(TEXT_BYTES)) {
      return find(user, entry, text) ? Optional.of(loginGroup(entry)) : Optional.empty();
    }
  }

  /** The user with this name, or else with this number, in the login group. Not cached. */
  public Optional<Caller> named(String name) {
    if (name.indexOf(0) >= 0) {
      return Optional.empty(); // C would read only the part before it
    }
    try (Memory entry = new Memory(STRUCT_BYTES);
        Memory text = new Memory(TEXT_BYTES)) {
      PointerByReference found = new PointerByReference();
      int error = library.getpwnam_r(name, entry, text, TEXT_BYTES, found);
      if (!isThere(error, found.getValue() != null, "a user by name")
          && !(isUid(name) && find(Uid.of(Long.parseLong(name)), entry, text))) {
        return Optional.empty();
      }
      Uid user = Uid.of(Integer.toUnsignedLong(entry.getInt(USER_OFFSET)));
      return Optional.of(new Caller(user, loginGroup(entry), Optional.empty()));
    }
  }

  private static boolean isUid(String text) {
    return text.matches("[0-9]{1,10}") && Long.parseLong(text) <= Integer.MAX_VALUE;
  }

  private static Gid loginGroup(Memory entry) {
    return Gid.of(Integer.toUnsignedLong(entry.getInt(GROUP_OFFSET)));
  }

  /** A group's name; empty for a group that the name service does not know. */
  public Optional<String> groupName(Gid group) {
    // the entry lists all members, who may be a whole university
    for (int bytes = TEXT_BYTES; ; bytes *= 4) {
      try (Memory entry = new Memory(STRUCT_BYTES);
          Memory text = new Memory(bytes)) {
        PointerByReference found = new PointerByReference();
        int error = library.getgrgid_r((int) group.value(), entry, text, bytes, found);
        if (error != ERANGE || bytes >= MAX_GROUP_BYTES) {
          return isThere(error, found.getValue() != null, "group " + group)
              ? Optional.of(entry.getPointer(NAME_OFFSET).getString(0))
              : Optional.empty();
        }
      }
    }
  }

  /** Nodes need as many names as ids, so a group without a name goes by its number. */
  private List<String> names(Longs groups) {
    return groups.stream().mapToObj(id -> groupName(Gid.of(id)).orElse(Long.toString(id))).toList();
  }

  private boolean find(Uid user, Memory entry, Memory text) {
    PointerByReference found = new PointerByReference();
    int error = library.getpwuid_r((int) user.value(), entry, text, TEXT_BYTES, found);
    return isThere(error, found.getValue() != null, "user " + user);
  }

  /** A name service that does not answer must not pass for one that does not know somebody. */
  static boolean isThere(int error, boolean found, String who) {
    if (error != 0 && !NOT_THERE.contains(error)) {
      throw new NameServiceFailure(
          "the name service cannot look up " + who + ": C library error " + error);
    }
    return error == 0 && found;
  }

  private Optional<Identity> lookUp(Uid user, Identity.Builder builder) {
    try (Memory entry = new Memory(STRUCT_BYTES);
        Memory text = new Memory(TEXT_BYTES)) {
      if (!find(user, entry, text)) {
        return Optional.empty();
      }
      String name = entry.getPointer(NAME_OFFSET).getString(0);
      // from his login group: after newgrp the job has another one, and he keeps both
      Longs groups = groups(name, loginGroup(entry));
      return Optional.of(
          builder
              .userName(name)
              .gecos(entry.getPointer(GECOS_OFFSET).getString(0))
              .homeDirectory(entry.getPointer(HOME_OFFSET).getString(0))
              .shell(entry.getPointer(SHELL_OFFSET).getString(0))
              .groupIds(groups)
              .groupNames(namesGroups.getAsBoolean() ? names(groups) : List.of())
              .build());
    }
  }

  private Longs groups(String name, Gid group) {
    IntByReference count = new IntByReference(64);
    int[] groups = new int[count.getValue()];
    if (library.getgrouplist(name, (int) group.value(), groups, count) < 0) {
      // the count now says how many there are
      groups = new int[Math.min(MAX_GROUPS, Math.max(1, count.getValue()))];
      count.setValue(groups.length);
      library.getgrouplist(name, (int) group.value(), groups, count);
    }
    int found = Math.min(groups.length, Math.max(0, count.getValue()));
    long[] ids = new long[found];
    for (int i = 0; i < found; i++) {
      ids[i] = Integer.toUnsignedLong(groups[i]);
    }
    return Longs.owning(ids);
  }
}
