package baton.controller.differential.random;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An unlisted difference in the last step of a session.
 *
 * @param expected the fields that only slurmctld's side printed
 * @param actual the fields that only the other side printed
 * @param output all fields that slurmctld's side printed
 */
record Finding(Session session, List<String> expected, List<String> actual, List<String> output) {
  static final Set<String> STARTED = Set.of("RUNNING", "SUSPENDED", "COMPLETED", "FAILED");

  private static final String FIRST = "first ";
  private static final Pattern FIELD = Pattern.compile("(?!stderr)\\S*: ([^= ]+)=(.*)");
  private static final Pattern STATE_KEY = Pattern.compile("(?i).*(state|reason)");
  private static final Set<String> ACTIVE =
      Set.of("PENDING", "CONFIGURING", "RUNNING", "SUSPENDED");
  private static final String ABSENT = "";
  private static final Pattern ENDLESS_JOB =
      Pattern.compile("programs/(stay|step)$| --no-shell\\b");

  /** The fields that tell whether a job is alive, and how often it has run. */
  private static final Pattern FATE =
      Pattern.compile(
          "[{j]\\S*: (STATE|JobState|State|PROCESSES|STOPPED|Restarts|RESTART_COUNT)=.*");

  private static final int MAX_SHOWN_FIELDS = 12;

  /** Two outputs have the same fields in another order: shows the first place where they part. */
  static Finding ofOrder(Session session, List<String> expected, List<String> actual) {
    int first = Arrays.mismatch(expected.toArray(), actual.toArray());
    return new Finding(
        session,
        List.of(FIRST + expected.get(first)),
        List.of(FIRST + actual.get(first)),
        expected);
  }

  /**
   * Identifies the kind of difference, whichever jobs and numbers show it. A run reports each kind
   * once, and shrinking must preserve it.
   */
  String kind() {
    return session.last().program() + " " + generalize(expected) + " " + generalize(actual);
  }

  /** Whether a replay shows this difference again, or at least a part of it. */
  boolean recursIn(Finding other) {
    return session.last().equals(other.session.last())
        && (kind().equals(other.kind())
            || !Collections.disjoint(new HashSet<>(expected), other.expected)
            || !Collections.disjoint(new HashSet<>(actual), other.actual));
  }

  /**
   * Whether slurmctld's second output explains the finding. A disputed job must now have the fate
   * that the other side showed, or a varying reason would excuse a killed job.
   */
  boolean isChance(List<String> secondOutput) {
    List<String> ours = new ArrayList<>(output);
    expected.forEach(ours::remove);
    ours.addAll(actual);
    return !isRepeatedBySlurmctld(secondOutput)
        && disputedFates(ours).equals(disputedFates(secondOutput));
  }

  private List<String> disputedFates(List<String> fields) {
    Set<String> names =
        Stream.concat(expected.stream(), actual.stream())
            .filter(FATE.asMatchPredicate())
            .map(Fields::nameOf)
            .collect(Collectors.toSet());
    return fields.stream().filter(field -> names.contains(Fields.nameOf(field))).sorted().toList();
  }

  /** Whether slurmctld printed the disputed fields as often and in the same order as before. */
  private boolean isRepeatedBySlurmctld(List<String> secondOutput) {
    Set<String> disputed =
        Stream.concat(expected.stream(), actual.stream())
            .map(field -> field.replaceFirst("^" + FIRST, ""))
            .collect(Collectors.toSet());
    return output.stream()
        .filter(disputed::contains)
        .toList()
        .equals(secondOutput.stream().filter(disputed::contains).toList());
  }

  /**
   * Whether Baton has lost, killed, requeued or doubled a job. Chance or a fault of slurmctld may
   * change when jobs start, but explains none of these.
   *
   * @param excused the records in which a listed fault of slurmctld shows
   */
  boolean showsHarm(Set<String> excused) {
    Map<String, String> ours = Fields.jobStates(actual);
    return Fields.jobStates(expected).entrySet().stream()
            .anyMatch(job ->
                isLoss(
                    job.getKey(),
                    job.getValue(),
                    ours.getOrDefault(job.getKey(), ABSENT),
                    excused.contains(job.getKey())))
        || ours.keySet().stream().anyMatch(this::isDoubled)
        // Processes are counted while both sides agree on all states.
        || actual.stream()
            .anyMatch(field ->
                field.contains(": PROCESSES=") && !excused.contains(Fields.recordOf(field)));
  }

  private boolean isLoss(String job, String theirs, String ours, boolean isExcused) {
    if (!isExcused && STARTED.contains(theirs) && ours.equals("PENDING")) {
      // A requeued job waits for its credential to expire.
      return actual.contains(job + ": REASON=BeginTime")
          || actual.contains(job + ": Reason=BeginTime");
    }
    if (!isExcused && theirs.equals("RUNNING")) {
      return true;
    }
    boolean shouldLive = ACTIVE.contains(theirs) || (theirs.equals("COMPLETED") && !isExcused);
    if (!shouldLive || ACTIVE.contains(ours)) {
      return false;
    }
    if (ours.equals(ABSENT)) {
      return listsEachJobOnce();
    }
    // A short job that only Baton has started may have ended by itself.
    return !(theirs.equals("PENDING") && ours.matches("COMPLETED|FAILED")) || runsUntilEnded(job);
  }

  private boolean isDoubled(String job) {
    return listsEachJobOnce()
        && countStates(output, job) > 0
        && countStates(actual, job) > countStates(expected, job);
  }

  private static long countStates(List<String> fields, String job) {
    return fields.stream().filter(field -> field.startsWith(job + ": STATE=")).count();
  }

  /** Other queries may filter by state, or show an array's pending tasks as one record. */
  private boolean listsEachJobOnce() {
    return session.last().equals(JobStates.QUERY);
  }

  private boolean runsUntilEnded(String job) {
    return session.steps().stream()
        .anyMatch(
            step -> step.isAbout(Step.jobsIn(job)) && ENDLESS_JOB.matcher(step.text()).find());
  }

  /** The labels of the jobs that the differing fields name. */
  Set<String> jobs() {
    return Step.jobsIn(String.join(" ", describe()));
  }

  List<String> describe() {
    List<String> lines = new ArrayList<>();
    expected.stream().limit(MAX_SHOWN_FIELDS).forEach(field -> lines.add("slurmctld: " + field));
    actual.stream().limit(MAX_SHOWN_FIELDS).forEach(field -> lines.add("here:      " + field));
    return lines;
  }

  private static Set<String> generalize(List<String> fields) {
    Set<String> general = new TreeSet<>();
    for (String text : fields) {
      Matcher field = FIELD.matcher(text);
      String kept = text;
      if (field.matches()) {
        kept = STATE_KEY.matcher(field.group(1)).matches() ? field.group(2) : field.group(1);
      }
      general.add(kept.replaceAll("j\\.{3}|(\\{[a-z]+}|\\d)[-\\d_,]*", "N"));
    }
    return general;
  }
}
