package baton.controller.auth;

import baton.controller.conf.SlurmConf;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** What AuthAltTypes and AuthAltParameters say about auth/jwt. */
public record JwtSettings(
    boolean isEnabled,
    String parameters,
    String stateSaveLocation,
    Uid slurmUser,
    Duration messageTimeout,
    Release release) {
  /** The key's name in StateSaveLocation, unless AuthAltParameters names a file. */
  public static final String DEFAULT_KEY = "jwt_hs256.key";

  private static final Pattern PLUGIN = Pattern.compile("(^|,)\\s*(auth/)?jwt\\s*(,|$)");

  public static JwtSettings of(SlurmConf conf) {
    return new JwtSettings(
        PLUGIN.matcher(setting(conf, "AuthAltTypes")).find(),
        setting(conf, "AuthAltParameters"),
        conf.values().text("StateSaveLocation", conf.release()),
        conf.slurmUser().uid(),
        conf.messageTimeout(),
        conf.release());
  }

  /** The settings of the current slurm.conf, parsed once for each reload. Thread-safe. */
  public static Supplier<JwtSettings> following(Supplier<SlurmConf> current) {
    record Parsed(SlurmConf conf, JwtSettings settings) {}
    AtomicReference<Parsed> last = new AtomicReference<>();
    return () -> {
      SlurmConf conf = current.get();
      Parsed known = last.get();
      if (known == null || !isSame(known.conf(), conf)) {
        known = new Parsed(conf, of(conf));
        last.set(known);
      }
      return known.settings();
    };
  }

  @SuppressWarnings("ReferenceEquality") // to compare the contents costs more than to parse them
  private static boolean isSame(SlurmConf one, SlurmConf other) {
    return one == other;
  }

  /** The HS256 key. A site with a key set has one only if it names one. */
  public Optional<Path> keyFile() {
    Optional<Path> named = option("jwt_key", "[^,]*").map(Path::of);
    return named.isPresent() || keySetFile().isPresent()
        ? named
        : Optional.of(Path.of(stateSaveLocation, DEFAULT_KEY));
  }

  /** The RS256 keys. */
  public Optional<Path> keySetFile() {
    return option("jwks", "[^,]*").map(Path::of);
  }

  /** Whether only root and SlurmUser get tokens. */
  public boolean isCreationDisabled() {
    return parameters.contains("disable_token_creation");
  }

  /** The limit for all but root and SlurmUser. A value that is not positive sets none. */
  public Optional<Duration> maxLifespan() {
    return option("max_token_lifespan", "[0-9]{1,18}")
        .map(Long::parseLong)
        .filter(seconds -> seconds > 0)
        .map(Duration::ofSeconds);
  }

  /** The claims that may name the user; the first that a token has counts. */
  List<String> userClaims() {
    List<String> claims = new ArrayList<>(List.of("sun", "username"));
    if (Behaviour.TOKENS_HAVE_A_SITES_USER_CLAIM.in(release())) {
      option("userclaimfield", "[^,]+").ifPresent(claims::add);
    }
    return claims;
  }

  /** Whether a token's own uid and gid count. */
  public boolean usesClientIds() {
    return Behaviour.TOKENS_MAY_CARRY_IDS.in(release())
        && parameters.contains("use_jwt_client_ids");
  }

  boolean requiresClientIds() {
    return usesClientIds() && parameters.contains("use_jwt_client_ids_only");
  }

  boolean mayActForOthers(Uid user) {
    return user.equals(Uid.ROOT) || user.equals(slurmUser);
  }

  private static String setting(SlurmConf conf, String key) {
    return Objects.requireNonNullElse(conf.values().set(key), "");
  }

  private Optional<String> option(String name, String value) {
    return Pattern.compile("(?i)(?:^|,)\\s*" + name + "=(" + value + ")")
        .matcher(parameters)
        .results()
        .findFirst()
        .map(found -> found.group(1));
  }
}
