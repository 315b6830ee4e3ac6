package baton.controller.replication.group;

import baton.controller.replication.leadership.Promises;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a member append one request after the other. Ratis answers at once when it has all entries
 * of a request in its log already, though they may be on their way to the disk still. A leader that
 * repeats an append would take that for the promise that they are there, and commit what a power
 * cut can lose. So a repeat waits here until the first is flushed.
 *
 * <p>Four more faults of Ratis 3.3.0 in an append are made up for here, each in a method of its
 * own.
 *
 * <p>Heartbeats pass: they promise nothing. Entries that this member appended itself while it led
 * are of an earlier term than its present leader's. Such entries are committed only with a later
 * one of the leader's own term, which is flushed after them.
 *
 * <p>Thread-safe.
 */
public final class AppendSequencer {
  private static final long PATIENCE_SECONDS = 30;
  private static final long ELECTION_SECONDS = 1;

  private volatile InstallSnapshotRequestProto installing;
  private volatile ReentrantLock turn = new ReentrantLock(true);

  /**
   * Appends what a leader sends.
   *
   * @param sent the request, as it came
   * @param promises told of entries before the leader is; not of heartbeats, during which an append
   *     may be cutting off others
   * @throws IOException when it cannot be appended, or an earlier request takes too long
   */
  public AppendEntriesReplyProto append(
      RaftServer server, AppendEntriesRequestProto sent, Promises promises) throws IOException {
    AppendEntriesRequestProto request = bounded(sent);
    boolean heartbeat = request.getEntriesCount() == 0;
    if (heartbeat && isInstallingFor(request)) {
      return following(request);
    }
    RaftServer.Division member = member(server, request.getServerRequest());
    if (member.getStateMachine() instanceof FollowerReplica replica) {
      committed(request).ifPresent(replica::committed);
    }
    request = asToNewcomer(member, request);
    if (heartbeat) {
      return server.appendEntries(request);
    }
    ReentrantLock own = turn;
    take(own, PATIENCE_SECONDS);
    try {
      AppendEntriesReplyProto reply =
          unlessVoted(member, request, carryOut(server, member.getRaftLog(), request));
      promises.appended();
      return reply;
    } finally {
      own.unlock();
    }
  }

  private static RaftServer.Division member(RaftServer server, RaftRpcRequestProto request)
      throws IOException {
    return server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
  }

  /**
   * Returns up to where the log is committed, as the leader tells of itself. What the request is to
   * commit here goes no further than what the request has.
   */
  private static OptionalLong committed(AppendEntriesRequestProto request) {
    ByteString leader = request.getServerRequest().getRequestorId();
    return request.getCommitInfosList().stream()
        .filter(info -> info.getServer().getId().equals(leader))
        .mapToLong(CommitInfoProto::getCommitIndex)
        .findFirst();
  }

  /**
   * Lets a request commit no more than the entries that it shows to be the leader's. One that names
   * no previous entry begins at the first of the log. Ratis takes it to vouch for one entry more
   * than it has, a heartbeat for the first. Where another leader had sent that one, the member
   * would commit it, and refuse this leader's entries for ever.
   */
  private static AppendEntriesRequestProto bounded(AppendEntriesRequestProto request) {
    int entries = request.getEntriesCount();
    long shown =
        entries == 0 ? RaftLog.INVALID_LOG_INDEX : request.getEntries(entries - 1).getIndex();
    return request.hasPreviousLog() || request.getLeaderCommit() <= shown
        ? request
        : request.toBuilder().setLeaderCommit(shown).build();
  }

  /**
   * Keeps a newcomer's election timer off until it is in its own configuration. The leader says
   * that it has caught up before it sends that entry. If the timer ran out in between, Ratis would
   * close the member.
   */
  private static AppendEntriesRequestProto asToNewcomer(
      RaftServer.Division member, AppendEntriesRequestProto request) {
    boolean isNewcomer =
        member.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
            && member.getRaftConf().getPeer(member.getId()) == null;
    return isNewcomer ? request.toBuilder().setInitializing(true).build() : request;
  }

  /**
   * Appends. Where entries of another leader are cut off, Ratis takes the configurations for cut
   * off that have just come in their place, and goes on with the membership from before. Should
   * this member lead next, it would make that the group's. So it is given these entries a second
   * time, when there is nothing to cut off any more. Until then it must not commit them, since it
   * does not look at what it has committed.
   */
  private static AppendEntriesReplyProto carryOut(
      RaftServer server, RaftLog log, AppendEntriesRequestProto request) throws IOException {
    if (!isForgotten(log, request)) {
      return server.appendEntries(request);
    }
    long before = request.getEntries(0).getIndex() - 1;
    AppendEntriesReplyProto cut =
        server.appendEntries(
            request.toBuilder()
                .setLeaderCommit(Math.min(request.getLeaderCommit(), before))
                .build());
    return cut.getResult() == AppendResult.SUCCESS ? server.appendEntries(request) : cut;
  }

