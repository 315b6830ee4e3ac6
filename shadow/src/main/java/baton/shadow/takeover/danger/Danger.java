package baton.shadow.takeover.danger;

import java.util.List;
import java.util.Optional;

/**
 * Something to settle before slurmctld is started on an exported state.
 *
 * @param jobs ids of all that it would cost; none where the state does not know them
 * @param reason what slurmctld would do, and why
 * @param remedy what keeps it from that
 */
public record Danger(List<String> jobs, String reason, String remedy) {
  public Danger {
    jobs = List.copyOf(jobs);
  }

  /** Empty if no job is in it. */
  public static Optional<Danger> ifAny(List<String> jobs, String reason, String remedy) {
    return jobs.isEmpty() ? Optional.empty() : Optional.of(new Danger(jobs, reason, remedy));
  }
}
