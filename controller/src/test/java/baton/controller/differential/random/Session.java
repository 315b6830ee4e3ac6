package baton.controller.differential.random;

import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A session in the syntax of docs/engineer/differential.md.
 *
 * @param site its {@code conf}, {@code gres}, {@code file} and {@code nodes} lines
 */
record Session(List<String> site, List<Step> steps) {
  /** Shared clusters run this once, so it is in a session's file but is not one of its steps. */
  static final Step CREATE_ACCOUNTS = new Step("root programs/accounts");

  /** Oldest first. */
  static final List<String> RELEASES = Stream.of(Release.values()).map(Release::label).toList();

  private static final int DEFAULT_NODES = 3;
  private static final Pattern SITE_LINE =
      Pattern.compile("(conf|gres|file [a-z_.]+) .+|nodes [1-9][0-9]?( apart)?");
  private static final Pattern COMMAND =
      Pattern.compile("([a-z]+ = )?(root|slurm|alice|bob|coordinator|operator) .+");

  /** The events of bin/comparison/side-events.sh and side-power.sh. */
  private static final Pattern EVENT =
      Pattern.compile(
          "event ((wait|expire) [0-9.]+|(restart|join|kill|reboot|set|slurmdbd|database|user) .+"
              + "|power ((stall|boot)( n\\d)+|settle \\d+( stalled)?)"
              + "|silence \\S+ (stop|kill|freeze|crash)|revive \\S+|reconfigure|migrate)");

  private static final Pattern ACCOUNTING =
      Pattern.compile("conf AccountingStorageType=accounting_storage/slurmdbd\\b");
  private static final Pattern NOT_IN_RELEASES = Pattern.compile("not ([0-9.<+ ]+): (.+)");
  private static final Pattern MISSPELT_LABEL =
      Pattern.compile("(?<!\\$)\\{(?!JOBS}|[a-z]+})[A-Za-z]\\w*}");

