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

  /** What those share that have arrived since a state was last read. Guarded by this. */
  private Group waiting = new Group();

  /** Those that wait for the end of a rest; may be null. Guarded by this. */
  private Gathering gathering;

  /** A state, and when it was current: a client asks what has changed since that time. */
  public record View(ClusterState state, Instant time) {}

  private static final class Group {
    private View view;
  }

  /**
   * @param over completes when the rest ends; nobody joins afterwards
   * @param group the one that waits for the readers at that moment
   */
  private record Gathering(CompletableFuture<Boolean> over, CompletionStage<Group> group) {}

  public BulkReads(Supplier<ClusterState> states, Supplier<Instant> clock, Executor readers) {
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
    if (rest.isZero()) {
      return read(answer);
    }
    return gather(rest).thenApplyAsync(group -> answer.apply(viewOf(group)), readers);
  }

  /**
   * Those who have rested join those who wait already. With a state of their own they would push
   * the others' answer out of the cache, and a backlog would grow with each answer.
   */
  private synchronized CompletionStage<Group> gather(Duration rest) {
    if (gathering == null || gathering.over().isDone()) {
      CompletableFuture<Boolean> over =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, rest.toNanos(), TimeUnit.NANOSECONDS);
      gathering = new Gathering(over, over.thenApply(ended -> join()));
    }
    return gathering.group();
  }

  private synchronized Group join() {
    return waiting;
  }

  private synchronized View viewOf(Group group) {
    if (group.view == null) {
      Instant time = clock.get();
      group.view = new View(states.get(), time);
      waiting = new Group();
      if (gathering != null && gathering.over().isDone()) {
        gathering = null; // or it would keep an old state alive
      }
    }
    return group.view;
  }
}
