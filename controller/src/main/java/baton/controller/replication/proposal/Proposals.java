package baton.controller.replication.proposal;

import baton.controller.replication.leadership.LeaderLink;
import baton.controller.replication.leadership.Leadership;
import baton.controller.replication.proposal.CommitOutcome.Refusal;
import baton.controller.replication.proposal.PendingCommand.Reach;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JavaUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings what is submitted here to the member that leads, and sees to it that it is settled: a
 * command is carried out once or not at all, whoever leads when (ADR 0023).
 *
 * <p>Thread-safe. A command goes on the thread that submits it.
 */
public final class Proposals<R> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

  /** How often what is not settled is looked at. */
  private static final Duration LOOK_EVERY = Duration.ofMillis(50);

  /** The same while the lead changes, when clients wait for nothing else. */
  private static final Duration LOOK_SOON = Duration.ofMillis(10);

  /** After that time without an answer the leader is sent an entry again. */
  private static final long RESEND_NANOS = Duration.ofMillis(500).toNanos();

  /**
   * An entry is sent again for so long. A leader of an earlier version tells a repeat for a few
   * minutes only (ADR 0023); who waits for longer learns from the log what became of it.
   */
  public static final Duration SENT_AGAIN_FOR = Duration.ofMinutes(1);

  private final ClientId clientId;
  private final RaftGroupId groupId;
  private final PendingCommands<R> pending;
  private final Supplier<Leadership> lead;
  private final LeaderLink self;
  private final LeaderLink others;
  private final ProposalTimer pace;
  private final AtomicBoolean lookIsDue = new AtomicBoolean();

  private final AtomicBoolean lookIsDueSoon = new AtomicBoolean();

  /**
   * @param clientId under which Ratis knows this process; with an entry's number it tells a repeat
   * @param lead who leads
   * @param self to this member, which leads
   * @param others to other members
   * @param pace the clock that {@code pending} has, and the timer
   */
  public Proposals(
      ClientId clientId,
      RaftGroupId groupId,
      PendingCommands<R> pending,
      Supplier<Leadership> lead,
      LeaderLink self,
      LeaderLink others,
      ProposalTimer pace) {
    this.clientId = clientId;
    this.groupId = groupId;
    this.pending = pending;
    this.lead = lead;
    this.self = self;
    this.others = others;
    this.pace = pace;
  }

  /**
   * Submits a command or another frame. The future never fails.
   *
   * @param patience how long a command for any leader may wait for one
   */
  public CompletableFuture<CommitOutcome<R>> submit(
      LogFrame.Kind kind, byte[] payload, Reach reach, Duration patience, Executor executor) {
    PendingCommand<R> command =
        pending.tryAdd(kind, payload, reach, pace.nanoTime() + patience.toNanos(), executor);
    if (command == null) {
      return CompletableFuture.completedFuture(CommitOutcome.refused(Refusal.OVERLOADED));
    }
    sendNext();
    lookLater();
    return command.answer();
  }

  /** Another leads, or this member has begun to: what waits may go. */
  public void leadChanged() {
    sendNext();
  }

  /**
   * Sends the next entry to the leader, unless one is on its way: then it follows when that is
   * there.
   */
  private void sendNext() {
    Leadership now = lead.get();
    PendingEntry<R> entry = pending.tryBegin(now);
    if (entry != null) {
      long nanos = pace.nanoTime();
      entry.goesFirst(!now.own(), againAt(nanos, now), nanos + SENT_AGAIN_FOR.toNanos());
      send(entry, now, true);
    }
  }

  /** A call within this process may be slow, but it is never lost. */
  private static long againAt(long nanos, Leadership to) {
    return nanos + (to.own() ? SENT_AGAIN_FOR.toNanos() : RESEND_NANOS);
  }

  private void send(PendingEntry<R> entry, Leadership to, boolean first) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(to.leader())
            .setGroupId(groupId)
            .setCallId(entry.stamp().number())
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry.frame().encode())))
            .build();
    var _ =
        (to.own() ? self : others)
            .send(request)
            .whenComplete((reply, failure) -> {
              boolean taken = answered(entry, to.own(), reply, failure);
              if (first) {
                pending
                    .arrived(entry)
                    .ifPresent(gathering -> pace.after(gathering, this::sendNext));
              }
              // after a refusal not at once: who does not lead now will not in a microsecond
              if (first && taken) {
                sendNext();
              }
            });
  }

  /**
   * The leader has answered. What was applied here has been settled before.
   *
   * <p>A leader that loses its lead says that it is none for requests that it has logged, too: what
   * another member refuses may be in its log, and is settled by what is applied here. This member
   * knows of its own log.
   *
   * @return whether it took the entry
   */
  private boolean answered(
      PendingEntry<R> entry, boolean own, RaftClientReply reply, Throwable failure) {
    Throwable why =
        failure != null ? JavaUtils.unwrapCompletionException(failure) : reply.getException();
    if (why == null) {
      return true;
    }
    LOG.debug("{} was not taken", entry.stamp(), why);
    if (!own && why instanceof StateMachineException) {
      // this copy was not logged; another that is held up somewhere may still be
      if (entry.refused()) {
        pending.notLogged(entry, Refusal.NO_SPACE);
      }
    } else if (!own) {
      if (!(why instanceof TimeoutException)) {
        // it does not lead yet, or was not reached: with the next look it may
        entry.sendAgainAt(pace.nanoTime());
        lookSoon();
      }
    } else if (entry.isPerhapsLogged()) {
      entry.sendAgainAt(pace.nanoTime() + RESEND_NANOS);
      pending.doubted(entry);
    } else {
      pending.notLogged(entry, refusal(why));
    }
    return false;
  }

  private static Refusal refusal(Throwable why) {
    if (why instanceof ResourceUnavailableException) {
      return Refusal.OVERLOADED;
    }
    boolean notLeader =
        why instanceof NotLeaderException
            || why instanceof LeaderNotReadyException
            || why instanceof LeaderSteppingDownException;
    return notLeader ? Refusal.NOT_LEADER : Refusal.STOPPED;
  }

  private void lookLater() {
    if (lookIsDue.compareAndSet(false, true)) {
      pace.after(
          LOOK_EVERY,
          () -> {
            lookIsDue.set(false);
            look();
            if (pending.size() > 0) {
              lookLater();
            }
          });
    }
  }

  private void lookSoon() {
    if (lookIsDueSoon.compareAndSet(false, true)) {
      pace.after(
          LOOK_SOON,
          () -> {
            lookIsDueSoon.set(false);
            look();
          });
    }
  }

  private void look() {
    long now = pace.nanoTime();
    pending.expire(now);
    Leadership current = lead.get();
    boolean changes = !current.isKnown() && pending.size() > 0;
    for (PendingEntry<R> entry : pending.unsettled()) {
      changes |= entry.stamp().term() != current.term();
      // the same number to the leader of the same term, which tells it from a new one
      if (entry.stamp().term() == current.term()
          && entry.goesAgain(!current.own(), now, againAt(now, current))) {
        send(entry, current, false);
      }
    }
    sendNext();
    if (changes) {
      lookSoon();
    }
  }

  /** Refuses what is not settled. */
  @Override
  public void close() {
    pending.close(Refusal.STOPPED);
    pace.close();
    others.close();
    self.close();
  }
}
