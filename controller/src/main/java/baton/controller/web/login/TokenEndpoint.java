package baton.controller.web.login;

import baton.controller.auth.JwtSettings;
import baton.controller.http.HttpAnswer;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.Viewer;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code POST /api/v1/tokens}, for {@code baton token}. */
public final class TokenEndpoint {
  public static final String PATH = "/api/v1/tokens";

  /** A working day. */
  public static final long DEFAULT_SECONDS = TimeUnit.HOURS.toSeconds(12);

  private static final Logger LOG = LoggerFactory.getLogger(TokenEndpoint.class);

  /** Without max_token_lifespan. A single token cannot be revoked, so none lasts for ever. */
  private static final long USERS_MAX_SECONDS = TimeUnit.DAYS.toSeconds(30);

  private static final long MAX_SECONDS = TimeUnit.DAYS.toSeconds(366);

  private final Tokens tokens;
  private final Optional<URI> page;

  /**
   * @param page where browsers can log in
   */
  public TokenEndpoint(Tokens tokens, Optional<URI> page) {
    this.tokens = tokens;
    this.page = page;
  }

  public void register(Api api) {
    api.withoutQuorum().add("POST", PATH, call -> CompletableFuture.completedStage(issue(call)));
  }

  private HttpAnswer issue(ApiCall call) {
    Viewer viewer = call.viewer();
    if (!viewer.authenticated() || viewer.expires().isPresent()) {
      throw new ApiError(
          HttpAnswer.FORBIDDEN, "A token cannot get another. Run baton token on a login node.");
    }
    try {
      TokenOrder order = ApiJson.read(call.request().body(), TokenOrder.class);
      long seconds = lifespan(order, Access.of(call.state(), viewer.uid()));
      Instant expires = call.requester().now().plusSeconds(seconds);
      String token = tokens.own().issue(viewer.uid(), viewer.gid(), expires);
      String sealed = TokenEnvelope.seal(token, order.publicKey());
      LOG.info("uid {} got a token for the HTTP API, valid for {} s", viewer.uid(), seconds);
      return ApiJson.answer(
          new IssuedToken(sealed, expires.getEpochSecond(), page.map(URI::toString).orElse(null)));
    } catch (IOException | GeneralSecurityException malformed) {
      throw new ApiError(HttpAnswer.BAD_REQUEST, "The body must be JSON with an RSA public_key.");
    }
  }

  private long lifespan(TokenOrder order, Access access) {
    JwtSettings settings = tokens.jwt().settings();
    boolean privileged = access.may(Permission.CREATE_ANY_TOKEN);
    if (settings.isCreationDisabled() && !privileged) {
      throw new ApiError(
          HttpAnswer.FORBIDDEN,
          "This cluster gives no tokens to users (AuthAltParameters=disable_token_creation).");
    }
    long usersLimit = settings.maxLifespan().map(max -> max.toSeconds()).orElse(USERS_MAX_SECONDS);
    long limit = privileged ? MAX_SECONDS : Math.min(usersLimit, MAX_SECONDS);
    if (order.lifespan() == null) {
      return Math.min(DEFAULT_SECONDS, limit);
    }
    if (order.lifespan() < 1 || order.lifespan() > limit) {
      throw new ApiError(
          HttpAnswer.BAD_REQUEST, "The lifespan of your token must be 1 to " + limit + " seconds.");
    }
    return order.lifespan();
  }
}
