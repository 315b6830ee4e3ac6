package baton.controller.replication.peer;

import baton.controller.clock.Background;
import baton.controller.replication.control.Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process exits, ahead of Raft's timeout. An exit is
 * assumed when the connection closes <em>and</em> the host refuses a new one; a live leader would
 * accept it. A power failure or network partition refuses nothing, so the timeout applies there.
 *
 * <p>Such an election has no pre-vote, so it must not be begun by two at a time. The members that
 * are left ask each other how far their logs are: the furthest goes first, or else the first by
 * name. The next one goes a little later if the leader of then is still the one that has ended.
 *
 * <p>It is always safe: who wins has the votes of a majority, as in any election.
 */
final class FastElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FastElection.class);
  private static final Duration ASK_WITHIN = Duration.ofMillis(500);

  /** A process that ends may have closed its connections a little before its port. */
  private static final List<Integer> LOOK_AGAIN_MILLIS = List.of(10, 20, 40, 80, 160);

  private static final long KEEP_READY_MILLIS = 1000;

  private final RaftServer server;
  private final PeerNetwork network;

  /** Longer than an election takes: a site with slow disks sets a longer time of silence. */
  private final long turnMillis;

  private final ScheduledExecutorService timer = Background.timer("succession");
  private final AtomicBoolean looking = new AtomicBoolean();

  FastElection(RaftServer server, PeerNetwork network) {
    this.server = server;
    this.network = network;
    this.turnMillis =
        RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties()).toLong(TimeUnit.MILLISECONDS)
            / 2;
  }

  /** From now on there is a connection to each member, so that no vote waits for a handshake. */
  void begin() {
    var _ =
        timer.scheduleWithFixedDelay(this::keepReady, 0, KEEP_READY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void keepReady() {
    try {
      for (RaftPeer member : division().getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER)) {
        if (!member.getId().equals(server.getId())) {
          network.keepReady(member.getId().toString());
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("not all members could be called", e);
    }
  }

  private RaftServer.Division division() throws IOException {
    return server.getDivision(server.getGroupIds().iterator().next());
  }

  /** The leader of a term, whose connection was closed. */
  private record Loss(RaftServer.Division division, RaftPeerId leader, long term) {
    boolean isLast() {
      DivisionInfo info = division.getInfo();
      return info.isFollower()
          && leader.equals(info.getLeaderId())
          && info.getCurrentTerm() == term;
    }
  }

  /** A connection of another member to this one is closed. */
  void closed(String member) {
    later(0, () -> begin(RaftPeerId.valueOf(member)));
  }

  private void begin(RaftPeerId member) throws IOException {
    RaftServer.Division division = division();
    Loss loss = new Loss(division, member, division.getInfo().getCurrentTerm());
    if (loss.isLast() && looking.compareAndSet(false, true)) {
      look(loss, turnOf(loss), System.nanoTime(), 0);
    }
  }

  /**
   * Looks whether the process has ended. What had come from it before may be handled only now, so
   * the first look cannot tell that it lives.
   *
   * @param turn which turn this member has then
   * @param sinceNanos when what was heard of it counts as new
   * @param before how often this has been looked at
   */
  private void look(Loss loss, CompletableFuture<Long> turn, long sinceNanos, int before) {
    var _ =
        network
            .refuses(loss.leader().toString())
            .thenAccept(refused -> {
              boolean heard = network.requests().leaderHeardNanos() - sinceNanos > 0;
              boolean lives = !refused && heard && before > 0;
              if (refused && !heard) {
                looking.set(false);
                LOG.info("the process of leader {} has exited", loss.leader());
                CompletableFuture<Void> unusedElection =
                    turn.thenAccept(number -> later(number * turnMillis, () -> elect(loss)));
              } else if (!lives && before < LOOK_AGAIN_MILLIS.size()) {
                long now = System.nanoTime();
                later(LOOK_AGAIN_MILLIS.get(before), () -> look(loss, turn, now, before + 1));
              } else {
                looking.set(false);
              }
            });
  }

  /**
   * Finds out how many members are to go before this one. Never completes without a majority that
   * could vote: then there is nothing to be had by an election.
   */
  private CompletableFuture<Long> turnOf(Loss loss) {
    CompletableFuture<Long> turn = new CompletableFuture<>();
    TermIndex own = loss.division().getRaftLog().getLastEntryTermIndex();
    if (own == null || own.getTerm() != loss.term()) {
      return turn; // Ratis wants an entry of the leader that is to be succeeded, and none came here
    }
    List<RaftPeerId> members =
        loss.division().getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
            .map(RaftPeer::getId)
            .toList();
    List<CompletableFuture<LogEnd>> asked =
        members.stream()
            .filter(member -> !member.equals(server.getId()) && !member.equals(loss.leader()))
            .map(member -> ask(member, loss, own))
            .toList();
    var _ =
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
            .thenRun(() -> {
              List<LogEnd> others =
                  asked.stream().map(CompletableFuture::join).filter(LogEnd::isKnown).toList();
              if (1 + others.size() > members.size() / 2) {
                LogEnd self = new LogEnd(server.getId(), own);
                turn.complete(others.stream().filter(other -> other.isBefore(self)).count());
              }
            });
    return turn;
  }

  /** How far a member's log goes; null when it has not said. */
  private record LogEnd(RaftPeerId member, TermIndex last) {
    boolean isKnown() {
      return last != null;
    }

    boolean isBefore(LogEnd other) {
      int further = last.compareTo(other.last());
      return further > 0
          || (further == 0 && member.toString().compareTo(other.member().toString()) < 0);
    }
  }

  /** Any answer to who might ask for a vote tells how far the member's log goes. */
  private CompletableFuture<LogEnd> ask(RaftPeerId member, Loss loss, TermIndex own) {
    RequestVoteRequestProto question =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(request(loss, server.getId(), member))
            .setCandidateTerm(loss.term())
            .setCandidateLastEntry(own.toProto())
            .setPreVote(true)
            .build();
    return network
        .call(member.toString(), Frame.Kind.VOTE, question.toByteArray(), ASK_WITHIN)
        .thenApply(body -> {
          try {
            RequestVoteReplyProto reply = RequestVoteReplyProto.parseFrom(body);
            return new LogEnd(member, TermIndex.valueOf(reply.getLastEntry()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        })
        .exceptionally(silent -> new LogEnd(member, null));
  }

  /** Ratis begins one when the leader says so; here its last entry speaks for it. */
  private void elect(Loss loss) throws IOException {
    if (!loss.isLast()) {
      return;
    }
    LOG.info("failover: starting an election to replace {}", loss.leader());
    StartLeaderElectionReplyProto begun =
        server.startLeaderElection(
            StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(request(loss, loss.leader(), server.getId()))
                .setLeaderLastEntry(loss.division().getRaftLog().getLastEntryTermIndex().toProto())
                .build());
    LOG.debug("an election was begun: {}", begun.getServerReply().getSuccess());
  }

  private static RaftRpcRequestProto request(Loss loss, RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder()
                .setId(loss.division().getGroup().getGroupId().toByteString()))
        .setCallId(CallId.getAndIncrement())
        .build();
  }

  /** One step. */
  private interface Step {
    void take() throws IOException;
  }

  private void later(long millis, Step step) {
    try {
      var _ = timer.schedule(() -> take(step), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("no election: this controller is stopping");
    }
  }

  private void take(Step step) {
    try {
      step.take();
    } catch (IOException | RuntimeException e) {
      looking.set(false);
      LOG.info("fast failover failed; waiting for the election timeout: {}", e.toString());
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
