package baton.controller.web.login;

import baton.controller.http.HttpRequest;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the {@link Entrance} of a request.
 *
 * @param onLoopback whether {@code --http} listens only on loopback
 * @param behindProxy whether a TLS proxy on this host forwards other hosts' requests
 */
public record Entrances(boolean onLoopback, boolean behindProxy) {
  /** Any other name may be one that a hostile page has pointed at loopback (DNS rebinding). */
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("(?i)(localhost|127(\\.[0-9]{1,3}){3}|\\[::1\\])(:[0-9]{1,5})?");

  private static final Set<String> PROXY_HEADERS = Set.of("forwarded", "via", "x-real-ip");

  public Entrance of(HttpRequest request) {
    HttpRequest.Origin origin = request.origin();
    if (origin.port() == HttpRequest.Port.SLURM) {
      return Entrance.SLURM_PORT;
    }
    if (origin.encrypted()) {
      return Entrance.ENCRYPTED;
    }
    if (!origin.peer().getAddress().isLoopbackAddress()) {
      return Entrance.EXPOSED;
    }
    if (behindProxy) {
      return Entrance.ENCRYPTED;
    }
    boolean local =
        onLoopback
            && request.header("Host").filter(LOOPBACK_HOST.asMatchPredicate()).isPresent()
            && request.headers().keySet().stream().noneMatch(Entrances::revealsProxy);
    return local ? Entrance.LOCAL : Entrance.LOOPBACK;
  }

  private static boolean revealsProxy(String header) {
    return PROXY_HEADERS.contains(header) || header.startsWith("x-forwarded-");
  }
}
