package baton.controller.startup;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for {@link ForeignControllers} while Baton runs the cluster, since a stopped one may
 * restart.
 */
public final class ForeignControllerWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignControllerWatch.class);
  private static final long LOOK_SECONDS = 5;

  private final ForeignControllers foreignControllers;
  private final BooleanSupplier runs;
  private final Consumer<String> found;
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "rivals");
        thread.setDaemon(true);
        return thread;
      });

  private ForeignControllerWatch(
      ForeignControllers foreignControllers, BooleanSupplier runs, Consumer<String> found) {
    this.foreignControllers = foreignControllers;
    this.runs = runs;
    this.found = found;
  }

  /**
   * Starts watching.
   *
   * @param runs whether this controller acts for the cluster
   * @param found called once, with the other controller that does
   */
  public static ForeignControllerWatch start(
      ForeignControllers foreignControllers, BooleanSupplier runs, Consumer<String> found) {
    ForeignControllerWatch watch = new ForeignControllerWatch(foreignControllers, runs, found);
    var _ = watch.executor.scheduleWithFixedDelay(watch::look, 1, LOOK_SECONDS, TimeUnit.SECONDS);
    return watch;
  }

  private void look() {
    if (!runs.getAsBoolean()) {
      return;
    }
    try {
      Optional<String> rival = foreignControllers.whileRunning();
      if (rival.isPresent() && runs.getAsBoolean()) {
        executor.shutdown();
        found.accept(rival.get());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException fault) {
      LOG.error("the check for foreign controllers failed", fault);
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
