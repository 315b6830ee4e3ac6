package baton.controller.differential.random;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Removes from a session whatever its difference does not need. */
final class Shrinker {
  private static final Pattern SETTING = Pattern.compile("^conf .*");

  /** Parts of a site that can go only as a whole. */
  private static final List<Pattern> FEATURES =
      Stream.of(
              "^conf Accounting.*",
              "^gres .*|^conf GresTypes=.*|(?<=Weight=\\d) Gres=\\S+",
              "^conf PartitionName=short .*",
              "^conf PartitionName=long .*")
          .map(Pattern::compile)
          .toList();

  /** Without one of these lines, the cluster does not start or reacts too slowly. */
  private static final Pattern REQUIRED_SETTING =
      Pattern.compile(
          "^gres |^conf (NodeName|PartitionName|GresTypes|FirstJobId|SchedulerParameters"
              + "|AccountingStorage(Type|Host))=");

  /**
   * Without the excluded options, a command would hang, lose its subject or print no job id. Half
   * of a command substitution would be a syntax error.
   */
  private static final Pattern OPTION =
      Pattern.compile(
          " (?!--(immediate|no-shell|jobid)|(JobId|Nodes|Default|[A-Za-z]+Name|name|format)=)"
              + "(?!(?<=in-background srun )--hold|\\S*\\$\\()"
              + "(--[a-z]|[A-Za-z]+[-+]?=)[^ '\"]*('[^']*')?(?=[ \"]|$)");

  private final Predicate<Session> stillDiffers;

  Shrinker(Predicate<Session> stillDiffers) {
    this.stillDiffers = attempt -> isPlayable(attempt) && stillDiffers.test(attempt);
  }

  /** An event for a daemon that the site lacks would fail the whole run. */
  private static boolean isPlayable(Session attempt) {
    return attempt.hasAccounting() || attempt.steps().stream().noneMatch(Step::needsAccounting);
  }

  /**
   * Guesses at the steps that a finding needs, shortest first: those about its jobs, then also
   * those about no job, then all changes.
   */
  static List<Session> guesses(Finding finding) {
    Session session = finding.session();
    Step last = session.last();
    List<Step> changes =
        session.steps().subList(0, session.steps().size() - 1).stream()
            .filter(step -> !step.isQuery())
            .toList();
    Set<String> jobs = new HashSet<>(last.jobs());
    jobs.addAll(finding.jobs());
    Predicate<Step> isRelated = step -> step.isAbout(jobs);
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (isRelated.test(changes.get(i))) {
        jobs.addAll(changes.get(i).jobs());
      }
    }
    return Stream.<Predicate<Step>>of(isRelated, isRelated.or(Step::isAboutNoJob), step -> true)
        .map(keep -> Stream.concat(changes.stream().filter(keep), Stream.of(last)).toList())
        .map(session::withSteps)
        .distinct()
        .toList();
  }

  /**
   * Steps come twice, because an option may be all that needs another job. Settings come last,
   * because each attempt with them needs new clusters.
   */
  List<UnaryOperator<Session>> stages() {
    return List.of(
        this::withoutSteps,
        session -> without(session, OPTION, line -> !line.matches("(conf|gres|file|event) .*")),
        this::withoutSteps,
        this::withoutFeatures,
        session -> without(session, SETTING, REQUIRED_SETTING.asPredicate().negate()),
        session -> without(session, OPTION, line -> line.startsWith("conf PartitionName=")));
  }

  private Session withoutFeatures(Session session) {
    List<Pattern> used =
        FEATURES.stream()
            .filter(feature -> session.site().stream().anyMatch(feature.asPredicate()))
            .toList();
    return minimize(
        used,
        kept -> {
          List<String> lines = new ArrayList<>(session.lines());
          used.stream()
              .filter(feature -> !kept.contains(feature))
              .forEach(feature -> lines.replaceAll(line -> feature.matcher(line).replaceAll("")));
          return Session.parse(lines);
        });
  }

  private Session withoutSteps(Session session) {
    List<Step> steps = session.steps();
    return minimize(
        steps.subList(0, steps.size() - 1),
        kept ->
            session.withSteps(Stream.concat(kept.stream(), Stream.of(session.last())).toList()));
  }

  private record Position(int line, int column) {}

  private Session without(Session session, Pattern part, Predicate<String> inLine) {
    List<String> lines = session.lines();
    List<Position> parts = new ArrayList<>();
    int[] candidates =
        IntStream.range(0, lines.size()).filter(i -> inLine.test(lines.get(i))).toArray();
    for (int i : candidates) {
      part.matcher(lines.get(i))
          .results()
          .forEach(match -> parts.add(new Position(i, match.start())));
    }
    return minimize(
        parts,
        kept -> {
          List<String> shorter = new ArrayList<>(lines);
          for (int i : candidates) {
            Matcher matcher = part.matcher(lines.get(i));
            shorter.set(
                i,
                matcher.replaceAll(
                    match -> kept.contains(new Position(i, match.start())) ? "$0" : ""));
          }
          return Session.parse(shorter);
        });
  }

  /** Tries to remove everything, then halves, quarters and so on, down to single parts. */
  private <T> Session minimize(List<T> parts, Function<List<T>, Session> assemble) {
    List<T> kept = parts;
    for (int size = parts.size(); size > 0; size /= 2) {
      for (int end = kept.size(); end > 0; end -= size) {
        List<T> fewer = new ArrayList<>(kept);
        fewer.subList(Math.max(0, end - size), end).clear();
        if (stillDiffers.test(assemble.apply(fewer))) {
          kept = fewer;
        }
      }
    }
    return assemble.apply(kept);
  }
}
