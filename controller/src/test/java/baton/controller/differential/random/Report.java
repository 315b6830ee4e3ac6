package baton.controller.differential.random;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Counts what all lanes compare, and writes the sessions that differ. */
final class Report {
  private static final int EXIT_FAILED = 1;
  private static final int EXIT_DIFFERENCES = 3;
  private static final int EXIT_INTERMITTENT = 4;
  private static final String UNJUDGED = "unjudged";
  private static final String FOUND_ON = "# Found on Slurm ";

  private final Path results;
  private final String release;
  private final PrintStream out;
  private final Map<String, Long> commandsUntilKind = new HashMap<>();
  private final Set<String> confirmedKinds = new HashSet<>();
  private final Set<String> beingShrunk = new HashSet<>();
  private final List<Verdict> verdicts = new ArrayList<>();
  private long commands;
  private long replayedCommands;
  private int repeats;
  private int endedByRows;
  private int failures;
  private int sitesFailedInARow;
  private boolean isAborted;

  /** Even if chance has ended a file, its remaining steps were not compared. */
  private boolean hasUnfinishedFile;

  Report(Path results, String release, PrintStream out) {
    this.results = results;
    this.release = release;
    this.out = out;
  }

  /**
   * @param isFile whether to say so if steps were not played
   */
  synchronized void played(String name, Player.Result result, boolean isFile) {
    sitesFailedInARow = 0;
    commands += result.commands();
    endedByRows += result.endedByRow() ? 1 : 0;
    result.findings().forEach(finding -> commandsUntilKind.putIfAbsent(finding.kind(), commands));
    if (isFile && result.stepsLeft() > 0) {
      out.println(name + ": ended early, with " + result.stepsLeft() + " steps left");
      hasUnfinishedFile |= !result.endedByRow();
    }
    if (isFile && result.stepsSkipped() > 0) {
      out.println(name + ": skipped " + result.stepsSkipped() + " steps about refused jobs");
    }
    if (isFile && result.unnamedJobs() > 0) {
      out.println(
          name
              + ": did not compare the states of "
              + result.unnamedJobs()
              + " jobs without 'NAME ='");
    }
  }

  /** Two sides also agree on a mistyped command. Only the transcript shows that. */
  Path logsOfFile(String name) {
    return results.resolve("replayed").resolve(name + "-logs");
  }

  /** Only a confirmed difference has repeats. The caller must judge any other finding. */
  synchronized boolean countIfRepeat(Finding finding) {
    boolean isRepeat = confirmedKinds.contains(finding.kind());
    repeats += isRepeat ? 1 : 0;
    return isRepeat;
  }

  /**
   * Shrinking takes minutes. So the difference is counted and written first: other lanes then skip
   * its kind, and an interrupted run keeps it.
   *
   * @return false if another finding of this kind came first
   */
  synchronized boolean claimForShrinking(String name, Finding first, Finding confirmed) {
    if (!confirmedKinds.add(confirmed.kind())) {
      return false;
    }
    beingShrunk.add(name);
    verdicts.add(Verdict.DIFFERENCE);
    Judge.Judgement unshrunk =
        new Judge.Judgement(Verdict.DIFFERENCE, confirmed, Judge.Reproduction.NOT_SHRUNK);
    out.println(
        "shrinking "
            + write(verdictOf(unshrunk), name, comments(first, unshrunk), confirmed.session()));
    return true;
  }

  synchronized void replayed(Player.Result result) {
    replayedCommands += result.commands();
  }

  /** Returns where the caller should keep the clusters' logs, unless nobody needs them. */
  synchronized Optional<Path> judged(String name, Finding first, Judge.Judgement judgement) {
    Finding finding = judgement.finding();
    if (!beingShrunk.remove(name)) {
      if (judgement.verdict() == Verdict.DIFFERENCE && !confirmedKinds.add(finding.kind())) {
        repeats++;
        return Optional.empty();
      }
      verdicts.add(judgement.verdict());
    }
    List<String> comments = comments(first, judgement);
    Path file = write(verdictOf(judgement), name, comments, finding.session());
    if (judgement.verdict() == Verdict.CHANCE) {
      return Optional.empty();
    }
    out.println(file + "\n  " + String.join("\n  ", comments));
    return Optional.of(file.resolveSibling(name + "-logs"));
  }

  private static String verdictOf(Judge.Judgement judgement) {
    return judgement.verdict().name().toLowerCase(Locale.ROOT);
  }

  private List<String> comments(Finding first, Judge.Judgement judgement) {
    Finding finding = judgement.finding();
    boolean isDifference = judgement.verdict() == Verdict.DIFFERENCE;
    List<String> comments = new ArrayList<>();
    comments.add(
        verdictOf(judgement)
            + " after "
            + commandsUntilKind.get(first.kind())
            + " commands: "
            + finding.session().last().unlabelled());
    comments.addAll(finding.describe());
    if (judgement.reproduction() == Judge.Reproduction.NEEDS_EARLIER_SESSIONS) {
      comments.add(
          "New clusters do not show this. To see its cause, run its seed with --no-shrink.");
    } else if (isDifference && judgement.reproduction() == Judge.Reproduction.NOT_SHRUNK) {
      comments.add("This session is not fully shrunk. To shrink it, replay this file.");
    }
    return comments;
  }

