package baton.shadow.takeover.host;

import baton.controller.conf.SlurmConf;
import baton.importer.map.log.LogSource;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds slurmctld's log. An instance reads it from a given point, to explain a failed start. */
public final class SlurmctldLog {
  private static final int MOST_BYTES = 64 << 10;

  private static final int MOST_LINES = 8;

  /** The warning for a log that {@link #isMissing}, if nobody saw how slurmctld ended. */
  public static final String MISSING =
      "SlurmctldLogFile is not set, missing or empty: a crash of slurmctld may go unnoticed, and a"
          + " job that it started after its last save may run again";

  /** Names for the streams of whoever opens them. */
  private static final Pattern OWN_STREAMS = Pattern.compile("/(dev/std|dev/fd/|proc/).*");

  private final Optional<Path> file;
  private final long from;

  private SlurmctldLog(Optional<Path> file, long from) {
    this.file = file;
    this.from = from;
  }

  /** Begins now. */
  public static SlurmctldLog from(SlurmConf conf, Release release) {
    Optional<Path> file = fileOf(conf, release);
    return new SlurmctldLog(file, file.map(SlurmctldLog::size).orElse(0L));
  }

  private static Optional<Path> fileOf(SlurmConf conf, Release release) {
    String path = conf.values().text("SlurmctldLogFile", release);
    return Optional.ofNullable(path).filter(name -> name.startsWith("/")).map(Path::of);
  }

  /** All of it, with its rotated files. Nothing is read yet. */
  public static LogSource whole(SlurmConf conf, Release release) {
    return rotated(conf, release).map(LogSource.class::cast).orElse(LogSource.NONE);
  }

  /** Whether there is nothing to read, so that runs after the last save cannot be found. */
  public static boolean isMissing(SlurmConf conf, Release release) {
    return rotated(conf, release).map(RotatedLog::isEmpty).orElse(true);
  }

  private static Optional<RotatedLog> rotated(SlurmConf conf, Release release) {
    return fileOf(conf, release)
        .filter(path -> !OWN_STREAMS.matcher(path.toString()).matches())
        .map(RotatedLog::new);
  }

  private static long size(Path path) {
    try {
      return Files.size(path);
    } catch (IOException none) {
      return 0;
    }
  }

  /** Whether it has said that it ends. */
  public boolean isFatal() {
    return lines().stream().anyMatch(SlurmctldLog::isFatal);
  }

  private static boolean isFatal(String line) {
    return line.contains("fatal:");
  }

  /** The last of it, for people: what slurmctld complained of, if it did. */
  public String end() {
    if (file.isEmpty()) {
      return "slurm.conf sets no SlurmctldLogFile. For the cause, see journalctl -u slurmctld.";
    }
    List<String> all = lines();
    List<String> faults =
        all.stream().filter(line -> isFatal(line) || line.contains("error:")).toList();
    List<String> told = faults.isEmpty() ? all : faults;
    if (told.isEmpty()) {
      return "It wrote nothing to " + file.get() + ".";
    }
    return "The end of "
        + file.get()
        + ":\n  "
        + String.join("\n  ", told.subList(Math.max(0, told.size() - MOST_LINES), told.size()));
  }

  private List<String> lines() {
    // opening a named pipe would wait for a writer
    if (file.filter(Files::isRegularFile).isEmpty()) {
      return List.of();
    }
    try (RandomAccessFile log = new RandomAccessFile(file.get().toFile(), "r")) {
      long begin = from <= log.length() ? from : 0; // it was begun anew
      long start = Math.max(begin, log.length() - MOST_BYTES);
      byte[] bytes = new byte[(int) (log.length() - start)];
      log.seek(start);
      log.readFully(bytes);
      return new String(bytes, StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.replaceAll("\\p{Cntrl}", "?"))
          .toList();
    } catch (IOException gone) {
      return List.of();
    }
  }
}
