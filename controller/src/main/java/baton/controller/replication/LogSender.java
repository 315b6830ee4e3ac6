package baton.controller.replication;

import baton.controller.clock.Background;
import baton.controller.replication.group.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower, one append or snapshot chunk at a time. A second
 * thread sends heartbeats meanwhile: a follower replies only after its disk write, and a slow disk
 * must not cause a failover.
 *
 * <p>What the leader concludes from an answer, and why it may:
 *
 * <ul>
 *   <li><b>Entries were appended:</b> the follower has the log up to the last entry <em>of that
 *       request</em> on its disk. It answers after the flush, and appends one request after the
 *       other ({@link baton.controller.replication.group.AppendSequencer}), so that a repeat cannot
 *       be answered before the first is flushed. What the follower calls its next index does not
 *       count: it may have more entries, of another leader.
 *   <li><b>A heartbeat succeeded:</b> the follower was in this term and took this member for its
 *       leader. Nothing follows for the log. The entry that the heartbeat names as previous may
 *       still be on its way to the follower's disk, so no match index comes of it.
 *   <li><b>The follower has committed entries:</b> they are on its disk, and in this log, as all
 *       that is committed is. So the answer to a repeat tells what the first one did.
 *   <li><b>An entry is missing that the follower had acknowledged:</b> its data directory was put
 *       back from an older copy. Its match index counts no more, and it is sent the rest.
 *   <li><b>A later term:</b> this member steps down, whichever request was answered so.
 *   <li><b>Silence:</b> the leader steps down when a majority has answered nothing for an election
 *       time, heartbeats included. A follower whose disk stalls answers them. One that is cut off,
 *       or has another leader, does not.
 *   <li><b>Newcomers</b> count as caught up by their match index alone. Heartbeats only keep the
 *       leader from giving up one that is busy with a snapshot.
 * </ul>
 *
 * <p>A heartbeat may carry a later commit index than the append beside it. The follower commits no
 * further than the previous entry that the heartbeat names and that it has checked, and no further
 * than what it has flushed.
 *
 * <p>No exception ends the sending. Ratis 3.3.0 would begin it anew, and take the follower for a
 * newcomer: it would be sent a snapshot, and this member would not step down for its later term. A
 * follower in a later term refuses all that comes, and would stay behind for good.
 */
