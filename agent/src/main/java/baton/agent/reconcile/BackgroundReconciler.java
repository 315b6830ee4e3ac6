package baton.agent.reconcile;

import baton.agent.group.Roster;
import baton.controller.model.machine.MachineCheck;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a reconciler that may block for minutes on a thread of its own, so that it holds up no
 * other.
 */
public final class BackgroundReconciler implements Reconciler {
  /** Most rounds are over by then, and their result is reported at once. */
  private static final Duration PATIENCE = Duration.ofMillis(200);

  private static final Duration STUCK = Duration.ofMinutes(2);

  private final Reconciler reconciler;
  private FutureTask<List<MachineCheck>> round;
  private long beganNanos;
  private List<MachineCheck> last;

  public BackgroundReconciler(Reconciler reconciler) {
    this.reconciler = reconciler;
    this.last = List.of(Checks.warning(reconciler.name(), "is being checked", null));
  }

  @Override
  public String name() {
    return reconciler.name();
  }

  /** Begins a round unless one is under way, and returns the result of the last that has ended. */
  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    if (round != null) {
      collect(Duration.ZERO);
    }
    if (round == null) {
      round = new FutureTask<>(() -> reconciler.attempt(roster));
      beganNanos = System.nanoTime();
      Thread thread = new Thread(round, name());
      thread.setDaemon(true);
      thread.start();
      collect(PATIENCE);
    }
    return round != null && System.nanoTime() - beganNanos > STUCK.toNanos()
        ? List.of(Checks.failed(name(), "has not answered for minutes", "see its log"))
        : last;
  }

  /** Takes the round's result if it is there in time. */
  private void collect(Duration patience) throws IOException {
    FutureTask<List<MachineCheck>> awaited = round;
    round = null;
    try {
      last = awaited.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException busy) {
      round = awaited;
    } catch (InterruptedException e) {
      round = awaited;
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  @Override
  public void close() {
    if (round != null) {
      round.cancel(true);
    }
    reconciler.close();
  }
}
