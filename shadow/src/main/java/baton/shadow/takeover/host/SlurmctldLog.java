package baton.shadow.takeover.host;

import baton.controller.conf.SlurmConf;
import baton.importer.map.log.LoggedRuns;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads slurmctld's log from a given point, to explain a failed start. */
public final class SlurmctldLog {
  private static final int MOST_BYTES = 64 << 10;

  /** Minutes of a busy slurmctld, which saves every few seconds then. */
  private static final int MOST_BYTES_OF_RUNS = 16 << 20;

  private static final int MOST_LINES = 8;
  private static final String ENDS = "Saving all slurm state";
  private static final Pattern STARTS =
      Pattern.compile("(Started|Allocate|_job_complete:) JobId=|Running as primary controller");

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

  /**
   * Whether its log has its own start, or the start or end of a job, after the last orderly end.
   * Files cannot always tell a death after a periodic save from such an end, and backfill starts
   * jobs without saving them.
   *
   * <p>Source: 22.05-26.05 src/slurmctld/controller.c, job_scheduler.c, backfill.c.
   */
  public static boolean showsDeath(SlurmConf conf, Release release) {
    for (String line : lastLines(conf, release, MOST_BYTES_OF_RUNS).reversed()) {
      if (line.contains(ENDS)) {
        return false;
      } else if (STARTS.matcher(line).find()) {
        return true;
      }
    }
    return false;
  }

  /** The runs of jobs that its end tells of; none if there is no log. */
  public static LoggedRuns runs(SlurmConf conf, Release release) {
    return LoggedRuns.of(lastLines(conf, release, MOST_BYTES_OF_RUNS), ZoneId.systemDefault());
  }

  /** Whether there is nothing to read, so that runs after the last save cannot be found. */
  public static boolean isMissing(SlurmConf conf, Release release) {
    return lastLines(conf, release, MOST_BYTES).isEmpty();
  }

  /** logrotate may have run since slurmctld died, or just before. */
  private static List<String> lastLines(SlurmConf conf, Release release, int mostBytes) {
    Optional<Path> file = fileOf(conf, release);
    List<String> lines = new ArrayList<>();
    if (file.map(SlurmctldLog::size).orElse(0L) < mostBytes) {
      lines.addAll(new SlurmctldLog(file.map(path -> Path.of(path + ".1")), 0).lines(mostBytes));
    }
    lines.addAll(new SlurmctldLog(file, 0).lines(mostBytes));
    return lines;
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
    return lines(MOST_BYTES);
  }

  private List<String> lines(int mostBytes) {
    // opening a named pipe would wait for a writer
    if (file.filter(Files::isRegularFile).isEmpty()) {
      return List.of();
    }
    try (RandomAccessFile log = new RandomAccessFile(file.get().toFile(), "r")) {
      long begin = from <= log.length() ? from : 0; // it was begun anew
      long start = Math.max(begin, log.length() - mostBytes);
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
