package baton.controller.differential.random;

import baton.controller.differential.AcceptedDifferences;
import baton.controller.differential.Difference;
import baton.controller.differential.Played;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the two outputs of a session's last step, apart from the listed differences. */
final class Comparison {
  /**
   * @param endsSession whether a listed difference leaves the clusters in different states
   */
  record Outcome(Optional<Finding> finding, boolean endsSession) {}

  private final AcceptedDifferences accepted;
  private final Session played;
  private final Session context;
  private final Map<Set<String>, List<String>> linesByJobs = new HashMap<>();

  /**
   * @param context the steps of {@code played} that may make a row apply
   */
  Comparison(AcceptedDifferences accepted, Session played, Session context) {
    this.accepted = accepted;
    this.played = played;
    this.context = context;
  }

  Outcome of(List<String> expected, List<String> actual) {
    List<String> allTheirs = Fields.of(expected);
    List<String> allOurs = Fields.of(actual);
    if (allTheirs.equals(allOurs)) {
      return new Outcome(Optional.empty(), false);
    }
    List<String> theirs = unlisted(allTheirs);
    List<String> ours = new ArrayList<>(unlisted(allOurs));
    equateListedPairs(theirs, ours);
    Difference difference = between(theirs, ours);
    if (difference.isNone()) {
      return new Outcome(Optional.empty(), false);
    }
    // Another row may accept slurmctld's value of the field, and leave only Baton's.
    List<String> ending =
        between(allTheirs, allOurs).expected().stream()
            .filter(field -> accepted.endsSession(linesFor(field), field, allOurs))
            .toList();
    if (!ending.isEmpty() && !losesOtherJob(difference, ending)) {
      return new Outcome(Optional.empty(), true);
    }
    return new Outcome(
        Optional.of(
            difference.isInOrderOnly()
                ? Finding.ofOrder(played, theirs, ours)
                : new Finding(played, difference.expected(), difference.actual(), allTheirs)),
        false);
  }

  /** Pairs fields by position, because a job may have several records with equal fields. */
  private void equateListedPairs(List<String> theirs, List<String> ours) {
    for (int i = 0; i < Math.min(theirs.size(), ours.size()); i++) {
      String field = theirs.get(i);
      if (Fields.recordOf(field).equals(Fields.recordOf(ours.get(i)))
          && accepted.acceptsInstead(linesFor(field), field, ours.get(i))) {
        ours.set(i, field);
      }
    }
  }

  /** A fault of slurmctld may change when other jobs start. It does not explain a killed job. */
  private static boolean losesOtherJob(Difference difference, List<String> ending) {
    List<String> excused = ending.stream().map(Fields::recordOf).toList();
    return difference.expected().stream()
        .filter(field -> field.endsWith(": STATE=RUNNING"))
        .map(Fields::recordOf)
        .anyMatch(
            job ->
                !excused.contains(job) && !difference.actual().contains(job + ": STATE=PENDING"));
  }

  private Difference between(List<String> theirs, List<String> ours) {
    String command = played.last().unlabelled();
    return Difference.between(new Played("", command, theirs), new Played("", command, ours));
  }

  private List<String> unlisted(List<String> fields) {
    return fields.stream().filter(field -> !accepted.acceptsAfter(linesFor(field), field)).toList();
  }

  /** A message, or the record of an array task, belongs to the job of its command. */
  private List<String> linesFor(String field) {
    Set<String> jobs = Step.jobsIn(field);
    if (jobs.isEmpty()) {
      jobs = played.last().label().map(Set::of).orElse(played.last().jobs());
    }
    return linesByJobs.computeIfAbsent(jobs, context::linesAbout);
  }
}
