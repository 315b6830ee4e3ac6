package baton.controller.auth;

import baton.controller.rules.JsonDialect;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads a key or a key set from disk. Blocks. */
public final class KeyFile {
  /** What a secret key must not allow. */
  public static final Set<PosixFilePermission> ANY_BY_OTHERS =
      PosixFilePermissions.fromString("------rwx");

  /** What public keys must not allow. */
  static final Set<PosixFilePermission> WRITE_BY_OTHERS = Set.of(PosixFilePermission.OTHERS_WRITE);

  private static final int MAX_BYTES = 1 << 20;

  private KeyFile() {}

  /** Every byte is part of a key, a final newline too. */
  public static byte[] bytes(Path file, Set<PosixFilePermission> forbidden) throws UnusableKey {
    try {
      PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
      if (!attributes.isRegularFile() || attributes.size() > MAX_BYTES) {
        throw new UnusableKey(file, "is not a regular file of at most 1 MiB");
      }
      if (!Collections.disjoint(attributes.permissions(), forbidden)) {
        String mode = PosixFilePermissions.toString(attributes.permissions());
        throw new UnusableKey(file, "is open to other users (" + mode + ")");
      }
      byte[] content = Files.readAllBytes(file);
      if (content.length == 0) {
        throw new UnusableKey(file, "is empty");
      }
      return content;
    } catch (NoSuchFileException missing) {
      throw new UnusableKey(file, "does not exist");
    } catch (AccessDeniedException denied) {
      throw new UnusableKey(file, "cannot be read: permission denied");
    } catch (IOException failure) {
      throw new UnusableKey(file, "cannot be read: " + failure.getMessage());
    }
  }

  /** The array {@code keys} of a JSON web key set (RFC 7517). */
  public static JsonNode keySet(Path file, Set<PosixFilePermission> forbidden) throws UnusableKey {
    try {
      JsonNode keys = JsonDialect.builder().build().readTree(bytes(file, forbidden)).path("keys");
      if (!keys.isArray()) {
        throw new UnusableKey(file, "has no array \"keys\"");
      }
      return keys;
    } catch (JacksonException malformed) {
      throw new UnusableKey(file, "is not valid JSON");
    }
  }
}
