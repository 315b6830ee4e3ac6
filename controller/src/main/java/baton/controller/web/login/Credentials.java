package baton.controller.web.login;

import baton.controller.auth.request.RequestBinding;
import baton.controller.auth.request.RequestCredentials;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.web.ApiError;
import baton.controller.web.Login;
import baton.controller.web.Viewer;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Identifies a viewer by the first credential that the request has, if its entrance takes it. */
public final class Credentials implements Login {
  static final String LOG_IN = "Log in first. On a login node, baton token prints a token.";

  private static final String BEARER = "Bearer ";

  private final Entrances entrances;
  private final RequestCredentials authType;
  private final Tokens tokens;

  public Credentials(Entrances entrances, RequestCredentials authType, Tokens tokens) {
    this.entrances = entrances;
    this.authType = authType;
    this.tokens = tokens;
  }

  @Override
  public CompletionStage<Viewer> identify(HttpRequest request) {
    return CompletableFuture.completedStage(entrances.of(request))
        .thenCompose(entrance -> identify(request, entrance));
  }

  private CompletionStage<Viewer> identify(HttpRequest request, Entrance entrance) {
    refuseExposed(entrance);
    String authorization = request.header("Authorization").orElse("");
    if (RequestCredentials.recognizes(authorization)) {
      return authType
          .verify(
              authorization, new RequestBinding(request.method(), request.target(), request.body()))
          .thenApply(Credentials::viewer);
    }
    Optional<String> token = request.header("X-SLURM-USER-TOKEN").or(() -> bearer(authorization));
    if (token.isPresent()) {
      return tokens.verify(token.get(), request.header("X-SLURM-USER-NAME"));
    }
    return browser(request, entrance);
  }

  private static Optional<String> bearer(String authorization) {
    return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? Optional.of(authorization.substring(BEARER.length()).strip())
        : Optional.empty();
  }

  private CompletionStage<Viewer> browser(HttpRequest request, Entrance entrance) {
    boolean reads = request.method().equals("GET");
    boolean needsNoLogin = reads && entrance == Entrance.LOCAL;
    Optional<String> cookie =
        entrance.takesCookies() ? Cookie.session(entrance).in(request) : Optional.empty();
    if (cookie.isEmpty()) {
      if (needsNoLogin) {
        return CompletableFuture.completedStage(Viewer.ANONYMOUS);
      }
      throw new ApiError(HttpAnswer.UNAUTHORIZED, LOG_IN);
    }
    if (!reads) {
      requireOwnPage(request);
    }
    CompletionStage<Viewer> viewer = tokens.verify(cookie.get(), Optional.empty());
    // Browsers send localhost's cookies to all its ports, so this may be another cluster's.
    return needsNoLogin ? viewer.exceptionally(Credentials::anonymousIfInvalid) : viewer;
  }

  private static Viewer anonymousIfInvalid(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof ApiError error && error.status() == HttpAnswer.UNAUTHORIZED) {
      return Viewer.ANONYMOUS;
    }
    throw new CompletionException(cause);
  }

  private static Viewer viewer(VerifyOutcome outcome) {
    if (outcome instanceof Verified verified) {
      return new Viewer(verified.caller().uid(), verified.caller().gid(), true);
    }
    AuthRefusal refusal = (AuthRefusal) outcome;
    throw switch (refusal.reason()) {
      case BUSY, UNAVAILABLE ->
          new ApiError(HttpAnswer.UNAVAILABLE, "The credential cannot be checked now. Try again.");
      default ->
          new ApiError(HttpAnswer.UNAUTHORIZED, "The credential was refused: " + refusal + ".");
    };
  }

  /**
   * Against cross-site request forgery. A browser adds this header for another origin's page only
   * after a CORS preflight, which Baton never grants. SameSite alone would trust sibling hosts.
   */
  static void requireOwnPage(HttpRequest request) {
    if (request.header("X-Requested-With").isEmpty()) {
      throw new ApiError(HttpAnswer.FORBIDDEN, "This request needs the header X-Requested-With.");
    }
  }

  /** Throws an {@link ApiError} unless a browser may log in here. */
  public static void requireCookies(Entrance entrance) {
    refuseExposed(entrance);
    if (!entrance.takesCookies()) {
      throw new ApiError(
          HttpAnswer.FORBIDDEN, "The Slurm port has no sessions. Use the address of --http.");
    }
  }

  private static void refuseExposed(Entrance entrance) {
    if (entrance == Entrance.EXPOSED) {
      throw new ApiError(
          HttpAnswer.FORBIDDEN,
          "From other hosts, only /healthz, /readyz and /metrics work without TLS. Use https, or"
              + " ask the administrator to set --http-cert and --http-key.");
    }
  }
}
