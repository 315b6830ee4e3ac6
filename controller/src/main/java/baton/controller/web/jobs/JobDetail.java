package baton.controller.web.jobs;

/**
 * The answer to <code>GET /api/v1/jobs/{id}</code>.
 *
 * @param now the controller's time, in epoch seconds
 * @param submission null once the job has left the queue (MinJobAge)
 */
public record JobDetail(long now, JobRow job, Submission submission) {
  /** What {@code scontrol show job} adds to the queue's columns. What is not set is null. */
  public record Submission(
      String command,
      String workDir,
      String standardOutput,
      String standardError,
      String submitHost,
      String dependency,
      String reservation,
      String features,
      String licenses,
      String comment,
      String tres,
      int restarts) {}
}
