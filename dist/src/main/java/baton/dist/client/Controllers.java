package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.controller.http.HttpAnswer;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Tries the controllers in order, from the one that answered last, until one does. Thread-safe. */
final class Controllers {
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(300);
  private static final String NOT_BATON =
      "If slurmctld still runs this cluster, use squeue and scontrol: this command needs Baton.\n"
          + "If Baton runs it with CommunicationParameters=disable_http, use --url.";

  private final List<URI> addresses;
  private final boolean onSlurmPort;
  private final Credentials credentials;
  private final Duration patience;
  private volatile int preferred;

  /** Takes a successful answer. If it throws, the controller counts as lost. */
  @FunctionalInterface
  interface Reader<T> {
    T read(Exchange answered) throws IOException;
  }

  /** Why one controller gave no answer. */
  private static final class Miss extends Exception {
    private static final long serialVersionUID = 1;

    enum Kind {
      UNAVAILABLE,
      /** Something listens there that does not speak Baton's API. */
      FOREIGN,
      TLS_FAILED
    }

    private final Kind kind;

    Miss(String why, Kind kind) {
      super(why, null, false, false);
      this.kind = kind;
    }

    Miss(String why) {
      this(why, Kind.UNAVAILABLE);
    }
  }

  /**
   * @param patience how long new rounds are begun
   */
  Controllers(
      List<URI> addresses, boolean onSlurmPort, Credentials credentials, Duration patience) {
    this.addresses = List.copyOf(addresses);
    this.onSlurmPort = onSlurmPort;
    this.credentials = credentials;
    this.patience = patience;
  }

  /**
   * @param silence how long a controller may send nothing
   */
  <T> T ask(RequestBinding request, Map<String, String> headers, Duration silence, Reader<T> reader)
      throws ApiFailure {
    long end = System.nanoTime() + patience.toNanos();
    boolean wasForeign = false;
    while (true) {
      Map<URI, Miss> misses = new LinkedHashMap<>();
      int first = preferred;
      for (int i = 0; i < addresses.size(); i++) {
        int index = (first + i) % addresses.size();
        try {
          T answer = attempt(addresses.get(index), request, headers, silence, reader);
          preferred = index;
          return answer;
        } catch (Miss miss) {
          misses.put(addresses.get(index), miss);
        }
      }
      if (misses.values().stream().allMatch(miss -> miss.kind == Miss.Kind.TLS_FAILED)) {
        throw ApiFailure.misconfigured(
            listed(misses)
                + "If a certificate is the site's own, add it to those that this host trusts.");
      }
      // Once, it can be a controller that was stopping.
      boolean isForeign = misses.values().stream().anyMatch(miss -> miss.kind == Miss.Kind.FOREIGN);
      if ((isForeign && wasForeign) || System.nanoTime() - end > 0) {
        throw ApiFailure.unanswered(report(misses, isForeign));
      }
      wasForeign = isForeign;
      pause();
    }
  }

  /** The next request starts with the controller after the one that answered last. */
  void moveOn() {
    preferred = (preferred + 1) % addresses.size();
  }

  private <T> T attempt(
      URI controller,
      RequestBinding request,
      Map<String, String> headers,
      Duration silence,
      Reader<T> reader)
      throws Miss, ApiFailure {
    Map<String, String> all = new HashMap<>(headers);
    credentials.authorization(request).ifPresent(value -> all.put("Authorization", value));
    Exchange exchange = connect(controller, request, all, silence);
    boolean answered = false;
    try {
      int status = exchange.send();
      answered = true;
      check(controller, exchange, status, request);
      return reader.read(exchange);
    } catch (ApiFailure refused) {
      exchange.close();
      throw refused;
    } catch (Miss miss) {
      exchange.close();
      throw miss;
    } catch (IOException lost) {
      exchange.close();
      if (!request.method().equals("GET")) {
        throw ApiFailure.unanswered(
            "%s did not answer (%s). The request may have taken effect: check, then try again.%s"
                .formatted(
                    controller.getAuthority(), why(lost), onSlurmPort ? "\n" + NOT_BATON : ""));
      }
      boolean hungUp = !answered && !(lost instanceof SocketTimeoutException);
      throw new Miss(
          hungUp ? "closed the connection" : why(lost),
          hungUp && onSlurmPort ? Miss.Kind.FOREIGN : Miss.Kind.UNAVAILABLE);
    }
  }

  private static Exchange connect(
      URI controller, RequestBinding request, Map<String, String> headers, Duration silence)
      throws Miss, ApiFailure {
    try {
      return new Exchange(controller, request, headers, silence);
    } catch (SSLException e) {
      throw new Miss("TLS failed: " + e.getMessage(), Miss.Kind.TLS_FAILED);
    } catch (IOException e) {
      throw new Miss(why(e));
    }
  }

  private void check(URI controller, Exchange exchange, int status, RequestBinding request)
      throws Miss, ApiFailure {
    if (status < 0 || (onSlurmPort && !exchange.isFromBaton())) {
      throw new Miss("answers, but is not Baton", Miss.Kind.FOREIGN);
    }
    if (status / 100 == 2) {
      return;
    }
    Optional<String> sentence = exchange.refusal();
    if (status == HttpAnswer.UNAVAILABLE) {
      throw new Miss(sentence.orElse("is not ready"));
    }
    if (sentence.isEmpty() && status == HttpAnswer.NOT_FOUND) {
      throw new Miss("does not serve this request: it is starting, or of an older version");
    }
    if (sentence.isEmpty() && status > HttpAnswer.FAULT && request.method().equals("GET")) {
      throw new Miss("a proxy answers with status " + status);
    }
    throw ApiFailure.refused(
        status,
        sentence.orElse(
            "%s answers %s %s with status %d."
                    .formatted(
                        controller.getAuthority(), request.method(), request.target(), status)
                + " Check that it is a Baton controller, and as new as this command."));
  }

  private static String why(IOException failure) {
    if (failure instanceof UnknownHostException) {
      return "unknown host";
    }
    return failure instanceof SocketTimeoutException ? "timed out" : failure.getMessage();
  }

  private static String listed(Map<URI, Miss> misses) {
    StringBuilder text = new StringBuilder("No Baton controller answers:\n");
    misses.forEach((address, miss) ->
        text.append("  " + address.getAuthority() + ": " + miss.getMessage() + "\n"));
    return text.toString();
  }

  private String report(Map<URI, Miss> misses, boolean isForeign) {
    String text = listed(misses);
    if (!onSlurmPort) {
      return text + "Check --url or BATON_URL.";
    }
    return text
        + (isForeign ? NOT_BATON : "Try again later. scontrol ping shows which controllers run.");
  }

  static void pause() throws ApiFailure {
    try {
      Thread.sleep(BETWEEN_ROUNDS.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiFailure.unanswered("Interrupted.");
    }
  }
}
