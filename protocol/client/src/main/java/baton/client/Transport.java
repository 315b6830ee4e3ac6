package baton.client;

import baton.protocol.auth.Authenticator;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Sends one message to one controller, and blocks until its outcome is known. Thread-safe. */
final class Transport implements AutoCloseable {
  private static final int CONNECTIONS_PER_CONTROLLER = 32;
  private static final int MOST_CONNECTIONS = 1024;
  private static final int MOST_WAITING = 100_000;

  /** Slurm's own limit. The list of 100,000 jobs has about 100 MB. */
  private static final int MOST_REPLY_BYTES = 1 << 30;

  /** An exchange ends by itself in time, unless the client is closed meanwhile. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final EventLoops loops = new EventLoops(1);
  private final Authenticator authenticator;
  private final SlurmClient client;
  private final SendOptions options;
  private final BooleanSupplier tokenExpired;
  private final boolean usesMunge;

  /**
   * Callers wait here. In the client's queue they would use up their time for a reply, so that a
   * burst of submissions would be sent at the last moment, and their outcomes be unknown. Each
   * controller has its own, or one that hangs would keep calls from the others.
   */
  private final Map<ControllerAddress, Semaphore> freeConnections = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /** Takes the credentials over, and closes them in the end. */
  Transport(Credentials credentials, Duration messageTimeout, Duration connectTimeout) {
    authenticator = credentials.authenticator();
    tokenExpired = credentials.expired();
    usesMunge = credentials.isMunge();
    options = SendOptions.to(credentials.audience()).within(messageTimeout);
    client =
        new SlurmClient(
            loops,
            authenticator,
            new SlurmClient.Settings(
                MOST_CONNECTIONS,
                MOST_WAITING,
                MOST_REPLY_BYTES,
                MOST_REPLY_BYTES,
                connectTimeout));
  }

  boolean usesMunge() {
    return usesMunge;
  }

  boolean hasExpiredToken() {
    return tokenExpired.getAsBoolean();
  }

  SendOutcome send(ControllerAddress controller, Release release, Message message)
      throws InterruptedException {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    InetSocketAddress peer = new InetSocketAddress(controller.host(), controller.port());
    if (peer.isUnresolved()) {
      return new SendFailure(SendFailure.Reason.UNREACHABLE, "unknown host");
    }
    Semaphore connections =
        freeConnections.computeIfAbsent(
            controller, any -> new Semaphore(CONNECTIONS_PER_CONTROLLER, true));
    if (!connections.tryAcquire(options.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
      return new SendFailure(
          SendFailure.Reason.TOO_MANY, "all of this client's connections to it are in use");
    }
    try {
      if (closed) {
        throw new IllegalStateException("the client is closed");
      }
      SendOutcome outcome =
          client
              .send(peer, release, message, options)
              .toCompletableFuture()
              .get(options.timeout().plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
      return closed && outcome instanceof SendFailure ? cutOff() : outcome;
    } catch (ExecutionException | TimeoutException | RejectedExecutionException stopped) {
      return cutOff();
    } finally {
      connections.release();
    }
  }

  /** Closing also stops an exchange whose message has already been sent. */
  private static SendFailure cutOff() {
    return new SendFailure(SendFailure.Reason.CLOSED, "the client stopped waiting");
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      client.close();
      authenticator.close();
      loops.close();
    }
  }
}
