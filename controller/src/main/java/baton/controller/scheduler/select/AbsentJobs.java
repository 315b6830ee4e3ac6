package baton.controller.scheduler.select;

import baton.protocol.type.JobId;
import java.util.function.Predicate;

/** Running jobs that a pool treats as gone. Compared by identity. Lives within one planning. */
final class AbsentJobs {
  static final AbsentJobs NONE = new AbsentJobs(id -> false);

  private final Predicate<JobId> jobs;

  AbsentJobs(Predicate<JobId> jobs) {
    this.jobs = jobs;
  }

  boolean isNone() {
    return this == NONE;
  }

  boolean has(Occupation occupation) {
    return !isNone() && jobs.test(occupation.holding().jobId());
  }
}
