package baton.controller.http;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP server's threads. Each blocks on one client's request and reply. When none is free, the
 * longest-waiting client is dropped, so stalled clients cannot block others. Thread-safe.
 */
final class HttpThreads implements Executor, AutoCloseable {
  private static final int MOST = 8;
  private static final long IDLE_SECONDS = 10;

  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          MOST,
          MOST,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          work -> {
            Thread thread = new Thread(work, "http");
            thread.setDaemon(true);
            return thread;
          });

  // guarded by this; in the order in which they began to wait
  private final Set<Thread> waiting = new LinkedHashSet<>();
  private int clients;

  /** Those whose thread was interrupted, and has not noticed yet. */
  private int givenUp;

  HttpThreads() {
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable exchange) {
    synchronized (this) {
      clients++;
      makeRoom();
    }
    threads.execute(() -> serve(exchange));
  }

  private void serve(Runnable exchange) {
    await();
    try {
      exchange.run();
    } finally {
      synchronized (this) {
        givenUp -= waiting.remove(Thread.currentThread()) ? 0 : 1;
        clients--;
      }
      boolean unusedLate = Thread.interrupted();
    }
  }

  private synchronized void await() {
    waiting.add(Thread.currentThread());
    makeRoom(); // for those who came while nobody waited yet
  }

  private void makeRoom() {
    while (clients - givenUp > MOST && !waiting.isEmpty()) {
      Thread longest = waiting.iterator().next();
      if (longest == Thread.currentThread()) {
        return;
      }
      waiting.remove(longest);
      givenUp++;
      longest.interrupt(); // which closes the connection that it waits for
    }
  }

  /** Makes a page on a thread of these, which is not interrupted meanwhile. */
  HttpAnswer make(HttpEndpoint.Page page) throws IOException {
    synchronized (this) {
      if (!waiting.remove(Thread.currentThread())) {
        throw new IOException("the client connection was dropped");
      }
    }
    try {
      return page.get();
    } finally {
      await();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
