package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.command.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends the parts of an import in order, one while the next is read. Not thread-safe; a background
 * thread uses the cluster until {@link #await} returns.
 */
final class PartSender {
  private final ClusterAccess target;
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  PartSender(ClusterAccess target) {
    this.target = target;
  }

  /**
   * Sends a part once the one before is done.
   *
   * @throws IOException if the one before was not taken; this one is not sent then
   */
  void send(Command part) throws IOException {
    await();
    last = CompletableFuture.runAsync(() -> carryOut(part), PartSender::onThread);
  }

  /**
   * Returns when all is done that was sent.
   *
   * @throws IOException if it was not taken
   */
  void await() throws IOException {
    try {
      last.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  /**
   * Does what sends parts, and returns when all of them are done: the cluster is the caller's again
   * then, whatever became of it.
   */
  <T> T untilDone(Work<T> work) throws IOException {
    try {
      return work.run();
    } finally {
      await();
    }
  }

  /** Something that sends parts. */
  @FunctionalInterface
  interface Work<T> {
    T run() throws IOException;
  }

  /** The cluster is not ready for that part. */
  static final class PartRefused extends IOException {
    private static final long serialVersionUID = 1;

    private PartRefused(String why) {
      super("the controllers refused a part of the import: " + why);
    }
  }

  private static void onThread(Runnable work) {
    Thread thread = new Thread(work, "import-sender");
    thread.setDaemon(true);
    thread.start();
  }

  private void carryOut(Command part) {
    try {
      Optional<String> refusal = target.carryOut(part);
      if (refusal.isPresent()) {
        throw new PartRefused(refusal.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
