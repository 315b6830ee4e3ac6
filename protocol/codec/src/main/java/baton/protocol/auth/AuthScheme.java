package baton.protocol.auth;

import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/** An authentication plugin that only computes, and asks no daemon. Thread-safe. */
public interface AuthScheme {
  /** The one plugin whose sections it makes and is shown. */
  AuthPlugin plugin();

  /** See {@link Authenticator#seal(Supplier, Audience)}. */
  SealOutcome seal(Supplier<Bytes> payload, Audience audience);

  /** See {@link Authenticator#verify}. */
  VerifyOutcome verify(AuthSection section, int messageType, List<ByteBuffer> body);
}
