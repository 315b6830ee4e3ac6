package baton.controller.clock;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Waiting for work that many share, and that may never end. */
public final class Waits {
  private Waits() {}

  /**
   * One caller's wait, which the caller may end early, such as by a time-out. The work then forgets
   * it. A {@link CompletableFuture#copy} would stay in memory until the work ends.
   */
  public static <T> CompletableFuture<T> on(CompletableFuture<T> work) {
    CompletableFuture<T> wait = new CompletableFuture<>();
    // a stage that follows either of two is removed from the one that lost
    relay(work.applyToEither(wait, Function.identity()), wait);
    return wait;
  }

  /** Ends one future as another ends. */
  public static <T> void relay(CompletableFuture<T> from, CompletableFuture<T> to) {
    var _ =
        from.whenComplete((result, fault) -> {
          if (fault == null) {
            to.complete(result);
          } else {
            to.completeExceptionally(fault);
          }
        });
  }
}
