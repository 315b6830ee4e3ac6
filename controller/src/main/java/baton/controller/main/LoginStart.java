package baton.controller.main;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.plugin.Authentication;
import baton.controller.auth.request.RequestCredentials;
import baton.controller.clock.Background;
import baton.controller.dispatch.credential.NameService;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.WebOptions;
import baton.controller.web.Api;
import baton.controller.web.Login;
import baton.controller.web.login.Credentials;
import baton.controller.web.login.Entrances;
import baton.controller.web.login.OwnTokens;
import baton.controller.web.login.SessionEndpoints;
import baton.controller.web.login.TokenEndpoint;
import baton.controller.web.login.TokenSecrets;
import baton.controller.web.login.Tokens;
import baton.controller.web.oidc.OidcEndpoints;
import baton.protocol.net.OwnHost;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the login of the API. */
final class LoginStart {
  private static final Logger LOG = LoggerFactory.getLogger(LoginStart.class);
  private static final int OIDC_THREADS = 4;
  private static final int OIDC_WAITING = 64;

  private final ControllerOptions options;
  private final WebOptions web;
  private final RpcContext context;
  private final Consumer<AutoCloseable> toClose;
  private final Entrances entrances;
  private final Tokens tokens;
  private final Credentials credentials;

  LoginStart(
      ControllerOptions options,
      WebOptions web,
      RpcContext context,
      Authentication authType,
      JwtAuthenticator jwt,
      Optional<ControllerGroup> group,
      Consumer<AutoCloseable> toClose) {
    this.options = options;
    this.web = web;
    this.context = context;
    this.toClose = toClose;
    RequestCredentials commands = RequestCredentials.of(authType);
    toClose.accept(commands);
    boolean onLoopback =
        options.http().map(InetSocketAddress::getAddress).stream()
            .anyMatch(address -> address.isLoopbackAddress());
    entrances = new Entrances(onLoopback, web.behindProxy());
    tokens = new Tokens(new OwnTokens(secrets(group), context.time()), jwt);
    credentials = new Credentials(entrances, commands, tokens);
  }

  Login login() {
    return credentials;
  }

  void register(Api api) {
    new SessionEndpoints(context, entrances, credentials, tokens, web.oidc().isPresent())
        .register(api);
    new TokenEndpoint(tokens, web.url().or(() -> options.http().flatMap(this::pageAt)))
        .register(api);
    web.oidc().ifPresent(oidc -> registerOidc(api, oidc));
  }

  private void registerOidc(Api api, WebOptions.Oidc oidc) {
    ExecutorService threads = Background.threads("oidc", OIDC_THREADS, OIDC_WAITING);
    toClose.accept(threads::shutdownNow);
    NameService names = new NameService(context.time());
    new OidcEndpoints(
            oidc, web.url().orElseThrow(), entrances, tokens, names::withLogin, context.time())
        .register(api.on(threads));
  }

  private Supplier<List<Bytes>> secrets(Optional<ControllerGroup> group) {
    if (group.isPresent()) {
      return () -> TokenSecrets.of(group.get().identity().authority());
    }
    try {
      List<Bytes> own = List.of(TokenSecrets.in(options.data()));
      return () -> own;
    } catch (IOException failure) {
      LOG.error("baton token does not work until the next start: {}", failure.toString());
      return List::of;
    }
  }

  /** Empty if no browser can log in there, or if only the proxy knows its address. */
  private Optional<URI> pageAt(InetSocketAddress http) {
    boolean encrypted = web.tls().isPresent();
    if (web.behindProxy() || http.isUnresolved()) {
      return Optional.empty();
    }
    boolean everywhere = http.getAddress().isAnyLocalAddress();
    if (!encrypted && !everywhere && !http.getAddress().isLoopbackAddress()) {
      return Optional.empty();
    }
    try {
      String ownName = encrypted ? OwnHost.name() : "localhost";
      String host = everywhere ? ownName : http.getHostString();
      return Optional.of(
          new URI(encrypted ? "https" : "http", null, host, http.getPort(), null, null, null));
    } catch (IOException | URISyntaxException noHostName) {
      return Optional.empty();
    }
  }
}
