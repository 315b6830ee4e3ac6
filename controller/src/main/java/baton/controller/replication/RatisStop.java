package baton.controller.replication;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftGroupMemberId;

/**
 * Stops Ratis with a timeout. This is safe because every acknowledged change is on disk.
 *
 * <p>In 3.3.0 it can wait for itself. {@code SegmentedRaftLog.close} takes the log's lock and then
 * waits for the thread that empties the log's cache, and that thread may be waiting for the lock.
 * No setting avoids it but a cache that is never emptied. So the thread is ended first, while the
 * lock is still given back.
 */
final class RatisStop {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final String CACHE_THREAD = "-cacheEviction-AwaitToRun";
  private static final long CACHE_PATIENCE_MILLIS = 2000;

  private RatisStop() {}

  /** Stops a member's server; when that does not end in time, says so and leaves it. */
  static void stop(Closeable server, RaftGroupMemberId member, FaultHandler faults) {
    endCacheThread(member);
    close(server, PATIENCE, faults);
  }

  /** Ends the thread that makes room in the log's cache; the log works without. */
  static void endCacheThread(RaftGroupMemberId member) {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals(member + CACHE_THREAD)) {
        thread.interrupt();
        try {
          thread.join(CACHE_PATIENCE_MILLIS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  static void close(Closeable server, Duration patience, FaultHandler faults) {
    ExecutorService closer = Background.thread("ratis-stopper");
    Future<Void> closing =
        closer.submit(() -> {
          server.close();
          return null;
        });
    closer.shutdown();
    try {
      awaitUninterruptibly(closing, patience);
    } catch (TimeoutException e) {
      faults.report(
          "Ratis has not stopped in " + patience.toSeconds() + " s; shutdown continues", e);
    } catch (ExecutionException e) {
      faults.report("Ratis did not stop cleanly", e.getCause());
    }
  }

  private static void awaitUninterruptibly(Future<Void> closing, Duration patience)
      throws ExecutionException, TimeoutException {
    long end = System.nanoTime() + patience.toNanos();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          closing.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
          return;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
