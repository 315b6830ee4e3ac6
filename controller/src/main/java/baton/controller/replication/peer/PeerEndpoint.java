package baton.controller.replication.peer;

import baton.controller.replication.control.Frame;
import baton.controller.replication.group.KnownCommit;
import baton.controller.replication.storage.DamagedDataException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ratis' network endpoint. Calls to other members block, with a timeout. */
final class PeerEndpoint implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(PeerEndpoint.class);

  /** For what is answered at once: heartbeats, pre-votes. */
  private static final Duration QUICK = Duration.ofSeconds(1);

  /** Entries and votes are answered when they are on the disk, which may stall. */
  private static final Duration DURABLE = Duration.ofSeconds(30);

  /** The last piece of a snapshot is answered when all of it is on the disk and loaded. */
  private static final Duration SNAPSHOT = Duration.ofMinutes(5);

  private final RaftServer server;
  private final RpcType type;
  private final PeerNetwork network;
  private final FastElection election;

  PeerEndpoint(RaftServer server, RpcType type, PeerNetwork network) {
    this.server = server;
    this.type = type;
    this.network = network;
    this.election = new FastElection(server, network);
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void start() throws IOException {
    if (network.requests().known().led()) {
      compareWithOthers(); // the log is read, and nobody has sent anything yet
    }
    network.requests().serve(server, election::closed);
    election.begin();
  }

  /** Looks whether this member's log, or all others, were put back from an older copy. */
  private void compareWithOthers() throws IOException {
    KnownCommit known = network.requests().known();
    for (RaftGroupId group : server.getGroupIds()) {
      RaftServer.Division division = server.getDivision(group);
      long committed = division.getRaftLog().getLastCommittedIndex();
      long last = division.getRaftLog().getNextIndex() - 1;
      if (known.isBehind(committed)) {
        throw new DamagedDataException(
            division.getRaftStorage().getStorageDir().getRoot().toPath(),
            "the log is committed up to "
                + committed
                + " here, but the group continues from "
                + known.index()
                + ": the other controllers were restored from older copies");
      }
      if (last < known.acknowledged()) {
        LOG.warn(
            "this controller had acknowledged the log up to {}, but its log now ends at"
                + " {}. Its data directory was restored from an older copy or lost data. It"
                + " cannot become leader until it has received the missing entries",
            known.acknowledged(),
            last);
      }
    }
  }

  @Override
  public void close() {
    network.requests().stopServing();
    election.close();
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return null;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      if (peer.getAddress() != null && !peer.getAddress().isEmpty()) {
        network.learn(peer.getId().toString(), peer.getAddress());
      }
    }
  }

  @Override
  public void handleException(RaftPeerId serverId, Exception e, boolean reconnect) {}

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    network.requests().requireCommitted(request);
    if (!request.getPreVote()) {
      network.requests().awaitWritten();
      network.requests().promises().voted(); // for itself
    }
    return RequestVoteReplyProto.parseFrom(
        call(
            request.getServerRequest(),
            Frame.Kind.VOTE,
            request.toByteArray(),
            request.getPreVote() ? QUICK : DURABLE));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return AppendEntriesReplyProto.parseFrom(
        call(
            request.getServerRequest(),
            Frame.Kind.APPEND,
            request.toByteArray(),
            request.getEntriesCount() == 0 ? QUICK : DURABLE));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return InstallSnapshotReplyProto.parseFrom(
        call(request.getServerRequest(), Frame.Kind.SNAPSHOT, request.toByteArray(), SNAPSHOT));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        call(request.getServerRequest(), Frame.Kind.ELECTION, request.toByteArray(), QUICK));
  }

  private byte[] call(RaftRpcRequestProto request, Frame.Kind kind, byte[] body, Duration atMost)
      throws IOException {
    return network.ask(request.getReplyId().toStringUtf8(), kind, body, atMost);
  }
}
