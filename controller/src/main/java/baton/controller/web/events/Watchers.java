package baton.controller.web.events;

import baton.controller.clock.TimeSource;
import baton.controller.fault.Quarantine;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpStream;
import baton.controller.web.ApiError;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** The open streams: who may have one, whose turn it is, and when they end. */
final class Watchers {
  static final int MOST_PER_USER = 32;
  static final int MOST = 1_500;

  /** Longer than an election, so that a follower's streams outlast a failover. */
  private static final Duration QUORUM_WITHIN = Duration.ofSeconds(3);

  private static final long QUORUM_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private final Supplier<EventLog> log;
  private final Function<Duration, CompletionStage<Boolean>> current;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final Executor thread;
  private final Map<Watcher, Uid> open = new LinkedHashMap<>();
  private final Set<Watcher> queued = new HashSet<>();

  /** Where the last tick left those who keep up. */
  private Position served;

  private boolean checkingQuorum;
  private long checkedNanos;

  /**
   * @param thread the hub's thread, to which this object is confined
   */
  Watchers(
      Supplier<EventLog> log,
      Function<Duration, CompletionStage<Boolean>> current,
      TimeSource time,
      Quarantine quarantine,
      Executor thread) {
    this.log = log;
    this.current = current;
    this.time = time;
    this.quarantine = quarantine;
    this.thread = thread;
    this.served = log.get().head();
    this.checkedNanos = time.monotonicNanos();
  }

  /**
   * Answers with a stream.
   *
   * @param closed run on any thread when the stream's connection has closed
   * @throws ApiError if there can be none
   */
  HttpAnswer admit(Subscription asked, Collection<ShownJob> forgotten, Runnable closed) {
    Optional<ApiError> refusal = refusal(asked);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    EventLog now = log.get();
    Position position = asked.resumes.orElse(now.head());
    if (!now.continues(position)) {
      throw new ApiError(
          HttpAnswer.GONE,
          "The events after %s are no longer here. Start again without a position."
              .formatted(position));
    }
    Snapshot snapshot =
        asked.resumes.isPresent() || asked.filter.notifies()
            ? null
            : new Snapshot(now.state(), forgotten, asked.filter, asked.sight);
    if (snapshot != null
        && asked.filter.hasIds()
        && snapshot.unknown().size() == asked.filter.selectors().size()) {
      throw new ApiError(
          HttpAnswer.NOT_FOUND,
          "Job %s is unknown here. It never existed, is not visible to you, or ended too long ago."
                  .formatted(String.join(", ", snapshot.unknown()))
              + " Try sacct.");
    }
    return HttpAnswer.stream(
            "text/event-stream; charset=utf-8",
            stream -> {
              stream.onClose(closed);
              thread.execute(() -> attach(stream, asked, snapshot, position));
            })
        .withHeader("Cache-Control", "no-store")
        .withHeader("X-Accel-Buffering", "no"); // for nginx as a proxy
  }

  private Optional<ApiError> refusal(Subscription asked) {
    if (!asked.sharesLimit
        && open.values().stream().filter(asked.user::equals).count() >= MOST_PER_USER) {
      return Optional.of(
          new ApiError(
              HttpAnswer.TOO_MANY_REQUESTS,
              "You have %d open streams, which is the limit. One stream can watch many jobs."
                  .formatted(MOST_PER_USER)));
    }
    return Optional.empty();
  }

  private void attach(HttpStream stream, Subscription asked, Snapshot snapshot, Position position) {
    Watcher watcher =
        new Watcher(stream, asked.filter, asked.sight, snapshot, position, time.monotonicNanos());
    // Requests that arrive together are all admitted before the first one counts.
    Optional<ApiError> refusal = refusal(asked);
    if (refusal.isPresent()) {
      watcher.end(refusal.get().getMessage());
      return;
    }
    open.put(watcher, asked.user);
    stream.onClose(() -> thread.execute(() -> open.remove(watcher)));
    stream.onWritable(() -> thread.execute(() -> serve(watcher)));
    serve(watcher);
  }

  void serveAll() {
    Optional<TickUpdates> tick = Optional.of(new TickUpdates(log.get(), served));
    served = log.get().head();
    List.copyOf(open.keySet()).forEach(watcher -> serve(watcher, tick));
    checkQuorum();
  }

  private void serve(Watcher watcher) {
    serve(watcher, Optional.empty());
  }

  private void serve(Watcher watcher, Optional<TickUpdates> tick) {
    if (!open.containsKey(watcher) || queued.contains(watcher)) {
      return;
    }
    try {
      long now = time.monotonicNanos();
      if (tick.isPresent() && watcher.serveNamed(log.get(), tick.get(), now)) {
        return;
      }
      if (watcher.serve(log.get(), now)) {
        queued.add(watcher);
        thread.execute(() -> {
          queued.remove(watcher);
          serve(watcher);
        });
      }
    } catch (RuntimeException | StackOverflowError cause) {
      quarantine.failed("serving a stream of user", open.remove(watcher), null, cause);
      watcher.end("Internal error. The controller's log has the cause.");
    }
  }

  /** A controller that is cut off sees no changes. Its silence must not look like calm. */
  private void checkQuorum() {
    long now = time.monotonicNanos();
    if (open.isEmpty() || checkingQuorum || now - checkedNanos < QUORUM_CHECK_NANOS) {
      return;
    }
    checkingQuorum = true;
    checkedNanos = now;
    var _ =
        current
            .apply(QUORUM_WITHIN)
            .whenCompleteAsync(
                (isCurrent, failure) -> {
                  checkingQuorum = false;
                  if (failure != null || !isCurrent) {
                    endAll("This controller has no quorum. Ask another one.");
                  }
                },
                thread);
  }

  void endAll(String reason) {
    open.keySet().forEach(watcher -> watcher.end(reason));
    open.clear();
  }
}
