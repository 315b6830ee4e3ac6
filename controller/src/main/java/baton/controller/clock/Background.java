package baton.controller.clock;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that a replicator runs beside Ratis' own. */
public final class Background {
  private static final long IDLE_SECONDS = 10;

  /** Enough that a few slow requests leave threads for the others. */
  static final int LEAST_COMMON_THREADS = 8;

  private static final String COMMON_THREADS =
      "java.util.concurrent.ForkJoinPool.common.parallelism";

  private Background() {}

  /**
   * Asynchronous stages without an executor run on the JVM's common pool. On two processors it has
   * one thread, so one slow {@code sbatch --test-only} would hold up every allocation and update. A
   * size from the command line stays.
   */
  public static void widenCommonPool() {
    ForkJoinPool common = ForkJoinPool.commonPool();
    if (System.getProperty(COMMON_THREADS) == null
        && common.getParallelism() < LEAST_COMMON_THREADS) {
      common.setParallelism(LEAST_COMMON_THREADS);
    }
  }

  public static ExecutorService thread(String name) {
    return Executors.newSingleThreadExecutor(task -> daemon(task, name));
  }

  /** Returns threads that are made as they are needed and end when they are not. */
  public static ExecutorService threads(String name) {
    return Executors.newCachedThreadPool(task -> daemon(task, name));
  }

  /**
   * The same, so many at most; they refuse what comes when they are busy and enough waits for them.
   */
  public static ExecutorService threads(String name, int most, int waiting) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            most,
            most,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(waiting),
            task -> daemon(task, name));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Returns a timer with one thread. */
  public static ScheduledExecutorService timer(String name) {
    return Executors.newSingleThreadScheduledExecutor(task -> daemon(task, name));
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Waits until what was handed to {@code executor} before is done. */
  public static void awaitIdle(ExecutorService executor) {
    try {
      executor.submit(() -> {}).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("an empty task failed", e);
    }
  }

  /** Lets what was handed in finish, within bounds. */
  public static void stop(ExecutorService executor) {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(1, TimeUnit.MINUTES)) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      executor.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
