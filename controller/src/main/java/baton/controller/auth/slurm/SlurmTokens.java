package baton.controller.auth.slurm;

import baton.controller.auth.SignedToken;
import baton.controller.clock.TimeSource;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.Caller;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTCreator;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Signs and verifies the tokens of auth/slurm. Thread-safe; never blocks. */
public final class SlurmTokens {
  private static final AuthRefusal MALFORMED =
      new AuthRefusal(Reason.INVALID, "the token is malformed");

  private final KeyRing ring;
  private final Issuer issuer;
  private final TimeSource time;

  /**
   * This process, as its tokens describe it.
   *
   * @param host its name without the domain
   * @param life how long its tokens are valid
   */
  public record Issuer(
      Uid user, Gid group, String host, String cluster, Release release, Duration life) {}

  public SlurmTokens(KeyRing ring, Issuer issuer, TimeSource time) {
    this.ring = ring;
    this.issuer = issuer;
    this.time = time;
  }

  public KeyRing ring() {
    return ring;
  }

  /** Claims about this process. */
  Claims own(TokenContext context, Uid reader) {
    return Claims.of(context, issuer.user(), issuer.group(), reader);
  }

  Uid user() {
    return issuer.user();
  }

  /** Valid from now on, even if the claims give an older {@code iat}. Empty without a key. */
  public Optional<String> sign(Claims claims) {
    long now = time.now().getEpochSecond();
    JWTCreator.Builder token =
        JWT.create()
            .withClaim("iat", now)
            .withClaim("exp", now + issuer.life().toSeconds())
            .withClaim("ver", issuer.release().protocolVersion())
            .withClaim("cluster", issuer.cluster())
            .withClaim("host", issuer.host())
            .withPayload(claims.values());
    return ring.keys()
        .map(SlurmKeys::signing)
        .map(key -> (key.id() == null ? token : token.withKeyId(key.id())).sign(key.algorithm()));
  }

  /** Whether this user may take the token for that of a message. */
  public boolean isValidFor(Uid reader, String token) {
    return open(token, SlurmScheme.CONTEXTS, reader, claims -> true, refusal -> false);
  }

  /**
   * Verifies a user's token that does not belong to an RPC.
   *
   * @param judge gets the user and the payload of a valid token
   */
  public VerifyOutcome verify(String token, BiFunction<Caller, Bytes, VerifyOutcome> judge) {
    return open(
        token,
        SlurmScheme.CONTEXTS,
        user(),
        claims ->
            judge.apply(
                Caller.onHost(claims.user(), claims.group(), claims.text("host")),
                claims.payload()),
        refusal -> refusal);
  }

  AuthRefusal noKey() {
    return new AuthRefusal(Reason.UNAVAILABLE, ring.problem().orElse("auth/slurm has no key"));
  }

  /**
   * Verifies a token.
   *
   * @param accepted gets the claims of a valid one; one that it finds malformed is refused
   */
  <T> T open(
      String token,
      Set<TokenContext> contexts,
      Uid reader,
      Function<Claims, T> accepted,
      Function<AuthRefusal, T> refused) {
    SignedToken signed = SignedToken.parse(token).orElse(null);
    if (signed == null) {
      return refused.apply(MALFORMED);
    }
    Optional<AuthRefusal> invalid = checkSignature(signed);
    if (invalid.isPresent()) {
      return refused.apply(invalid.get());
    }
    Claims claims = Claims.parsed(signed.claims());
    try {
      return checkClaims(claims, contexts, reader)
          .map(refused)
          .orElseGet(() -> accepted.apply(claims));
    } catch (IllegalArgumentException malformed) {
      return refused.apply(MALFORMED);
    }
  }

  private Optional<AuthRefusal> checkSignature(SignedToken token) {
    Optional<SlurmKeys> keys = ring.keys();
    if (keys.isEmpty()) {
      return Optional.of(noKey());
    }
    SlurmKeys.Key key = keys.get().named(token.keyId().orElse(null)).orElse(null);
    if (key == null || !token.isSignedBy(key.algorithm())) {
      return refusal(Reason.INVALID, "the token is not signed with a key of this host");
    }
    Instant now = time.now();
    if (key.isExpired(now)) {
      return refusal(Reason.EXPIRED, "key " + key.id() + " has expired");
    }
    return token.isExpired(now)
        ? refusal(Reason.EXPIRED, "the token has expired")
        : Optional.empty();
  }

  private static Optional<AuthRefusal> checkClaims(
      Claims claims, Set<TokenContext> contexts, Uid reader) {
    Uid only = Uid.of(claims.number("ruid"));
    if (!only.equals(Claims.ANYONE) && !only.equals(reader)) {
      return refusal(Reason.NOT_FOR_US, "the token is for uid " + only);
    }
    String context = claims.text("context");
    return contexts.stream().map(TokenContext::claim).anyMatch(context::equals)
        ? Optional.empty()
        : refusal(Reason.INVALID, "the token was made for another purpose");
  }

  private static Optional<AuthRefusal> refusal(Reason reason, String detail) {
    return Optional.of(new AuthRefusal(reason, detail));
  }
}
