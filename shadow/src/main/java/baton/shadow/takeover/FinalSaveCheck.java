package baton.shadow.takeover;

import baton.importer.SlurmctldEnd;
import baton.importer.read.SlurmctldFile;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that slurmctld saved its jobs at shutdown. It exits even if the save fails, and reports
 * the failure only in its log.
 */
final class FinalSaveCheck {
  private static final long MORE_BYTES = 1 << 20;

  private final Path state;
  private final Optional<String> before;
  private final Optional<String> partitionsBefore;

  /** Looks what is there while it runs. */
  FinalSaveCheck(Path state) {
    this.state = state;
    this.before = version(StateFormats.JOBS);
    this.partitionsBefore = version(StateFormats.PARTITIONS);
  }

  /** Nothing where it has not saved that yet. */
  private Optional<String> version(StateFormat<?, ?> file) {
    try {
      return StateSource.of(state).version(file.fileName());
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  /** Each file is written anew beside the old one. */
  static void requireRoom(Path state) throws IOException, MigrationRefused {
    long largest = 0;
    try (Stream<Path> files = Files.list(state)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        boolean isSaved = SlurmctldFile.isOne(file.getFileName().toString());
        largest = Math.max(largest, isSaved ? Files.size(file) : 0);
      }
    }
    long wanted = 2 * largest + MORE_BYTES;
    long free = Files.getFileStore(state).getUsableSpace();
    if (free < wanted) {
      throw new MigrationRefused(
          ("%s has %d KiB free, but slurmctld needs about %d KiB to save its state at"
                  + " shutdown. Jobs would be lost. Free some space there first.")
              .formatted(state, free >> 10, wanted >> 10));
    }
  }

  /**
   * After its end: whether it saved all files, as one does that ends in good order. One that was
   * killed may have saved its jobs just before, as it does every few seconds.
   */
  SlurmctldEnd end() {
    return before.equals(version(StateFormats.JOBS))
            || partitionsBefore.equals(version(StateFormats.PARTITIONS))
        ? SlurmctldEnd.DIED
        : SlurmctldEnd.ORDERLY;
  }
}
