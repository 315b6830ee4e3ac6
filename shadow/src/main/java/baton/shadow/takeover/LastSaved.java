package baton.shadow.takeover;

import baton.importer.LeftBehind;
import baton.importer.read.DamagedState;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * What slurmctld saved last, read while it may run on: what cannot be taken over is found before
 * anything has happened.
 */
final class LastSaved {
  private static final long LOOK_AGAIN_MILLIS = 100;

  /** slurmctld saves jobs within 5 s of a change, and a little later when it is busy. */
  private static final Duration FIRST_SAVE_WITHIN = Duration.ofSeconds(15);

  private static final Duration NEXT_SAVE_WITHIN = Duration.ofSeconds(6);

  private final Path state;
  private final BooleanSupplier running;

  /**
   * @param state the StateSaveLocation
   * @param running whether slurmctld answers
   */
  LastSaved(Path state, BooleanSupplier running) {
    this.state = state;
    this.running = running;
  }

  /** Something that reads it. */
  @FunctionalInterface
  interface Reading<T> {
    T of(StateSource saved) throws IOException;
  }

  /**
   * Reads it, and a second time if it is damaged: slurmctld may just have been replacing a file. A
   * new slurmctld that has not saved its first jobs yet is given the time to do so.
   */
  <T> T read(Reading<T> reading) throws MigrationRefused, InterruptedException {
    long end = System.nanoTime() + FIRST_SAVE_WITHIN.toNanos();
    StateSource saved = StateSource.of(state);
    try {
      try {
        return reading.of(saved);
      } catch (IOException once) {
        if (once instanceof LeftBehind && running.getAsBoolean()) {
          awaitNextSave();
          return reading.of(saved);
        }
        if (!(once instanceof DamagedState) && !hasNoJobsYet()) {
          throw once;
        }
        do {
          Thread.sleep(LOOK_AGAIN_MILLIS);
        } while (hasNoJobsYet() && System.nanoTime() - end < 0 && running.getAsBoolean());
        return reading.of(saved);
      }
    } catch (IOException e) {
      throw new MigrationRefused(state + " cannot be taken over: " + e.getMessage());
    }
  }

  /** A job may have ended since, and its script be deleted, which job_state does not tell yet. */
  private void awaitNextSave() throws InterruptedException {
    long end = System.nanoTime() + NEXT_SAVE_WITHIN.toNanos();
    FileTime before = savedAt();
    while (savedAt().equals(before) && System.nanoTime() - end < 0) {
      Thread.sleep(LOOK_AGAIN_MILLIS);
    }
  }

  private FileTime savedAt() {
    try {
      return Files.getLastModifiedTime(state.resolve(StateFormats.JOBS.fileName()));
    } catch (IOException beingReplaced) {
      return FileTime.fromMillis(0);
    }
  }

  private boolean hasNoJobsYet() {
    Path jobs = state.resolve(StateFormats.JOBS.fileName());
    return Files.notExists(jobs)
        && Files.notExists(jobs.resolveSibling(jobs.getFileName() + ".old"));
  }

  /** Reads it for damage alone. */
  static StateDirectory whole(StateSource saved) throws IOException {
    StateDirectory directory = ClusterImport.open(saved);
    StateFiles.read(directory);
    directory.scan(StateFormats.JOBS, any -> {});
    DamagedState.refuse(directory);
    return directory;
  }
}
