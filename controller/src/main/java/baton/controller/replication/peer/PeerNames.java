package baton.controller.replication.peer;

import baton.controller.clock.Background;
import baton.controller.clock.Waits;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Where members are, by this machine's name service. The name server may have been on the very
 * machine that is lost: then each look-up takes many seconds, and finds nothing. So nobody is held
 * up by one, and what was found before counts where nothing else is.
 *
 * <p>Thread-safe.
 */
final class PeerNames implements AutoCloseable {
  private static final long PATIENCE_MILLIS = 200;

  private final Function<String, InetSocketAddress> service;
  private final ExecutorService threads = Background.threads("peer-names");
  private final Map<String, InetSocketAddress> known = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<InetSocketAddress>> asked = new ConcurrentHashMap<>();

  /**
   * @param service looks up {@code host:port}, for as long as that takes
   */
  PeerNames(Function<String, InetSocketAddress> service) {
    this.service = service;
  }

  /** Completes with where that is; unresolved when no host of that name has ever been known. */
  CompletableFuture<InetSocketAddress> resolve(String address) {
    CompletableFuture<InetSocketAddress> answer = asked.computeIfAbsent(address, this::ask);
    InetSocketAddress before = known.get(address);
    return before == null
        ? answer
        : Waits.on(answer).completeOnTimeout(before, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<InetSocketAddress> ask(String address) {
    try {
      return CompletableFuture.supplyAsync(() -> lookUp(address), threads);
    } catch (RejectedExecutionException stopped) {
      return CompletableFuture.failedFuture(stopped);
    }
  }

  private InetSocketAddress lookUp(String address) {
    try {
      InetSocketAddress found = service.apply(address);
      if (found.isUnresolved()) {
        return known.getOrDefault(address, found);
      }
      known.put(address, found);
      return found;
    } finally {
      asked.remove(address);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
