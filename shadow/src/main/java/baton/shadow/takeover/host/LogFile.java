package baton.shadow.takeover.host;

import baton.importer.map.log.LogTimes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * One file of a log.
 *
 * @param size in bytes on disk, when it was found
 * @param written the second of its last change, which logrotate keeps when it compresses
 */
record LogFile(Path path, Packing packing, long size, Instant written) {
  /** A longer line is cut. Its time and its job stand at the beginning. */
  private static final int BUFFER_BYTES = 64 << 10;

  enum Packing {
    PLAIN,
    GZIP,
    /** Such as xz, for which Java has no reader. */
    OTHER
  }

  /** Empty unless it is a regular file: opening a named pipe would wait for a writer. */
  static Optional<LogFile> at(Path path, Packing packing) {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      Instant written = file.lastModifiedTime().toInstant().truncatedTo(ChronoUnit.SECONDS);
      return file.isRegularFile()
          ? Optional.of(new LogFile(path, packing, file.size(), written))
          : Optional.empty();
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  /** The time of the first line that begins at or soon after an offset. */
  Optional<Instant> timeAt(long offset, LogTimes times) {
    return timesAt(offset, times).findFirst();
  }

  /** The time of the last line; empty for a packed file. */
  Optional<Instant> lastTime(LogTimes times) {
    return packing == Packing.PLAIN
        ? timesAt(Math.max(0, size - BUFFER_BYTES), times).reduce((_, later) -> later)
        : Optional.empty();
  }

  private Stream<Instant> timesAt(long offset, LogTimes times) {
    try (InputStream in = open(offset)) {
      return new String(in.readNBytes(2 * BUFFER_BYTES), StandardCharsets.ISO_8859_1)
          .lines()
          .skip(offset == 0 ? 0 : 1)
          .map(times::of)
          .filter(time -> !time.equals(Instant.EPOCH));
    } catch (IOException unreadable) {
      return Stream.empty(); // reading it will say why
    }
  }

  /**
   * Gives the lines from an offset on. The first one may lack its beginning.
   *
   * @return how many bytes they had
   * @throws IOException also if they have more than {@code mostBytes}
   */
  long read(long offset, long mostBytes, Consumer<String> lines) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long total = 0;
    int kept = 0;
    try (InputStream in = open(offset)) {
      for (int got; (got = in.read(buffer, kept, buffer.length - kept)) > 0; ) {
        total += got;
        if (total > mostBytes) {
          throw new IOException("it is too large");
        }
        kept = split(buffer, kept + got, lines);
      }
    }
    if (kept > 0) {
      lines.accept(new String(buffer, 0, kept, StandardCharsets.ISO_8859_1));
    }
    if (packing == Packing.PLAIN && offset + total < size) {
      throw new IOException("it was rotated or emptied meanwhile");
    }
    return total;
  }

  /** Gives the complete lines, and moves the rest to the front. Returns the length of that rest. */
  private static int split(byte[] buffer, int length, Consumer<String> lines) {
    String text = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
    int begin = 0;
    for (int end; (end = text.indexOf('\n', begin)) >= 0; begin = end + 1) {
      lines.accept(text.substring(begin, end));
    }
    if (length - begin == buffer.length) {
      lines.accept(text);
      return 0;
    }
    System.arraycopy(buffer, begin, buffer, 0, length - begin);
    return length - begin;
  }

  private InputStream open(long offset) throws IOException {
    if (packing == Packing.OTHER) {
      throw new IOException("Baton unpacks only gzip");
    }
    InputStream file = Files.newInputStream(path);
    try {
      file.skipNBytes(offset);
      return packing == Packing.GZIP ? new GZIPInputStream(file, BUFFER_BYTES) : file;
    } catch (IOException failure) {
      file.close();
      throw failure;
    }
  }
}