  /** Whether it has configurations, and replaces entries. */
  private static boolean isForgotten(RaftLog log, AppendEntriesRequestProto request) {
    return request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)
        && request.getEntriesList().stream()
            .anyMatch(entry -> {
              TermIndex present = log.getTermIndex(entry.getIndex());
              return present != null && present.getTerm() != entry.getTerm();
            });
  }

  /**
   * Acknowledges nothing to a leader that this member has given up. Ratis looks at the term before
   * it appends, and may wait in between for an election of its own to end. If it votes meanwhile,
   * it does so by a log that lacks the entries: with that vote, a leader can be elected that lacks
   * them too, while the earlier one counts them as committed. A vote is decided under the member's
   * lock: one that is given after this look knows of the entries.
   */
  private static AppendEntriesReplyProto unlessVoted(
      RaftServer.Division member,
      AppendEntriesRequestProto request,
      AppendEntriesReplyProto reply) {
    long term;
    synchronized (member) {
      term = member.getInfo().getCurrentTerm();
    }
    return reply.getResult() != AppendResult.SUCCESS || term == request.getLeaderTerm()
        ? reply
        : reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
            .setTerm(term)
            .setResult(AppendResult.NOT_LEADER)
            .build();
  }

  /**
   * Waits until the disk has what leaders have sent, and no longer what they have cut off. Until
   * then Ratis goes by the old end of the log: a member that was elected would count itself among
   * those that have entries which its disk does not have yet, and commit what it can lose.
   *
   * @throws IOException when that takes too long for an election
   */
  public void awaitWritten() throws IOException {
    ReentrantLock own = turn;
    take(own, ELECTION_SECONDS);
    own.unlock();
  }

  private static void take(ReentrantLock lock, long seconds) throws IOException {
    try {
      if (!lock.tryLock(seconds, TimeUnit.SECONDS)) {
        throw new IOException("earlier entries are still being written");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("waiting for earlier entries");
    }
  }

  /**
   * Whether this member is busy with a piece of a snapshot of the leader that sends the heartbeat.
   * Ratis holds its lock for as long as that takes, the last piece until the state is loaded, and
   * answers no heartbeat meanwhile. The leader would take this member for lost.
   */
  private boolean isInstallingFor(AppendEntriesRequestProto heartbeat) {
    InstallSnapshotRequestProto piece = installing;
    return piece != null
        && piece.getLeaderTerm() == heartbeat.getLeaderTerm()
        && piece
            .getServerRequest()
            .getRequestorId()
            .equals(heartbeat.getServerRequest().getRequestorId());
  }

  private static RaftRpcReplyProto.Builder reply(RaftRpcRequestProto asked) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(asked.getRequestorId())
        .setReplyId(asked.getReplyId())
        .setRaftGroupId(asked.getRaftGroupId())
        .setCallId(asked.getCallId());
  }

  private static InstallSnapshotReplyProto refusal(InstallSnapshotRequestProto piece, long term) {
    return InstallSnapshotReplyProto.newBuilder()
        .setServerReply(reply(piece.getServerRequest()).setSuccess(false))
        .setTerm(term)
        .setResult(InstallSnapshotResult.NOT_LEADER)
        .setRequestIndex(piece.getSnapshotChunk().getRequestIndex())
        .build();
  }

  /** Says that this member follows the leader, and nothing about its log. */
  private static AppendEntriesReplyProto following(AppendEntriesRequestProto heartbeat) {
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(reply(heartbeat.getServerRequest()).setSuccess(true))
        .setTerm(heartbeat.getLeaderTerm())
        .setResult(AppendResult.SUCCESS)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .setFollowerCommit(RaftLog.INVALID_LOG_INDEX)
        .setIsHearbeat(true)
        .build();
  }

  /**
   * Installs a piece of a snapshot. A leader sends one after the other.
   *
   * <p>One of an earlier leader's is refused here: Ratis refuses it as well, but takes over the
   * membership that came with it.
   */
  public InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto request)
      throws IOException {
    RaftServer.Division division = member(server, request.getServerRequest());
    long term = division.getInfo().getCurrentTerm();
    if (request.getLeaderTerm() < term) {
      return refusal(request, term);
    }
    Optional<FollowerReplica> replica =
        division.getStateMachine() instanceof FollowerReplica led
            ? Optional.of(led)
            : Optional.empty();
    replica.ifPresent(FollowerReplica::arriving);
    InstallSnapshotReplyProto reply;
    installing = request;
    try {
      reply = server.installSnapshot(request);
    } catch (IOException | RuntimeException e) {
      replica.ifPresent(led -> led.notInstalled(e));
      throw e;
    } finally {
      installing = null;
    }
    if (request.getSnapshotChunk().getDone()
        && reply.getResult() == InstallSnapshotResult.SUCCESS) {
      // Ratis forgets what it had not written yet, and never answers who waits for that. A snapshot
      // that it does not need, or that comes from an earlier leader, ends no turn.
      turn = new ReentrantLock(true);
    }
    return reply;
  }
}
