package baton.controller.query;

import baton.controller.model.JobRequest;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A user as a job's record keeps him, from where he was accepted: {@code
 * name|home|shell|gecos|gid,gid,…}. A group whose name his token told is {@code gid=name}. A bar in
 * his own words becomes a blank.
 */
public final class IdentityText {
  private static final int PARTS = 5;
  private static final Pattern GID = Pattern.compile("[0-9]{1,10}");

  private IdentityText() {}

  public static String of(Identity identity) {
    StringBuilder groups = new StringBuilder();
    for (int i = 0; i < identity.groupIds().size(); i++) {
      groups.append(i == 0 ? "" : ",").append(identity.groupIds().get(i));
      if (i < identity.groupNames().size()) {
        groups.append('=').append(word(identity.groupNames().get(i)).replace(',', ' '));
      }
    }
    return String.join(
        "|",
        word(identity.userName()),
        word(identity.homeDirectory()),
        word(identity.shell()),
        word(identity.gecos()),
        groups);
  }

  /**
   * The owner of a job as he was when it was accepted; empty for most jobs that were taken over.
   */
  public static Optional<Identity> recorded(JobRequest request) {
    String text = request.identity();
    String[] parts = text == null ? new String[0] : text.split("\\|", -1);
    if (parts.length != PARTS || parts[0].isEmpty()) {
      return Optional.empty();
    }
    List<Long> groups = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (String entry : parts[4].split(",", -1)) {
      int equals = entry.indexOf('=');
      String number = equals < 0 ? entry : entry.substring(0, equals);
      if (!GID.matcher(number).matches()) {
        return Optional.empty();
      }
      groups.add(Long.parseLong(number));
      if (equals >= 0) {
        names.add(entry.substring(equals + 1));
      }
    }
    return Optional.of(
        numbers(request).toBuilder()
            .userName(parts[0])
            .homeDirectory(parts[1])
            .shell(parts[2])
            .gecos(parts[3])
            .groupIds(Longs.copyOf(groups))
            .groupNames(names.size() == groups.size() ? names : List.of())
            .build());
  }

  /** The owner's user id and group id, and nothing else. */
  public static Identity numbers(JobRequest request) {
    return Identity.builder().userId(request.userId()).groupId(request.groupId()).build();
  }

  /** The name of one of a user's groups, if his identity has names. */
  public static Optional<String> groupName(Identity user, Gid group) {
    for (int i = 0; i < user.groupNames().size(); i++) {
      if (user.groupIds().get(i) == group.value()) {
        return Optional.of(user.groupNames().get(i));
      }
    }
    return Optional.empty();
  }

  private static String word(String text) {
    return text == null ? "" : text.replace('|', ' ');
  }
}
