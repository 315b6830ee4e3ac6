package baton.controller.differential.random;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What one side says about the states of a session's jobs. */
record JobStates(List<String> output) {
  static final Step QUERY = new Step("root squeue -a -r -t all -S i -j {JOBS} -o '%i|%T|%N|%r|%o'");

  /** The job script programs/brief ends by itself. */
  private static final Pattern SHORT_SCRIPT = Pattern.compile("\\|RUNNING\\|.*/brief");

  private static final Pattern IN_PROGRESS =
      Pattern.compile("\\|(COMPLETING|CONFIGURING|Prolog)\\||" + SHORT_SCRIPT.pattern());

  private static final Pattern UNFIT =
      Pattern.compile("^(\\{\\w+})[^|]*\\|PENDING\\|\\|BadConstraints\\|");

  private static final Pattern MAY_START = Pattern.compile("\\|PENDING\\|\\|(?!JobHeld|BeginTime)");

  /**
   * Ignores pending reasons: slurmctld takes seconds to set them, and they affect no later command.
   */
  boolean agreesWith(JobStates other) {
    return statesAndNodes().equals(other.statesAndNodes());
  }

  boolean isInProgress() {
    return output.stream().anyMatch(IN_PROGRESS.asPredicate());
  }

  boolean runsShortScript() {
    return output.stream().anyMatch(SHORT_SCRIPT.asPredicate());
  }

  /** The names of the jobs that show {@code BadConstraints}, in braces. */
  Stream<String> unfitJobs() {
    return output.stream().map(UNFIT::matcher).filter(Matcher::find).map(job -> job.group(1));
  }

  boolean hasJobThatMayStart() {
    return output.stream().anyMatch(MAY_START.asPredicate());
  }

  /** Drops the jobs on which both sides agree. A job that one side lists twice stays. */
  List<String> disputedBy(JobStates other) {
    Map<String, List<String>> these = byJob();
    Map<String, List<String>> others = other.byJob();
    return output.stream()
        .filter(line ->
            line.equals(output.get(0))
                || !Objects.equals(these.get(jobOf(line)), others.get(jobOf(line))))
        .toList();
  }

  private Map<String, List<String>> byJob() {
    return statesAndNodes().stream().collect(Collectors.groupingBy(JobStates::jobOf));
  }

  private static String jobOf(String line) {
    return line.split("\\|", 2)[0];
  }

  private List<String> statesAndNodes() {
    return output.stream().map(JobStates::stateAndNodes).sorted().toList();
  }

  private static String stateAndNodes(String line) {
    return line.replaceFirst("^((?:[^|]*\\|){3}(?:Prolog\\|)?).*", "$1");
  }
}