final class LogSender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(LogSender.class);

  /**
   * Of the entries in one request; a larger entry goes alone. A follower that is far behind keeps
   * what it has received if the lead changes, and takes in no request for long.
   */
  static final int MOST_BYTES = 2 << 20;

  /** Whether the thread that sends the log is busy with something that may take long. */
  private volatile boolean busy;

  /** Up to where the follower has been told that the log is committed; on the sending thread. */
  private long toldCommit = RaftLog.INVALID_LOG_INDEX;

  /** Whether the last thing that was sent did not arrive; on the sending thread. */
  private boolean refused;

  LogSender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    super(server, leader, follower);
  }

  @Override
  public long getCallId() {
    return CallId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return CallId.getComparator();
  }

  /** Ratis runs this on a thread of its own until this member leads no more. */
  @Override
  public void run() throws InterruptedException, IOException {
    Thread heartbeats = new Thread(this::sendHeartbeatsWhileBusy, this + "-heartbeats");
    heartbeats.setDaemon(true);
    heartbeats.start();
    try {
      while (isRunning()) {
        try {
          sendWhatIsDue();
        } catch (InterruptedIOException e) {
          throw e;
        } catch (IOException | RuntimeException e) {
          if (isRunning()) {
            failed(e);
          }
        }
      }
    } finally {
      heartbeats.interrupt();
    }
  }

  private void sendWhatIsDue() throws InterruptedException, IOException {
    if (shouldSendAppendEntries()) {
      busy = true;
      try {
        sendNext();
      } finally {
        busy = false;
      }
    }
    if (isRunning() && !hasAppendEntries() && !owesCommit()) {
      getEventAwaitForSignal().await(getHeartbeatWaitTimeMs(), TimeUnit.MILLISECONDS);
    }
    getLeaderState().checkHealth(getFollower());
  }

  @Override
  public boolean shouldSendAppendEntries() {
    return owesCommit() || super.shouldSendAppendEntries();
  }

  /**
   * Whether the follower has entries that are committed, and has not been told so. Clients that
   * came to it wait for that. Ratis' appender tells it with the next entry or heartbeat, a tenth of
   * a second later.
   */
  private boolean owesCommit() {
    long committed = getRaftLog().getLastCommittedIndex();
    return committed > toldCommit && committed < getFollower().getNextIndex();
  }

  private void sendNext() throws InterruptedException, IOException {
    SnapshotInfo snapshot = shouldInstallSnapshot();
    if (snapshot != null) {
      sendSnapshot(snapshot);
    } else {
      sendEntries();
    }
  }

  // --- entries, and heartbeats while there are none ---

  /**
   * Sends what the follower lacks, or a heartbeat. Entries are sent again until they are answered,
   * and always the same: a follower may still be writing them, and one of an earlier version tells
   * a repeat by its first entry alone.
   */
  private void sendEntries() throws InterruptedException, IOException {
    toldCommit = getRaftLog().getLastCommittedIndex();
    // who has been silent is asked for a sign of life before it is sent much
    boolean heartbeat = !hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
    AppendEntriesRequestProto request =
        heartbeat
            ? newAppendEntriesRequest(CallId.getAndIncrement(), true)
            : requestOf(getFollower().getNextIndex());
    while (isRunning()) {
      resetHeartbeatTrigger();
      try {
        handle(request, call(request, heartbeat));
        return;
      } catch (InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        failed(e);
      }
      if (heartbeat) {
        return; // the next may have entries
      }
    }
  }

  private AppendEntriesRequestProto requestOf(long first) throws IOException {
    TermIndex previous = getPrevious(first);
    if (previous == null
        && first > RaftLog.LEAST_VALID_LOG_INDEX
        && first != getFollower().getSnapshotIndex() + 1) {
      // the follower would refuse such a request, however often it is repeated
      throw replacedBySnapshot(first - 1);
    }
    List<LogEntryProto> entries = new ArrayList<>();
    long end = getRaftLog().getNextIndex();
    long bytes = 0;
    for (long index = first; index < end; index++) {
      LogEntryProto entry = getRaftLog().get(index);
      if (entry == null) {
        throw replacedBySnapshot(index);
      }
      bytes += entry.getSerializedSize();
      if (bytes > MOST_BYTES && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return getLeaderState()
        .newAppendEntriesRequestProto(getFollower(), entries, previous, CallId.getAndIncrement());
  }

  private static RaftLogIOException replacedBySnapshot(long index) {
    return new RaftLogIOException("a snapshot has just replaced entry " + index);
  }

  private AppendEntriesReplyProto call(AppendEntriesRequestProto request, boolean heartbeat)
      throws IOException {
    Timestamp sent = Timestamp.currentTime();
    getFollower().updateLastRpcSendTime(heartbeat);
    AppendEntriesReplyProto reply = getServerRpc().appendEntries(request);
    refused = false;
    getFollower().updateLastRpcResponseTime();
    getFollower().updateLastRespondedAppendEntriesSendTime(sent);
    return reply;
  }

  private void failed(Exception failure) throws InterruptedException {
    if (refused) {
      LOG.debug("log replication to {} failed", getFollowerId(), failure);
    } else {
      refused = true;
      LOG.warn("log replication to {} failed: {}", getFollowerId(), FailureText.of(failure));
    }
    if (isRunning()) {
      getServer().properties().rpcSleepTime().sleep();
    }
  }

  private void handle(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    int entries = request.getEntriesCount();
    getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
    switch (reply.getResult()) {
      case SUCCESS -> {
        if (entries > 0) {
          long last = request.getEntries(entries - 1).getIndex();
          follower.updateMatchIndex(last);
          follower.increaseNextIndex(last + 1);
          getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
      }
      case INCONSISTENCY -> {
        if (hasLost(request, reply)) {
          LOG.warn(
              "{} had acknowledged the log up to {}, but its log now ends at {}. Its data"
                  + " directory was restored from an older copy or lost data. Resending the"
                  + " missing entries",
              getFollowerId(),
              follower.getMatchIndex(),
              reply.getNextIndex() - 1);
          // Ratis lets a match index grow only, but for this; and never sends what is before it
          follower.setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
          follower.setNextIndex(reply.getNextIndex());
          return;
        }
        if (follower.updateMatchIndex(reply.getFollowerCommit())) {
          getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        long first = entries > 0 ? request.getEntries(0).getIndex() : RaftLog.INVALID_LOG_INDEX;
        follower.setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
      }
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case UNRECOGNIZED ->
          LOG.warn(
              "{} sent an unknown reply; it may run a newer version of Baton", getFollowerId());
    }
    getLeaderState().onAppendEntriesReply(this, reply);
  }

  /**
   * Ratis takes the member's lock for this, and gives up the lead under the same lock, waiting for
   * this thread to end: for five seconds the member would answer nobody.
   */
  @Override
  public boolean onFollowerTerm(long followerTerm) {
    return isRunning() && getLeaderState().onFollowerTerm(getFollower(), followerTerm);
  }

  /** Whether the follower lacks an entry that it had acknowledged to this leader. */
  private boolean hasLost(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
    return previous >= 0
        && previous <= getFollower().getMatchIndex()
        && reply.getNextIndex() <= previous;
  }

  // --- heartbeats beside what is under way ---

  private void sendHeartbeatsWhileBusy() {
    long pauseMillis = Math.max(2, getServer().properties().minRpcTimeoutMs() / 2);
    try {
      while (isRunning()) {
        Thread.sleep(pauseMillis);
        if (busy && getFollower().getLastRpcResponseTime().elapsedTimeMs() >= pauseMillis / 2) {
          sendHeartbeat();
        }
      }
    } catch (InterruptedException | InterruptedIOException e) {
      LOG.debug("{} sends no more heartbeats", this);
    }
  }

  private void sendHeartbeat() throws InterruptedIOException {
    try {
      AppendEntriesRequestProto request = newAppendEntriesRequest(CallId.getAndIncrement(), true);
      AppendEntriesReplyProto reply = getServerRpc().appendEntries(request);
      if (reply.getResult() == AppendResult.NOT_LEADER) {
        onFollowerTerm(reply.getTerm());
      } else {
        getFollower().updateLastRpcResponseTime();
      }
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // what is under way fails too, or the term has changed under the request
      LOG.debug("a heartbeat to {} failed", getFollowerId(), e);
    }
  }

  // --- snapshots ---

  private void sendSnapshot(SnapshotInfo snapshot) throws InterruptedException, IOException {
    long index = snapshot.getTermIndex().getIndex();
    LOG.info(
        "sending {} the snapshot at {}: the local log begins at {}",
        getFollowerId(),
        index,
        getRaftLog().getStartIndex());
    InstallSnapshotReplyProto reply;
    ExecutorService reader = Background.thread(this + "-snapshot");
    try {
      reply = sendPieces(snapshot, reader);
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      failed(new IOException("the transfer of the snapshot at " + index + " did not complete", e));
      return;
    } finally {
      reader.shutdown();
    }
    if (reply == null) {
      return;
    }
    if (reply.getServerReply().getSuccess()) {
      getFollower().setSnapshotIndex(index);
      LOG.info("{} has the snapshot at {}", getFollowerId(), index);
    }
    switch (reply.getResult()) {
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case SUCCESS, SNAPSHOT_UNAVAILABLE, ALREADY_INSTALLED, SNAPSHOT_EXPIRED ->
          getFollower().setAttemptedToInstallSnapshot();
      default -> LOG.debug("{} answers {}", getFollowerId(), reply.getResult());
    }
  }

  /** Returns the last answer; null when this member leads no more. */
  private InstallSnapshotReplyProto sendPieces(SnapshotInfo snapshot, ExecutorService reader)
      throws InterruptedException, IOException {
    InstallSnapshotReplyProto reply = null;
    Iterator<InstallSnapshotRequestProto> pieces =
        newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot).iterator();
    while (pieces.hasNext()) {
      InstallSnapshotRequestProto piece = next(pieces, reader);
      if (!isRunning()) {
        return null;
      }
      getFollower().updateLastRpcSendTime(false);
      reply = getServerRpc().installSnapshot(piece);
      getFollower().updateLastRpcResponseTime();
      if (!reply.getServerReply().getSuccess()
          || reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
        return reply;
      }
    }
    return reply;
  }

  /**
   * Ratis takes the member's lock to make a piece, as in {@link #onFollowerTerm}. Another thread
   * waits for the lock, so that this one can be interrupted when the member steps down.
   */
  private static InstallSnapshotRequestProto next(
      Iterator<InstallSnapshotRequestProto> pieces, ExecutorService reader)
      throws InterruptedException, IOException {
    try {
      return reader.submit(pieces::next).get();
    } catch (ExecutionException e) {
      throw new IOException("cannot read a snapshot chunk", e.getCause());
    }
  }
}
