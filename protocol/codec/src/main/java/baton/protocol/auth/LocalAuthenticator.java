package baton.protocol.auth;

import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs an {@link AuthScheme} on threads of its own. Digesting a large body takes too long for an
 * event loop, and requests are handled on the thread that verified them, as with munge.
 */
public final class LocalAuthenticator implements Authenticator, Executor {
  private static final AuthRefusal BUSY =
      new AuthRefusal(Reason.BUSY, "too many requests wait for authentication");

  private final AuthScheme scheme;
  private final Workers workers;

  /**
   * @param queueLength how many requests may wait; one more is refused as busy
   */
  public LocalAuthenticator(AuthScheme scheme, int threads, int queueLength) {
    this.scheme = scheme;
    AtomicInteger number = new AtomicInteger();
    this.workers =
        new Workers(threads, queueLength, work -> new AuthThread(work, number.incrementAndGet()));
  }

  private final class AuthThread extends Thread {
    AuthThread(Runnable work, int number) {
      super(work, "auth-" + number);
      setDaemon(true);
    }

    LocalAuthenticator owner() {
      return LocalAuthenticator.this;
    }
  }

  @Override
  public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
    return submit(workers::execute, BUSY, () -> scheme.seal(payload, audience));
  }

  @Override
  public CompletionStage<VerifyOutcome> verify(
      AuthSection section, int messageType, List<ByteBuffer> body) {
    return submit(
        MungeAuthenticator.BULK_TYPES.contains(messageType)
            ? workers::executeBulk
            : workers::execute,
        BUSY,
        () ->
            section.plugin() == scheme.plugin()
                ? scheme.verify(section, messageType, body)
                : new AuthRefusal(
                    Reason.UNKNOWN_PLUGIN, section.plugin() + " is not used by this cluster"));
  }

  /** Fails with {@link RejectedExecutionException} when there is no room. */
  @Override
  public void execute(Runnable work) {
    workers.execute(work);
  }

  private <T> CompletionStage<T> submit(Executor queue, T busy, Supplier<T> work) {
    boolean isHere = Thread.currentThread() instanceof AuthThread self && self.owner() == this;
    try {
      return CompletableFuture.supplyAsync(work, isHere ? Runnable::run : queue);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.completedStage(busy);
    }
  }

  @Override
  public void close() {
    workers.close(Duration.ofSeconds(5));
  }
}
