package baton.controller.startup;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How {@code --http} is protected.
 *
 * @param behindProxy whether a TLS proxy on this host forwards other hosts' requests
 * @param url where browsers reach the page, without a final slash
 */
public record WebOptions(
    Optional<Tls> tls, boolean behindProxy, Optional<URI> url, Optional<Oidc> oidc) {
  public static final WebOptions DEFAULT =
      new WebOptions(Optional.empty(), false, Optional.empty(), Optional.empty());

  /**
   * PEM files.
   *
   * @param certificate the server's certificate, followed by its issuers
   */
  public record Tls(Path certificate, Path key) {}

  /**
   * Baton as a client of an OpenID Connect provider.
   *
   * @param secretFile empty for a public client
   * @param userClaim the claim that holds the login name
   * @param allowsRoot whether that name may be root's or SlurmUser's
   */
  public record Oidc(
      URI issuer,
      String clientId,
      Optional<Path> secretFile,
      String userClaim,
      boolean allowsRoot) {}
}
