package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.controller.web.ApiJson;
import baton.protocol.conf.ClientConf;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The controllers' API for a user's command. A target is a path with its query, whose variable
 * parts have passed {@link #encode}. Calls block, and fail over as Slurm's commands do.
 * Thread-safe.
 */
public final class ApiClient {
  private static final Duration URL_PATIENCE = Duration.ofSeconds(10);

  /** A stream has a bookmark every 5 s, so one this silent has lost its controller. */
  private static final Duration STREAM_SILENCE = Duration.ofSeconds(20);

  /** An explanation in a very long queue takes longer than the usual MessageTimeout. */
  private static final Duration EXPLANATION_SILENCE = Duration.ofSeconds(60);

  private static final Map<String, String> JSON =
      Map.of("Accept", "application/json", "Content-Type", "application/json");

  private final Controllers controllers;
  private final Duration patience;

  /** Receives a stream. */
  @FunctionalInterface
  public interface Listener {
    /** Returns false to end the stream. */
    boolean onEvent(ServerEvent event) throws IOException;

    /** The stream broke, or could not be resumed yet. The client keeps trying. */
    default void onInterruption(String why) {}
  }

  private ApiClient(
      List<URI> addresses, boolean onSlurmPort, Credentials credentials, Duration patience) {
    this.controllers = new Controllers(addresses, onSlurmPort, credentials, patience);
    this.patience = patience;
  }

  /** For the controllers that slurm.conf names, with credentials of its AuthType. */
  public static ApiClient ofCluster(Path slurmConf, Map<String, String> environment)
      throws ApiFailure {
    ClientConf conf;
    List<URI> addresses = new ArrayList<>();
    try {
      conf = ClientConf.read(slurmConf);
      for (String address : conf.controllers()) {
        String literal = address.contains(":") ? "[" + address + "]" : address;
        addresses.add(new URI("http://" + literal + ":" + conf.port()));
      }
    } catch (IOException | URISyntaxException e) {
      throw ApiFailure.misconfigured(
          e.getMessage() + "\nName the cluster's slurm.conf in SLURM_CONF, or use --url.");
    }
    if (conf.httpDisabled()) {
      throw ApiFailure.misconfigured(
          slurmConf
              + " sets CommunicationParameters=disable_http, so the Slurm port serves no HTTP.\n"
              + "Ask your administrator for the address of Baton's page, and pass it as --url.");
    }
    return new ApiClient(addresses, true, Credentials.of(conf, environment), conf.messageTimeout());
  }

  /**
   * For an address of {@code --http}, with credentials of the cluster's AuthType. A controller on
   * standby has no Slurm port.
   */
  public static ApiClient ofStandby(String url, Path slurmConf, Map<String, String> environment)
      throws ApiFailure {
    try {
      Credentials credentials = Credentials.of(ClientConf.read(slurmConf), environment);
      return new ApiClient(List.of(base(url)), false, credentials, URL_PATIENCE);
    } catch (IOException e) {
      throw ApiFailure.misconfigured(
          e.getMessage() + "\nName the cluster's slurm.conf in SLURM_CONF.");
    }
  }

  /** For addresses of {@code --http}, with the token in BATON_TOKEN or SLURM_JWT, if any. */
  public static ApiClient ofUrls(List<String> urls, Map<String, String> environment)
      throws ApiFailure {
    List<URI> addresses = new ArrayList<>();
    for (String url : urls) {
      addresses.add(base(url));
    }
    return new ApiClient(addresses, false, Credentials.token(environment), URL_PATIENCE);
  }

  private static URI base(String url) throws ApiFailure {
    String advice = "--url and BATON_URL take addresses such as https://ctl1:6820.";
    if (!url.matches("https?://[^/?#@]+(/[^?#]*)?")) {
      throw ApiFailure.misconfigured(advice);
    }
    try {
      return new URI(url.replaceFirst("/+$", ""));
    } catch (URISyntaxException e) {
      throw ApiFailure.misconfigured(advice);
    }
  }

  /** Escapes a path segment or a query value. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public <T> T get(String target, Class<T> type) throws ApiFailure {
    return parse(get(target), type);
  }

  /** The answer as it was sent, for {@code --json}. */
  public Bytes get(String target) throws ApiFailure {
    return call(new RequestBinding("GET", target, Bytes.EMPTY));
  }

  /** A job's explanation as it was sent. Asking another controller would only repeat the work. */
  public Bytes explanation(String job) throws ApiFailure {
    String target = "/api/v1/jobs/" + encode(job) + "/explanation";
    return call(new RequestBinding("GET", target, Bytes.EMPTY), EXPLANATION_SILENCE);
  }

  /** Posts a value as JSON. A request whose answer is lost is not repeated. */
  public <T> T post(String target, Object body, Class<T> type) throws ApiFailure {
    return parse(call(new RequestBinding("POST", target, ApiJson.write(body))), type);
  }

  /** Posts without a body, and returns the answer as it was sent. */
  public Bytes post(String target) throws ApiFailure {
    return call(new RequestBinding("POST", target, Bytes.EMPTY));
  }

  private Bytes call(RequestBinding request) throws ApiFailure {
    return call(request, patience);
  }

  private Bytes call(RequestBinding request, Duration silence) throws ApiFailure {
    return controllers.ask(
        request,
        JSON,
        silence,
        answered -> {
          try (answered) {
            return answered.body();
          }
        });
  }

  /** Parses an answer. */
  public static <T> T parse(Bytes json, Class<T> type) throws ApiFailure {
    try {
      return ApiJson.read(json, type);
    } catch (IOException e) {
      throw ApiFailure.unanswered(
          "The answer is not what this command expects. Check that it comes from Baton, and that"
              + " both are of the same version.");
    }
  }

  /**
   * Follows server-sent events until the listener has enough. Once the stream has begun, it is
   * resumed after the last event on any controller, however long that takes.
   *
   * @param after the id of the last event that the caller has; empty for none
   * @throws ApiFailure if it cannot begin, or if a controller refuses it
   * @throws IOException what the listener throws
   */
  public void stream(String target, String after, Listener listener) throws IOException {
    String lastId = after;
    Exchange exchange = open(target, lastId);
    while (true) {
      try (Exchange current = exchange) {
        EventReader events = new EventReader(current.stream(), lastId);
        if (!deliver(events, listener)) {
          return;
        }
        lastId = events.lastId();
      }
      controllers.moveOn();
      exchange = resume(target, lastId, listener);
    }
  }

  /** The same from the start. */
  public void stream(String target, Listener listener) throws IOException {
    stream(target, "", listener);
  }

  /** Returns true if the stream broke, and false if the listener ended it. */
  private static boolean deliver(EventReader events, Listener listener) throws IOException {
    while (true) {
      ServerEvent event;
      try {
        event = events.next();
      } catch (IOException broken) {
        listener.onInterruption("The connection to the controller was lost.");
        return true;
      }
      if (!listener.onEvent(event)) {
        return false;
      }
    }
  }

  private Exchange resume(String target, String lastId, Listener listener) throws ApiFailure {
    while (true) {
      Controllers.pause();
      try {
        return open(target, lastId);
      } catch (ApiFailure failure) {
        if (failure.status().isPresent()) {
          throw failure;
        }
        listener.onInterruption(failure.getMessage());
      }
    }
  }

  private Exchange open(String target, String lastId) throws ApiFailure {
    Map<String, String> headers = new HashMap<>(Map.of("Accept", "text/event-stream"));
    if (!lastId.isEmpty()) {
      headers.put("Last-Event-ID", lastId);
    }
    RequestBinding request = new RequestBinding("GET", target, Bytes.EMPTY);
    return controllers.ask(request, headers, STREAM_SILENCE, answered -> answered);
  }
}
