package baton.controller.rpc.handler;

import baton.controller.clock.TimeSource;
import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterClock;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.McsPrivacy;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.Request;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * All that the handlers need of the rest of the controller.
 *
 * @param commands where writes go
 * @param snapshots where reads come from
 * @param blobs scripts and environments
 * @param configuration the configuration files
 * @param administration the controller itself
 * @param identities users of this host
 * @param clock handlers take {@link #now} for a command, and {@link #requester} for a question
 * @param quarantine is told of those who cannot be shown
 */
public record RpcContext(
    Commands commands,
    Snapshots snapshots,
    Blobs blobs,
    SharedConfiguration configuration,
    Administration administration,
    Identities identities,
    ClusterClock clock,
    Quarantine quarantine) {

  /** The time for a command: {@link ClusterLog#now}. */
  public Instant now() {
    return clock.timeAfter(snapshots.current());
  }

  /** Returns this host's clock. */
  public TimeSource time() {
    return clock.source();
  }

  /** A handler that answers by {@link BulkReads}. A bug costs its request, as with any other. */
  public MessageHandler inBulk(
      BulkReads reads, BiFunction<Request, BulkReads.View, Answer> answer) {
    return inBulk(reads, request -> Duration.ZERO, answer);
  }

  /** The same for requests that may first wait for others. */
  public MessageHandler inBulk(
      BulkReads reads,
      Function<Request, Duration> rest,
      BiFunction<Request, BulkReads.View, Answer> answer) {
    return request ->
        reads.readAfter(
            rest.apply(request),
            view -> {
              try {
                return answer.apply(request, view);
              } catch (RuntimeException | StackOverflowError cause) {
                quarantine.failed("answering", request.type(), null, cause);
                return Answer.returnCode(SlurmError.ESLURM_INTERNAL);
              }
            });
  }

  /** What the sender of a request may do. */
  public Access access(Request request) {
    return Access.of(snapshots.current(), request.caller().uid());
  }

  /** Who asks a question, and when. */
  public Requester requester(Request request, ClusterState state, int showFlags) {
    return requester(request, new BulkReads.View(state, time().now()), showFlags);
  }

  /** The same for a state that was read earlier. */
  public Requester requester(Request request, BulkReads.View view, int showFlags) {
    return new Requester(
        request.caller().uid(),
        request.caller().gid(),
        Access.of(view.state(), request.caller().uid()).may(Permission.SEE_ALL),
        request.release(),
        showFlags,
        view.time().truncatedTo(ChronoUnit.SECONDS),
        McsPrivacy.needsGroups(view.state().config())
            ? identities.lastGroupNames(request.caller().uid(), request.caller().gid())
            : Set.of());
  }

  /**
   * A handler that shows jobs. It waits until {@link #requester} finds the caller's groups cached.
   */
  public MessageHandler withGroups(MessageHandler handler) {
    return request ->
        McsPrivacy.needsGroups(snapshots.current().config())
                && !access(request).may(Permission.SEE_ALL)
            ? groups(request).thenCompose(cached -> handler.handle(request))
            : handler.handle(request);
  }

  /** The same for a handler that waits for nothing else. */
  public MessageHandler afterGroups(Function<Request, Answer> answer) {
    return withGroups(request -> Replies.now(answer.apply(request)));
  }

  /** A caller whose groups could never be looked up has none, and so sees fewer jobs. */
  private CompletionStage<Set<String>> groups(Request request) {
    return identities
        .groupNames(request.caller().uid(), request.caller().gid())
        .exceptionally(outage -> Set.of());
  }

  /**
   * Makes an answer about many: who makes the code throw is missing in it, or shown with little,
   * and named in the log.
   *
   * @param body notes them where it is made
   */
  public Answer answer(MessageType type, Function<Failures, Object> body) {
    Failures failures = new Failures();
    Object made = body.apply(failures);
    quarantine.failed(failures.all());
    return Answer.of(type, made);
  }
}
