package baton.controller.replication.group;

import baton.controller.clock.Background;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;

/**
 * Passes a member's calls on, and counts the votes that it receives. Ratis 3.3.0 checks the term
 * when an election is won, but not again when the winner takes the lead. If the election's thread
 * stalls between the two, and the member is a candidate again by then, it leads a term that it has
 * not won, possibly beside that term's leader.
 *
 * <p>Thread-safe.
 */
public final class VoteCounter implements RaftServerRpc {
  private static final long NO_TERM = -1;

  private final RaftServerRpc network;
  private final ExecutorService calls = Background.threads("vote-request");
  private volatile Consumer<Duration> answered = time -> {};

  // guarded by this
  private final Set<RaftPeerId> voters = new HashSet<>();
  private long votedTerm = NO_TERM;
  private long wonTerm = NO_TERM;

  public VoteCounter(RaftServerRpc network) {
    this.network = network;
  }

  /** Returns the one that a member's calls go through. */
  public static VoteCounter of(RaftServer.Division member) {
    return (VoteCounter) member.getRaftServer().getServerRpc();
  }

  /** Sets who is told how long a member took to grant or refuse its vote. */
  void onAnswer(Consumer<Duration> listener) {
    answered = listener;
  }

  /**
   * Tells whether a quorum has elected the member in its present term. The first answer of yes
   * holds for the whole term, because the leader may change the membership afterwards.
   */
  public boolean hasWon(RaftServer.Division member) {
    long term = member.getInfo().getCurrentTerm();
    RaftConfiguration members = member.getRaftConf();
    synchronized (this) {
      Set<RaftPeerId> votes = new HashSet<>(term == votedTerm ? voters : Set.of());
      votes.add(member.getId());
      if (isQuorum(votes, members, member.getId())) {
        wonTerm = term;
      }
      return wonTerm == term;
    }
  }

  private static boolean isQuorum(
      Set<RaftPeerId> votes, RaftConfiguration members, RaftPeerId self) {
    List<RaftPeerId> previous = ids(members.getPreviousPeers());
    List<RaftPeerId> current = ids(members.getCurrentPeers());
    // Ratis elects a member without votes while its group grows from one to two.
    boolean wasAlone = previous.equals(List.of(self)) && current.size() == 2;
    return wasAlone
        || (isMajority(votes, current) && (previous.isEmpty() || isMajority(votes, previous)));
  }

  private static List<RaftPeerId> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(RaftPeer::getId).toList();
  }

  private static boolean isMajority(Set<RaftPeerId> votes, List<RaftPeerId> members) {
    return members.stream().filter(votes::contains).count() > members.size() / 2;
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    if (request.getPreVote()) {
      return network.requestVote(request);
    }
    // Ratis interrupts this thread when the round ends. A late answer tells how long votes take.
    try {
      return calls.submit(() -> ask(request)).get();
    } catch (ExecutionException e) {
      throw new IOException(FailureText.of(e.getCause()), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the round has ended");
    }
  }

  private RequestVoteReplyProto ask(RequestVoteRequestProto request) throws IOException {
    long asked = System.nanoTime();
    RequestVoteReplyProto reply = network.requestVote(request);
    answered.accept(Duration.ofNanos(System.nanoTime() - asked));
    if (reply.getServerReply().getSuccess()) {
      count(request.getCandidateTerm(), RaftPeerId.valueOf(reply.getServerReply().getReplyId()));
    }
    return reply;
  }

  private synchronized void count(long term, RaftPeerId voter) {
    if (term > votedTerm) {
      votedTerm = term;
      voters.clear();
    }
    if (term == votedTerm) {
      voters.add(voter);
    }
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return network.appendEntries(request);
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return network.installSnapshot(request);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return network.startLeaderElection(request);
  }

  @Override
  public RpcType getRpcType() {
    return network.getRpcType();
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return network.getInetSocketAddress();
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    network.addRaftPeers(peers);
  }

  @Override
  public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
    network.handleException(peer, e, reconnect);
  }

  @Override
  public void start() throws IOException {
    network.start();
  }

  @Override
  public void close() throws IOException {
    calls.shutdownNow();
    network.close();
  }
}
