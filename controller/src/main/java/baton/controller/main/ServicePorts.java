package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.model.ClusterState;
import baton.controller.model.Ownership;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.protocol.net.server.SlurmServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens Slurm's ports while Baton runs the cluster and closes them otherwise, since slurmctld may
 * need them on the same host. Thread-safe; uses its own thread.
 */
final class ServicePorts implements StateFollower<ClusterState, Delta>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServicePorts.class);
  private static final Duration DRAIN_WITHIN = Duration.ofSeconds(3);
  private static final long AGAIN_MILLIS = 50;

  /** Listens on an address. */
  @FunctionalInterface
  interface Binding {
    SlurmServer bind(InetSocketAddress address) throws IOException;
  }

  /** Why this controller leaves clients and nodes to the others. */
  enum Outage {
    MUNGED,
    LAG
  }

  private final List<InetSocketAddress> addresses;
  private final Binding binding;
  private final Supplier<ClusterState> state;
  private final ExecutorService executor;
  private final List<SlurmServer> servers = new CopyOnWriteArrayList<>();
  private final Supplier<Duration> messageTimeout;
  private final Set<Outage> outages = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  ServicePorts(
      List<InetSocketAddress> addresses,
      Binding binding,
      Supplier<ClusterState> state,
      ExecutorService executor,
      Supplier<Duration> messageTimeout) {
    this.addresses = addresses;
    this.binding = binding;
    this.state = state;
    this.executor = executor;
    this.messageTimeout = messageTimeout;
  }

  private boolean isOwned() {
    return state.get().facts().ownership() == Ownership.ACTIVE;
  }

  /** Keeps them closed during an outage, so that clients and nodes go on to the next controller. */
  void pause(Outage outage, boolean begins) {
    if (begins) {
      outages.add(outage);
    } else {
      outages.remove(outage);
    }
    lookSoon();
  }

  /**
   * Opens them for the first time, if the cluster is to be served.
   *
   * @throws IOException if one cannot be had
   */
  void begin() throws IOException {
    if (isOwned()) {
      open();
    }
  }

  private synchronized void open() throws IOException {
    for (InetSocketAddress address : addresses.subList(servers.size(), addresses.size())) {
      servers.add(binding.bind(address));
    }
  }

  /** Those that are open: a view that changes. */
  List<SlurmServer> servers() {
    return Collections.unmodifiableList(servers);
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    boolean owned = current.state().facts().ownership() == Ownership.ACTIVE;
    if ((owned && outages.isEmpty()) == servers.isEmpty()) {
      lookSoon();
    }
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    loaded(current);
  }

  private void lookSoon() {
    try {
      executor.execute(this::look);
    } catch (RejectedExecutionException stopping) {
      LOG.debug("the controller stops");
    }
  }

  private void look() {
    if (closed) {
      return;
    }
    boolean paused = !outages.isEmpty();
    if (isOwned() && !paused && servers.size() < addresses.size()) {
      try {
        open();
        LOG.info("Baton controls the cluster: the Slurm ports are open");
      } catch (IOException e) {
        // who had the ports may need a moment to let them go
        LOG.warn("Baton controls the cluster, but {}", e.getMessage());
        rest();
        lookSoon();
      }
    }
    if (!isOwned() && !servers.isEmpty()) {
      LOG.info("Baton no longer controls the cluster: closing the Slurm ports");
      drain();
    } else if (paused) {
      stopAccepting();
    }
  }

  /**
   * A request in progress may still succeed, so it keeps its connection for as long as its client
   * waits. The close comes only then, because a drain does not wait for HTTP. The ports can open
   * again meanwhile.
   */
  private synchronized void stopAccepting() {
    Duration patience = messageTimeout.get();
    for (SlurmServer server : servers) {
      var _ = server.drain(patience);
      CompletableFuture.delayedExecutor(patience.toMillis(), TimeUnit.MILLISECONDS, executor)
          .execute(server::close);
    }
    servers.clear();
  }

  private synchronized void drain() {
    List<CompletableFuture<Void>> drains = new ArrayList<>();
    for (SlurmServer server : servers) {
      drains.add(server.drain(DRAIN_WITHIN).toCompletableFuture());
    }
    for (CompletableFuture<Void> drain : drains) {
      try {
        drain.get(DRAIN_WITHIN.toMillis() * 2, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException e) {
        LOG.warn("closing client connections that did not finish in time", e);
      }
    }
    servers.forEach(SlurmServer::close);
    servers.clear();
  }

  private static void rest() {
    try {
      Thread.sleep(AGAIN_MILLIS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed = true;
    drain();
  }
}
