package baton.controller.machine;

import baton.controller.model.machine.GroupSecret;
import baton.protocol.type.Bytes;
import baton.protocol.type.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts secrets with a key derived from the certificate authority's, which every member has. A
 * log, snapshot or backup alone reveals none. Replacing the authority re-encrypts them.
 */
final class SecretVault {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Supplier<Optional<PrivateKey>> authorityKey;
  private final Supplier<Optional<PrivateKey>> formerKey;

  /**
   * @param formerKey of the authority before, while both count
   */
  SecretVault(
      Supplier<Optional<PrivateKey>> authorityKey, Supplier<Optional<PrivateKey>> formerKey) {
    this.authorityKey = authorityKey;
    this.formerKey = formerKey;
  }

  /**
   * Seals a secret.
   *
   * @throws IOException while not all members are known to have the same key
   */
  GroupSecret lock(String name, long generation, Bytes secret) throws IOException {
    if (formerKey.get().isPresent()) {
      throw new IOException(
          "the certificate authority is being replaced: try again. If this persists, run baton"
              + " cluster rotate --authority to see what it is waiting for");
    }
    return lock(name, generation, secret, authority());
  }

  private static GroupSecret lock(String name, long generation, Bytes secret, PrivateKey authority)
      throws IOException {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    byte[] text =
        cipher(Cipher.ENCRYPT_MODE, name, generation, nonce, secret.toByteArray(), authority);
    byte[] both = Arrays.copyOf(nonce, nonce.length + text.length);
    System.arraycopy(text, 0, both, nonce.length, text.length);
    return GroupSecret.builder()
        .name(name)
        .generation(generation)
        .sealed(Bytes.owning(both))
        .build();
  }

  private PrivateKey authority() throws IOException {
    return authorityKey
        .get()
        .orElseThrow(() ->
            new IOException(
                "this controller has not received the certificate authority's key yet"));
  }

  Bytes open(GroupSecret secret) throws IOException {
    Optional<PrivateKey> former = formerKey.get();
    try {
      return open(secret, authority());
    } catch (IOException other) {
      if (former.isEmpty()) {
        throw other;
      }
      return open(secret, former.get());
    }
  }

  private static Bytes open(GroupSecret secret, PrivateKey authority) throws IOException {
    byte[] both = secret.sealed().toByteArray();
    byte[] nonce = Arrays.copyOf(both, NONCE_BYTES);
    byte[] text = Arrays.copyOfRange(both, NONCE_BYTES, both.length);
    return Bytes.owning(
        cipher(Cipher.DECRYPT_MODE, secret.name(), secret.generation(), nonce, text, authority));
  }

  /** Seals those by the authority's key that are sealed by the key of the one before. */
  List<GroupSecret> anew(List<GroupSecret> secrets) throws IOException {
    Optional<PrivateKey> former = formerKey.get();
    List<GroupSecret> anew = new ArrayList<>();
    for (GroupSecret secret : secrets) {
      Optional<Bytes> old = former.flatMap(key -> tryOpen(secret, key));
      if (old.isPresent()) {
        anew.add(lock(secret.name(), secret.generation(), old.get(), authority()));
      }
    }
    return anew;
  }

  /** One from a backup of another group opens by no key here, and stays. */
  private static Optional<Bytes> tryOpen(GroupSecret secret, PrivateKey key) {
    try {
      return Optional.of(open(secret, key));
    } catch (IOException other) {
      return Optional.empty();
    }
  }

  private static byte[] cipher(
      int mode, String name, long generation, byte[] nonce, byte[] text, PrivateKey authority)
      throws IOException {
    MessageDigest key = Sha256.newDigest();
    key.update("baton group secrets 1".getBytes(StandardCharsets.UTF_8));
    key.update(authority.getEncoded());
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode, new SecretKeySpec(key.digest(), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
      cipher.updateAAD((name + " " + generation).getBytes(StandardCharsets.UTF_8));
      return cipher.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "the group's secret " + name + " cannot be decrypted on this controller", e);
    }
  }
}
