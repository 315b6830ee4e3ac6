package baton.controller.web.events;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A job's state at one moment: the data of the event {@code job}. Times are epoch seconds. What
 * does not apply is null.
 *
 * @param id as squeue prints it, such as {@code 7}, {@code 7_3}, {@code 7_[4-9]} or {@code 7+1}
 * @param jobId the record's own id; null for tasks that were cancelled before they had a record
 * @param arrayTasks the tasks that have no record of their own, such as {@code 4-9}
 * @param state such as {@code RUNNING} or {@code COMPLETED}, without flags
 * @param flags such as {@code COMPLETING}
 * @param isFinal whether the job has ended and its nodes have cleaned up
 * @param arrayFailed true on an array's last record if a task that is forgotten did not succeed
 * @param restarts how often the job was requeued
 */
public record JobEvent(
    String id,
    Long jobId,
    Long arrayJobId,
    Long arrayTaskId,
    String arrayTasks,
    Long hetJobId,
    Long hetJobOffset,
    String name,
    String user,
    long uid,
    String account,
    String partition,
    String state,
    List<String> flags,
    @JsonProperty("final") boolean isFinal,
    String reason,
    Integer exitCode,
    Integer signal,
    Boolean arrayFailed,
    int restarts,
    Long submitTime,
    Long startTime,
    Long endTime,
    String nodes) {

  /** Equal for all events of one record, while {@link #id} changes as an array's tasks start. */
  public String key() {
    return jobId == null ? arrayJobId + "_" + arrayTasks : jobId.toString();
  }
}
