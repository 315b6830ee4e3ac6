package baton.controller.web.oidc;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Privilege;
import baton.controller.startup.WebOptions;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.login.Cookie;
import baton.controller.web.login.Credentials;
import baton.controller.web.login.Entrance;
import baton.controller.web.login.Entrances;
import baton.controller.web.login.TokenEndpoint;
import baton.controller.web.login.Tokens;
import baton.protocol.auth.Caller;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a browser to the provider, and gives it a session cookie when it returns. */
public final class OidcEndpoints {
  private static final Logger LOG = LoggerFactory.getLogger(OidcEndpoints.class);
  private static final String BEGIN = "/api/v1/session/oidc";
  private static final String CALLBACK = BEGIN + "/callback";
  private static final Duration TIME_TO_LOG_IN = Duration.ofMinutes(10);
  private static final Duration BETWEEN_WARNINGS = Duration.ofSeconds(10);
  private static final Pattern LOGIN_NAME = Pattern.compile("[\\p{Graph}]{1,256}");

  private final WebOptions.Oidc options;
  private final URI page;
  private final Provider provider;
  private final Entrances entrances;
  private final Tokens tokens;
  private final Function<String, Optional<Caller>> users;
  private final TimeSource time;
  private final AtomicLong nextWarningNanos;

  /**
   * @param page where browsers reach the page
   * @param users finds a user by name, and never takes a number for a uid; may block
   */
  public OidcEndpoints(
      WebOptions.Oidc options,
      URI page,
      Entrances entrances,
      Tokens tokens,
      Function<String, Optional<Caller>> users,
      TimeSource time) {
    this.options = options;
    this.page = page;
    this.provider = new Provider(options, URI.create(page + CALLBACK), time);
    this.entrances = entrances;
    this.tokens = tokens;
    this.users = users;
    this.time = time;
    this.nextWarningNanos = new AtomicLong(time.monotonicNanos());
  }

  /**
   * Adds the routes.
   *
   * @param api runs on threads that may wait for the provider
   */
  public void register(Api api) {
    // A provider may also start a login, and adds its own parameters to both addresses.
    Api open = api.withoutQuorum().withoutLogin().takingAnything();
    open.get(BEGIN, this::begin);
    open.get(CALLBACK, this::finish);
  }

  private HttpAnswer begin(ApiCall call) {
    Cookie cookie = attemptCookie(call.request());
    Attempt attempt = Attempt.begin();
    try {
      return cookie.set(redirect(provider.loginUrl(attempt)), attempt.verifier(), TIME_TO_LOG_IN);
    } catch (IOException failure) {
      throw failed(failure);
    }
  }

  private HttpAnswer finish(ApiCall call) {
    HttpRequest request = call.request();
    Cookie cookie = attemptCookie(request);
    Attempt attempt =
        cookie
            .in(request)
            .map(Attempt::new)
            .filter(begun -> request.parameter("state").equals(Optional.of(begun.state())))
            .orElseThrow(
                () -> refused("This login is too old, or began elsewhere. Start again at " + page));
    String code =
        request.parameter("code").orElseThrow(() -> refused("The provider refused the login."));
    Caller user;
    try {
      user = user(call, provider.claims(attempt, code));
    } catch (IOException | NameServiceFailure failure) {
      throw failed(failure);
    }
    Duration usual = Duration.ofSeconds(TokenEndpoint.DEFAULT_SECONDS);
    Duration life =
        tokens.jwt().settings().maxLifespan().filter(max -> max.compareTo(usual) < 0).orElse(usual);
    String token = tokens.own().issue(user.uid(), user.gid(), time.now().plus(life));
    LOG.info("uid {} logged in with OpenID Connect", user.uid());
    return Cookie.session(entrances.of(request))
        .set(cookie.remove(redirect(page.toASCIIString() + "/")), token, life);
  }

  private Caller user(ApiCall call, Map<String, Object> claims) {
    if (!(claims.get(options.userClaim()) instanceof String name)
        || !LOGIN_NAME.matcher(name).matches()) {
      throw refused("The provider sent no login name in the claim " + options.userClaim() + ".");
    }
    Caller user =
        users.apply(name).orElseThrow(() -> refused("This cluster has no user " + name + "."));
    if (!options.allowsRoot()
        && Access.of(call.state(), user.uid()).isAtLeast(Privilege.SLURM_USER)) {
      throw refused("Root and SlurmUser cannot use single sign-on. Run: baton token");
    }
    return user;
  }

  /** Lax, because the browser must send it when it returns from the provider's site. */
  private Cookie attemptCookie(HttpRequest request) {
    Entrance entrance = entrances.of(request);
    Credentials.requireCookies(entrance);
    return new Cookie("baton_login", "Lax", entrance == Entrance.ENCRYPTED);
  }

  private static HttpAnswer redirect(String url) {
    return HttpAnswer.text(HttpAnswer.SEE_OTHER, "")
        .withHeader("Location", url)
        .withHeader("Cache-Control", "no-store");
  }

  private static ApiError refused(String why) {
    return new ApiError(HttpAnswer.FORBIDDEN, why);
  }

  /** Anybody can cause a failure with a wrong code, so not every one is logged. */
  private ApiError failed(Exception cause) {
    long now = time.monotonicNanos();
    long next = nextWarningNanos.get();
    if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + BETWEEN_WARNINGS.toNanos())) {
      LOG.warn("An OpenID Connect login at {} failed: {}", options.issuer(), cause.toString());
    }
    return new ApiError(
        HttpAnswer.UNAVAILABLE, "Single sign-on failed. The controller's log has the cause.");
  }
}