  /**
   * @throws IllegalArgumentException naming the file and what is wrong with it
   */
  static Session read(Path file, String release) throws IOException {
    try {
      Session session = parse(readLines(file).stream().map(line -> lineIn(release, line)).toList());
      session.checkSteps();
      session.checkDaemons();
      return session;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  private static String lineIn(String release, String line) {
    Matcher condition = NOT_IN_RELEASES.matcher(line.strip());
    if (!condition.matches()) {
      return line;
    }
    List<String> excluded =
        Stream.of(condition.group(1).strip().split(" +"))
            .flatMap(word -> releasesOf(word, line).stream())
            .toList();
    return excluded.contains(release) ? "" : condition.group(2);
  }

  /** One release, those before it ({@code <25.05}), or those from it on ({@code 25.05+}). */
  private static List<String> releasesOf(String word, String line) {
    int index = RELEASES.indexOf(word.replaceFirst("^<|\\+$", ""));
    if (index < 0) {
      throw new IllegalArgumentException("unknown release in: " + line);
    }
    if (word.startsWith("<")) {
      return RELEASES.subList(0, index);
    }
    return RELEASES.subList(index, word.endsWith("+") ? RELEASES.size() : index + 1);
  }

  /** Allows a byte order mark, and comments in another encoding. */
  static List<String> readLines(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    return text.replaceFirst("^\uFEFF", "").lines().toList();
  }

  /**
   * The player would skip a step with an unknown label, as if its job had been refused. It would
   * stop comparing a job whose label is reused.
   */
  private void checkSteps() {
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("no commands");
    }
    Set<String> labels = new HashSet<>();
    for (Step step : steps) {
      if (step.isEvent() && !EVENT.matcher(step.text()).matches()) {
        throw new IllegalArgumentException("unknown event or argument: " + step.text());
      }
      if (!labels.containsAll(step.jobs()) || MISSPELT_LABEL.matcher(step.text()).find()) {
        throw new IllegalArgumentException("no earlier line submits the job in: " + step.text());
      }
      if (step.label().isPresent() && !labels.add(step.label().get())) {
        throw new IllegalArgumentException("an earlier job has the same name: " + step.text());
      }
    }
  }

  /** On a cluster, such a mistake would show only after minutes, or start the wrong daemon. */
  private void checkDaemons() {
    Set<String> nodes = new TreeSet<>();
    IntStream.rangeClosed(1, nodeCount()).forEach(number -> nodes.add("n" + number));
    for (Step event : steps.stream().filter(Step::isEvent).toList()) {
      String[] words = event.command().split("\\s+", -1);
      if (event.needsAccounting() && !hasAccounting()) {
        throw new IllegalArgumentException("the site has no accounting for: " + event.text());
      }
      if (words[0].equals("join")) {
        nodes.add(words[1]);
      } else if (words[0].matches("restart|kill|reboot|silence|revive")
          && !nodes.contains(words[1])
          && !(words[0].equals("restart") && words[1].equals("controller"))) {
        throw new IllegalArgumentException("expected a node of " + nodes + " in: " + event.text());
      }
    }
  }

  private int nodeCount() {
    return site.stream()
        .filter(line -> line.startsWith("nodes "))
        .map(line -> Integer.parseInt(line.split(" ", -1)[1]))
        .findFirst()
        .orElse(DEFAULT_NODES);
  }

  /** Skips {@code settle}: {@link Player} waits after every change. */
  static Session parse(List<String> lines) {
    List<String> site = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    for (String line : lines.stream().map(Session::withoutPadding).toList()) {
      if (line.matches("|#.*|settle") || line.equals(CREATE_ACCOUNTS.text())) {
        continue;
      }
      if (SITE_LINE.matcher(line).matches()) {
        site.add(line);
      } else if (COMMAND.matcher(line).matches() || line.startsWith("event ")) {
        steps.add(new Step(line));
      } else {
        throw new IllegalArgumentException(
            "expected '[name = ]USER COMMAND', event, settle, conf, gres, file or nodes: " + line);
      }
    }
    return new Session(List.copyOf(site), List.copyOf(steps));
  }

  /** People align columns, but {@link Step} and the rows of differences.md expect one space. */
  private static String withoutPadding(String line) {
    return line.strip()
        .replaceFirst("^([a-z]+)\\s*=\\s*", "$1 = ")
        .replaceFirst("^((?:[a-z]+ = )?[a-z]+)\\s+", "$1 ");
  }

  boolean hasAccounting() {
    return site.stream().anyMatch(line -> ACCOUNTING.matcher(line).lookingAt());
  }

  /** True if any response brings a down node back. */
  boolean returnsDownNodes() {
    return site.contains("conf ReturnToService=2");
  }

  /**
   * slurmctld checks its timers only every 30 seconds, so the two sides may differ after any
   * change. Only the queries of such a session compare job states.
   */
  boolean letsTimersExpire() {
    return steps.stream().anyMatch(step -> step.text().matches("event (expire|power) .*"));
  }

  Session withSteps(List<Step> others) {
    return new Session(site, List.copyOf(others));
  }

  Step last() {
    return steps.getLast();
  }

  /**
   * The lines without those about other jobs, named or not; all lines if no job is given or being
   * submitted.
   */
  List<String> linesAbout(Set<String> jobs) {
    boolean keepsAll = jobs.isEmpty() && !last().submitsUnnamedJob();
    Predicate<Step> concernsAll =
        step -> step.isAboutNoJob() && (step.equals(last()) || !step.submitsUnnamedJob());
    return withSteps(
            steps.stream()
                .filter(step -> keepsAll || concernsAll.test(step) || step.isAbout(jobs))
                .toList())
        .lines();
  }

  /** The session's file. */
  List<String> lines() {
    List<String> lines = new ArrayList<>(site);
    if (hasAccounting()) {
      lines.add(CREATE_ACCOUNTS.text());
    }
    for (Step step : steps) {
      lines.add(step.text());
      if (!step.isQuery()) {
        lines.add("settle");
      }
    }
    return lines;
  }
}
