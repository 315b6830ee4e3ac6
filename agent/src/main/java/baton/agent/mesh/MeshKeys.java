package baton.agent.mesh;

import baton.agent.host.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;

/**
 * This machine's private keys on the mesh, made here and never sent: the one in use, and while keys
 * change the next. File {@code mesh}, a key in a line, as wg writes them.
 */
public final class MeshKeys {
  private static final String FILE = "mesh";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path file;
  private String current;
  private Optional<String> next;

  private MeshKeys(Path file, String current, Optional<String> next) {
    this.file = file;
    this.current = current;
    this.next = next;
  }

  /** Reads them, and makes the first. */
  public static MeshKeys in(Path state) throws IOException {
    Path file = state.resolve(FILE);
    if (Files.exists(file)) {
      List<String> lines = HostFile.readLines(file);
      if (!lines.isEmpty() && lines.stream().allMatch(MeshKeys::isKey)) {
        return new MeshKeys(file, lines.get(0), lines.stream().skip(1).findFirst());
      }
    }
    MeshKeys keys = unsaved(state);
    HostFile.directory(state, "rwx------", null);
    keys.save();
    return keys;
  }

  /** New ones, which take the place of the old when they are {@linkplain #save saved}. */
  public static MeshKeys unsaved(Path state) {
    return new MeshKeys(state.resolve(FILE), generate(), Optional.empty());
  }

  private static boolean isKey(String text) {
    return text.matches("[A-Za-z0-9+/]{43}=");
  }

  /** X25519, with the bits set that wg sets in a key. */
  private static String generate() {
    byte[] key = new X25519PrivateKeyParameters(RANDOM).getEncoded();
    key[0] &= (byte) 248;
    key[31] = (byte) ((key[31] & 127) | 64);
    return Base64.getEncoder().encodeToString(key);
  }

  /** The public half of a key, as wg writes it. */
  static String publicOf(String key) {
    return Base64.getEncoder()
        .encodeToString(
            new X25519PrivateKeyParameters(Base64.getDecoder().decode(key), 0)
                .generatePublicKey()
                .getEncoded());
  }

  public void save() throws IOException {
    String text = current + "\n" + next.map(key -> key + "\n").orElse("");
    HostFile.write(file, text, HostFile.SECRET);
  }

  String current() {
    return current;
  }

  Optional<String> next() {
    return next;
  }

  /** What others know this machine by. */
  public String publicKey() {
    return publicOf(current);
  }

  /** What they will know it by. */
  public Optional<String> nextPublicKey() {
    return next.map(MeshKeys::publicOf);
  }

  void prepare() throws IOException {
    if (next.isEmpty()) {
      // the group must not learn of a key that a reboot would lose
      Optional<String> made = Optional.of(generate());
      new MeshKeys(file, current, made).save();
      next = made;
    }
  }

  /** The next key is the one in use from now on, if there is one. */
  void change() throws IOException {
    if (next.isPresent()) {
      current = next.get();
      next = Optional.empty();
      save();
    }
  }

  /** A change that this machine was no part of is over: what it had made for it is of no use. */
  void forgetNext() throws IOException {
    if (next.isPresent()) {
      next = Optional.empty();
      save();
    }
  }

  @Override
  public String toString() {
    return "MeshKeys" + Arrays.asList(publicKey());
  }
}
