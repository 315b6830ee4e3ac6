package baton.controller.web.oidc;

import baton.protocol.type.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * One browser's login. Everything derives from a secret in its cookie, so any controller can finish
 * what another began.
 *
 * @param verifier the secret, which is also PKCE's code verifier
 */
record Attempt(String verifier) {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int SECRET_BYTES = 32;

  static Attempt begin() {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new Attempt(base64(secret));
  }

  String challenge() {
    return digest(verifier);
  }

  String state() {
    return digest("state " + verifier);
  }

  String nonce() {
    return digest("nonce " + verifier);
  }

  private static String digest(String text) {
    return base64(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
