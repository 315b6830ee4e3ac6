package baton.shadow.takeover;

import baton.controller.model.BlobId;
import baton.controller.snapshot.DurableFile;
import baton.importer.StateExporter.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What files consist of that slurmctld had saved, in a directory of its own once it was asked for:
 * what is fetched before the controllers end their service need not be fetched while nobody serves.
 * For one thread.
 */
final class FetchedBlobs implements Contents, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FetchedBlobs.class);

  private final Contents controllers;
  private final Path directory;

  FetchedBlobs(Contents controllers) throws IOException {
    this.controllers = new ClusterContents(controllers);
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
