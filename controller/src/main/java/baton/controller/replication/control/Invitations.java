package baton.controller.replication.control;

import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whom a leader expects: those who were named to it, those who come with a token, and those whose
 * place in the list was there from the beginning. Another leader does not know who was named.
 * Thread-safe.
 */
public final class Invitations {
  private static final Duration GOOD_FOR = Duration.ofHours(1);

  private final Map<String, Invitation> invited = new ConcurrentHashMap<>();

  /** Who came with a token, by its secret. */
  private final Map<String, Use> used = new ConcurrentHashMap<>();

  private record Invitation(String address, Instant until) {}

  /** The newcomer's key, and until when the token would be good. */
  private record Use(String key, Instant until) {}

  public void add(String id, String address, Instant now) {
    invited.put(id, new Invitation(address, now.plus(GOOD_FOR)));
  }

  public void remove(String id) {
    invited.remove(id);
  }

  public boolean isExpected(
      MemberIdentity own, String id, String address, Optional<JoinToken> token) {
    Instant now = Instant.now();
    if (token.isPresent()) {
      JoinToken shown = token.get();
      return shown.isGenuine(own, now) && shown.id().equals(id) && shown.address().equals(address);
    }
    Invitation invitation = invited.get(id);
    boolean isInvited =
        invitation != null
            && invitation.until().isAfter(now)
            && invitation.address().equals(address);
    return isInvited || address.equals(own.peers().get(id));
  }

  /**
   * Tells whether nobody else has come with a token. The same newcomer may ask again, as answers
   * get lost.
   *
   * @param key the newcomer's
   */
  public boolean isFirst(JoinToken token, String key) {
    Instant now = Instant.now();
    used.values().removeIf(use -> use.until().isBefore(now));
    Use use = new Use(key, Instant.ofEpochSecond(token.expiresSeconds()));
    Use before = used.putIfAbsent(token.secret(), use);
    return before == null || before.key().equals(key);
  }
}
