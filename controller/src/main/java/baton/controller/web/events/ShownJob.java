package baton.controller.web.events;

import baton.controller.model.Job;

/**
 * A job's event, with what else decides who may see it.
 *
 * @param mcsLabel null for none
 */
record ShownJob(JobEvent event, String mcsLabel) {
  /** Roughly, for the record, its numbers and its encoded form. */
  private static final int FIXED_BYTES = 600;

  static ShownJob of(Job job) {
    return new ShownJob(JobEvents.of(job), job.request().mcsLabel());
  }

  /** About how many bytes of memory it takes. */
  int weight() {
    return FIXED_BYTES
        + 2 * (length(event.name()) + length(event.nodes()) + length(event.arrayTasks()))
        + length(event.account())
        + length(mcsLabel);
  }

  private static int length(String text) {
    return text == null ? 0 : text.length();
  }
}
