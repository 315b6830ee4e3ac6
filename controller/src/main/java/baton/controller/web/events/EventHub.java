package baton.controller.web.events;

import baton.controller.apply.change.Delta;
import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.fault.Quarantine;
import baton.controller.http.ConnectionLimit;
import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Follows the state and serves {@code GET /events}. The state's feed only hands its deltas over.
 * All other work runs on one thread, so watchers take one core at most.
 */
public final class EventHub implements StateFollower<ClusterState, Delta>, AutoCloseable {
  /** Each tick costs a write for each watcher that has news. */
  private static final Duration TICK = Duration.ofMillis(250);

  private static final int MOST_WAITING_BATCHES = 8_192;

  /** A filter this short always has room, so long ones cannot keep it out. */
  private static final int FREE_FILTER_VALUES = 32;

  /**
   * @param deltas empty if the state did not come about by commands
   */
  private record News(ClusterState state, List<Delta> deltas) {}

  /** What other threads may read. */
  private record Known(ClusterState state, Collection<ShownJob> forgotten) {}

  private final ScheduledExecutorService thread;
  private final Quarantine quarantine;
  private final EndedJobsFile file;
  private final Watchers watchers;
  private final Room room;

  /**
   * One for each stream, from its request until its connection closes. Counted on the hub's thread,
   * a crowd would hold all of the port's connections while it waits to be refused.
   */
  private final Semaphore places;

  /** Held like the places. A list of ids takes forty times the memory of its text. */
  private final Semaphore filterValues;

  // guarded by this
  private List<News> waiting = new ArrayList<>();

  // confined to the thread
  private EventLog log;
  private EndedJobs ended;

  private volatile Known known = new Known(ClusterState.empty(), List.of());

  EventHub(
      Path directory,
      Function<Duration, CompletionStage<Boolean>> current,
      TimeSource time,
      Quarantine quarantine,
      ScheduledExecutorService thread,
      Room room) {
    this.thread = thread;
    this.quarantine = quarantine;
    this.file = new EndedJobsFile(directory);
    this.room = room;
    this.places = new Semaphore(room.streams());
    this.filterValues = new Semaphore(room.filterValues());
    this.ended = new EndedJobs(room.endedBytes());
    this.log = new EventLog(ClusterState.empty(), room.logBytes());
    this.watchers = new Watchers(() -> log, current, time, quarantine, this::later);
  }

  /**
   * Starts a hub, which the caller lets follow the state.
   *
   * @param directory where the final states of forgotten jobs are kept
   * @param current waits until the local state is current, for at most the given time
   */
  public static EventHub start(
      Path directory, Function<Duration, CompletionStage<Boolean>> current, Quarantine quarantine) {
    ScheduledExecutorService thread = Background.timer("events");
    Room room =
        Room.inHeap(Runtime.getRuntime().maxMemory()).withStreamsUpTo(ConnectionLimit.ofStreams());
    EventHub hub = new EventHub(directory, current, TimeSource.system(), quarantine, thread, room);
    var _ =
        thread.scheduleWithFixedDelay(
            () -> hub.guarded(hub::tick), 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    return hub;
  }

  public void register(Api api) {
    api.onlyOnBaton()
        .taking(
            "id", "name", "user", "mine", "partition", "state", "kind", "ended", "mode", "after")
        .add("GET", "/events", this::open);
  }

  /**
   * The final states of the jobs that an id selects, and that the viewer may see. It is meant for
   * ids that the call's state no longer holds. Any thread.
   */
  public List<JobEvent> finalStates(ApiCall call, JobSelector id) {
    Known now = known;
    if (Position.of(now.state()).history() != Position.of(call.state()).history()) {
      return List.of();
    }
    // The hub is up to a tick behind the call.
    Stream<ShownJob> justForgotten =
        id.candidates(now.state()).stream()
            .distinct()
            .filter(job -> !call.state().jobs().contains(job.id()))
            .map(ShownJob::of);
    Sight sight = new Sight(call);
    return Stream.concat(now.forgotten().stream(), justForgotten)
        .filter(job -> job.event().isFinal() && job.event().matches(id) && sight.shows(job, true))
        .map(ShownJob::event)
        .toList();
  }

  @Override
  public synchronized void loaded(StateAt<ClusterState> current) {
    waiting.add(new News(current.state(), List.of()));
  }

  @Override
  public synchronized void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    if (waiting.size() >= MOST_WAITING_BATCHES) {
      waiting.clear();
      loaded(current);
      return;
    }
    waiting.add(new News(current.state(), deltas));
  }

