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

  private static final Set<String> ACTIVE =
      Set.of("PENDING", "CONFIGURING", "RUNNING", "SUSPENDED");
  private static final String ABSENT = "";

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
            .filter(
                field ->
                    accepted.endsSession(linesFor(field), field, withoutOtherJobs(allOurs, field)))
            .toList();
    if (!ending.isEmpty() && !losesJob(difference, ending)) {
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

  private static List<String> withoutOtherJobs(List<String> fields, String subject) {
    Set<String> job = Step.jobsIn(Fields.recordOf(subject));
    return fields.stream()
        .filter(field -> job.isEmpty() || job.containsAll(Step.jobsIn(Fields.recordOf(field))))
        .toList();
  }

  /** A fault of slurmctld may change when jobs start. It does not explain a killed or lost job. */
  private boolean losesJob(Difference difference, List<String> ending) {
    List<String> excused = ending.stream().map(Fields::recordOf).toList();
    Map<String, String> ours = Fields.jobStates(difference.actual());
    return Fields.jobStates(difference.expected()).entrySet().stream()
        .anyMatch(
            job ->
                isLoss(
                    job.getValue(),
                    ours.getOrDefault(job.getKey(), ABSENT),
                    excused.contains(job.getKey())));
  }

  private boolean isLoss(String theirs, String ours, boolean isExcused) {
    if (theirs.equals("RUNNING") && !isExcused) {
      return !ours.equals("PENDING");
    }
    if (!ACTIVE.contains(theirs) || ACTIVE.contains(ours)) {
      return false;
    }
    if (ours.equals(ABSENT)) {
      // Other queries may filter by state, or show an array's pending tasks as one record.
      return played.last().equals(JobStates.QUERY);
    }
    // A short job that only Baton has started may have ended by itself.
    return !(theirs.equals("PENDING") && ours.matches("COMPLETED|FAILED"));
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
