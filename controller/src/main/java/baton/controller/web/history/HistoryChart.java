package baton.controller.web.history;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/history}.
 *
 * @param wholeCluster false if it covers only the partitions that everybody may see
 * @param nodesWithheld whether PrivateData withholds utilisation
 * @param jobsWithheld whether PrivateData withholds the figures of jobs
 * @param points oldest first; there is none for a time in which this controller took no sample
 */
public record HistoryChart(
    long startTime,
    long endTime,
    long stepSeconds,
    boolean wholeCluster,
    boolean nodesWithheld,
    boolean jobsWithheld,
    List<Point> points) {

  /**
   * The means over one step. What is withheld or does not apply is null.
   *
   * @param waitSeconds from eligible to start, of the jobs that started in this step
   */
  public record Point(
      long time,
      Double cpuPercent,
      Double gpuPercent,
      Double running,
      Double pending,
      Long started,
      Double waitSeconds) {}
}
