package baton.controller.web.events;

import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobSelector;
import baton.protocol.type.JobId;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A job's state at one moment: the data of the event {@code job}. Times are epoch seconds. What
 * does not apply is null.
 *
 * @param id such as {@code 7}, {@code 7_3}, {@code 7_[4-9]} or {@code 7+1}
 * @param jobId the record's own id; null for tasks that were cancelled before they had a record
 * @param arrayTasks the tasks that have no record of their own, such as {@code 4-9}
 * @param state such as {@code RUNNING} or {@code COMPLETED}, without flags
 * @param flags such as {@code COMPLETING}
 * @param isFinal whether the job has ended and its nodes have cleaned up
 * @param arrayFailed true on an array's last record if a task that is forgotten did not succeed
 * @param restarts how often the job was requeued
 * @param elapsedSeconds how long an ended job ran, without suspensions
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
    Long elapsedSeconds,
    String nodes) {

  /** Equal for all events of one record, while {@link #id} changes as an array's tasks start. */
  public String key() {
    return jobId == null ? arrayJobId + "_" + arrayTasks : jobId.toString();
  }

  /** The numbers by which a selector can name this job. */
  List<JobId> ids() {
    List<JobId> ids = new ArrayList<>(2);
    Long family = arrayJobId == null ? hetJobId : arrayJobId;
    if (family != null) {
      ids.add(JobId.of(family));
    }
    if (jobId != null && !jobId.equals(family)) {
      ids.add(JobId.of(jobId));
    }
    return ids;
  }

  public boolean matches(JobSelector selector) {
    Long named = selector.job().value();
    if (selector.task() != null) {
      return named.equals(arrayJobId)
          && (selector.task().equals(arrayTaskId) || standsFor(selector.task()));
    }
    if (selector.offset() != null) {
      return named.equals(hetJobId) && selector.offset().equals(hetJobOffset);
    }
    return ids().contains(selector.job());
  }

  /** A list that was cut short may hold any task. */
  private boolean standsFor(long task) {
    if (arrayTasks == null) {
      return false;
    }
    BitSet all = JobArrays.tasks(arrayTasks, Integer.MAX_VALUE);
    return all == null || all.get((int) task);
  }
}
