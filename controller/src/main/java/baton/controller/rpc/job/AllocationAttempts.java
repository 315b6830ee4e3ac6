package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Submits an allocation with a place, and looks again if the place was taken meanwhile (ADR 0030).
 * Requests that come together find the same place, and only one gets it. The others can wait for a
 * plan, but those with {@code --immediate} would be refused beside idle nodes. So these take turns.
 * Thread-safe.
 */
final class AllocationAttempts {
  private static final int ATTEMPTS = 3;

  /** Within its turn a request still races with plans, and with other controllers. */
  private static final int ATTEMPTS_IN_TURN = 100;

  /** Half of the default MessageTimeout: a client must still be there for its allocation. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final Supplier<ClusterState> state;
  private final Function<SubmitJob, CompletionStage<Reply>> log;
  private final Supplier<Instant> clock;

  /** Ends with the last turn that was asked for. Connections bound how many wait. */
  private CompletionStage<Reply> lastTurn = CompletableFuture.completedFuture(Reply.ACCEPTED);

  AllocationAttempts(
      Supplier<ClusterState> state,
      Function<SubmitJob, CompletionStage<Reply>> log,
      Supplier<Instant> clock) {
    this.state = state;
    this.log = log;
    this.clock = clock;
  }

  /** The reply is never {@link Reply.Outrun}: in the end the job is submitted without a place. */
  CompletionStage<Reply> submit(SubmitJob asked) {
    CompletionStage<Reply> placed =
        ifOutrun(
            attempt(asked), () -> asked.immediate() ? inTurn(asked) : retry(asked, ATTEMPTS - 1));
    return ifOutrun(placed, () -> log.apply(asOfNow(asked)));
  }

  private synchronized CompletionStage<Reply> inTurn(SubmitJob asked) {
    // the failure of another request's turn is told to its own client
    lastTurn =
        lastTurn
            .handle((reply, failure) -> asked)
            .thenComposeAsync(job -> retry(job, ATTEMPTS_IN_TURN));
    return lastTurn;
  }

  private CompletionStage<Reply> retry(SubmitJob asked, int attempts) {
    if (attempts == 0 || clock.get().isAfter(asked.time().plus(PATIENCE))) {
      return CompletableFuture.completedFuture(new Reply.Outrun());
    }
    return ifOutrun(attempt(asOfNow(asked)), () -> retry(asked, attempts - 1));
  }

  private CompletionStage<Reply> attempt(SubmitJob asked) {
    return CompletableFuture.supplyAsync(() -> StartNow.with(state.get(), asked)).thenCompose(log);
  }

  private SubmitJob asOfNow(SubmitJob asked) {
    return asked.toBuilder().time(clock.get()).build();
  }

  private static CompletionStage<Reply> ifOutrun(
      CompletionStage<Reply> attempt, Supplier<CompletionStage<Reply>> next) {
    return attempt.thenCompose(reply -> reply instanceof Reply.Outrun ? next.get() : attempt);
  }
}
