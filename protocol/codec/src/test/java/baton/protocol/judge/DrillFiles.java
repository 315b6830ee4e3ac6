package baton.protocol.judge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a drill left behind; bin/drills/judge lists the files. Missing ones count as empty. */
final class DrillFiles {
  private final Path directory;
  private final Map<String, List<String>> starts;
  private final Map<String, List<String>> ends;

  /** A line of {@code scontrol -o show jobs}. */
  record ShownJob(String line) {
    String field(String name) {
      Matcher field = Pattern.compile("(?:^| )" + name + "=(\\S*)").matcher(line);
      return field.find() ? field.group(1) : "";
    }

    /** Its id, or for a task of an array the array's id and the task's number. */
    String name() {
      String task = field("ArrayTaskId");
      return task.matches("[0-9]+") ? field("ArrayJobId") + "_" + task : field("JobId");
    }

    String result() {
      return field("JobState") + " " + field("ExitCode");
    }

    String summary() {
      return Stream.of("JobId", "JobState", "Reason", "Restarts", "ExitCode", "NodeList")
          .map(name -> name + "=" + field(name))
          .collect(Collectors.joining(" "));
    }
  }

  DrillFiles(Path directory) {
    this.directory = directory;
    this.starts = folder("ran");
    this.ends = folder("ended");
  }

  /** The scripts and tasks that have left any line. */
  Stream<String> started() {
    return Stream.concat(starts.keySet().stream(), ends.keySet().stream())
        .distinct()
        .filter(name -> !starts(name).isEmpty() || !ends(name).isEmpty());
  }

  List<String> starts(String name) {
    return starts.getOrDefault(name, List.of());
  }

  List<String> ends(String name) {
    return ends.getOrDefault(name, List.of());
  }

  /** The rule of all drills in which no node is lost. */
  void checkEachRanOnce(Scorecard card) {
    card.none(
        "started more than once",
        started().filter(name -> starts(name).size() > 1).map(this::history));
    card.none(
        "started, but did not end once",
        started().filter(name -> ends(name).size() != 1).map(this::history));
  }

  String history(String name) {
    return name + ": started " + starts(name) + ", ended " + ends(name);
  }

  Stream<ShownJob> jobs() {
    return lines("jobs").stream().filter(line -> line.startsWith("JobId=")).map(ShownJob::new);
  }

  boolean has(String file) {
    return Files.exists(directory.resolve(file));
  }

  /** The lines of each file in a folder, by file name. */
  Map<String, List<String>> folder(String folder) {
    Map<String, List<String>> all = new TreeMap<>();
    String[] names = directory.resolve(folder).toFile().list();
    Stream.ofNullable(names)
        .flatMap(Stream::of)
        .forEach(name -> all.put(name, lines(folder + "/" + name)));
    return all;
  }

  List<String> lines(String file) {
    try {
      return has(file)
          ? Files.readAllLines(directory.resolve(file), StandardCharsets.ISO_8859_1)
          : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
