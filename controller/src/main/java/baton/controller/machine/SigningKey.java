package baton.controller.machine;

import baton.controller.model.machine.MachineName;
import baton.controller.replication.control.MachineSigner;
import baton.controller.replication.identity.Hex;
import baton.protocol.type.Bytes;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;

/** A machine's identity: an Ed25519 key, of which the group knows the public half. */
public final class SigningKey {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Ed25519PrivateKeyParameters key;

  private SigningKey(Ed25519PrivateKeyParameters key) {
    this.key = key;
  }

  public static SigningKey generate() {
    return new SigningKey(new Ed25519PrivateKeyParameters(RANDOM));
  }

  /** The key of its 32 private bytes. */
  public static SigningKey of(Bytes secret) {
    return new SigningKey(new Ed25519PrivateKeyParameters(secret.toByteArray(), 0));
  }

  public Bytes secret() {
    return Bytes.owning(key.getEncoded());
  }

  public Bytes publicKey() {
    return Bytes.owning(key.generatePublicKey().getEncoded());
  }

  /** Signs what a machine asks at the control endpoint. */
  public MachineSigner as(MachineName machine) {
    return digest -> MachineSigner.PREFIX + machine + "." + Hex.of(sign(digest));
  }

  private byte[] sign(byte[] text) {
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, key);
    signer.update(text, 0, text.length);
    return signer.generateSignature();
  }

  /** The name that a proof claims. */
  static String claimed(String proof) {
    return proof.substring(MachineSigner.PREFIX.length(), proof.lastIndexOf('.'));
  }

  /**
   * Tells whether who has the private half made a proof.
   *
   * @param proof of the form that {@link MachineSigner#isProof} asks for
   * @param digest what it must be of, in hex
   */
  static boolean isBy(Bytes publicKey, String proof, String digest) {
    if (publicKey.length() != Ed25519PublicKeyParameters.KEY_SIZE) {
      return false;
    }
    byte[] text = HexFormat.of().parseHex(digest);
    byte[] code = HexFormat.of().parseHex(proof.substring(proof.lastIndexOf('.') + 1));
    try {
      Ed25519Signer signer = new Ed25519Signer();
      signer.init(false, new Ed25519PublicKeyParameters(publicKey.toByteArray(), 0));
      signer.update(text, 0, text.length);
      return signer.verifySignature(code);
    } catch (IllegalArgumentException noKey) {
      return false;
    }
  }
}
