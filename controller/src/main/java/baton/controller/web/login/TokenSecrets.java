package baton.controller.web.login;

import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.snapshot.DurableFile;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import java.util.stream.Stream;

/** The secrets behind {@link OwnTokens} (ADR 0075). */
public final class TokenSecrets {
  private static final String FILE = "token.key";
  private static final int BYTES = 32;

  private TokenSecrets() {}

  /** For a member of a group. It uses the key's number, because a key has several encodings. */
  public static List<Bytes> of(CertificateAuthority authority) {
    return Stream.concat(authority.key().stream(), authority.formerKey().stream())
        .map(key -> Bytes.owning(((ECPrivateKey) key).getS().toByteArray()))
        .toList();
  }

  /** For a controller without a group. Replaces a missing or truncated file. Blocks. */
  public static Bytes in(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    if (!Files.exists(file) || Files.size(file) != BYTES) {
      byte[] secret = new byte[BYTES];
      new SecureRandom().nextBytes(secret);
      DurableFile.write(file, secret);
    }
    return Bytes.owning(Files.readAllBytes(file));
  }
}
