package baton.controller.apply.change;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.JobArrays;

/** Tasks that one command changes alike share their new request, which is large. */
final class SharedRequests {
  /** The last that this command gave to a task; null if none. */
  private JobRequest last;

  /**
   * The draft's request, or an equal one.
   *
   * @param from the record that the draft was made of; null for a new job
   */
  @SuppressWarnings("ReferenceEquality") // a request that nobody changed is the same one
  JobRequest of(Job from, Job draft) {
    JobRequest request = draft.request();
    if (from == null || from.request() == request || !JobArrays.isPart(draft)) {
      return request;
    }
    if (!request.equals(last)) {
      last = request;
    }
    return last;
  }
}
