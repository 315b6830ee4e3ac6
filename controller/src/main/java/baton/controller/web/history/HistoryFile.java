package baton.controller.web.history;

import baton.controller.snapshot.DurableFile;
import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code history.json.gz} in the data directory. Gzip's checksum reveals damage. No
 * failure leaves this class: the history is not worth a controller. Not thread-safe.
 */
final class HistoryFile {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
  private static final int LARGEST_BYTES = 4 << 20;

  private final Path file;
  private boolean failing;

  HistoryFile(Path data) {
    this.file = data.resolve("history.json.gz");
  }

  Timeline read() {
    try (InputStream raw = Files.newInputStream(file);
        InputStream in = new GZIPInputStream(raw)) {
      Timeline timeline = ApiJson.read(Bytes.owning(in.readNBytes(LARGEST_BYTES)), Timeline.class);
      if (!timeline.intervals().stream()
          .allMatch(one -> isSound(one.all()) && isSound(one.open()))) {
        throw new IOException("an interval has no samples");
      }
      return timeline;
    } catch (NoSuchFileException firstStart) {
      return Timeline.EMPTY;
    } catch (IOException e) {
      LOG.warn("{} cannot be read, so the live page's charts start anew: {}", file, e.toString());
      return Timeline.EMPTY;
    }
  }

  void write(Timeline timeline) {
    try {
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      try (OutputStream out = new GZIPOutputStream(packed)) {
        out.write(ApiJson.write(timeline).toByteArray());
      }
      DurableFile.write(file, packed.toByteArray());
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("{} cannot be written; the history stays in memory: {}", file, e.toString());
      }
      failing = true;
    }
  }

  private static boolean isSound(Sums sums) {
    return sums != null && sums.samples() > 0;
  }
}
