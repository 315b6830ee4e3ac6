package baton.controller.dispatch.jobcomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a file of job completion records, where an earlier delivery of a batch would be.
 *
 * @param text one character for each byte
 */
record FileTail(String text) {
  private static final Logger LOG = LoggerFactory.getLogger(FileTail.class);

  /** How much more than a batch is read, for what other programs have appended since. */
  private static final int MARGIN_BYTES = 64 << 10;

  /** Enough of an open file to hold a batch of that length. */
  static FileTail of(FileChannel file, int batchBytes) throws IOException {
    long size = file.size();
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(size, (long) batchBytes + MARGIN_BYTES));
    long start = size - bytes.capacity();
    int read = 0;
    while (read >= 0 && bytes.hasRemaining()) {
      read = file.read(bytes, start + bytes.position());
    }
    return new FileTail(ISO_8859_1.decode(bytes.flip()).toString());
  }

  /**
   * The same of the file that logrotate made of this one last, such as NAME.1 or NAME-DATE.gz.
   * Empty if there is none or it cannot be read: a repeated line is better than none.
   */
  static FileTail ofRotated(Path file, int batchBytes) {
    String name = file.getFileName().toString();
    Pattern rotated = Pattern.compile(Pattern.quote(name) + "[-._][0-9][-0-9]*(\\.gz)?");
    try (Stream<Path> siblings = Files.list(file.toAbsolutePath().getParent())) {
      Optional<Path> last =
          siblings
              .filter(one -> rotated.matcher(one.getFileName().toString()).matches())
              .filter(Files::isRegularFile)
              .max(Comparator.comparingLong(one -> one.toFile().lastModified()));
      if (last.isPresent()) {
        return read(last.get(), batchBytes);
      }
    } catch (IOException | UncheckedIOException unreadable) {
      LOG.warn("cannot read the last rotation of {}: {}", file, unreadable.toString());
    }
    return new FileTail("");
  }

  private static FileTail read(Path file, int batchBytes) throws IOException {
    if (!file.toString().endsWith(".gz")) {
      try (FileChannel plain = FileChannel.open(file, StandardOpenOption.READ)) {
        return of(plain, batchBytes);
      }
    }
    try (InputStream packed = Files.newInputStream(file);
        InputStream in = new GZIPInputStream(packed)) {
      int length = batchBytes + MARGIN_BYTES;
      byte[] before = {};
      byte[] last = in.readNBytes(length);
      while (last.length == length) {
        before = last;
        last = in.readNBytes(length);
      }
      return new FileTail(new String(before, ISO_8859_1) + new String(last, ISO_8859_1));
    }
  }

  /** Its whole lines, each with its newline. */
  Set<String> lines() {
    Set<String> lines = new HashSet<>();
    int start = 0;
    for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      lines.add(text.substring(start, end + 1));
      start = end + 1;
    }
    return lines;
  }

  /** What follows the last newline. */
  String unfinished() {
    return text.substring(text.lastIndexOf('\n') + 1);
  }
}
