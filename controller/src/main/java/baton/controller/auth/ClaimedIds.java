package baton.controller.auth;

import baton.protocol.auth.Caller;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import com.auth0.jwt.interfaces.Claim;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/** A user whom a token describes completely, for {@code use_jwt_client_ids}. */
record ClaimedIds(String name, Caller caller) {
  /** The two values above it mean "not set" and "unlimited" on the wire. */
  private static final long MAX_ID = 0xfffffffdL;

  /** Empty unless the token has uid, gid and a full passwd entry in {@code id}. */
  static Optional<ClaimedIds> in(SignedToken token) {
    Optional<Long> uid = id(token.claim("uid"));
    Optional<Long> gid = id(token.claim("gid"));
    JsonNode entry = token.claim("id").as(JsonNode.class);
    if (uid.isEmpty() || gid.isEmpty() || entry == null || !isComplete(entry)) {
      return Optional.empty();
    }
    Caller caller = new Caller(Uid.of(uid.get()), Gid.of(gid.get()), Optional.empty());
    return Optional.of(new ClaimedIds(entry.get("name").asText(), caller));
  }

  private static boolean isComplete(JsonNode entry) {
    return !entry.path("name").asText("").isEmpty()
        && !entry.path("gecos").asText("").isEmpty()
        && entry.path("dir").asText("").startsWith("/")
        && entry.path("shell").asText("").startsWith("/");
  }

  private static Optional<Long> id(Claim claim) {
    return Optional.ofNullable(claim.as(JsonNode.class))
        .map(JsonNode::asText)
        .filter(text -> text.matches("[0-9]{1,10}"))
        .map(Long::parseLong)
        .filter(number -> number <= MAX_ID);
  }
}
