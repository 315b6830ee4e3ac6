package baton.controller.rpc.handler;

import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.fault.Quarantine;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.Request;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which handler answers which message, once the gate lets it through. A message that nobody handles
 * is answered EINVAL, as slurmctld does. Thread-safe.
 */
public final class HandlerTable implements MessageHandler {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerTable.class);
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);

  private final Map<MessageType, MessageHandler> handlers;
  private final Map<MessageType, Support> standings;
  private final Set<MessageType> reports;
  private final Gate gate;
  private final RpcCounters counters;
  private final Quarantine quarantine;
  private final AtomicLong nextLineNanos = new AtomicLong(System.nanoTime());

  /** What a client that sends a message can expect. */
  public enum Support {
    /** It is done. */
    SERVED,
    /** It is answered as slurmctld does where what it is about is not configured. */
    UNCONFIGURED,
    /** It is refused, as this controller cannot do it yet. */
    REFUSED
  }

  private HandlerTable(
      Map<MessageType, MessageHandler> handlers,
      Map<MessageType, Support> standings,
      Set<MessageType> reports,
      Gate gate,
      RpcCounters counters,
      Quarantine quarantine) {
    this.handlers = new EnumMap<>(handlers);
    this.standings = new EnumMap<>(standings);
    this.reports = Set.copyOf(reports);
    this.gate = gate;
    this.counters = counters;
    this.quarantine = quarantine;
  }

  /** Collects handlers; one thread. */
  public static final class Builder {
    private final Map<MessageType, MessageHandler> handlers = new EnumMap<>(MessageType.class);
    private final Map<MessageType, Support> standings = new EnumMap<>(MessageType.class);
    private final Set<MessageType> reports = EnumSet.noneOf(MessageType.class);
    private final RpcCounters counters = new RpcCounters(TimeSource.system().now());

    /** What is counted of the messages that the table handles. */
    public RpcCounters counters() {
      return counters;
    }

    /** Names the handler of a type that is served; each type has one. */
    public Builder on(MessageType type, MessageHandler handler) {
      return on(type, Support.SERVED, handler);
    }

    /**
     * Names the handler of what a node reports. Any answer is the last word for the node, so that
     * it gets none where the handler throws, and says it again.
     */
    public Builder onReport(MessageType type, MessageHandler handler) {
      reports.add(type);
      return on(type, handler);
    }

    /** Names the handler of a type; each type has one. */
    public Builder on(MessageType type, Support standing, MessageHandler handler) {
      standings.put(type, standing);
      if (handlers.put(type, handler) != null) {
        throw new IllegalStateException(type + " has two handlers");
      }
      return this;
    }

    /** Names what answers a type that is served without waiting for anything. */
    public Builder atOnce(MessageType type, Function<Request, Answer> answer) {
      return atOnce(type, Support.SERVED, answer);
    }

    /** Names what answers a type without waiting for anything. */
    public Builder atOnce(MessageType type, Support standing, Function<Request, Answer> answer) {
      return on(type, standing, request -> Replies.now(answer.apply(request)));
    }

    /**
     * The table.
     *
     * @param gate what every message passes first
     * @param quarantine is told of messages whose handlers throw
     */
    public HandlerTable build(Gate gate, Quarantine quarantine) {
      return new HandlerTable(handlers, standings, reports, gate, counters, quarantine);
    }
  }

  public static Builder builder() {
    return new Builder();
  }

  /** How each type is answered; what is not there is answered EINVAL. */
  public Map<MessageType, Support> standings() {
    return Collections.unmodifiableMap(standings);
  }

  @Override
  public CompletionStage<Answer> handle(Request request) {
    return gate.pass(request, () -> answer(request));
  }

  private CompletionStage<Answer> answer(Request request) {
    MessageHandler handler = handlers.get(request.type());
    if (handler == null) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    long began = System.nanoTime();
    CompletionStage<Answer> answer;
    try {
      answer = handler.handle(request);
    } catch (RuntimeException | StackOverflowError cause) {
      quarantine.failed("answering", request.type(), null, cause);
      answer =
          reports.contains(request.type())
              ? Replies.now(Answer.none())
              : Replies.refusedNow(SlurmError.ESLURM_INTERNAL);
    }
    return answer
        .exceptionally(fault -> afterFailure(request, fault))
        .whenComplete((given, fault) -> counters.count(request, System.nanoTime() - began));
  }

  private Answer afterFailure(Request request, Throwable fault) {
    Throwable cause = fault instanceof CompletionException ? fault.getCause() : fault;
    if (cause instanceof NameServiceFailure) {
      LOG.warn(
          "A name lookup failed, so the client must retry its request: {}", cause.getMessage());
      // sbatch, salloc and srun say so, wait, and ask again
      return Answer.returnCode(SlurmError.EAGAIN);
    }
    if (cause instanceof NotCommitted) {
      logUnanswered(request, cause);
      return Answer.none();
    }
    throw fault instanceof CompletionException known ? known : new CompletionException(fault);
  }

  /** Hundreds of requests end so at the same moment, and one line tells of them all. */
  private void logUnanswered(Request request, Throwable cause) {
    long now = System.nanoTime();
    long next = nextLineNanos.get();
    if (now - next >= 0 && nextLineNanos.compareAndSet(next, now + BETWEEN_LINES.toNanos())) {
      LOG.warn(
          "{} gets no answer: {}. Further such requests are not logged for {} s",
          request.type(),
          cause.getMessage(),
          BETWEEN_LINES.toSeconds());
    }
  }
}
