package baton.controller.replication;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Makes a member a follower in a later term, whatever its role. An election follows. */
final class StepDown {
  private StepDown() {}

  /** The vote request names this member, with a log that gets no vote. */
  static void now(RaftServer server, RaftServer.Division division) throws IOException {
    ByteString self = division.getId().toByteString();
    server.requestVote(
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(self)
                    .setReplyId(self)
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(division.getGroup().getGroupId().toByteString())))
            .setCandidateTerm(division.getInfo().getCurrentTerm() + 1)
            .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(0).setIndex(-1))
            .build());
  }
}