  CompletionStage<HttpAnswer> open(ApiCall call) {
    Subscription subscription = new Subscription(call);
    if (!places.tryAcquire()) {
      return CompletableFuture.failedStage(
          new ApiError(
              HttpAnswer.UNAVAILABLE,
              "This controller serves %d streams already. Ask another one."
                  .formatted(room.streams())));
    }
    if (!filterValues.tryAcquire(countedValues(subscription))) {
      places.release();
      return CompletableFuture.failedStage(
          new ApiError(
              HttpAnswer.UNAVAILABLE,
              "This controller has no room for another long list. Select by user or name, or ask"
                  + " another one."));
    }
    CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    thread.execute(() -> admit(subscription, answer, 0));
    return answer;
  }

  private static int countedValues(Subscription subscription) {
    return Math.max(0, subscription.filter.size() - FREE_FILTER_VALUES);
  }

  private void release(Subscription subscription) {
    filterValues.release(countedValues(subscription));
    places.release();
  }

  /** The snapshot must hold all that the caller was told before, such as the id of a new job. */
  private void admit(Subscription subscription, CompletableFuture<HttpAnswer> answer, int tries) {
    try {
      catchUp();
      if (subscription.isAheadOf(log, tries)) {
        var _ =
            thread.schedule(
                () -> admit(subscription, answer, tries + 1),
                Subscription.RETRY_MILLIS,
                TimeUnit.MILLISECONDS);
        return;
      }
      answer.complete(watchers.admit(subscription, ended.all(), () -> release(subscription)));
    } catch (RuntimeException refused) {
      release(subscription);
      answer.completeExceptionally(refused);
    }
  }

  void tick() {
    catchUp();
    watchers.serveAll();
    log.trim();
  }

  private void catchUp() {
    List<News> taken;
    synchronized (this) {
      taken = waiting;
      waiting = new ArrayList<>();
    }
    List<ShownJob> unsaved = new ArrayList<>();
    for (News news : taken) {
      Position position = Position.of(news.state());
      boolean sameHistory = position.history() == log.head().history();
      if (sameHistory && position.commands() <= log.head().commands()) {
        continue; // the feed may repeat itself
      }
      boolean follows = sameHistory && log.head().commands() > 0;
      if (!follows) {
        unsaved.clear();
        ended = new EndedJobs(room.endedBytes());
        file.read(position.history(), ended::add);
      }
      if (follows && !news.deltas().isEmpty() && log.state().facts().ownership().runs()) {
        StateDifference difference =
            new StateDifference(
                log.state(), news.state(), news.deltas(), room.logBytes(), quarantine);
        if (difference.isTooLarge()) {
          log = new EventLog(news.state(), room.logBytes());
        } else {
          log.append(news.state(), difference);
        }
        difference.forgotten().stream().filter(ended::add).forEach(unsaved::add);
      } else {
        log = new EventLog(news.state(), room.logBytes());
      }
    }
    if (!unsaved.isEmpty()) {
      file.append(log.head().history(), unsaved);
    }
    if (log.state().facts().now() != null) {
      ended.expire(log.state().facts().now());
    }
    known = new Known(log.state(), ended.all());
  }

  private void later(Runnable work) {
    try {
      thread.execute(() -> guarded(work));
    } catch (RejectedExecutionException stopped) {
      // The controller is stopping, and closes the connections itself.
    }
  }

  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | StackOverflowError cause) {
      quarantine.failed("serving", "/events", null, cause);
      // Deltas may be lost. Watchers start again rather than miss a change.
      log = new EventLog(ClusterState.empty(), room.logBytes());
    }
  }

  @Override
  public void close() {
    later(() -> {
      catchUp();
      watchers.endAll("This controller is stopping.");
    });
    Background.stop(thread);
  }
}
