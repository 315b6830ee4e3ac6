package baton.controller.scheduler;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobArrays;
import baton.controller.scheduler.queue.JobQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One job that could not start at once, while one plan is made. Of several partitions the last that
 * was tried tells why it waits. Not for sharing between threads.
 */
final class PendingJob {
  private final Job job;
  private JobReason reason;
  private String text;
  private boolean hadOtherReason;
  private JobReason limit;
  private JobQueue.Entry tried;
  private BackfillSchedule.PlannedStart later;
  private int reserved;

  /** Turns in which the job found no room, which the timetable gives another chance. */
  private final List<JobQueue.Entry> open = new ArrayList<>();

  PendingJob(Job job) {
    this.job = job;
  }

  Job job() {
    return job;
  }

  JobReason reason() {
    return reason;
  }

  String text() {
    return text;
  }

  /**
   * Its text if it takes the reason of {@code first}, a record of its array. slurmctld copies no
   * text, and erases the record's own whenever a turn gives it another reason.
   */
  String textBehind(PendingJob first) {
    if (first.reason == reason) {
      return text;
    }
    return first.reason == job.reason() && !first.hadOtherReason ? job.stateDescription() : null;
  }

  /** Of several partitions the one that was tried last; null if the job has only one. */
  PartitionName tried() {
    return tried != null && hasSeveralPartitions(job) ? tried.name() : null;
  }

  static boolean hasSeveralPartitions(Job job) {
    return job.request().partitions().size() > 1;
  }

  /** A turn in a partition whose access lists exclude the job. It counts as a try. */
  void excluded(JobQueue.Entry entry) {
    tried = entry;
  }

  /** A partition that does not take the job whatever is free. */
  void denied(JobReason why, String detail) {
    reason = why;
    text = detail;
  }

  /**
   * A partition that takes the job, and whose nodes it could not have. {@code Priority} says less
   * than any other reason but {@code Resources}.
   */
  void refused(JobQueue.Entry entry, JobReason why, String detail) {
    if (why == JobReason.PRIORITY && isSameArrayAgain(entry)) {
      return;
    }
    tried = entry;
    if (why != JobReason.PRIORITY || reason == null || reason == JobReason.RESOURCES) {
      hadOtherReason |= reason != null && reason != why;
      reason = why;
      text = detail;
    }
  }

  /** slurmctld skips an array that it has just rejected, even if this turn has another QOS. */
  private boolean isSameArrayAgain(JobQueue.Entry entry) {
    return tried != null
        && JobArrays.isPart(job)
        && !entry.job().qosId().equals(tried.job().qosId())
        && entry.name().equals(tried.name())
        && entry.prefers() == tried.prefers()
        && Objects.equals(entry.job().request().reservation(), tried.job().request().reservation());
  }

  /** Backfill is to look for a place for it in this turn. */
  void reserved(JobQueue.Entry entry) {
    open.add(entry);
  }

  /** Whether it waits for room in this very turn. */
  boolean isOpenAt(JobQueue.Entry entry) {
    return open.contains(entry);
  }

  /** Backfill has found it a place that this limit forbids. */
  void limited(JobReason why) {
    limit = why;
  }

  /** Null if no place was forbidden. */
  JobReason limit() {
    return limit;
  }

  /** Notes a place that is kept free for it. */
  void reserve(BackfillSchedule.PlannedStart place) {
    reserved++;
    if (later == null || place.start().isBefore(later.start())) {
      later = place;
    }
  }

  /** The earliest place that is kept free for it; null for none. */
  BackfillSchedule.PlannedStart later() {
    return later;
  }

  int reserved() {
    return reserved;
  }
}
