package baton.controller.journal;

import baton.controller.apply.change.Reply;
import baton.controller.clock.WakeSignal;
import baton.controller.command.Command;
import baton.controller.model.collection.LargeSets;
import baton.controller.replication.proposal.CommitOutcome;
import baton.protocol.error.SlurmError;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Submits a worker's commands to the log, and queues results from other threads for the worker's
 * own thread. Thread-safe.
 *
 * <p>A command that cannot be carried out because of a bug is told apart from one that was not
 * committed: it would fail again, so its subject is to be set aside.
 */
public final class Submitter {
  private final ClusterLog log;
  private final WakeSignal wakeSignal;
  private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

  public Submitter(ClusterLog log, WakeSignal wakeSignal) {
    this.log = log;
    this.wakeSignal = wakeSignal;
  }

  /** A command that a bug keeps from being carried out; the log of the replica has the cause. */
  private static final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    CommandFailed(Command command, String why) {
      super(command.getClass().getSimpleName() + why);
    }
  }

  /** Runs something on the agent's thread, soon. */
  public void post(Runnable work) {
    inbox.add(work);
    wakeSignal.ring();
  }

  /**
   * Submits a command. One of the two is told, on the agent's thread.
   *
   * @param then told whether it was committed; false also when that is not known
   * @param failed told why it cannot be carried out; nothing was changed by it
   */
  public void submit(Command command, Consumer<Boolean> then, Consumer<Throwable> failed) {
    submit(command, (committed, without) -> then.accept(committed), failed);
  }

  /**
   * As {@link #submit(Command, Consumer, Consumer)}, for a command that may be carried out in part.
   *
   * @param then also told for whom it was not carried out, as {@link Reply.InPart} names them
   */
  public void submit(
      Command command, BiConsumer<Boolean, List<?>> then, Consumer<Throwable> failed) {
    CompletionStage<CommitOutcome<Reply>> submission;
    try {
      submission = log.submit(command);
    } catch (RuntimeException | StackOverflowError unsayable) {
      post(() -> failed.accept(unsayable));
      return;
    }
    var _ =
        submission.thenAccept(outcome -> {
          if (outcome instanceof CommitOutcome.Committed<Reply> committed
              && committed.reply() instanceof Reply.Rejected refusal
              && refusal.error() == SlurmError.ESLURM_INTERNAL) {
            String why = " is refused: " + refusal.text();
            post(() -> failed.accept(new CommandFailed(command, why)));
          } else {
            boolean committed = outcome instanceof CommitOutcome.Committed<Reply>;
            post(() -> then.accept(committed, without(outcome)));
          }
        });
  }

  private static List<?> without(CommitOutcome<Reply> outcome) {
    return outcome instanceof CommitOutcome.Committed<Reply> committed
            && committed.reply() instanceof Reply.InPart part
        ? part.without()
        : List.of();
  }

  /** What a command that was carried out in part has failed with for one. */
  public static Throwable failure(Command command) {
    return new CommandFailed(
        command, " was applied without this item; see the earlier error in the log");
  }

  /**
   * Submits one command for several things. If it fails, each half goes again by itself, until it
   * is known which of them it is about: the others are not kept waiting by it.
   *
   * @param subject the id by which the command names one of them
   * @param then told of each part whether it was committed, as in {@link #submit}
   * @param failed told which one fails, and why
   */
  public <T> void submitAll(
      List<T> all,
      Function<? super T, ?> subject,
      Function<List<T>, Command> command,
      BiConsumer<List<T>, Boolean> then,
      BiConsumer<T, Throwable> failed) {
    Command whole = command.apply(all);
    submit(
        whole,
        (committed, without) -> {
          if (without.isEmpty()) {
            then.accept(all, committed);
            return;
          }
          Set<?> left = LargeSets.copyOf(without);
          then.accept(
              all.stream().filter(one -> !left.contains(subject.apply(one))).toList(), true);
          all.stream()
              .filter(one -> left.contains(subject.apply(one)))
              .forEach(one -> failed.accept(one, failure(whole)));
        },
        why -> {
          if (all.size() == 1) {
            failed.accept(all.get(0), why);
            return;
          }
          int half = all.size() / 2;
          submitAll(all.subList(0, half), subject, command, then, failed);
          submitAll(all.subList(half, all.size()), subject, command, then, failed);
        });
  }

  /**
   * Takes up what has come; returns how much that was. What throws keeps nothing else from being
   * taken up.
   */
  public int takeUp() {
    int count = 0;
    RuntimeException first = null;
    for (Runnable work = inbox.poll(); work != null; work = inbox.poll()) {
      try {
        work.run();
      } catch (RuntimeException thrown) {
        first = first == null ? thrown : first;
      }
      count++;
    }
    if (first != null) {
      throw first;
    }
    return count;
  }
}
