package baton.controller.dispatch.dbd;

import baton.controller.dispatch.dbd.DbdQueries.Listed;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * A read of all users, associations and wckeys that is under way on another thread. For the agent's
 * thread.
 */
final class FullRead implements AutoCloseable {
  private final DbdSession session;
  private final CompletableFuture<Listed> listed = new CompletableFuture<>();
  private ChangedRecords overtaken = ChangedRecords.NONE;

  /**
   * @param session is for this read alone, and is closed with it
   */
  FullRead(DbdSession session, String cluster, Executor thread) {
    this.session = session;
    thread.execute(() -> {
      try (session) {
        listed.complete(new DbdQueries(session, cluster).all());
      } catch (IOException | RuntimeException | Error failed) {
        listed.completeExceptionally(failed);
      }
    });
  }

  /** These were read on their own meanwhile: this read may have older versions of them. */
  void overtake(ChangedRecords read) {
    overtaken = overtaken.plus(read);
  }

  ChangedRecords overtaken() {
    return overtaken;
  }

  boolean isDone() {
    return listed.isDone();
  }

  /** What was read, once it is done; or what was thrown. */
  Listed result() throws IOException {
    try {
      return listed.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof IOException lost) {
        throw lost;
      }
      if (failed.getCause() instanceof Error fatal) {
        throw fatal;
      }
      throw failed;
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