  /** Returns the directory where the caller should keep the clusters' logs. */
  synchronized Path failed(String name, Session session, IOException cause) {
    failures++;
    Path logs = results.resolve("failed").resolve(name + "-logs");
    List<String> comments = new ArrayList<>(String.valueOf(cause.getMessage()).lines().toList());
    comments.add("The logs are kept in " + logs);
    out.println(write("failed", name, comments, session) + "\n  " + String.join("\n  ", comments));
    return logs;
  }

  /** Keeps a finding after a failed session, whose own file does not show what differed. */
  synchronized void notJudged(String name, Finding finding) {
    List<String> comments = withoutVerdict("a cluster failed", finding);
    Path file = write("failed", name, comments, finding.session());
    out.println(file + "\n  " + String.join("\n  ", comments));
  }

  /** A verdict takes minutes, so an interrupted run would otherwise lose the finding. */
  synchronized void found(String name, Finding finding) {
    write(UNJUDGED, name, withoutVerdict("the run had not got to it", finding), finding.session());
  }

  /** Removes what {@link #found} wrote, once the finding has its own file or is a repeat. */
  synchronized void settled(String name) {
    Path file = fileIn(UNJUDGED, name);
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      cannotWrite(file, e);
    }
  }

  private static List<String> withoutVerdict(String cause, Finding finding) {
    List<String> comments = new ArrayList<>();
    comments.add("not judged, because " + cause + ": " + finding.session().last().unlabelled());
    comments.addAll(finding.describe());
    comments.add("To judge it, replay this file.");
    return comments;
  }

  private Path fileIn(String folder, String name) {
    return results.resolve(folder).resolve(name + ".session");
  }

  /** Aborts a run that can play nothing. One pause of the machine may fail every lane's site. */
  synchronized void siteFailed(int lanes) {
    if (++sitesFailedInARow > 2 * lanes && !isAborted) {
      isAborted = true;
      out.println(
          "stopping early: "
              + sitesFailedInARow
              + " sites failed in a row; see "
              + results.resolve("failed"));
    }
  }

  synchronized void laneCrashed(Throwable cause) {
    failures++;
    isAborted = true;
    out.print("stopping early: a lane crashed with ");
    cause.printStackTrace(out);
  }

  synchronized boolean isAborted() {
    return isAborted;
  }

  synchronized void cannotGenerate(long seed, IllegalArgumentException mistake) {
    failures++;
    out.println("cannot generate seed " + seed + ": " + mistake.getMessage());
  }

  synchronized void cannotWrite(Path path, IOException cause) {
    failures++;
    out.println("cannot write " + path + ": " + cause);
  }

  synchronized void cannotDestroy(IOException cause) {
    failures++;
    out.println("cannot destroy a cluster: " + cause.getMessage());
  }

  synchronized void printTotals(Duration elapsed) {
    int differences = count(Verdict.DIFFERENCE);
    out.printf(
        Locale.ROOT,
        "%d s: %d commands and %d replayed (%.1f a second), %d differences and %d repeats%s, %d intermittent, %d chance, %d sessions ended by a listed difference, %d failed%n",
        elapsed.toSeconds(),
        commands,
        replayedCommands,
        (commands + replayedCommands) / (double) Math.max(1, elapsed.toSeconds()),
        differences,
        repeats,
        differences == 0 ? "" : " (one in " + commands / (differences + repeats) + ")",
        count(Verdict.INTERMITTENT),
        count(Verdict.CHANCE),
        endedByRows,
        failures);
  }

  synchronized int exitCode() {
    if (failures > 0 || commands == 0) {
      return EXIT_FAILED;
    }
    if (count(Verdict.DIFFERENCE) > 0) {
      return EXIT_DIFFERENCES;
    }
    return count(Verdict.INTERMITTENT) > 0 || hasUnfinishedFile ? EXIT_INTERMITTENT : 0;
  }

  private int count(Verdict verdict) {
    return Collections.frequency(verdicts, verdict);
  }

  /** The release that a file was found on, if a run has written it. */
  static Optional<String> releaseOf(Path file) throws IOException {
    return Session.readLines(file).stream()
        .filter(line -> line.startsWith(FOUND_ON))
        .map(line -> line.substring(FOUND_ON.length()).strip())
        .filter(Session.RELEASES::contains)
        .findFirst();
  }

  private Path write(String folder, String name, List<String> comments, Session session) {
    Path file = fileIn(folder, name);
    List<String> lines = new ArrayList<>();
    comments.forEach(line -> lines.add("# " + line));
    lines.add(FOUND_ON + release);
    lines.addAll(session.lines());
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, lines);
    } catch (IOException e) {
      cannotWrite(file, e);
      lines.forEach(out::println);
    }
    return file;
  }
}
