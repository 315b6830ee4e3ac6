package baton.protocol.auth;

import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/**
 * auth/none: every sender is who it says it is.
 *
 * @param self what this process says of itself
 */
public record NoneScheme(Caller self) implements AuthScheme {
  @Override
  public AuthPlugin plugin() {
    return AuthPlugin.NONE;
  }

  @Override
  public SealOutcome seal(Supplier<Bytes> payload, Audience audience) {
    return AuthSection.claiming(self);
  }

  @Override
  public VerifyOutcome verify(AuthSection section, int messageType, List<ByteBuffer> body) {
    return new Verified(section.claimed().orElseThrow(), DigestType.K12, plugin());
  }
}
