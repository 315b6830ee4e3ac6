package baton.controller.web.explain;

import baton.controller.http.HttpAnswer;
import baton.controller.web.ApiError;
import baton.protocol.type.Uid;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Keeps one user from filling the queue of explanations. Thread-safe. */
final class Turns {
  static final int MOST_OF_USER = 4;

  private final Map<Uid, Integer> open = new HashMap<>();

  /** Starts the work, unless the user has too much under way. Its end frees the turn. */
  <T> CompletionStage<T> take(Uid user, Supplier<CompletionStage<T>> work) {
    enter(user);
    return CompletableFuture.completedStage(user)
        .thenCompose(admitted -> work.get())
        .whenComplete((result, failure) -> leave(user));
  }

  private synchronized void enter(Uid user) {
    if (open.getOrDefault(user, 0) >= MOST_OF_USER) {
      throw new ApiError(
          HttpAnswer.TOO_MANY_REQUESTS,
          "You have " + MOST_OF_USER + " explanations under way. Ask again when they are done.");
    }
    open.merge(user, 1, Integer::sum);
  }

  private synchronized void leave(Uid user) {
    open.computeIfPresent(user, (same, count) -> count == 1 ? null : count - 1);
  }
}
