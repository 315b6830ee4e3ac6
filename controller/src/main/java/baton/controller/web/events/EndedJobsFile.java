package baton.controller.web.events;

import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link EndedJobs} across restarts, as lines of JSON in two files. It is a cache: nothing is
 * forced to disk, and a line that cannot be read or written only makes its job unknown.
 */
final class EndedJobsFile {
  private static final Logger LOG = LoggerFactory.getLogger(EndedJobsFile.class);
  private static final long MOST_BYTES = 32L << 20;

  /** A file passes its limit by one batch. Of a larger one, only the end is read. */
  private static final long MOST_READ_BYTES = 2 * MOST_BYTES;

  private static final int MOST_LINE_BYTES = 1 << 20;

  /** A crash tears one line. Watchers wait while a file is read, and failing to parse is slow. */
  private static final int MOST_TORN_LINES = 1_000;

  /**
   * @param history as in {@link Position}. The job of another history only shares the id
   */
  record Line(long history, ShownJob job) {}

  private final Path current;
  private final Path previous;
  private boolean failing;

  EndedJobsFile(Path directory) {
    this.current = directory.resolve("ended-jobs.jsonl");
    this.previous = directory.resolve("ended-jobs.jsonl.1");
  }

  void read(long history, Consumer<ShownJob> jobs) {
    for (Path file : List.of(previous, current)) {
      if (!Files.exists(file)) {
        continue;
      }
      try (InputStream in = Files.newInputStream(file)) {
        in.skipNBytes(Math.max(0, Files.size(file) - MOST_READ_BYTES));
        read(in, history, jobs);
      } catch (IOException e) {
        LOG.warn("cannot read the final states of old jobs from {}: {}", file, e.toString());
      }
    }
  }

  private static void read(InputStream in, long history, Consumer<ShownJob> jobs)
      throws IOException {
    byte[] start = ("{\"history\":" + history + ",").getBytes(StandardCharsets.UTF_8);
    Lines lines = new Lines(in);
    int torn = 0;
    while (lines.next()) {
      if (lines.startsWith(start)) {
        Optional<ShownJob> job = parse(lines.copy());
        job.ifPresent(jobs);
        if (job.isEmpty() && ++torn > MOST_TORN_LINES) {
          throw new IOException("too many damaged lines");
        }
      }
    }
  }

  private static Optional<ShownJob> parse(byte[] line) {
    try {
      return Optional.ofNullable(ApiJson.read(Bytes.owning(line), Line.class).job())
          .filter(job -> isWhole(job.event()));
    } catch (IOException torn) {
      return Optional.empty();
    }
  }

  private static boolean isWhole(JobEvent event) {
    return event != null && event.id() != null && event.state() != null && event.flags() != null;
  }

  void append(long history, List<ShownJob> jobs) {
    try {
      if (Files.exists(current) && Files.size(current) > MOST_BYTES) {
        Files.move(current, previous, StandardCopyOption.REPLACE_EXISTING);
      }
      try (OutputStream out =
          new BufferedOutputStream(
              Files.newOutputStream(
                  current, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
        for (ShownJob job : jobs) {
          out.write('\n'); // first, so that a torn line does not take the next one with it
          out.write(ApiJson.write(new Line(history, job)).toByteArray());
        }
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("cannot save the final states of old jobs in {}: {}", current, e.toString());
      }
      failing = true;
    }
  }

  /** Reads lines into one buffer, and cuts off what does not fit. */
  private static final class Lines {
    private final InputStream in;
    private final byte[] chunk = new byte[1 << 16];
    private final byte[] line = new byte[MOST_LINE_BYTES];
    private int at;
    private int end;
    private int length;

    Lines(InputStream in) {
      this.in = in;
    }

    /** Moves to the next line that is not empty. False at the end. */
    boolean next() throws IOException {
      length = 0;
      while (at < end || refill()) {
        byte next = chunk[at++];
        if (next == '\n' && length > 0) {
          return true;
        }
        if (next != '\n' && length < line.length) {
          line[length++] = next;
        }
      }
      return length > 0;
    }

    private boolean refill() throws IOException {
      at = 0;
      end = in.read(chunk);
      return end > 0;
    }

    boolean startsWith(byte[] start) {
      return length >= start.length && Arrays.equals(line, 0, start.length, start, 0, start.length);
    }

    byte[] copy() {
      return Arrays.copyOf(line, length);
    }
  }
}
