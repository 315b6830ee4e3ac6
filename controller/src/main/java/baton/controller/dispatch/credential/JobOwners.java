package baton.controller.dispatch.credential;

import baton.controller.conf.NameServiceFailure;
import baton.controller.model.JobRequest;
import baton.controller.query.IdentityText;
import baton.protocol.message.Identity;

/** Tells as whom a job runs. Blocks for a moment at most. */
@FunctionalInterface
public interface JobOwners {
  /**
   * The owner of a job as he is now: his groups may have changed while it waited.
   *
   * @throws NameServiceFailure if too little is known of him to launch it
   */
  Identity of(JobRequest request);

  /** As {@link #of}, but the numbers alone where that fails; his nodes may know him. */
  default Identity bestKnown(JobRequest request) {
    try {
      return of(request);
    } catch (NameServiceFailure silent) {
      return IdentityText.numbers(request);
    }
  }

  /** Enough of the owner to end his job, without a look-up if the job's record describes him. */
  default Identity forKill(JobRequest request) {
    return IdentityText.recorded(request).orElseGet(() -> bestKnown(request));
  }
}
