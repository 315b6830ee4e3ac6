package baton.dist.console;

import baton.controller.auth.UnusableKey;
import baton.controller.startup.WebOptions;
import baton.controller.web.oidc.Provider;
import baton.controller.web.tls.PemIdentity;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code baton controller} that protect {@code --http}. */
public final class WebFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--http-cert",
      paramLabel = "FILE",
      description = "PEM certificate chain for TLS on --http. Reloaded when it changes.")
  private Path certificate;

  @Option(
      names = "--http-key",
      paramLabel = "FILE",
      description = "PEM key of --http-cert, readable by SlurmUser and not by others.")
  private Path key;

  // Without a fallback, picocli would make the flag negate a "true" in baton.yaml.
  @Option(
      names = "--http-behind-proxy",
      fallbackValue = "true",
      description = "A TLS proxy on this host forwards to --http. Everybody must log in.")
  private boolean behindProxy;

  @Option(
      names = "--http-url",
      paramLabel = "URL",
      description = "Where browsers reach the page, for baton token --link and OpenID Connect.")
  private URI url;

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description = "Log browsers in with this OpenID Connect provider.")
  private URI issuer;

  @Option(
      names = "--oidc-client-id",
      paramLabel = "ID",
      description = "Baton's client id at the provider.")
  private String clientId;

  @Option(
      names = "--oidc-secret-file",
      paramLabel = "FILE",
      description = "File with the client's secret; none for a public client.")
  private Path secretFile;

  @Option(
      names = "--oidc-user-claim",
      paramLabel = "CLAIM",
      description = "The claim with the login name. Users must not be able to change it.")
  private String userClaim;

  @Option(
      names = "--oidc-allow-root",
      fallbackValue = "true",
      description = "Let the provider log in root and SlurmUser too.")
  private boolean allowRoot;

  /** Refuses options that do not fit together. Reads no file. */
  public WebOptions options() {
    require((certificate == null) == (key == null), "--http-cert and --http-key need each other");
    requireSafe("--http-url", url);
    return new WebOptions(
        Optional.ofNullable(certificate)
            .map(file -> new WebOptions.Tls(file.toAbsolutePath(), key.toAbsolutePath())),
        behindProxy,
        Optional.ofNullable(url).map(page -> URI.create(page.toString().replaceFirst("/+$", ""))),
        oidc());
  }

  /** Also reads the certificate and key, which a starting controller can do without. */
  public void check() {
    Optional<WebOptions.Tls> tls = options().tls();
    try {
      if (tls.isPresent()) {
        var _ = PemIdentity.read(tls.get());
      }
    } catch (UnusableKey unusable) {
      throw new ParameterException(spec.commandLine(), unusable.getMessage(), unusable);
    }
  }

  private Optional<WebOptions.Oidc> oidc() {
    if (issuer == null && clientId == null && userClaim == null && secretFile == null) {
      return Optional.empty();
    }
    require(
        issuer != null && clientId != null && userClaim != null && url != null,
        "OpenID Connect needs --oidc-issuer, --oidc-client-id, --oidc-user-claim and --http-url");
    requireSafe("--oidc-issuer", issuer);
    Optional<Path> secret = Optional.ofNullable(secretFile).map(Path::toAbsolutePath);
    return Optional.of(new WebOptions.Oidc(issuer, clientId, secret, userClaim, allowRoot));
  }

  private void requireSafe(String option, URI given) {
    require(
        given == null
            || (Provider.isSafe(given) && given.getQuery() == null && given.getFragment() == null),
        option + " must be an https URL without query or fragment, not " + given);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
