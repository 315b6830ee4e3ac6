package baton.controller.web.events;

import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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
      // Unlike Files.lines, this reader accepts a character that a crash has cut in two.
      try (BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
        for (String text = lines.readLine(); text != null; text = lines.readLine()) {
          parse(text).filter(line -> line.history() == history).map(Line::job).ifPresent(jobs);
        }
      } catch (IOException e) {
        LOG.warn("cannot read the final states of old jobs from {}: {}", file, e.toString());
      }
    }
  }

  private static Optional<Line> parse(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      Line line = ApiJson.read(Bytes.owning(text.getBytes(StandardCharsets.UTF_8)), Line.class);
      return Optional.of(line).filter(one -> one.job() != null && one.job().event() != null);
    } catch (IOException torn) {
      return Optional.empty();
    }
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
}
