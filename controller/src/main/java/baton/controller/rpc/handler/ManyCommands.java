package baton.controller.rpc.handler;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Requests that need a command for each of many records. The log has room for some thousand
 * commands, and refuses whatever comes beyond that: so these requests together have a few under way
 * at a time, and take turns. Thread-safe.
 */
public final class ManyCommands {
  /** As many as share an entry of the log. */
  static final int UNDER_WAY = 256;

  private final Commands commands;

  // guarded by this
  private final Queue<Errand<?>> waiting = new ArrayDeque<>();
  private int underWay;
  private boolean isSubmitting;

  public ManyCommands(Commands commands) {
    this.commands = commands;
  }

  /** One request. */
  private static final class Errand<T> {
    private final List<T> subjects;
    private final Function<? super T, Command> command;
    private final Reply[] replies;
    private final CompletableFuture<List<Reply>> done = new CompletableFuture<>();

    // guarded by the outer object
    private int submitted;
    private int answered;

    Errand(List<T> subjects, Function<? super T, Command> command) {
      this.subjects = subjects;
      this.command = command;
      this.replies = new Reply[subjects.size()];
    }

    Command command(int index) {
      return command.apply(subjects.get(index));
    }
  }

  /**
   * Hands a command over for each subject, in their order.
   *
   * @param command makes it when its turn has come, so that its time is not in the past
   * @return what they came to, in the same order. Fails as soon as one does, as {@link
   *     Commands#submit} says; those that were not handed over by then never are
   */
  public <T> CompletionStage<List<Reply>> submit(
      List<T> subjects, Function<? super T, Command> command) {
    Errand<T> errand = new Errand<>(List.copyOf(subjects), command);
    if (subjects.isEmpty()) {
      errand.done.complete(List.of());
      return errand.done;
    }
    synchronized (this) {
      waiting.add(errand);
    }
    submitNext();
    return errand.done;
  }

  /** One thread at a time: a command that is answered at once must not begin the next within it. */
  private void submitNext() {
    while (true) {
      Errand<?> errand;
      int index;
      synchronized (this) {
        if (isSubmitting || underWay == UNDER_WAY || waiting.isEmpty()) {
          return;
        }
        isSubmitting = true;
        underWay++;
        errand = waiting.remove();
        index = errand.submitted++;
        if (errand.submitted < errand.subjects.size()) {
          waiting.add(errand);
        }
      }
      submit(errand, index);
      synchronized (this) {
        isSubmitting = false;
      }
    }
  }

  private void submit(Errand<?> errand, int index) {
    CompletionStage<Reply> reply;
    try {
      reply = commands.submit(errand.command(index));
    } catch (RuntimeException | StackOverflowError unsayable) {
      reply = CompletableFuture.failedStage(unsayable);
    }
    var _ =
        reply.whenComplete((told, failure) -> {
          answered(errand, index, told, failure);
          submitNext();
        });
  }

  private void answered(Errand<?> errand, int index, Reply told, Throwable failure) {
    boolean isLast;
    synchronized (this) {
      underWay--;
      errand.replies[index] = told;
      isLast = ++errand.answered == errand.subjects.size();
      if (failure != null) {
        waiting.remove(errand);
      }
    }
    if (failure != null) {
      errand.done.completeExceptionally(failure);
    } else if (isLast) {
      errand.done.complete(List.of(errand.replies));
    }
  }
}
