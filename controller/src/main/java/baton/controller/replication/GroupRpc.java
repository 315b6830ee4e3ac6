package baton.controller.replication;

import baton.controller.fault.FaultHandler;
import baton.controller.replication.group.GroupNetwork;
import baton.controller.replication.group.VoteCounter;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Ratis' transport over a {@link GroupNetwork}. Ratis makes it by its class name. */
final class GroupRpc implements RpcType {
  private static final String NETWORK = "baton.network";
  private static final String FAULTS = "baton.faults";

  GroupRpc() {}

  static Parameters parameters(GroupNetwork network, FaultHandler faults) {
    Parameters parameters = new Parameters();
    parameters.put(NETWORK, network, GroupNetwork.class);
    parameters.put(FAULTS, faults, FaultHandler.class);
    return parameters;
  }

  @Override
  public String name() {
    return GroupRpc.class.getName();
  }

  @Override
  public ServerFactory newFactory(Parameters parameters) {
    GroupNetwork network = parameters.getNonNull(NETWORK, GroupNetwork.class);
    FaultHandler faults = parameters.getNonNull(FAULTS, FaultHandler.class);
    return new ServerFactory() {
      @Override
      public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return new VoteCounter(network.endpoint(server, GroupRpc.this));
      }

      @Override
      public LogAppender newLogAppender(
          RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        requireElected(server, faults);
        return new LogSender(server, leader, follower);
      }

      @Override
      public RpcType getRpcType() {
        return GroupRpc.this;
      }
    };
  }

  /**
   * Ratis asks for the senders of a new leader before that writes its first entry. An exception
   * here keeps the entry out of the log, but leaves a leader that can do nothing, so the replica
   * restarts.
   */
  private static void requireElected(RaftServer.Division member, FaultHandler faults) {
    if (!VoteCounter.of(member).hasWon(member)) {
      IllegalStateException unelected =
          new IllegalStateException(
              "it has no quorum of votes in term " + member.getInfo().getCurrentTerm());
      faults.fatal(
          "this controller stalled after an election and must not become leader", unelected);
      throw unelected;
    }
  }
}
