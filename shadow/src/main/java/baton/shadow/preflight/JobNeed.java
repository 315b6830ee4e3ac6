package baton.shadow.preflight;

import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.protocol.state.SavedJob;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A feature that an unfinished job may need and Baton lacks.
 *
 * @param verdict what it means
 * @param what in words that follow on "jobs"
 * @param has whether a job wants it
 * @param otherwise what will become of such jobs
 * @param remedy what to do about it
 */
record JobNeed(
    Verdict verdict, String what, Predicate<SavedJob> has, String otherwise, String remedy) {
  private static final Set<Long> KNOWN_REASONS =
      Arrays.stream(JobReason.values()).map(JobReason::value).collect(Collectors.toSet());

  /** Where a site has none, slurmctld takes no notice of what users ask for. */
  static final JobNeed BURST_BUFFER =
      new JobNeed(
          Verdict.NO_GO,
          "that ask for a burst buffer",
          job -> isSet(job.burstBuffer()),
          "Pending jobs stay pending until a handback. The data of running jobs is not"
              + " staged out.",
          "Let them end before the takeover, or cancel them.");

  /** All else that is looked for, the worst first. */
  static final List<JobNeed> ALL =
      List.of(
          new JobNeed(
              Verdict.NO_GO,
              "of a federation",
              job -> job.federation().present() != 0,
              "Another cluster may start them as well.",
              "Take the cluster out of the federation first, and let them end."),
          new JobNeed(
              Verdict.WARN,
              "that wait for an accounting limit",
              job -> isIn(job, JobState.PENDING) && !isKnownReason(job.stateReason()),
              "The limit no longer applies: they start as soon as resources are free.",
              "Hold them (scontrol hold) before the takeover, if the limit matters."));

  boolean isOf(SavedJob job) {
    return has.test(job);
  }

  /**
   * The finding about all jobs that have it.
   *
   * @param jobs how many they are
   * @param example the id of the first
   */
  Finding finding(String check, long jobs, long example) {
    String found = "jobs " + what + ": " + jobs + ", such as job " + example;
    return new Finding(check, verdict, found, otherwise, remedy);
  }

  static boolean isIn(SavedJob job, JobState state) {
    return (job.jobState() & JobFlag.BASE_STATE) == state.value();
  }

  private static boolean isKnownReason(long reason) {
    return KNOWN_REASONS.contains(reason);
  }

  private static boolean isSet(String text) {
    return text != null && !text.isEmpty();
  }
}
