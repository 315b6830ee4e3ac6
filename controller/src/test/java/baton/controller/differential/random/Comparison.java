package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import baton.controller.differential.Difference;
import baton.controller.differential.PairPattern;
import baton.controller.differential.PairPattern.Pair;
import baton.controller.differential.Played;
import baton.controller.differential.SessionLines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the two outputs of a session's last step, apart from the listed differences. */
final class Comparison {
  /**
   * @param endsSession whether a listed difference leaves the clusters in different states
   */
  record Outcome(Optional<Finding> finding, boolean endsSession) {}

  private static final Predicate<String> BARRED =
      Pattern.compile(
              "\\S+: (Reason|REASON)="
                  + "(JobHeld\\w+|PartitionConfig|\\w+NotAllowed|.*\\b(held|permitted)\\b.*)")
          .asMatchPredicate();

  private final AcceptedDifferences accepted;
  private final Session played;
  private final Session context;
  private final List<String> output;
  private final List<String> queue;
  private final Map<Set<String>, SessionLines> linesByJobs = new HashMap<>();

  /**
   * @param context the steps of {@code played} that may make a row apply
   * @param output all lines of slurmctld's side, even if only some are compared
   * @param queue slurmctld's last answer to {@link JobStates#QUERY}; empty before the first
   */
  Comparison(
      AcceptedDifferences accepted,
      Session played,
      Session context,
      List<String> output,
      List<String> queue) {
    this.accepted = accepted;
    this.played = played;
    this.context = OversizedJobs.noted(context);
    this.output = Fields.of(output);
    this.queue = queue.isEmpty() ? queue : Fields.of(queue);
  }

  Outcome of(List<String> expected, List<String> actual) {
    List<String> allTheirs = Fields.of(expected);
    List<String> allOurs = Fields.of(actual);
    if (allTheirs.equals(allOurs)) {
      return ofHeaders(Fields.headerOf(expected), Fields.headerOf(actual), allTheirs);
    }
    Map<String, List<String>> agreed =
        allTheirs.stream()
            .filter(new HashSet<>(allOurs)::contains)
            .collect(Collectors.groupingBy(Fields::recordOf));
    List<String> theirs = unlisted(withoutListedExtras(allTheirs, allOurs, agreed));
    List<String> equated = equateListedPairs(allTheirs, allOurs, agreed);
    List<String> ours = unlisted(equated);
    Difference difference = between(theirs, ours);
    if (difference.isNone()) {
      return new Outcome(Optional.empty(), false);
    }
    if (difference.isInOrderOnly()) {
      return ofOrder(Finding.ofOrder(played, theirs, ours));
    }
    // An exit code that both sides share says nothing about a job.
    List<String> evidence =
        allOurs.stream()
            .map(field -> played.last().isExitOfProgram(field) ? Player.SUCCESS : field)
            .filter(field -> !(field.equals(Player.SUCCESS) && allTheirs.contains(field)))
            .toList();
    Map<Set<String>, List<String>> evidenceByJobs = new HashMap<>();
    // Another row may accept slurmctld's value of the field, and leave only Baton's.
    Set<String> excused =
        between(allTheirs, equated).expected().stream()
            .filter(field ->
                accepted.endsSession(
                    linesFor(field),
                    field,
                    evidenceByJobs.computeIfAbsent(
                        Step.jobsIn(Fields.recordOf(field)),
                        job -> withoutOtherJobs(evidence, job)),
                    other ->
                        new Pair(
                            field,
                            other,
                            agreed.getOrDefault(Fields.recordOf(field), List.of()),
                            output,
                            queue)))
            .map(Fields::recordOf)
            .collect(Collectors.toSet());
    Finding finding = new Finding(played, difference.expected(), difference.actual(), allTheirs);
    boolean endsSession =
        !excused.isEmpty()
            && !finding.showsHarm(excused)
            && !startsBarredJob(allTheirs, allOurs, excused)
            && !startsBarredJob(allOurs, allTheirs, excused);
    return new Outcome(endsSession ? Optional.empty() : Optional.of(finding), endsSession);
  }

  /** With --noheader, a first row such as {@code RUNNING|n1} looks like a header. */
  private Outcome ofHeaders(List<String> theirs, List<String> ours, List<String> fields) {
    return new Outcome(
        theirs.equals(ours)
            ? Optional.empty()
            : Optional.of(new Finding(played, theirs, ours, fields)),
        false);
  }

