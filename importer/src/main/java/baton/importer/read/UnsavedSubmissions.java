package baton.importer.read;

import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Batch jobs that a crashed slurmctld accepted after its last save. It writes a script before it
 * answers sbatch, so the scripts tell whose jobs are gone.
 */
public final class UnsavedSubmissions {
  /**
   * Allocations and array tasks take ids, and leave no script. Listing all scripts would find those
   * behind a longer gap too, but nobody serves meanwhile.
   */
  private static final int LONGEST_GAP = 1000;

  private UnsavedSubmissions() {}

  /**
   * Names them; empty if there are none.
   *
   * @param next the next id at the last save
   * @param isSaved true for saved jobs, which have higher ids once ids have wrapped
   */
  public static Optional<Fault> of(StateDirectory directory, JobId next, Predicate<JobId> isSaved) {
    List<JobId> lost = new ArrayList<>();
    long last = next.value();
    for (long id = last; id <= last + LONGEST_GAP && id < NoVal.NO_VAL; id++) {
      JobId job = JobId.of(id);
      if (!isSaved.test(job) && directory.whole(JobFiles.scriptPath(job)).isPresent()) {
        lost.add(job);
        last = id;
      }
    }
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    String ids = lost.stream().map(JobId::toString).collect(Collectors.joining(", "));
    return Optional.of(
        Fault.of(
            StateFormats.JOBS.fileName(),
            ("slurmctld accepted these jobs, but did not save them: %s. Their owners must resubmit"
                    + " those that have not started. Scripts and environments remain in"
                    + " StateSaveLocation, such as %s")
                .formatted(ids, JobFiles.scriptPath(lost.getFirst()))));
  }
}
