package baton.controller.auth.slurm;

import baton.controller.auth.KeyFile;
import baton.controller.auth.UnusableKey;
import com.auth0.jwt.algorithms.Algorithm;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.JsonNode;

/**
 * The keys of slurm.jwks, or the one of slurm.key.
 *
 * @param signing signs, and verifies tokens that name no key
 * @param byId empty for slurm.key, which verifies a token whatever key it names
 */
record SlurmKeys(Key signing, Map<String, Key> byId) {
  private static final int LEAST_KEY_BYTES = 16;

  /**
   * @param id null for slurm.key
   * @param expires in epoch seconds; 0 for never
   */
  record Key(String id, Algorithm algorithm, long expires) {
    boolean isExpired(Instant now) {
      return expires != 0 && expires < now.getEpochSecond();
    }

    /** Whether a host that has this key verifies what {@code other} signs. */
    boolean verifies(Key other) {
      return (id == null || id.equals(other.id))
          && Arrays.equals(fingerprint(), other.fingerprint());
    }

    /** An algorithm does not tell its secret. */
    private byte[] fingerprint() {
      return algorithm.sign(new byte[0]);
    }
  }

  /** The key for a token's {@code kid}, which may be null. */
  Optional<Key> named(String id) {
    return id == null || byId.isEmpty() ? Optional.of(signing) : Optional.ofNullable(byId.get(id));
  }

  /**
   * The keys after the file has changed. Nodes may not have read it yet, so the signing key stays
   * while it is usable, and then gives way only to a key that was there before.
   */
  SlurmKeys following(SlurmKeys file, Instant now) {
    for (Key listed : file.byId.values()) {
      if (signing.verifies(listed) && !listed.isExpired(now)) {
        return new SlurmKeys(listed, file.byId);
      }
    }
    return byId.values().stream().anyMatch(known -> known.verifies(file.signing)) ? file : this;
  }

  static SlurmKeys ofKeyFile(Path file) throws UnusableKey {
    return new SlurmKeys(
        new Key(null, Algorithm.HMAC256(KeyFile.bytes(file, KeyFile.ANY_BY_OTHERS)), 0), Map.of());
  }

  static SlurmKeys ofKeySet(Path file) throws UnusableKey {
    JsonNode entries = KeyFile.keySet(file, KeyFile.ANY_BY_OTHERS);
    if (entries.isEmpty()) {
      throw new UnusableKey(file, "has no key");
    }
    Map<String, Key> keys = new LinkedHashMap<>();
    Key marked = null;
    for (JsonNode entry : entries) {
      Key key = key(entry, file);
      if (keys.put(key.id(), key) != null) {
        throw new UnusableKey(file, "has two keys with the kid " + key.id());
      }
      if (entry.path("use").asString("").equalsIgnoreCase("default")) {
        if (marked != null) {
          throw new UnusableKey(file, "has more than one default key");
        }
        marked = key;
      }
    }
    return new SlurmKeys(marked == null ? keys.values().iterator().next() : marked, keys);
  }

  private static Key key(JsonNode entry, Path file) throws UnusableKey {
    String id = entry.path("kid").stringValue(null);
    if (id == null) {
      throw new UnusableKey(file, "has a key without \"kid\"");
    }
    String place = "has a key " + id;
    if (!entry.path("kty").asString("").equalsIgnoreCase("oct")
        || !entry.path("alg").asString("").equalsIgnoreCase("HS256")) {
      throw new UnusableKey(file, place + " without \"kty\": \"oct\" and \"alg\": \"HS256\"");
    }
    byte[] secret;
    try {
      String text = entry.path("k").asString("").strip();
      secret = Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException malformed) {
      throw new UnusableKey(file, place + " whose \"k\" is not base64");
    }
    if (secret.length < LEAST_KEY_BYTES) {
      throw new UnusableKey(file, place + " of less than " + LEAST_KEY_BYTES + " bytes");
    }
    long expires = seconds(entry.path("exp"));
    if (expires < 0) {
      throw new UnusableKey(file, place + " whose \"exp\" is not a time in seconds");
    }
    return new Key(id, Algorithm.HMAC256(secret), expires);
  }

  /** Negative for what is no time. */
  private static long seconds(JsonNode time) {
    return switch (time.getNodeType()) {
      case MISSING, NULL -> 0;
      case NUMBER -> time.numberValue().longValue();
      case STRING -> NumberInput.parseAsLong(time.stringValue(), -1);
      case BOOLEAN -> time.booleanValue() ? 1 : 0;
      default -> -1;
    };
  }
}
