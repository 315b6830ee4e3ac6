package baton.controller.auth;

import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import com.auth0.jwt.algorithms.Algorithm;
import java.math.BigInteger;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** The keys of auth/jwt as read at one time. One unusable file does not disable the other. */
public final class JwtKeys {
  private final List<String> problems = new ArrayList<>();
  private final Optional<Algorithm> secret;
  private final Map<String, Algorithm> publicKeys;

  private JwtKeys(JwtSettings settings) {
    secret = settings.keyFile().flatMap(file -> readSecret(file, settings.release()));
    publicKeys =
        settings.keySetFile().map(file -> readKeySet(file, settings.release())).orElse(Map.of());
  }

  /** Blocks. */
  public static JwtKeys read(JwtSettings settings) {
    return new JwtKeys(settings);
  }

  /** One phrase for each file that could not be used. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** The HS256 key. */
  Optional<Algorithm> secret() {
    return secret;
  }

  boolean haveSigned(SignedToken token) {
    return secret.filter(token::isSignedBy).isPresent()
        || token.keyId().map(publicKeys::get).filter(token::isSignedBy).isPresent();
  }

  private Optional<Algorithm> readSecret(Path file, Release release) {
    try {
      return Optional.of(
          Algorithm.HMAC256(KeyFile.bytes(file, forbidden(KeyFile.ANY_BY_OTHERS, release))));
    } catch (UnusableKey unusable) {
      problems.add(unusable.getMessage());
      return Optional.empty();
    }
  }

  private Map<String, Algorithm> readKeySet(Path file, Release release) {
    Map<String, Algorithm> keys = new HashMap<>();
    try {
      for (JsonNode key : KeyFile.keySet(file, forbidden(KeyFile.WRITE_BY_OTHERS, release))) {
        if (isRs256(key, release)) {
          keys.putIfAbsent(field(file, key, "kid"), rs256(file, key));
        }
      }
      return Collections.unmodifiableMap(keys);
    } catch (UnusableKey unusable) {
      problems.add(unusable.getMessage());
      return Map.of();
    }
  }

  private static Set<PosixFilePermission> forbidden(
      Set<PosixFilePermission> permissions, Release release) {
    return Behaviour.TOKEN_KEYS_MUST_BE_PROTECTED.in(release) ? permissions : Set.of();
  }

  private static boolean isRs256(JsonNode key, Release release) {
    return key.has("alg")
        ? key.get("alg").asString("").equalsIgnoreCase("RS256")
        : Behaviour.TOKEN_KEYS_NEED_NO_ALGORITHM.in(release)
            && (!key.hasNonNull("kty") || key.get("kty").asString("").equals("RSA"));
  }

  private static Algorithm rs256(Path file, JsonNode key) throws UnusableKey {
    return rs256(field(file, key, "n"), field(file, key, "e"))
        .orElseThrow(() -> new UnusableKey(file, "has an invalid RSA key"));
  }

  /** The public key with the {@code n} and {@code e} of a JSON web key; empty if it is invalid. */
  public static Optional<Algorithm> rs256(String modulus, String exponent) {
    try {
      RSAPublicKeySpec numbers = new RSAPublicKeySpec(number(modulus), number(exponent));
      return Optional.of(
          Algorithm.RSA256(
              (RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(numbers), null));
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static String field(Path file, JsonNode key, String name) throws UnusableKey {
    if (!key.hasNonNull(name)) {
      throw new UnusableKey(file, "has a key without \"" + name + "\"");
    }
    return key.get(name).asString("");
  }

  /** Some providers use the standard alphabet of base64 instead of the one for URLs. */
  private static BigInteger number(String base64) {
    return new BigInteger(
        1, Base64.getUrlDecoder().decode(base64.replace('+', '-').replace('/', '_')));
  }
}
