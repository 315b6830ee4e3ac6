package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.SealedSecret;
import baton.controller.replication.control.MachineSigner;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.Hex;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tokens, names put to what is asked, and secrets: who can read and who can pass for whom. */
final class MachineKeysTest {
  private static final Bytes SECRET = Bytes.of("a secret".getBytes(StandardCharsets.UTF_8));

  @Test
  void aTokenIsReadAsPeopleCopyIt() {
    MachineToken token = MachineToken.issue(MachineName.of("n1"), List.of("192.0.2.1:6900"), "ab");
    String text = token.text();
    assertEquals(Optional.of(token), MachineToken.parse(text));
    String broken =
        "\ufeff \"" + text.substring(0, 20) + "\r\n  " + text.substring(20) + "\"\u00a0";
    assertEquals(Optional.of(token), MachineToken.parse(broken));
    assertEquals(Optional.empty(), MachineToken.parse(text.substring(0, 30)));
    assertEquals(Optional.empty(), MachineToken.parse("baton2.abc"));
  }

  @Test
  void onlyTheKeysOwnerPutsHisNameToIt() {
    SigningKey key = SigningKey.generate();
    byte[] digest = {1, 2, 3};
    String proof = key.as(MachineName.of("n1")).proof(digest);
    assertTrue(MachineSigner.isProof(proof));
    assertEquals("n1", SigningKey.claimed(proof));
    assertTrue(SigningKey.isBy(key.publicKey(), proof, Hex.of(digest)));
    assertTrue(SigningKey.isBy(SigningKey.of(key.secret()).publicKey(), proof, Hex.of(digest)));
    assertFalse(SigningKey.isBy(key.publicKey(), proof, "010204"));
    assertFalse(SigningKey.isBy(SigningKey.generate().publicKey(), proof, Hex.of(digest)));
    assertFalse(SigningKey.isBy(Bytes.EMPTY, proof, Hex.of(digest)));
  }

  @Test
  void aSecretIsForOneMachineAndOnePurpose() throws IOException {
    SealingKey key = SealingKey.generate();
    SealedSecret sealed = SealingKey.seal(key.publicKey(), "munge-key", 2, SECRET);
    assertEquals(SECRET, SealingKey.of(key.secret()).open(sealed));
    assertThrows(IOException.class, () -> SealingKey.generate().open(sealed));
    assertThrows(IOException.class, () -> key.open(sealed.toBuilder().name("k3s-token").build()));
    assertThrows(IOException.class, () -> key.open(sealed.toBuilder().generation(3).build()));
    assertThrows(
        IOException.class, () -> SealingKey.seal(Bytes.of((byte) 1), "munge-key", 2, SECRET));
  }

  @Test
  void secretsInTheLogWantTheAuthoritysKey() throws IOException {
    PrivateKey authority = Certificates.newKeys().getPrivate();
    SecretVault vault = new SecretVault(() -> Optional.of(authority), Optional::empty);
    GroupSecret locked = vault.lock("munge-key", 1, SECRET);
    assertEquals(SECRET, vault.open(locked));
    assertFalse(locked.sealed().toHex().contains(SECRET.toHex()));
    SecretVault other =
        new SecretVault(() -> Optional.of(Certificates.newKeys().getPrivate()), Optional::empty);
    assertThrows(IOException.class, () -> other.open(locked));
    assertThrows(
        IOException.class, () -> new SecretVault(Optional::empty, Optional::empty).open(locked));
  }
}
