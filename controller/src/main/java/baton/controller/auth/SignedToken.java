package baton.controller.auth;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import com.auth0.jwt.interfaces.Claim;
import com.auth0.jwt.interfaces.DecodedJWT;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A JSON web token as it arrived. Its claims mean nothing until {@link #isSignedBy} holds. */
public final class SignedToken {
  private final DecodedJWT decoded;

  private SignedToken(DecodedJWT decoded) {
    this.decoded = decoded;
  }

  /** Empty for text that is no token. */
  public static Optional<SignedToken> parse(String text) {
    try {
      DecodedJWT decoded = JWT.decode(text);
      boolean complete = decoded.getAlgorithm() != null && decoded.getClaims() != null;
      return complete ? Optional.of(new SignedToken(decoded)) : Optional.empty();
    } catch (RuntimeException malformed) {
      // The library throws more than its own exceptions, and their messages quote the token.
      return Optional.empty();
    }
  }

  /** The header's {@code kid}. */
  public Optional<String> keyId() {
    return Optional.ofNullable(decoded.getKeyId());
  }

  /** The key decides the algorithm: a token that names another, or none, is not signed by it. */
  public boolean isSignedBy(Algorithm key) {
    if (!key.getName().equals(decoded.getAlgorithm())) {
      return false;
    }
    try {
      key.verify(decoded);
      return true;
    } catch (SignatureVerificationException forged) {
      return false;
    }
  }

  /** A token holds through the second of its {@code exp}. Without one it never holds. */
  public boolean isExpired(Instant now) {
    Instant end = decoded.getExpiresAtAsInstant();
    return end == null || end.getEpochSecond() < now.getEpochSecond();
  }

  /** The token's {@code exp}. */
  public Optional<Instant> end() {
    return Optional.ofNullable(decoded.getExpiresAtAsInstant());
  }

  /** Empty for a claim that is missing or no string. */
  Optional<String> text(String name) {
    return Optional.ofNullable(claim(name).asString());
  }

  /** All claims as strings, numbers, lists and maps. */
  public Map<String, Object> claims() {
    Map<String, Object> values = new HashMap<>();
    decoded.getClaims().forEach((name, claim) -> values.put(name, claim.as(Object.class)));
    return values;
  }

  Claim claim(String name) {
    return decoded.getClaim(name);
  }
}
