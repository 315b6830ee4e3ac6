package baton.controller.web.login;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Privilege;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.Viewer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** {@code /api/v1/session}: who the viewer is, logging in, and logging out. */
public final class SessionEndpoints {
  private static final String PATH = "/api/v1/session";

  /** Browsers silently drop a cookie of over 4096 bytes. */
  private static final Pattern FITS_A_COOKIE = Pattern.compile("[A-Za-z0-9._=+/-]{1,4000}");

  private final RpcContext context;
  private final Entrances entrances;
  private final Credentials credentials;
  private final Tokens tokens;
  private final boolean hasOidc;

  record NewSession(String token) {}

  public SessionEndpoints(
      RpcContext context,
      Entrances entrances,
      Credentials credentials,
      Tokens tokens,
      boolean hasOidc) {
    this.context = context;
    this.entrances = entrances;
    this.credentials = credentials;
    this.tokens = tokens;
    this.hasOidc = hasOidc;
  }

  /** Logging in needs no quorum: an administrator must be able to see why there is none. */
  public void register(Api api) {
    Api open = api.withoutQuorum().withoutLogin();
    open.add("GET", PATH, this::describe);
    open.add("POST", PATH, this::logIn);
    open.add("DELETE", PATH, this::logOut);
  }

  private CompletionStage<HttpAnswer> describe(ApiCall call) {
    return credentials
        .identify(call.request())
        .thenCompose(viewer -> session(call, viewer))
        .exceptionally(failure -> refused(call.request(), failure))
        .thenApply(ApiJson::answer);
  }

  private Session refused(HttpRequest request, Throwable failure) {
    if (failure.getCause() instanceof ApiError error && error.status() < HttpAnswer.FAULT) {
      String notice = error.getMessage().equals(Credentials.LOG_IN) ? null : error.getMessage();
      return new Session(false, false, null, null, null, null, logins(request), notice);
    }
    throw new CompletionException(failure.getCause());
  }

  private CompletionStage<HttpAnswer> logIn(ApiCall call) {
    Cookie cookie = cookie(call.request());
    String token = token(call.request());
    return tokens
        .verify(token, Optional.empty())
        .thenCompose(viewer -> session(call, viewer))
        .thenApply(session -> {
          long seconds = session.expires() - context.time().now().getEpochSecond();
          return cookie.set(ApiJson.answer(session), token, Duration.ofSeconds(seconds));
        });
  }

  private CompletionStage<HttpAnswer> logOut(ApiCall call) {
    return CompletableFuture.completedStage(
        cookie(call.request()).remove(HttpAnswer.text(HttpAnswer.NO_CONTENT, "")));
  }

  /** Another site must not log a browser in as somebody else either. */
  private Cookie cookie(HttpRequest request) {
    Entrance entrance = entrances.of(request);
    Credentials.requireCookies(entrance);
    Credentials.requireOwnPage(request);
    return Cookie.session(entrance);
  }

  private static String token(HttpRequest request) {
    String token;
    try {
      token = ApiJson.read(request.body(), NewSession.class).token();
    } catch (IOException malformed) {
      token = null;
    }
    if (token == null) {
      throw new ApiError(HttpAnswer.BAD_REQUEST, "The body must be {\"token\": \"...\"}.");
    }
    // scontrol token prints an assignment, and people paste all of it.
    token = token.strip().replaceFirst("^SLURM_JWT=", "");
    if (!FITS_A_COOKIE.matcher(token).matches()) {
      throw new ApiError(
          HttpAnswer.UNAUTHORIZED, "This is no token, or too long for a cookie. Run: baton token");
    }
    return token;
  }

  private CompletionStage<Session> session(ApiCall call, Viewer viewer) {
    List<String> logins = logins(call.request());
    if (!viewer.authenticated()) {
      return CompletableFuture.completedStage(
          new Session(false, true, null, null, null, null, logins, null));
    }
    long uid = viewer.uid().value();
    String role = role(Access.of(call.state(), viewer.uid()));
    Long expires = viewer.expires().map(Instant::getEpochSecond).orElse(null);
    return context
        .identities()
        .of(viewer.uid(), viewer.gid())
        .exceptionally(outage -> Optional.empty())
        .thenApply(user -> user.map(Identities.Identity::name).orElse(Long.toString(uid)))
        .thenApply(name -> new Session(true, true, name, uid, role, expires, logins, null));
  }

  private static String role(Access access) {
    if (access.isAtLeast(Privilege.ADMINISTRATOR)) {
      return "administrator";
    }
    return access.isAtLeast(Privilege.OPERATOR) ? "operator" : "user";
  }

  private List<String> logins(HttpRequest request) {
    Entrance entrance = entrances.of(request);
    if (entrance == Entrance.EXPOSED) {
      return List.of();
    }
    List<String> logins = new ArrayList<>(List.of("token"));
    if (tokens.jwt().settings().isEnabled()) {
      logins.add("jwt");
    }
    if (hasOidc && entrance.takesCookies()) {
      logins.add("oidc");
    }
    return Collections.unmodifiableList(logins);
  }
}
