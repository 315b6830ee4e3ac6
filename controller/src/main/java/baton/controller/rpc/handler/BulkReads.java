package baton.controller.rpc.handler;

import baton.controller.model.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers that go through all jobs or nodes. They are made on threads of their own: loops of squeue
 * must not take the threads that submissions and launches need.
 *
 * <p>A state is current for every request that arrived before it was read. So requests that wait
 * together are answered from one state, and share their answer however fast the cluster changes.
 * Thread-safe.
 */
public final class BulkReads {
  private final Supplier<ClusterState> states;
  private final Supplier<Instant> clock;
  private final Executor readers;
  private final boolean rests;

  /** What those share that have arrived since a state was last read. Guarded by this. */
  private Group waiting = new Group();

  /** Those that wait for the end of a rest; null if nobody does. Guarded by this. */
  private Gathering gathering;

  /** A state, and when it was current: a client asks what has changed since that time. */
  public record View(ClusterState state, Instant time) {}

  private static final class Group {
    private View view;
  }

  private record Gathering(Group group, CompletableFuture<Boolean> over) {}

  public BulkReads(Supplier<ClusterState> states, Supplier<Instant> clock, Executor readers) {
    this(states, clock, readers, true);
  }

  /** For one caller at a time, who is answered on its own thread and has nobody to wait for. */
  public static BulkReads inline(Supplier<ClusterState> states, Supplier<Instant> clock) {
    return new BulkReads(states, clock, Runnable::run, false);
  }

  private BulkReads(
      Supplier<ClusterState> states, Supplier<Instant> clock, Executor readers, boolean rests) {
    this.rests = rests;
    this.states = states;
    this.clock = clock;
    this.readers = readers;
  }

  public <T> CompletionStage<T> read(Function<View, T> answer) {
    Group group = join();
    return CompletableFuture.supplyAsync(() -> answer.apply(viewOf(group)), readers);
  }

  /** The same after a rest. All that come to rest meanwhile share its end, and their state. */
  public <T> CompletionStage<T> readAfter(Duration rest, Function<View, T> answer) {
    if (rest.isZero() || !rests) {
      return read(answer);
    }
    Gathering joined = gather(rest);
    return joined.over().thenApplyAsync(over -> answer.apply(viewOf(joined.group())), readers);
  }

  private synchronized Gathering gather(Duration rest) {
    // The readers may have refused the last one.
    if (gathering == null || gathering.over().isDone()) {
      gathering =
          new Gathering(
              new Group(),
              new CompletableFuture<Boolean>()
                  .completeOnTimeout(true, rest.toNanos(), TimeUnit.NANOSECONDS));
    }
    return gathering;
  }

  private synchronized Group join() {
    return waiting;
  }

  @SuppressWarnings("ReferenceEquality") // a group is its identity
  private synchronized View viewOf(Group group) {
    if (group.view == null) {
      Instant time = clock.get();
      group.view = new View(states.get(), time);
      if (group == waiting) {
        waiting = new Group();
      } else if (gathering != null && group == gathering.group()) {
        gathering = null;
      }
    }
    return group.view;
  }
}
