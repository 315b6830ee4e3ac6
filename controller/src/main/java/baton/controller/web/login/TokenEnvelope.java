package baton.controller.web.login;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import javax.crypto.Cipher;

/** A key pair for one token, which hides it on its way over the Slurm port (ADR 0075). */
public final class TokenEnvelope {
  private static final String CIPHER = "RSA/ECB/OAEPWithSHA-256AndMGF1Padding";
  private static final int KEY_BITS = 2048;

  private final KeyPair keys;

  public TokenEnvelope() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(KEY_BITS);
    keys = generator.generateKeyPair();
  }

  /** In base64, for {@link #seal}. */
  public String publicKey() {
    return Base64.getEncoder().encodeToString(keys.getPublic().getEncoded());
  }

  static String seal(String token, String publicKey) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(decode(publicKey))));
    return Base64.getEncoder()
        .encodeToString(cipher.doFinal(token.getBytes(StandardCharsets.US_ASCII)));
  }

  public String open(String sealed) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(CIPHER);
    cipher.init(Cipher.DECRYPT_MODE, keys.getPrivate());
    return new String(cipher.doFinal(decode(sealed)), StandardCharsets.US_ASCII);
  }

  private static byte[] decode(String base64) throws GeneralSecurityException {
    try {
      return Base64.getDecoder().decode(base64 == null ? "" : base64);
    } catch (IllegalArgumentException malformed) {
      throw new GeneralSecurityException("not base64", malformed);
    }
  }
}
