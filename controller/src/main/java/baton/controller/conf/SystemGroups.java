package baton.controller.conf;

import baton.protocol.type.Gid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups as the system knows them: asks {@code getent}, as {@link SystemUsers} does. Members are
 * those whom a group names, and those whose own group it is.
 */
public final class SystemGroups implements ClusterConfigs.GroupLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ID = 2;
  private static final int USER_GROUP = 3;
  private static final int GROUP_MEMBERS = 3;

  @Override
  public List<Long> members(List<String> groups) {
    Set<String> names = new HashSet<>();
    Set<String> ids = new HashSet<>();
    for (String[] entry : entries(groups)) {
      ids.add(entry[ID]);
      names.addAll(Arrays.asList(entry[GROUP_MEMBERS].split(",", -1)));
    }
    Set<Long> members = new TreeSet<>();
    for (String[] entry : Getent.ask("passwd", List.of(), TIMEOUT)) {
      boolean in =
          entry.length > USER_GROUP && (names.remove(entry[0]) || ids.contains(entry[USER_GROUP]));
      if (in && entry[ID].matches("[0-9]{1,10}")) {
        members.add(Long.parseLong(entry[ID]));
      }
    }
    // a directory service need not list all of its users
    names.remove("");
    members.addAll(new SystemUsers().uids(names).values());
    return List.copyOf(members);
  }

  @Override
  public List<Long> ids(List<String> groups) {
    return entries(groups).stream()
        .map(entry -> entry[ID])
        .filter(id -> id.matches("[0-9]{1,10}"))
        .map(Long::valueOf)
        .sorted()
        .toList();
  }

  /** The names of these groups, as {@link SystemUsers#names(Collection, Duration)} of users. */
  public Map<Gid, String> names(Collection<Gid> groups, Duration timeout) {
    return Getent.names("group", groups, Gid::of, timeout);
  }

  private static List<String[]> entries(List<String> groups) {
    return groups.stream()
        .filter(Getent::isName)
        .flatMap(group -> Getent.ask("group", List.of(group), TIMEOUT).stream())
        .filter(entry -> entry.length > GROUP_MEMBERS)
        .toList();
  }

  /** When this host's own list of groups was last changed, in epoch milliseconds. */
  public static long changed() {
    return Path.of("/etc/group").toFile().lastModified();
  }
}
