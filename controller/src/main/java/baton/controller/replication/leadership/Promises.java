package baton.controller.replication.leadership;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/** Told when a member is about to promise something to another; blocks for a file's write. */
public interface Promises {
  Promises UNTOLD =
      new Promises() {
        @Override
        public void appended() {}

        @Override
        public void voted() {}
      };

  /** It is about to say that entries are on its disk. */
  void appended();

  /**
   * It is about to answer who asked for its vote, or to ask for votes itself.
   *
   * @throws IOException when its vote is not safely on disk, and must not leave
   */
  void voted() throws IOException;

  /**
   * It is about to say that it has a piece of a snapshot.
   *
   * @throws IOException when it does not
   */
  default void received(InstallSnapshotRequestProto piece) throws IOException {}
}
