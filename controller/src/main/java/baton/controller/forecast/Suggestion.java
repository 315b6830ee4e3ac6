package baton.controller.forecast;

/**
 * A change that the job's owner may make, and that starts the job sooner or at all.
 *
 * @param value the new value as scontrol takes it; empty for a release, or for no dependency
 * @param command the line to type into a shell
 * @param cutLimit the shorter time limit that comes with another partition or QOS; null if none
 * @param forecast the start if the change is made now
 */
public record Suggestion(
    Kind kind, String value, String command, String cutLimit, Forecast forecast) {

  /** What is changed. */
  public enum Kind {
    RELEASE,
    DROP_DEAD_DEPENDENCY,
    SHORTER_TIME_LIMIT,
    FEWER_NODES,
    OTHER_PARTITION,
    OTHER_QOS
  }
}
