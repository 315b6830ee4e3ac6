package baton.agent.munge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gives a file its name back whenever somebody removes it. */
final class HardLinkGuard implements AutoCloseable {
  private final Path name;
  private final Path spare;
  private final Thread thread;
  private volatile boolean closed;

  private HardLinkGuard(Path name, Path spare) {
    this.name = name;
    this.spare = spare;
    this.thread = new Thread(this::watch, "kept-name");
    this.thread.setDaemon(true);
  }

  /**
   * @param spare another name for the same file, which is made here and removed in the end
   */
  static HardLinkGuard of(Path name, Path spare) throws IOException {
    Files.deleteIfExists(spare);
    Files.createLink(spare, name);
    HardLinkGuard kept = new HardLinkGuard(name, spare);
    kept.thread.start();
    return kept;
  }

  private void watch() {
    while (!closed) {
      restore();
      Thread.onSpinWait();
    }
  }

  private void restore() {
    try {
      if (!Files.exists(name)) {
        Files.createLink(name, spare);
      }
    } catch (FileAlreadyExistsException restored) {
      return;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    restore();
    Files.deleteIfExists(spare);
  }
}
