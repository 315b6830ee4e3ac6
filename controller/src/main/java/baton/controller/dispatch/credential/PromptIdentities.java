package baton.controller.dispatch.credential;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.names.KeptAnswers;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.concurrent.Executor;

/**
 * Users for who must not wait: a job that was taken over has no entry of its user in its record,
 * and all other jobs are launched and ended by the same thread.
 */
public final class PromptIdentities implements IdentitySource {
  private final KeptAnswers<Owner, Identity> known;

  /** Whose job it is. */
  private record Owner(Uid user, Gid group) {}

  /**
   * @param executor where users are looked up, which may take long; it may refuse
   */
  public PromptIdentities(IdentitySource users, TimeSource time, Executor executor) {
    this.known =
        new KeptAnswers<>(
            owner -> users.identity(owner.user(), owner.group()),
            NameService::isFound,
            time,
            executor);
  }

  /**
   * @throws NameServiceFailure if nothing is known of the user, or not yet
   */
  @Override
  public Identity identity(Uid user, Gid group) {
    return known
        .of(new Owner(user, group))
        .orElseThrow(
            () ->
                new NameServiceFailure(
                    "the name service has not said yet who user " + user + " is"));
  }
}
