package baton.controller.web.login;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * A cookie that scripts cannot read.
 *
 * @param sameSite {@code Strict} or {@code Lax}
 * @param secure whether the browser uses TLS
 */
public record Cookie(String name, String sameSite, boolean secure) {
  /** Holds the token of a browser that is logged in. */
  public static Cookie session(Entrance entrance) {
    return new Cookie("baton_session", "Strict", entrance == Entrance.ENCRYPTED);
  }

  public Optional<String> in(HttpRequest request) {
    String start = fullName() + "=";
    return request.header("Cookie").stream()
        .flatMap(all -> Arrays.stream(all.split(";", -1)))
        .map(String::strip)
        .filter(pair -> pair.startsWith(start))
        .map(pair -> pair.substring(start.length()))
        .findFirst();
  }

  /**
   * Adds the cookie to an answer.
   *
   * @param value has only characters that a cookie may have
   */
  public HttpAnswer set(HttpAnswer answer, String value, Duration life) {
    return answer.withHeader(
        "Set-Cookie",
        fullName()
            + "="
            + value
            + "; Path=/; Max-Age="
            + life.toSeconds()
            + "; HttpOnly; SameSite="
            + sameSite
            + (secure ? "; Secure" : ""));
  }

  public HttpAnswer remove(HttpAnswer answer) {
    return set(answer, "", Duration.ZERO);
  }

  /** Browsers let no other host of the domain set a cookie with this prefix. */
  private String fullName() {
    return secure ? "__Host-" + name : name;
  }
}
