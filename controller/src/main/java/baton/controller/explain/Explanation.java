package baton.controller.explain;

import java.util.List;

/**
 * The answer to {@code GET /api/v1/jobs/{id}/explanation}. Times are epoch seconds.
 *
 * @param job the id as Slurm prints it
 * @param reason what squeue shows
 * @param summary the answer in one sentence, and a second if a deadline limits the wait
 * @param waitingHelps null unless the job waits
 * @param conditions all that keep it waiting, the most lasting first
 * @param queue its place in each partition where it competes for nodes
 * @param forecast null unless the job waits and a forecast was asked for
 * @param time when this was true
 */
public record Explanation(
    String job,
    String name,
    String user,
    String state,
    String reason,
    String summary,
    Outlook waitingHelps,
    List<Condition> conditions,
    List<Place> queue,
    ExpectedStart forecast,
    List<Suggestion> suggestions,
    long time) {

  /**
   * A job's place among the jobs that could start in a partition. An array's waiting tasks count
   * once. Jobs that the viewer may not see do not count.
   *
   * @param position 1 for the first
   * @param ahead the first few jobs in front
   */
  public record Place(
      String partition, int position, int length, long priority, List<Rival> ahead) {}

  /** A job in front. */
  public record Rival(String job, String user, long priority, long nodes, long cpus) {}

  /**
   * When the job is expected to start.
   *
   * @param start null if no start can be foreseen
   * @param confidence how sure that is, in one word
   * @param text what the estimate rests on, or why there is none
   */
  public record ExpectedStart(Long start, String confidence, String text) {}

  /**
   * A change that starts the job sooner.
   *
   * @param command the command that applies it
   * @param start the expected start after the change; null if none can be foreseen
   */
  public record Suggestion(String text, String command, Long start) {}

  public Explanation with(ExpectedStart expected, List<Suggestion> changes) {
    return new Explanation(
        job,
        name,
        user,
        state,
        reason,
        summary,
        waitingHelps,
        conditions,
        queue,
        expected,
        changes,
        time);
  }
}