  private Outcome ofOrder(Finding finding) {
    String theirs = finding.expected().get(0);
    String ours = finding.actual().get(0);
    boolean isListed =
        accepted.acceptsOrder(
            linesFor(theirs + ours), new Pair(theirs, ours, List.of(), output, queue));
    return new Outcome(isListed ? Optional.empty() : Optional.of(finding), false);
  }

  /** Drops those of slurmctld's fields that Baton may omit. */
  private List<String> withoutListedExtras(
      List<String> theirs, List<String> ours, Map<String, List<String>> agreed) {
    Map<String, Deque<String>> unpaired = byName(ours);
    List<String> kept = new ArrayList<>();
    for (String field : theirs) {
      Deque<String> partners = unpaired.get(Fields.nameOf(field));
      String missing = partners == null ? PairPattern.ABSENT : PairPattern.NO_MORE;
      boolean isPaired = partners != null && partners.poll() != null;
      if (isPaired || !accepts(field, missing, agreed)) {
        kept.add(field);
      }
    }
    return kept;
  }

  /**
   * Returns Baton's fields with slurmctld's values wherever a row accepts the pair. Fields pair by
   * record and key, and in order if several records have one name.
   */
  private List<String> equateListedPairs(
      List<String> theirs, List<String> ours, Map<String, List<String>> agreed) {
    Map<String, Deque<String>> unpaired = byName(theirs);
    List<String> equated = new ArrayList<>();
    for (String field : ours) {
      Deque<String> partners = unpaired.get(Fields.nameOf(field));
      String missing = partners == null ? PairPattern.ABSENT : PairPattern.NO_MORE;
      if (partners != null && !partners.isEmpty()) {
        String partner = partners.remove();
        equated.add(partner.equals(field) || accepts(partner, field, agreed) ? partner : field);
      } else if (!accepts(missing, field, agreed)) {
        equated.add(field);
      }
    }
    return equated;
  }

  private boolean accepts(String theirs, String ours, Map<String, List<String>> agreed) {
    boolean isMissing = theirs.equals(PairPattern.ABSENT) || theirs.equals(PairPattern.NO_MORE);
    String field = isMissing ? ours : theirs;
    return accepted.acceptsInstead(
        linesFor(field),
        new Pair(
            theirs, ours, agreed.getOrDefault(Fields.recordOf(field), List.of()), output, queue));
  }

  private static Map<String, Deque<String>> byName(List<String> fields) {
    return fields.stream()
        .collect(Collectors.groupingBy(Fields::nameOf, Collectors.toCollection(ArrayDeque::new)));
  }

  private static List<String> withoutOtherJobs(List<String> fields, Set<String> job) {
    return fields.stream()
        .filter(field -> job.isEmpty() || job.containsAll(Step.jobsIn(Fields.recordOf(field))))
        .toList();
  }

  /** One job's start may delay or advance others, but it changes no hold or access list. */
  private static boolean startsBarredJob(
      List<String> one, List<String> other, Set<String> excused) {
    Map<String, String> states = Fields.jobStates(one);
    Map<String, String> otherStates = Fields.jobStates(other);
    return one.stream()
        .filter(BARRED)
        .map(Fields::recordOf)
        .filter(job -> !excused.contains(job) && "PENDING".equals(states.get(job)))
        .anyMatch(job -> Finding.STARTED.contains(otherStates.getOrDefault(job, "")));
  }

  private Difference between(List<String> theirs, List<String> ours) {
    String command = played.last().unlabelled();
    return Difference.between(new Played("", command, theirs), new Played("", command, ours));
  }

  private List<String> unlisted(List<String> fields) {
    return fields.stream().filter(field -> !accepted.acceptsAfter(linesFor(field), field)).toList();
  }

  /** A message, or the record of an array task, belongs to the job of its command. */
  private SessionLines linesFor(String field) {
    Set<String> jobs = Step.jobsIn(field);
    if (jobs.isEmpty()) {
      jobs = played.last().label().map(Set::of).orElse(played.last().jobs());
    }
    return linesByJobs.computeIfAbsent(
        jobs, own -> new SessionLines(context.linesAbout(own), context.lines()));
  }
}
