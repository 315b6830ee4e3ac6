package baton.controller.dispatch.credential;

import baton.controller.conf.NameServiceFailure;
import baton.controller.model.JobRequest;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Tells what a node needs to know of a user in order to run something in his name. */
@FunctionalInterface
public interface IdentitySource {
  /**
   * Looks a user up; may block on the name service.
   *
   * @param group the group that his job runs under
   * @return his entry, or what little can be said of a user that the name service does not know
   */
  Identity identity(Uid user, Gid group);

  /** Answers that are kept are old from now on; they count until there are new ones. */
  default void askAgain() {}

  /**
   * The owner of a job as he is now: his groups may have changed while it waited. What the job's
   * record says stands in where the name service does not know him, as it may be down.
   */
  default Identity of(JobRequest request) {
    Optional<Identity> recorded = IdentityText.recorded(request);
    try {
      Identity now = identity(request.userId(), request.groupId());
      return NameService.isFound(now) ? now : recorded.orElse(now);
    } catch (NameServiceFailure silent) {
      return recorded.orElseThrow(() -> silent);
    }
  }

  /** The same for threads that must not wait. */
  default CompletionStage<Identity> later(JobRequest request, Executor background) {
    return CompletableFuture.supplyAsync(() -> of(request), background);
  }

  /**
   * Enough of the owner to end his job: the numbers, if he is not recorded and cannot be looked up.
   */
  default Identity orNumbers(JobRequest request) {
    return IdentityText.recorded(request).orElseGet(() -> bestKnown(request));
  }

  /** As {@link #of}, but the numbers alone where that fails; his nodes may know him. */
  default Identity bestKnown(JobRequest request) {
    try {
      return of(request);
    } catch (NameServiceFailure silent) {
      return Identity.builder().userId(request.userId()).groupId(request.groupId()).build();
    }
  }
}
