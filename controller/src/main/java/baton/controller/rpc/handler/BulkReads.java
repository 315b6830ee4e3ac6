package baton.controller.rpc.handler;

import baton.controller.model.ClusterState;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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

  /** A state, and when it was current: a client asks what has changed since that time. */
  public record View(ClusterState state, Instant time) {}

  private static final class Group {
    private View view;
  }

  public BulkReads(Supplier<ClusterState> states, Supplier<Instant> clock, Executor readers) {
    this.states = states;
    this.clock = clock;
    this.readers = readers;
  }

  public <T> CompletionStage<T> read(Function<View, T> answer) {
    Group group = join();
    return CompletableFuture.supplyAsync(() -> answer.apply(viewOf(group)), readers);
  }

  private synchronized Group join() {
    return waiting;
  }

  private synchronized View viewOf(Group group) {
    if (group.view == null) {
      Instant time = clock.get();
      group.view = new View(states.get(), time);
      waiting = new Group();
    }
    return group.view;
  }
}
