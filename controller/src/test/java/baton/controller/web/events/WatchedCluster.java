package baton.controller.web.events;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Delta;
import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpStream;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.replication.state.StateAt;
import baton.controller.snapshot.LogPosition;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.Viewer;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/** One controller's hub beside a {@link Fixture}. The test cuts the batches and gives the ticks. */
final class WatchedCluster implements AutoCloseable, TimeSource, FaultHandler {
  private static final int SETTLING_ROUNDS = 50;

  final EventHub hub;
  volatile boolean hasQuorum = true;
  private final Fixture cluster;
  private final ScheduledExecutorService thread = Background.timer("events");
  private final List<Delta> deltas = new ArrayList<>();
  private final List<Throwable> faults = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();

  WatchedCluster(Fixture cluster, Path directory, Room room) {
    this.cluster = cluster;
    hub =
        new EventHub(
            directory,
            patience -> CompletableFuture.completedStage(hasQuorum),
            this,
            new Quarantine(this, this::monotonicNanos),
            thread,
            room);
    hub.loaded(at(cluster.state()));
    cluster.onDelta(deltas::add);
  }

  private static StateAt<ClusterState> at(ClusterState state) {
    return new StateAt<>(state, LogPosition.BEFORE_FIRST);
  }

  /** Hands over all commands since the last call as one batch, and lets a quarter second pass. */
  void tick() {
    if (!deltas.isEmpty()) {
      hub.changed(at(cluster.state()), List.copyOf(deltas));
      deltas.clear();
    }
    nanos.addAndGet(250_000_000);
    CompletableFuture.runAsync(hub::tick, thread).join();
    settle();
  }

  private void settle() {
    for (int round = 0; round < SETTLING_ROUNDS; round++) {
      Background.awaitIdle(thread);
    }
    if (!faults.isEmpty()) {
      throw new AssertionError(faults.get(0));
    }
  }

  ApiCall call(long uid, String query) {
    HttpRequest request =
        new HttpRequest(
            "GET",
            "/events?" + query,
            "/events",
            new QueryStringDecoder("/events?" + query).parameters(),
            Map.of(),
            Bytes.EMPTY,
            null,
            Map.of());
    Requester requester =
        new Requester(Uid.of(uid), Gid.of(uid), uid == 0, Release.NEWEST, 0, cluster.now());
    Viewer viewer = new Viewer(Uid.of(uid), Gid.of(uid), uid != Viewer.ANONYMOUS.uid().value());
    return new ApiCall(request, viewer, cluster.state(), requester);
  }

  /** Opens a stream, or throws the {@link ApiError}. */
  Client watch(long uid, String query) {
    tick();
    Client client = new Client();
    try {
      hub.open(call(uid, query)).toCompletableFuture().join().stream().orElseThrow().accept(client);
    } catch (CompletionException refused) {
      throw (RuntimeException) refused.getCause();
    }
    settle();
    return client;
  }

  @Override
  public Instant now() {
    return cluster.now();
  }

  @Override
  public long monotonicNanos() {
    return nanos.get();
  }

  @Override
  public void fatal(String what, Throwable cause) {
    faults.add(cause);
  }

  @Override
  public void report(String what, Throwable cause) {
    faults.add(cause);
  }

  @Override
  public void close() {
    hub.close();
  }

  /** What a stream has carried. */
  static final class Client implements HttpStream {
    volatile boolean reads = true;
    volatile boolean closed;
    volatile Runnable whenClosed = () -> {};
    private final List<String> lines = new CopyOnWriteArrayList<>();

    <T> List<T> all(String event, Class<T> type) {
      List<T> found = new ArrayList<>();
      for (int i = 0; i < lines.size(); i++) {
        if (lines.get(i).equals("event: " + event)) {
          found.add(parse(lines.get(i + 1).substring("data: ".length()), type));
        }
      }
      return found;
    }

    private static <T> T parse(String json, Class<T> type) {
      try {
        return ApiJson.read(Bytes.owning(json.getBytes(StandardCharsets.UTF_8)), type);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Each job event as its id and state, with "!" if it is final. */
    List<String> jobs() {
      return all("job", JobEvent.class).stream()
          .map(job -> job.id() + " " + job.state() + (job.isFinal() ? "!" : ""))
          .toList();
    }

    String position() {
      List<String> ids = lines.stream().filter(line -> line.startsWith("id: ")).toList();
      return ids.getLast().substring("id: ".length());
    }

    @Override
    public void write(Bytes bytes) {
      lines.addAll(new String(bytes.toByteArray(), StandardCharsets.UTF_8).lines().toList());
    }

    @Override
    public boolean isWritable() {
      return reads && !closed;
    }

    @Override
    public void onWritable(Runnable callback) {}

    @Override
    public void onClose(Runnable callback) {
      Runnable earlier = whenClosed;
      whenClosed =
          () -> {
            if (earlier != null) {
              earlier.run();
            }
            callback.run();
          };
    }

    @Override
    public void close() {
      closed = true;
      whenClosed.run();
    }
  }
}
