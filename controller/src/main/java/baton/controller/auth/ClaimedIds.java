package baton.controller.auth;

import baton.protocol.auth.Caller;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import com.auth0.jwt.interfaces.Claim;
import java.util.Map;
import java.util.Optional;

/** A user whom a token describes completely, for {@code use_jwt_client_ids}. */
record ClaimedIds(String name, Caller caller) {
  /** The two values above it mean "not set" and "unlimited" on the wire. */
  private static final long MAX_ID = 0xfffffffdL;

  /** Empty unless the token has uid, gid and a full passwd entry in {@code id}. */
  static Optional<ClaimedIds> in(SignedToken token) {
    Optional<Long> uid = id(token.claim("uid"));
    Optional<Long> gid = id(token.claim("gid"));
    if (uid.isEmpty()
        || gid.isEmpty()
        || !(token.claim("id").as(Object.class) instanceof Map<?, ?> entry)
        || !isComplete(entry)) {
      return Optional.empty();
    }
    Caller caller = new Caller(Uid.of(uid.get()), Gid.of(gid.get()), Optional.empty());
    return Optional.of(new ClaimedIds(text(entry.get("name")), caller));
  }

  private static boolean isComplete(Map<?, ?> entry) {
    return !text(entry.get("name")).isEmpty()
        && !text(entry.get("gecos")).isEmpty()
        && text(entry.get("dir")).startsWith("/")
        && text(entry.get("shell")).startsWith("/");
  }

  private static Optional<Long> id(Claim claim) {
    return Optional.of(text(claim.as(Object.class)))
        .filter(text -> text.matches("[0-9]{1,10}"))
        .map(Long::parseLong)
        .filter(number -> number <= MAX_ID);
  }

  /** Empty for null, a list and an object. */
  private static String text(Object value) {
    boolean isPlain =
        value instanceof String || value instanceof Number || value instanceof Boolean;
    return isPlain ? value.toString() : "";
  }
}
