package baton.controller.web.events;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;

/**
 * A job's event, with what else decides who may see it.
 *
 * @param mcsLabel null for none
 * @param askedPartitions null unless it asked for several. Any of them can make it visible, but the
 *     event of a started job names only one
 */
record ShownJob(JobEvent event, String mcsLabel, String askedPartitions) {
  /** Roughly, for the record, its numbers and its encoded form. */
  private static final int FIXED_BYTES = 600;

  static ShownJob of(Job job) {
    return of(JobEvents.of(job), job.request());
  }

  static ShownJob of(JobEvent event, JobRequest request) {
    return new ShownJob(event, request.mcsLabel(), JobEvents.severalPartitions(request));
  }

  /** About how many bytes of memory it takes. */
  int weight() {
    return FIXED_BYTES
        + 2 * (length(event.name()) + length(event.nodes()) + length(event.arrayTasks()))
        + length(event.account())
        + length(mcsLabel)
        + length(askedPartitions);
  }

  private static int length(String text) {
    return text == null ? 0 : text.length();
  }
}
