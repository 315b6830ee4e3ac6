package baton.shadow.takeover.host;

import baton.importer.map.log.LogSource;
import baton.importer.map.log.LogTimes;
import baton.shadow.takeover.host.LogFile.Packing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A log with the numbered or dated files that logrotate has put beside it. They are read once, and
 * only as far back as needed: no controller serves meanwhile.
 *
 * @param leastBytes are read even if the save is younger. They tell how slurmctld ended, and of an
 *     earlier crash whose runs a restarted slurmctld did not know
 * @param mostBytes are read at most; the rest counts as missing
 */
record RotatedLog(Path file, ZoneId zone, long leastBytes, long mostBytes) implements LogSource {
  /** What follows the log's own name, as in .1, .2.gz, -20270101 and -2027-01-01.xz. */
  private static final Pattern SUFFIX = Pattern.compile("[-._]\\d[-._\\d]*?(\\.[a-zA-Z]\\w*)?");

  /** About how much gzip shrinks a log. */
  private static final int PACKED = 16;

  /** A file and where reading begins in it. */
  private record Part(LogFile file, long offset) {}

  /** A file and the time of its first line, or of its last change if no line tells. */
  private record Dated(LogFile file, Instant time) {}

  RotatedLog(Path file) {
    this(file, ZoneId.systemDefault(), 16L << 20, 4L << 30);
  }

  /** True if neither the log nor a rotated file has any content. */
  boolean isEmpty() {
    return current().filter(log -> log.size() > 0).isEmpty() && rotated().isEmpty();
  }

  @Override
  public void read(Instant savedAt, Lines into) {
    List<LogFile> files = newestFirst(new LogTimes(zone, Instant.now()));
    if (files.isEmpty()) {
      current()
          .filter(empty -> !empty.written().isBefore(savedAt))
          .ifPresent(empty -> into.skipped(empty.written(), "it was emptied since"));
      return;
    }
    LogTimes times = new LogTimes(LogZone.of(files.getFirst(), zone), Instant.now());
    List<Part> parts = parts(files, savedAt, times);
    // the newest lines matter most, so old packed files get what the plain ones leave
    long left = mostBytes;
    for (Part part : parts) {
      left -= part.file().packing() == Packing.PLAIN ? part.file().size() - part.offset() : 0;
    }
    for (Part part : parts.reversed()) {
      LogFile log = part.file();
      boolean isPlain = log.packing() == Packing.PLAIN;
      try {
        long bytes =
            log.read(
                part.offset(), isPlain ? mostBytes : left, line -> into.line(line, times.of(line)));
        left -= isPlain ? 0 : bytes;
      } catch (IOException failure) {
        String why = failure instanceof AccessDeniedException ? "no access" : failure.getMessage();
        into.skipped(log.written(), "%s cannot be read: %s".formatted(log.path(), why));
      }
    }
  }

  /** What to read, the newest first. */
  private List<Part> parts(List<LogFile> files, Instant savedAt, LogTimes times) {
    List<Part> parts = new ArrayList<>();
    boolean reached = false;
    long bytes = 0;
    for (LogFile log : files) {
      boolean isPlain = log.packing() == Packing.PLAIN;
      long size = isPlain ? log.size() : log.size() * PACKED;
      // a packed file cannot be entered in the middle, so a large one must be worth its time
      if (bytes >= mostBytes || (reached && bytes + (isPlain ? 1 : size) > leastBytes)) {
        break;
      }
      long offset = isPlain ? Math.max(0, size - (reached ? leastBytes - bytes : leastBytes)) : 0;
      reached = reached || isOlder(log, offset, savedAt, times);
      while (!reached && offset > 0 && bytes + size - offset + leastBytes <= mostBytes) {
        offset = Math.max(0, offset - leastBytes);
        reached = isOlder(log, offset, savedAt, times);
      }
      parts.add(new Part(log, offset));
      if (offset > 0) {
        break;
      }
      bytes += size;
    }
    return parts;
  }

  private static boolean isOlder(LogFile log, long offset, Instant savedAt, LogTimes times) {
    return log.timeAt(offset, times).orElse(log.written()).isBefore(savedAt);
  }

  /** Names do not give the order, as a date may have any form. Copies lose the time of a change. */
  private List<LogFile> newestFirst(LogTimes times) {
    Stream<LogFile> older =
        rotated().stream()
            .map(log -> new Dated(log, log.timeAt(0, times).orElse(log.written())))
            .sorted(
                Comparator.comparing(Dated::time)
                    .thenComparing(dated -> dated.file().written())
                    .reversed())
            .map(Dated::file);
    return Stream.concat(current().filter(log -> log.size() > 0).stream(), older).toList();
  }

  private Optional<LogFile> current() {
    return LogFile.at(file, Packing.PLAIN);
  }

  private List<LogFile> rotated() {
    if (file.getParent() == null) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(file.getParent())) {
      return all.flatMap(path -> asRotated(path).stream()).filter(log -> log.size() > 0).toList();
    } catch (IOException | UncheckedIOException unlisted) {
      return List.of();
    }
  }

  private Optional<LogFile> asRotated(Path path) {
    String own = file.getFileName().toString();
    String name = path.getFileName().toString();
    Matcher suffix = SUFFIX.matcher(name.startsWith(own) ? name.substring(own.length()) : "");
    if (!suffix.matches()) {
      return Optional.empty();
    } else if (suffix.group(1) == null) {
      return LogFile.at(path, Packing.PLAIN);
    }
    // logrotate removes the plain file only when the packed one is complete
    Path plain = path.resolveSibling(name.substring(0, own.length() + suffix.start(1)));
    return Files.isRegularFile(plain)
        ? Optional.empty()
        : LogFile.at(path, suffix.group(1).equals(".gz") ? Packing.GZIP : Packing.OTHER);
  }
}
