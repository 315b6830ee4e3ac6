package baton.controller.web.login;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.auth.request.RequestCredentials;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.credential.NameService;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.host.IdentityCache;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.journal.ClusterClock;
import baton.controller.model.ClusterState;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Api;
import baton.controller.web.ApiJson;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The login's routes under auth/none. Requests are values, so no address is ever contacted. */
public final class LoginSite implements AutoCloseable {
  private static final InetSocketAddress HERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 8080);
  private static final InetSocketAddress ELSEWHERE = new InetSocketAddress("192.0.2.1", 8080);

  public static final HttpRequest.Origin LOOPBACK = new HttpRequest.Origin(HERE, HERE, false);
  public static final HttpRequest.Origin TLS = new HttpRequest.Origin(ELSEWHERE, ELSEWHERE, true);
  public static final HttpRequest.Origin PLAIN =
      new HttpRequest.Origin(ELSEWHERE, ELSEWHERE, false);
  public static final HttpRequest.Origin SLURM_PORT =
      new HttpRequest.Origin(HERE, HERE, false, HttpRequest.Port.SLURM);

  /** Answers with the viewer's uid, to GET and POST. */
  public static final String WHO = "/who";

  public final HandTime time = new HandTime();
  public final Entrances entrances;
  public final Tokens tokens;
  public final RpcContext context;
  public final Api api;
  private final HttpRoutes routes = new HttpRoutes();
  private volatile JwtSettings settings;
  private volatile List<Bytes> secrets = List.of(bytes("first"));

  public LoginSite(Entrances entrances, Supplier<ClusterState> state) {
    this.entrances = entrances;
    configure(false, "");
    tokens =
        new Tokens(new OwnTokens(() -> secrets, time), new JwtAuthenticator(() -> settings, time));
    context =
        new RpcContext(
            null,
            state::get,
            null,
            null,
            null,
            new IdentityCache(
                new NameService(time), time, () -> Duration.ofMinutes(1), Runnable::run),
            new ClusterClock(time),
            new Quarantine(new RecordingFaultHandler(), System::nanoTime));
    Credentials credentials =
        new Credentials(
            entrances,
            new RequestCredentials(AuthPlugin.NONE, AuthInfo.parse("", Map.of()), Optional.empty()),
            tokens);
    api =
        new Api(
            routes,
            context,
            credentials,
            patience -> CompletableFuture.completedStage(true),
            Runnable::run);
    new SessionEndpoints(context, entrances, credentials, tokens, false).register(api);
    new TokenEndpoint(tokens, Optional.empty()).register(api);
    for (String method : List.of("GET", "POST")) {
      api.add(
          method,
          WHO,
          call -> CompletableFuture.completedStage(ApiJson.answer(call.viewer().uid().value())));
    }
  }

  /** With a loopback {@code --http} and no jobs. */
  public LoginSite() {
    this(new Entrances(true, false), ClusterState::empty);
  }

  /** Sets AuthAltTypes and AuthAltParameters. */
  public void configure(boolean jwt, String parameters) {
    settings =
        new JwtSettings(jwt, parameters, "/", Uid.ROOT, Duration.ofMinutes(2), Release.NEWEST);
  }

  void useSecrets(List<Bytes> now) {
    secrets = now;
  }

  /** Valid for an hour. */
  public String token(long uid) {
    return tokens.own().issue(Uid.of(uid), Gid.of(uid), time.now().plusSeconds(3600));
  }

  /**
   * Answers a request.
   *
   * @param line the method, the target and the body, with spaces between them
   * @param headers each as {@code Name: value}
   */
  public HttpAnswer ask(HttpRequest.Origin origin, String line, String... headers)
      throws IOException {
    String[] parts = line.split(" ", 3);
    Map<String, String> byName = new HashMap<>(Map.of("host", "localhost:8080"));
    for (String header : headers) {
      String[] pair = header.split(": ", 2);
      byName.put(pair[0].toLowerCase(Locale.ROOT), pair[1]);
    }
    QueryStringDecoder target = new QueryStringDecoder(parts[1]);
    Bytes body = bytes(parts.length < 3 ? "" : parts[2]);
    HttpRequest request =
        new HttpRequest(
            parts[0], parts[1], target.path(), target.parameters(), byName, body, origin, Map.of());
    return routes.handle(request).toCompletableFuture().join();
  }

  /** The viewer's uid, or else the status. */
  public String who(HttpRequest.Origin origin, String... headers) throws IOException {
    HttpAnswer answer = ask(origin, "GET " + WHO, headers);
    return answer.status() == HttpAnswer.OK ? "uid " + text(answer) : "status " + answer.status();
  }

  /** The last value of a header; empty if there is none. */
  public static String header(HttpAnswer answer, String name) {
    return answer.headers().stream()
        .filter(header -> header.getKey().equals(name))
        .map(Map.Entry::getValue)
        .reduce("", (earlier, later) -> later);
  }

  /** The header with which a browser returns the answer's last cookie. */
  public static String cookie(HttpAnswer answer) {
    return "Cookie: other=1; " + header(answer, "Set-Cookie").split(";", -1)[0];
  }

  public static String text(HttpAnswer answer) {
    return new String(answer.body().toByteArray(), StandardCharsets.UTF_8);
  }

  private static Bytes bytes(String text) {
    return Bytes.owning(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    tokens.jwt().close();
  }
}
