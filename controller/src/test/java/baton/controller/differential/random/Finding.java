package baton.controller.differential.random;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final String FIRST = "first ";
  private static final Pattern FIELD = Pattern.compile("(?!stderr)\\S*: ([^= ]+)=(.*)");
  private static final Pattern STATE_KEY = Pattern.compile("(?i).*(state|reason)");
  private static final Pattern UNHARMED =
      Pattern.compile("PENDING|CONFIGURING|RUNNING|SUSPENDED|COMPLETING|COMPLETED");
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
            || !Collections.disjoint(expected, other.expected)
            || !Collections.disjoint(actual, other.actual));
  }

  /**
   * Whether slurmctld's second output explains the finding. A disputed job must now have the state
   * that the other side showed, or a varying reason would excuse a killed job.
   */
  boolean isChance(List<String> secondOutput) {
    Map<String, String> ours = Fields.jobStates(actual);
    Map<String, String> second = Fields.jobStates(secondOutput);
    return !isRepeatedBySlurmctld(secondOutput)
        && Stream.concat(Fields.jobStates(expected).keySet().stream(), ours.keySet().stream())
            .allMatch(job -> Objects.equals(ours.get(job), second.get(job)));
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

  /** Whether Baton has ended or lost a job that slurmctld has not cut short. */
  boolean showsLoss() {
    Map<String, String> ours = Fields.jobStates(actual);
    return Fields.jobStates(expected).entrySet().stream()
        .filter(job -> UNHARMED.matcher(job.getValue()).matches())
        .anyMatch(job -> !UNHARMED.matcher(ours.getOrDefault(job.getKey(), "")).matches());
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
