package baton.controller.auth.slurm;

import baton.protocol.message.Identity;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a token says. Values are those of JSON: strings, numbers, lists and maps. */
public final class Claims {
  /** The {@code ruid} of a token that any user may verify. */
  public static final Uid ANYONE = Uid.of(0xffffffffL);

  private final Map<String, Object> values = new LinkedHashMap<>();

  private Claims() {}

  /**
   * Claims about a user.
   *
   * @param reader the only user who may verify the token, or {@link #ANYONE}
   */
  public static Claims of(TokenContext context, Uid user, Gid group, Uid reader) {
    return new Claims()
        .with("context", context.claim())
        .with("uid", user.value())
        .with("gid", group.value())
        .with("ruid", reader.value());
  }

  static Claims parsed(Map<String, Object> values) {
    Claims claims = new Claims();
    claims.values.putAll(values);
    return claims;
  }

  Claims with(String name, Object value) {
    values.put(name, value);
    return this;
  }

  public Claims withPayload(Bytes payload) {
    return payload.isEmpty()
        ? this
        : with("payload", Base64.getEncoder().encodeToString(payload.toByteArray()));
  }

  /** A user without a name is left out, so that the reader looks him up. */
  public Claims withIdentity(Identity user) {
    if (user.userName() == null) {
      return this;
    }
    Map<String, Object> id = new LinkedHashMap<>();
    id.put("name", user.userName());
    id.put("gecos", user.gecos());
    id.put("dir", user.homeDirectory());
    id.put("shell", user.shell());
    Map<String, Object> named = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(user.groupNames().size(), user.groupIds().size()); i++) {
      named.put(user.groupNames().get(i), user.groupIds().get(i));
    }
    if (named.size() < user.groupIds().size()) {
      id.put("gids", user.groupIds().stream().boxed().toList());
    } else if (!named.isEmpty()) {
      id.put("groups", named);
    }
    return with("id", id);
  }

  Map<String, Object> values() {
    return values;
  }

  // What follows throws IllegalArgumentException for a claim that is missing or malformed.

  Uid user() {
    return Uid.of(number("uid"));
  }

  Gid group() {
    return Gid.of(number("gid"));
  }

  long number(String name) {
    return number(values.get(name), name);
  }

  String text(String name) {
    if (values.get(name) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("no text in " + name);
  }

  Bytes payload() {
    return values.containsKey("payload")
        ? Bytes.owning(Base64.getDecoder().decode(text("payload")))
        : Bytes.EMPTY;
  }

  Optional<Identity> identity() {
    if (!(values.get("id") instanceof Map<?, ?> id && id.get("name") instanceof String name)) {
      return Optional.empty();
    }
    List<String> names = new ArrayList<>();
    List<Long> ids = new ArrayList<>();
    if (id.get("groups") instanceof Map<?, ?> groups) {
      groups.forEach((group, gid) -> {
        names.add(group.toString());
        ids.add(Gid.of(number(gid, "groups")).value());
      });
    } else if (id.get("gids") instanceof List<?> gids) {
      gids.forEach(gid -> ids.add(Gid.of(number(gid, "gids")).value()));
    }
    return Optional.of(
        Identity.builder()
            .userId(user())
            .groupId(group())
            .userName(name)
            .gecos(id.get("gecos") instanceof String gecos ? gecos : "")
            .homeDirectory(id.get("dir") instanceof String home ? home : "")
            .shell(id.get("shell") instanceof String shell ? shell : "")
            .groupIds(Longs.copyOf(ids))
            .groupNames(names)
            .build());
  }

  private static long number(Object value, String name) {
    if (value instanceof Integer || value instanceof Long) {
      return ((Number) value).longValue();
    }
    throw new IllegalArgumentException("no number in " + name);
  }
}
