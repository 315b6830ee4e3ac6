package baton.dist.watch;

import baton.controller.rules.job.JobSelector;
import baton.controller.web.events.JobEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The records of the jobs that {@code --wait} names, as far as the stream has shown them. */
final class AwaitedJobs {
  /** All that is kept of a record, because an array may have a million. */
  private enum Result {
    UNFINISHED,
    SUCCEEDED,
    FAILED
  }

  private final Map<JobSelector, Map<String, Result>> records = new HashMap<>();

  AwaitedJobs(List<JobSelector> named) {
    named.forEach(id -> records.put(id, new HashMap<>()));
  }

  void add(JobEvent job) {
    records.forEach((id, known) -> {
      if (job.matches(id)) {
        known.put(job.key(), result(id, job));
      } else {
        known.remove(job.key()); // the task has left its array's record
      }
    });
  }

  /** Before a new snapshot. It may lack a job that had not ended, whose result is then unknown. */
  void forgetUnfinished() {
    records.values().stream()
        .filter(known -> known.containsValue(Result.UNFINISHED))
        .forEach(Map::clear);
  }

  /** After a snapshot broke off. The tasks that it showed may all have ended, but not the rest. */
  void forgetAll() {
    records.values().forEach(Map::clear);
  }

  boolean hasSeen(String id) {
    return JobSelector.parse(id).map(records::get).filter(known -> !known.isEmpty()).isPresent();
  }

  boolean haveEnded() {
    return records.values().stream()
        .allMatch(known -> !known.isEmpty() && !known.containsValue(Result.UNFINISHED));
  }

  boolean haveSucceeded() {
    return records.values().stream()
        .flatMap(known -> known.values().stream())
        .allMatch(Result.SUCCEEDED::equals);
  }

  private static Result result(JobSelector id, JobEvent job) {
    if (!job.isFinal()) {
      return Result.UNFINISHED;
    }
    boolean otherTaskFailed = id.task() == null && Boolean.TRUE.equals(job.arrayFailed());
    return job.state().equals("COMPLETED") && !otherTaskFailed ? Result.SUCCEEDED : Result.FAILED;
  }
}
