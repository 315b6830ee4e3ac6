package baton.agent.munge;

import baton.agent.host.HostFile;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps the next munge key across a reboot. A restored group may already sign with that key, and a
 * machine without it could not trust the group to send it.
 */
final class NextKeyFile {
  private final Path file;

  NextKeyFile(Path stateDirectory) {
    this.file = stateDirectory.resolve("munge-next-key");
  }

  /** A restore may cancel a rotation, so a generation alone does not name a key. */
  private static String header(long restores, long generation) {
    return restores + " " + generation + " ";
  }

  void save(long restores, long generation, Bytes key) throws IOException {
    HostFile.write(file, header(restores, generation) + key.toHex(), HostFile.SECRET);
  }

  Optional<Bytes> load(long restores, long generation) throws IOException {
    String text = Files.exists(file) ? HostFile.read(file) : "";
    String header = header(restores, generation);
    return text.startsWith(header) && text.substring(header.length()).matches("(\\p{XDigit}{2})++")
        ? Optional.of(Bytes.ofHex(text.substring(header.length())))
        : Optional.empty();
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
