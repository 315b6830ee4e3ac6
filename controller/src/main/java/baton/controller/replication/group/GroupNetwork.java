package baton.controller.replication.group;

import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.leadership.LeaderLink;
import baton.controller.replication.leadership.Promises;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;

/** How the members of a group reach each other. Thread-safe. */
public interface GroupNetwork {

  /**
   * Makes Ratis' end of it for one member. Closing that ends what this member does in the network;
   * the network itself belongs to who made it.
   */
  RaftServerRpc endpoint(RaftServer server, RpcType type);

  /** Returns the way of a member to those that lead. */
  LeaderLink link(RaftPeerId from);

  /**
   * Returns where others reach this member, as {@code host:port}; empty when that means nothing.
   */
  default String address(String member) {
    return "";
  }

  /** Sets who is told of what this member promises to others. */
  default void promising(Promises promises) {}

  /** Sets what others are told who ask which process this member is. */
  default void introduce(ControllerProcess process) {}

  /** Tells whether another member's process has certainly ended; the stage never fails. */
  default CompletionStage<Boolean> hasEnded(ControllerProcess process) {
    return CompletableFuture.completedStage(false);
  }

  /** Counts the connections from other members that have ended. */
  default long lostConnections() {
    return 0;
  }

  /** Tells whether all members are in this process. */
  default boolean isLocal() {
    return false;
  }
}
