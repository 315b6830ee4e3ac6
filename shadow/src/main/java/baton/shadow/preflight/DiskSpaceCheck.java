package baton.shadow.preflight;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the data directory: free space, inodes and existing contents. */
public final class DiskSpaceCheck implements Check {
  private static final String NAME = "data";

  /** Below this a controller refuses changes. */
  private static final long LEAST_BYTES = 256L << 20;

  private static final long GOOD_BYTES = 4L << 30;
  private static final long GOOD_FILES = 100_000;

  private final Path directory;

  /**
   * @param directory for {@code baton controller --data}; it need not be there yet
   */
  public DiskSpaceCheck(Path directory) {
    this.directory = directory.toAbsolutePath();
  }

  @Override
  public List<Finding> look() {
    Path there = directory;
    while (!Files.exists(there)) {
      there = there.getParent();
    }
    try {
      FileStore store = Files.getFileStore(there);
      List<Finding> findings = new ArrayList<>(List.of(bytes(there, store.getUsableSpace())));
      freeFiles(there).ifPresent(findings::add);
      if (store.type().matches("nfs.*|lustre|gpfs|beegfs.*|ceph.*|cifs|smb.*|fuse\\..*")) {
        findings.add(
            Finding.warn(
                NAME,
                there + " is on " + store.type(),
                "Each job waits for a disk sync. On a network file system, syncs are"
                    + " slower and may not be durable.",
                "Use a local disk."));
      }
      if (there.equals(directory) && !isEmpty(there)) {
        findings.add(
            Finding.warn(
                NAME,
                there + " is not empty",
                "A controller started there resumes from the existing data.",
                "Name an empty directory, or one that does not exist."));
      }
      return Collections.unmodifiableList(findings);
    } catch (IOException e) {
      return List.of(
          Finding.noGo(
              NAME,
              "cannot inspect " + there + ": " + e.getMessage(),
              "Baton could not start there.",
              "Name another directory."));
    }
  }

  private static Finding bytes(Path there, long free) {
    String found = (free >> 20) + " MiB are free on the disk of " + there;
    if (free >= GOOD_BYTES) {
      return Finding.go(NAME, found);
    }
    String remedy = "Free some space: " + (GOOD_BYTES >> 30) + " GiB is enough for most clusters.";
    return free < LEAST_BYTES
        ? Finding.noGo(
            NAME, found, "Baton rejects new jobs when less than 256 MiB is free.", remedy)
        : Finding.warn(
            NAME, found, "Baton rejects new jobs when less than 256 MiB is free.", remedy);
  }

  private static Optional<Finding> freeFiles(Path there) throws IOException {
    // %c and %d are 0 on file systems that make inodes as they need them
    String[] counts =
        Programs.run("stat", "-f", "-c", "%c %d", there.toString()).output().strip().split(" ", -1);
    boolean told = counts.length == 2 && counts[0].matches("[1-9][0-9]*");
    long free = told && counts[1].matches("[0-9]{1,18}") ? Long.parseLong(counts[1]) : GOOD_FILES;
    return free >= GOOD_FILES
        ? Optional.empty()
        : Optional.of(
            Finding.warn(
                NAME,
                "the disk of " + there + " has " + free + " free inodes",
                "Baton stores each script in a file, and rejects new jobs when inodes run"
                    + " out.",
                "Use a file system with more inodes."));
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> inside = Files.list(directory)) {
      return inside.findAny().isEmpty();
    }
  }
}
