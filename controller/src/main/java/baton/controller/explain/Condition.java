package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.jobcomp.ReasonText;
import java.util.List;

/**
 * One thing that keeps a job waiting.
 *
 * @param reason Slurm's word for it, as squeue prints it
 * @param text what is the matter, in whole sentences
 * @param remedy what the user can do
 * @param partition the only partition where it holds; null if it holds in all
 * @param component the part of a heterogeneous job that it concerns, such as "7+1"; else null
 * @param limit the figures of a limit or a license; else null
 * @param details the jobs, users, nodes or reservations involved, a line each
 */
public record Condition(
    String reason,
    String text,
    String remedy,
    Outlook waitingHelps,
    String partition,
    String component,
    Limit limit,
    List<String> details) {

  /**
   * A limit beside its use. Memory is in MiB, and time in minutes.
   *
   * @param name as sacctmgr calls it, such as "GrpTRES"
   * @param resource what it counts, such as "cpu", "gres/gpu" or "jobs"
   * @param used what counts against it already; null if it is per job, or private
   * @param needed what this job adds
   * @param usedBy the largest users that the viewer may see
   */
  public record Limit(
      String name, String resource, long limit, Long used, long needed, List<Share> usedBy) {}

  /**
   * What one user's running jobs hold of a limit.
   *
   * @param jobs the first few of {@code jobCount}
   */
  public record Share(String user, long amount, int jobCount, List<String> jobs) {}

  boolean is(JobReason named) {
    return reason.equals(ReasonText.of(named));
  }

  Condition in(String name) {
    return new Condition(reason, text, remedy, waitingHelps, name, component, limit, details);
  }

  Condition of(String part) {
    return new Condition(reason, text, remedy, waitingHelps, partition, part, limit, details);
  }

  Condition with(Limit figures) {
    return new Condition(
        reason, text, remedy, waitingHelps, partition, component, figures, details);
  }

  Condition with(List<String> lines) {
    return new Condition(reason, text, remedy, waitingHelps, partition, component, limit, lines);
  }

  Condition with(Outlook outlook) {
    return new Condition(reason, text, remedy, outlook, partition, component, limit, details);
  }

  Condition with(Advice advice, Object... arguments) {
    return withRemedy(advice.text().formatted(arguments));
  }

  /** The same for a limit of the partition's QOS. */
  Condition ofPartitionQos() {
    return withRemedy(Remedies.forPartitionQos(remedy));
  }

  /** The same with the remedy's placeholders filled in. */
  Condition addressedTo(Job job) {
    return withRemedy(Remedies.addressed(remedy, job));
  }

  private Condition withRemedy(String advice) {
    return new Condition(reason, text, advice, waitingHelps, partition, component, limit, details);
  }
}
