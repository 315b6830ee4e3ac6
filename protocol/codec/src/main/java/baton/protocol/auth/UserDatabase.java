package baton.protocol.auth;

import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.PointerByReference;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Users and groups as the C library knows them, including LDAP. The JDK has no call that gives
 * their numbers. An IOException means that the name service gave no answer. Blocks; thread-safe.
 */
public final class UserDatabase {
  // struct passwd of Linux: two strings, two numbers, three strings. struct group is smaller.
  private static final int NAME_OFFSET = 0;
  private static final int USER_OFFSET = 2 * Native.POINTER_SIZE;
  private static final int GROUP_OFFSET = USER_OFFSET + Integer.BYTES;
  private static final int GECOS_OFFSET = GROUP_OFFSET + Integer.BYTES;
  private static final int HOME_OFFSET = GECOS_OFFSET + Native.POINTER_SIZE;
  private static final int SHELL_OFFSET = HOME_OFFSET + Native.POINTER_SIZE;
  private static final int STRUCT_BYTES = SHELL_OFFSET + Native.POINTER_SIZE;

  private static final int TEXT_BYTES = 64 << 10;
  private static final int MAX_GROUP_BYTES = 64 << 20;
  private static final int ERANGE = 34;
  private static final int MAX_GROUPS = 65536;

  /** What the C library may return for an entry that is not there: EPERM, ENOENT, ESRCH, EBADF. */
  private static final Set<Integer> NOT_THERE = Set.of(1, 2, 3, 9);

  /** A line of passwd. */
  public record User(
      String name, Uid uid, Gid loginGroup, String gecos, String home, String shell) {}

  /** The functions of the C library; their names and parameters are POSIX's and glibc's. */
  private interface LibC extends Library {
    int getpwuid_r(
        int uid, Pointer entry, Pointer text, NativeLong bytes, PointerByReference found);

    int getpwnam_r(
        String name, Pointer entry, Pointer text, NativeLong bytes, PointerByReference found);

    int getgrgid_r(
        int gid, Pointer entry, Pointer text, NativeLong bytes, PointerByReference found);

    int getgrouplist(String user, int group, int[] groups, IntByReference count);
  }

  /** Fills a struct passwd, and returns an errno. */
  private interface Query {
    int run(Pointer entry, Pointer text, NativeLong bytes, PointerByReference found);
  }

  private final LibC library = Native.load("c", LibC.class);

  /** As in Slurm, a number that is nobody's name is a uid. */
  public Optional<Uid> uidOf(String nameOrNumber) throws IOException {
    Optional<Uid> named = user(nameOrNumber).map(User::uid);
    return named.isEmpty() && isUid(nameOrNumber)
        ? Optional.of(Uid.of(Long.parseLong(nameOrNumber)))
        : named;
  }

  /** The user with this name, or else with this number. */
  public Optional<User> userOrUid(String text) throws IOException {
    Optional<User> named = user(text);
    return named.isEmpty() && isUid(text) ? user(Uid.of(Long.parseLong(text))) : named;
  }

  private static boolean isUid(String text) {
    return text.matches("[0-9]{1,10}") && Long.parseLong(text) <= Integer.MAX_VALUE;
  }

  public Optional<User> user(Uid uid) throws IOException {
    return find(
        "user " + uid,
        (entry, text, bytes, found) ->
            library.getpwuid_r((int) uid.value(), entry, text, bytes, found));
  }

  public Optional<User> user(String name) throws IOException {
    if (name.indexOf(0) >= 0) {
      return Optional.empty(); // C would read only the part before it
    }
    return find(
        "a user by name",
        (entry, text, bytes, found) -> library.getpwnam_r(name, entry, text, bytes, found));
  }

  private static Optional<User> find(String who, Query query) throws IOException {
    try (Memory entry = new Memory(STRUCT_BYTES);
        Memory text = new Memory(TEXT_BYTES)) {
      PointerByReference found = new PointerByReference();
      int error = query.run(entry, text, new NativeLong(TEXT_BYTES), found);
      if (!isThere(error, found.getValue() != null, who)) {
        return Optional.empty();
      }
      return Optional.of(
          new User(
              string(entry, NAME_OFFSET),
              Uid.of(Integer.toUnsignedLong(entry.getInt(USER_OFFSET))),
              Gid.of(Integer.toUnsignedLong(entry.getInt(GROUP_OFFSET))),
              string(entry, GECOS_OFFSET),
              string(entry, HOME_OFFSET),
              string(entry, SHELL_OFFSET)));
    }
  }

  private static String string(Memory entry, int offset) {
    Pointer text = entry.getPointer(offset);
    return text == null ? "" : text.getString(0);
  }

  public Optional<String> groupName(Gid group) throws IOException {
    // the entry lists all members, who may be a whole university
    for (int bytes = TEXT_BYTES; ; bytes *= 4) {
      try (Memory entry = new Memory(STRUCT_BYTES);
          Memory text = new Memory(bytes)) {
        PointerByReference found = new PointerByReference();
        int error =
            library.getgrgid_r((int) group.value(), entry, text, new NativeLong(bytes), found);
        if (error != ERANGE || bytes >= MAX_GROUP_BYTES) {
          return isThere(error, found.getValue() != null, "group " + group)
              ? Optional.of(string(entry, NAME_OFFSET))
              : Optional.empty();
        }
      }
    }
  }

  /** The login group and all supplementary groups. */
  public Longs groups(User user) {
    int login = (int) user.loginGroup().value();
    IntByReference count = new IntByReference(64);
    int[] groups = new int[count.getValue()];
    if (library.getgrouplist(user.name(), login, groups, count) < 0) {
      // the count now says how many there are
      groups = new int[Math.min(MAX_GROUPS, Math.max(1, count.getValue()))];
      count.setValue(groups.length);
      library.getgrouplist(user.name(), login, groups, count);
    }
    int found = Math.min(groups.length, Math.max(0, count.getValue()));
    long[] ids = new long[found];
    for (int i = 0; i < found; i++) {
      ids[i] = Integer.toUnsignedLong(groups[i]);
    }
    return Longs.owning(ids);
  }

  /** A name service that does not answer must not pass for one that does not know somebody. */
  static boolean isThere(int error, boolean found, String who) throws IOException {
    if (error != 0 && !NOT_THERE.contains(error)) {
      throw new IOException(
          "the name service cannot look up " + who + ": C library error " + error);
    }
    return error == 0 && found;
  }
}
