package baton.shadow.takeover;

import baton.controller.model.BlobId;
import baton.controller.snapshot.DurableFile;
import baton.importer.StateExporter.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What files consist of that slurmctld had saved, in a directory of its own once it was asked for:
 * what is fetched before the controllers end their service need not be fetched while nobody serves.
 * For one thread.
 */
final class FetchedBlobs implements Contents, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FetchedBlobs.class);

  private static final int FETCHES_PER_MESSAGE = 2000;

  private final Contents controllers;
  private final Consumer<String> progress;
  private final Path directory;
  private int fetched;

  /**
   * @param progress gets a line now and then: a large queue takes minutes
   */
  FetchedBlobs(Contents controllers, Consumer<String> progress) throws IOException {
    this.controllers = new ClusterContents(controllers);
    this.progress = progress;
    this.directory = Files.createTempDirectory("baton-handback-");
  }

  @Override
  public Optional<byte[]> read(BlobId id) throws IOException {
    Path file = directory.resolve(id.value());
    if (Files.exists(file)) {
      return Optional.of(Files.readAllBytes(file));
    }
    Optional<byte[]> content = controllers.read(id);
    if (content.isPresent()) {
      keep(file, content.get());
      if (++fetched % FETCHES_PER_MESSAGE == 0) {
        progress.accept("copied " + fetched + " files from the controllers");
      }
    }
    return content;
  }

  /** Where there is no room for it, it is fetched again. */
  private static void keep(Path file, byte[] content) throws IOException {
    try {
      Files.write(file, content);
    } catch (IOException noRoom) {
      Files.deleteIfExists(file);
    }
  }

  @Override
  public void close() {
    try {
      DurableFile.deleteTree(directory);
    } catch (IOException stays) {
      // the handback has steps left that matter more
      LOG.warn("cannot delete unused {}: {}", directory, stays.toString());
    }
  }
}
