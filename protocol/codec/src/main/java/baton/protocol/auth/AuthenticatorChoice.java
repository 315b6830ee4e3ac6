package baton.protocol.auth;

import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * AuthType and AuthAltTypes together. A request is checked, and its reply sealed, by the plugin
 * that the request names. The primary one refuses plugins that nobody serves.
 */
public final class AuthenticatorChoice implements Authenticator {
  private final Authenticator primary;
  private final Map<AuthPlugin, Authenticator> alternatives;

  /** Takes the authenticators over and closes them in the end. */
  public AuthenticatorChoice(Authenticator primary, Map<AuthPlugin, Authenticator> alternatives) {
    this.primary = primary;
    this.alternatives = Map.copyOf(alternatives);
  }

  @Override
  public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
    return primary.seal(payload, audience);
  }

  @Override
  public CompletionStage<SealOutcome> sealReply(Supplier<Bytes> payload, Verified request) {
    return of(request.plugin()).sealReply(payload, request);
  }

  @Override
  public CompletionStage<VerifyOutcome> verify(
      AuthSection section, int messageType, List<ByteBuffer> body) {
    return of(section.plugin()).verify(section, messageType, body);
  }

  @Override
  public Authenticator withGlobalKey() {
    return new AuthenticatorChoice(primary.withGlobalKey(), alternatives);
  }

  private Authenticator of(AuthPlugin plugin) {
    return alternatives.getOrDefault(plugin, primary);
  }

  @Override
  public void close() {
    alternatives.values().forEach(Authenticator::close);
    primary.close();
  }
}
