package baton.client;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthScheme;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.Caller;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungePool;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.UserDatabase;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.conf.ClientConf;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How requests prove who sends them.
 *
 * @param audience who may decode a credential
 * @param expired whether the last token that was sent has expired
 * @param isMunge whether the controller needs its munged to check a credential
 */
record Credentials(
    Authenticator authenticator, Audience audience, BooleanSupplier expired, boolean isMunge) {
  private static final int THREADS = 2;
  private static final int MOST_WAITING = 4096;
  private static final Duration MUNGED_RESTART = Duration.ofSeconds(2);
  private static final Pattern EXPIRY = Pattern.compile("\"exp\"\\s*:\\s*(\\d+)");

  static Credentials munge(ClientConf cluster, Map<String, String> environment)
      throws SlurmException {
    if (!cluster.authType().toLowerCase(Locale.ROOT).endsWith("munge")) {
      throw new SlurmException(
          "The cluster has AuthType="
              + cluster.authType()
              + ", and this client knows munge and tokens."
              + " Set SLURM_JWT, or give the connector a token.");
    }
    try {
      Audience audience = audience(cluster.slurmUser());
      AuthInfo munged = AuthInfo.parse(cluster.authInfo(), environment);
      MungePool pool =
          new MungePool(new MungePool.Settings(munged, THREADS, MOST_WAITING, MUNGED_RESTART));
      return new Credentials(
          new MungeAuthenticator(pool, DigestPolicy.STRICT), audience, () -> false, true);
    } catch (LinkageError missing) {
      throw new SlurmException(
          "libmunge.so.2 cannot be loaded. Install munge, or use a token.", missing);
    }
  }

  private static Audience audience(Optional<String> slurmUser) throws SlurmException {
    if (slurmUser.isEmpty()) {
      return Audience.anyone();
    }
    Optional<Uid> uid;
    try {
      uid = new UserDatabase().uidOf(slurmUser.get());
    } catch (IOException silent) {
      throw new UnavailableException("SlurmUser " + slurmUser.get() + ": " + silent.getMessage());
    }
    return uid.map(Audience::only)
        .orElseThrow(() ->
            new SlurmException("SlurmUser " + slurmUser.get() + " is not a user of this host."));
  }

  static Credentials tokens(Supplier<String> current) {
    AtomicReference<String> last = new AtomicReference<>("");
    Supplier<String> remembered =
        () -> {
          String token =
              Objects.requireNonNull(current.get(), "the supplier gave no token").strip();
          last.set(token);
          return token;
        };
    return new Credentials(
        new LocalAuthenticator(new Bearer(remembered), THREADS, MOST_WAITING),
        Audience.anyone(),
        () -> hasExpired(last.get()),
        false);
  }

  /** False for a token that does not say. */
  private static boolean hasExpired(String token) {
    String[] parts = token.split("\\.", -1);
    if (parts.length < 2) {
      return false;
    }
    try {
      Matcher expiry =
          EXPIRY.matcher(
              new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8));
      return expiry.find() && Long.parseLong(expiry.group(1)) < Instant.now().getEpochSecond();
    } catch (IllegalArgumentException unreadable) {
      return false;
    }
  }

  /** The client's side of auth/jwt. It has no key, so it cannot check who replies. */
  private record Bearer(Supplier<String> tokens) implements AuthScheme {
    private static final Caller UNPROVEN =
        new Caller(Uid.of(NoVal.NO_VAL), Gid.of(NoVal.NO_VAL), Optional.empty());

    @Override
    public AuthPlugin plugin() {
      return AuthPlugin.JWT;
    }

    @Override
    public SealOutcome seal(Supplier<Bytes> payload, Audience audience) {
      return new AuthSection(AuthPlugin.JWT, tokens.get(), Optional.empty());
    }

    @Override
    public VerifyOutcome verify(AuthSection section, int messageType, List<ByteBuffer> body) {
      return new Verified(UNPROVEN, DigestType.K12, AuthPlugin.JWT);
    }
  }
}
