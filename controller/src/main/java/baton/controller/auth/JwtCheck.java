package baton.controller.auth;

import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Caller;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides who sent a request with a token. No name is looked up before the signature holds.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/auth/jwt/auth_jwt.c.
 *
 * @param users finds a user by name without blocking
 */
record JwtCheck(
    JwtSettings settings,
    JwtKeys keys,
    Function<String, CompletableFuture<Optional<Caller>>> users) {
  /** Slurm's "nobody". Monitoring tools read the queue with tokens for names that no user has. */
  private static final Caller NOBODY = new Caller(Uid.of(99), Gid.of(99), Optional.empty());

  CompletableFuture<VerifyOutcome> of(AuthSection section, Instant now) {
    Optional<SignedToken> token = SignedToken.parse(section.token());
    if (token.isEmpty()) {
      return refused(Reason.INVALID, "the token is malformed");
    }
    if (!keys.haveSigned(token.get())) {
      String problems = keys.problems().isEmpty() ? "" : ": " + String.join("; ", keys.problems());
      return refused(Reason.INVALID, "no key of this controller signed the token" + problems);
    }
    if (token.get().isExpired(now)) {
      return refused(Reason.EXPIRED, "the token has expired");
    }
    Optional<String> wanted = section.user();
    if (settings.usesClientIds()) {
      Optional<ClaimedIds> claimed =
          ClaimedIds.in(token.get()).filter(ids -> wanted.map(ids.name()::equals).orElse(true));
      if (claimed.isPresent()) {
        return CompletableFuture.completedFuture(verified(claimed.get().caller()));
      }
      if (settings.requiresClientIds()) {
        return refused(Reason.INVALID, "the token does not carry the user's identity");
      }
    }
    return byName(token.get(), wanted);
  }

  private CompletableFuture<VerifyOutcome> byName(SignedToken token, Optional<String> wanted) {
    Optional<String> owner =
        settings.userClaims().stream().flatMap(claim -> token.text(claim).stream()).findFirst();
    if (owner.isEmpty()) {
      return refused(Reason.INVALID, "the token names no user");
    }
    if (wanted.isEmpty() || wanted.equals(owner)) {
      return as(owner.get());
    }
    return users
        .apply(owner.get())
        .thenCompose(found ->
            found.map(Caller::uid).filter(settings::mayActForOthers).isPresent()
                ? as(wanted.get())
                : refused(Reason.INVALID, "only root and SlurmUser may act for another user"));
  }

  private CompletableFuture<VerifyOutcome> as(String name) {
    return users.apply(name).thenApply(found -> verified(found.orElse(NOBODY)));
  }

  /** A token is not bound to a message, so the digest is never used. */
  private static VerifyOutcome verified(Caller caller) {
    return new Verified(caller, DigestType.K12, AuthPlugin.JWT);
  }

  private static CompletableFuture<VerifyOutcome> refused(Reason reason, String detail) {
    return CompletableFuture.completedFuture(new AuthRefusal(reason, detail));
  }
}
