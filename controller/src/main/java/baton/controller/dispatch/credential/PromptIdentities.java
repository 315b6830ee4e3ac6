package baton.controller.dispatch.credential;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.model.JobRequest;
import baton.controller.query.IdentityText;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * User lookups for callers that must not wait: one thread launches and ends all jobs, and a hung
 * name service must not delay steps.
 */
public final class PromptIdentities implements JobOwners {
  /** srun gives up after MessageTimeout, and its step would hold the job's CPUs for good. */
  private static final Duration STEP_WAITS = Duration.ofSeconds(4);

  private final IdentitySource users;
  private final LookupCache<Owner, Identity> known;

  /** Whose job it is. */
  private record Owner(Uid user, Gid group) {}

  /**
   * @param executor where users are looked up, which may take long; it may refuse
   */
  public PromptIdentities(IdentitySource users, TimeSource time, Executor executor) {
    this.users = users;
    this.known =
        new LookupCache<>(
            owner -> users.identity(owner.user(), owner.group()),
            // an outage may show a user with his login group alone
            found -> NameService.isFound(found) && found.groupIds().size() > 1,
            time,
            executor);
  }

  /**
   * @throws NameServiceFailure if nothing is known of the user, or not yet
   */
  Identity identity(Uid user, Gid group) {
    return known
        .of(new Owner(user, group))
        .orElseThrow(() ->
            new NameServiceFailure("the name service has not resolved user " + user + " yet"));
  }

  /**
   * The job's record stands in where the name service does not know him, as it may be down, and
   * goes before an overdue answer, which may be older.
   */
  @Override
  public Identity of(JobRequest request) {
    Identity recorded = IdentityText.recorded(request).orElse(null);
    if (recorded == null) {
      return withoutRecord(request);
    }
    return known
        .fresh(new Owner(request.userId(), request.groupId()))
        .filter(NameService::isFound)
        .orElse(recorded);
  }

  /**
   * An owner who had a name at the takeover may be hidden by an outage. A launch without his name
   * and groups could fail on its node, which ends a job that may not be requeued.
   */
  private Identity withoutRecord(JobRequest request) {
    Identity now = identity(request.userId(), request.groupId());
    if (request.userName() != null && !NameService.isFound(now)) {
      throw new NameServiceFailure(
          "the name service does not know user " + request.userName() + " now");
    }
    return now;
  }

  /** The owner for a step's credential. Never blocks and never fails. */
  CompletionStage<Identity> forStep(JobRequest request) {
    Identity recorded = IdentityText.recorded(request).orElse(null);
    if (recorded == null) {
      // a node looks up whom a credential does not describe
      return known
          .within(new Owner(request.userId(), request.groupId()), STEP_WAITS)
          .thenApply(now -> now.orElseGet(() -> IdentityText.numbers(request)));
    }
    return known
        .freshSoon(new Owner(request.userId(), request.groupId()))
        .thenApply(now -> now.filter(NameService::isFound).orElse(recorded));
  }

  /** Answers that are kept are old from now on; they count until there are new ones. */
  public void askAgain() {
    users.askAgain();
    known.askAgain();
  }
}
