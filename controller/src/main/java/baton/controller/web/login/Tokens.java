package baton.controller.web.login;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.SignedToken;
import baton.controller.http.HttpAnswer;
import baton.controller.web.ApiError;
import baton.controller.web.Viewer;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The two kinds of token that the API accepts: Baton's own, and Slurm's JWT. */
public record Tokens(OwnTokens own, JwtAuthenticator jwt) {
  /**
   * The stage fails with an {@link ApiError} unless the token is valid.
   *
   * @param actsFor the user whom root's or SlurmUser's JWT is to act for
   */
  CompletionStage<Viewer> verify(String token, Optional<String> actsFor) {
    if (OwnTokens.isOne(token)) {
      // Ignoring the name would act with more rights than the client meant to use.
      return actsFor.isPresent()
          ? refused("Only a JWT can act for another user.")
          : CompletableFuture.completedStage(token).thenApply(own::verify);
    }
    if (!jwt.settings().isEnabled()) {
      return refused("This is not a token of Baton's, and auth/jwt is off. Run: baton token");
    }
    return jwt.verify(new AuthSection(AuthPlugin.JWT, token, actsFor), 0, List.of())
        .thenApply(outcome -> viewer(token, outcome));
  }

  private static Viewer viewer(String token, VerifyOutcome outcome) {
    if (outcome instanceof Verified verified) {
      return new Viewer(
          verified.caller().uid(),
          verified.caller().gid(),
          true,
          SignedToken.parse(token).flatMap(SignedToken::end));
    }
    // The details may name key files, which a stranger need not know.
    throw switch (((AuthRefusal) outcome).reason()) {
      case BUSY, UNAVAILABLE ->
          new ApiError(HttpAnswer.UNAVAILABLE, "The token cannot be checked now. Try again.");
      case EXPIRED -> new ApiError(HttpAnswer.UNAUTHORIZED, "The token has expired.");
      default -> new ApiError(HttpAnswer.UNAUTHORIZED, "The token is not valid for this cluster.");
    };
  }

  private static CompletionStage<Viewer> refused(String why) {
    return CompletableFuture.failedStage(new ApiError(HttpAnswer.UNAUTHORIZED, why));
  }
}
