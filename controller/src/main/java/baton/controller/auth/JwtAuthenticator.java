package baton.controller.auth;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.credential.NameService;
import baton.controller.dispatch.names.LookUps;
import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.AuthenticatorChoice;
import baton.protocol.auth.Caller;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Bytes;
import com.auth0.jwt.JWT;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * auth/jwt: checks and issues tokens. It has its own threads, started on first use, so a hanging
 * key file or name service delays only requests with tokens. Thread-safe.
 */
public final class JwtAuthenticator implements Authenticator {
  private static final Logger LOG = LoggerFactory.getLogger(JwtAuthenticator.class);
  private static final int THREADS = 4;
  private static final int MAX_WAITING = 4096;

  /** Only one controller hears of a reconfiguration that changes nothing but the key. */
  private static final Duration KEYS_KEPT_FOR = Duration.ofSeconds(1);

  private final Supplier<JwtSettings> settings;
  private final TimeSource time;
  private final Function<String, Optional<Caller>> users;
  private final ExecutorService threads = Background.threads("tokens", THREADS, MAX_WAITING);
  private final ExecutorService lookUpThreads = LookUps.threads();
  private final AtomicBoolean outdated = new AtomicBoolean();
  private Loaded loaded; // guarded by this

  private record Loaded(JwtCheck check, long nanos) {}

  /**
   * @param settings from slurm.conf as last read
   */
  public JwtAuthenticator(Supplier<JwtSettings> settings, TimeSource time) {
    this(settings, time, new NameService(time)::named);
  }

  /**
   * @param users finds a user by name; may block
   */
  JwtAuthenticator(
      Supplier<JwtSettings> settings, TimeSource time, Function<String, Optional<Caller>> users) {
    this.settings = settings;
    this.time = time;
    this.users = users;
  }

  /**
   * Returns the authenticator for a server, which closes this one and {@code primary}. A client
   * must use {@code primary} alone: a token does not prove what a node answered.
   */
  public Authenticator beside(Authenticator primary) {
    return new AuthenticatorChoice(primary, Map.of(AuthPlugin.JWT, this));
  }

  public JwtSettings settings() {
    return settings.get();
  }

  /** Reads the keys at once, so that the log names a missing one early. Never blocks. */
  public void reloadKeys() {
    outdated.set(true);
    if (settings().isEnabled()) {
      var _ = onOwnThread(this::current);
    }
  }

  /** Signs a token; empty without an HS256 key. */
  public CompletionStage<Optional<String>> issue(String user, Duration lifespan) {
    return onOwnThread(() -> {
      Instant now = time.now();
      return current()
          .keys()
          .secret()
          .map(
              JWT.create()
                      .withExpiresAt(now.plus(lifespan))
                      .withIssuedAt(now)
                      .withClaim("sun", user)
                  ::sign);
    });
  }

  /** Clients cannot check a token, so a reply carries an empty one. */
  @Override
  public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
    return CompletableFuture.completedStage(new AuthSection(AuthPlugin.JWT, "", Optional.empty()));
  }

  @Override
  public CompletionStage<VerifyOutcome> verify(
      AuthSection section, int messageType, List<ByteBuffer> body) {
    if (!settings().isEnabled()) {
      return CompletableFuture.completedStage(
          new AuthRefusal(Reason.UNKNOWN_PLUGIN, "AuthAltTypes does not list auth/jwt"));
    }
    return CompletableFuture.completedStage(section)
        .thenComposeAsync(asked -> offLookUpThreads(current().of(asked, time.now())), threads)
        .exceptionally(JwtAuthenticator::passing);
  }

  /** The request is handled on the thread that completes its verdict. */
  private CompletableFuture<VerifyOutcome> offLookUpThreads(
      CompletableFuture<VerifyOutcome> verdict) {
    return verdict.isDone() ? verdict : verdict.thenApplyAsync(Function.identity(), threads);
  }

  private static VerifyOutcome passing(Throwable fault) {
    Throwable cause = fault instanceof CompletionException ? fault.getCause() : fault;
    if (cause instanceof RejectedExecutionException) {
      return new AuthRefusal(Reason.BUSY, "too many tokens wait to be checked");
    }
    if (cause instanceof NameServiceFailure) {
      return new AuthRefusal(Reason.UNAVAILABLE, cause.getMessage());
    }
    throw new CompletionException(cause);
  }

  private <T> CompletableFuture<T> onOwnThread(Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, threads);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(full);
    }
  }

  private synchronized JwtCheck current() {
    JwtSettings now = settings();
    long nanos = time.monotonicNanos();
    if (outdated.getAndSet(false) || loaded == null || !loaded.check().settings().equals(now)) {
      LookUps<String, Optional<Caller>> lookUps =
          new LookUps<>(
              (name, before) -> users.apply(name),
              time,
              () -> now.messageTimeout().dividedBy(2),
              lookUpThreads);
      loaded = new Loaded(new JwtCheck(now, read(now, List.of()), lookUps::of), nanos);
    } else if (nanos - loaded.nanos() >= KEYS_KEPT_FOR.toNanos()) {
      JwtCheck old = loaded.check();
      loaded = new Loaded(new JwtCheck(now, read(now, old.keys().problems()), old.users()), nanos);
    }
    return loaded.check();
  }

  private static JwtKeys read(JwtSettings settings, List<String> alreadyLogged) {
    JwtKeys keys = JwtKeys.read(settings);
    for (String problem : keys.problems()) {
      if (!alreadyLogged.contains(problem)) {
        LOG.error(
            "auth/jwt: {}. This controller rejects the tokens that need it. Every controller needs"
                + " the same file, readable by SlurmUser",
            problem);
      }
    }
    return keys;
  }

  @Override
  public void close() {
    threads.shutdown();
    lookUpThreads.shutdownNow();
  }
}
