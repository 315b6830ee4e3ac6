package baton.controller.machine;

import baton.controller.model.machine.SealedSecret;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;

/** Encrypts secrets for one machine (HPKE, RFC 9180: X25519 and ChaCha20-Poly1305). */
public final class SealingKey {
  private static final byte[] NOTHING = new byte[0];

  private final AsymmetricCipherKeyPair keys;

  private SealingKey(AsymmetricCipherKeyPair keys) {
    this.keys = keys;
  }

  private static HPKE suite() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_CHACHA20_POLY1305);
  }

  public static SealingKey generate() {
    return new SealingKey(suite().generatePrivateKey());
  }

  /** The key of its 32 private bytes. */
  public static SealingKey of(Bytes secret) {
    X25519PrivateKeyParameters key = new X25519PrivateKeyParameters(secret.toByteArray(), 0);
    return new SealingKey(new AsymmetricCipherKeyPair(key.generatePublicKey(), key));
  }

  public Bytes secret() {
    return Bytes.owning(((X25519PrivateKeyParameters) keys.getPrivate()).getEncoded());
  }

  public Bytes publicKey() {
    return Bytes.owning(suite().serializePublicKey(keys.getPublic()));
  }

  /** What a secret is for is sealed with it, so that one cannot pass for another. */
  private static byte[] purpose(String name, long generation) {
    return ("baton secret " + name + " " + generation).getBytes(StandardCharsets.UTF_8);
  }

  static SealedSecret seal(Bytes publicKey, String name, long generation, Bytes secret)
      throws IOException {
    try {
      HPKE suite = suite();
      AsymmetricKeyParameter reader = suite.deserializePublicKey(publicKey.toByteArray());
      byte[][] sealed =
          suite.seal(
              reader, purpose(name, generation), NOTHING, secret.toByteArray(), null, null, null);
      return SealedSecret.builder()
          .name(name)
          .generation(generation)
          .text(Bytes.owning(sealed[0]))
          .key(Bytes.owning(sealed[1]))
          .build();
    } catch (InvalidCipherTextException | IllegalArgumentException e) {
      throw new IOException("the machine's public key is invalid", e);
    }
  }

  /**
   * Reads a secret.
   *
   * @throws IOException when it is not for this machine, or not what was sent
   */
  public Bytes open(SealedSecret sealed) throws IOException {
    try {
      return Bytes.owning(
          suite()
              .open(
                  sealed.key().toByteArray(),
                  keys,
                  purpose(sealed.name(), sealed.generation()),
                  NOTHING,
                  sealed.text().toByteArray(),
                  null,
                  null,
                  null));
    } catch (InvalidCipherTextException | IllegalArgumentException e) {
      throw new IOException(
          "the secret " + sealed.name() + " cannot be decrypted with this machine's key", e);
    }
  }
}
