package baton.controller.rpc.handler;

import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.UnansweredReports;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets requests wait until the state here is current (ADR 0035). When it cannot be made so in time,
 * because there is no majority, a client is told what a slurmctld in standby tells it, if it has
 * another controller to ask: it goes there, or sleeps and tries again.
 *
 * <p>Any return code may be the last word for a node that reports something, so it is sent on only
 * where it is certain to go; otherwise it gets no answer, and says it again. So does everybody
 * where there is no other controller.
 */
public final class MemberGate implements Gate {
  /** A client waits MessageTimeout for an answer; it is to have one before. */
  private static final double SHARE_OF_PATIENCE = 0.6;

  /** About this process alone. */
  private static final Set<MessageType> ANY_TIME =
      Set.of(
          MessageType.REQUEST_PING,
          MessageType.REQUEST_CONTROL_STATUS,
          MessageType.REQUEST_SHUTDOWN);

  /**
   * What clients and nodes know of the controllers.
   *
   * @param search how they look for the one in charge
   * @param first whether this is the first that they ask
   */
  public record Controllers(UnansweredReports.Search search, boolean first) {
    Duration patience() {
      return Duration.ofMillis((long) (search.messageTimeout().toMillis() * SHARE_OF_PATIENCE));
    }
  }

  private final Function<Duration, CompletionStage<Boolean>> current;
  private final BooleanSupplier configured;
  private final BooleanSupplier recovering;
  private final Supplier<Controllers> controllers;
  private final Executor executor;
  private final UnansweredReports unanswered = new UnansweredReports();

  /**
   * @param current waits until the state is current, so long at most
   * @param configured whether the state, when current, can be served from
   * @param recovering whether this process has just stood still for long
   * @param controllers asked for each request, since a reconfiguration changes them
   * @param executor where what had to wait is handled
   */
  public MemberGate(
      Function<Duration, CompletionStage<Boolean>> current,
      BooleanSupplier configured,
      BooleanSupplier recovering,
      Supplier<Controllers> controllers,
      Executor executor) {
    this.current = current;
    this.configured = configured;
    this.recovering = recovering;
    this.controllers = controllers;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Answer> pass(Request request, Supplier<CompletionStage<Answer>> handle) {
    if (ANY_TIME.contains(request.type())) {
      return handle.get();
    }
    CompletableFuture<Boolean> passed =
        current.apply(controllers.get().patience()).toCompletableFuture();
    // the only controller of a cluster never waits, and changes no thread
    return passed.isDone()
        ? answer(passed.join(), request, handle)
        : passed.thenComposeAsync(isCurrent -> answer(isCurrent, request, handle), executor);
  }

  private CompletionStage<Answer> answer(
      boolean isCurrent, Request request, Supplier<CompletionStage<Answer>> handle) {
    // It may have waited here while another controller took it and the job began its next run.
    if (request.type() == MessageType.REQUEST_COMPLETE_BATCH_SCRIPT && recovering.getAsBoolean()) {
      return CompletableFuture.completedStage(Answer.none());
    }
    return isCurrent && configured.getAsBoolean()
        ? handle.get()
        : CompletableFuture.completedStage(turnedAway(request));
  }

  private Answer turnedAway(Request request) {
    Controllers known = controllers.get();
    if (known.search().controllers() == 1 || !unanswered.maySendOn(request, known.search())) {
      return Answer.none();
    }
    // Up to 23.02 the first one's "standby" means: sleep, and ask the first again.
    return Answer.returnCode(
        known.first()
            ? SlurmError.ESLURM_IN_STANDBY_USE_BACKUP
            : SlurmError.ESLURM_IN_STANDBY_MODE);
  }
}
