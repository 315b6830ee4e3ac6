package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.replication.group.AppendSequencer;
import baton.controller.replication.leadership.Promises;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

/** What a leader hears of a follower that is busy. */
final class AppendTurnTest {
  private static final long TERM = 3;
  private static final RaftRpcRequestProto REQUEST =
      RaftRpcRequestProto.newBuilder()
          .setRequestorId(ByteString.copyFromUtf8("a"))
          .setReplyId(ByteString.copyFromUtf8("b"))
          .setRaftGroupId(
              RaftGroupIdProto.newBuilder().setId(RaftGroupId.emptyGroupId().toByteString()))
          .build();

  private final AppendSequencer turn = new AppendSequencer();

  /** Ratis answers nobody for as long as that takes. */
  @Test
  void aMemberThatInstallsASnapshotSaysThatItFollows() throws Exception {
    CountDownLatch installs = new CountDownLatch(1);
    CountDownLatch installed = new CountDownLatch(1);
    RaftServer busy =
        member(method -> {
          if (!method.equals("installSnapshot")) {
            throw new IOException("busy");
          }
          installs.countDown();
          installed.await();
          return InstallSnapshotReplyProto.getDefaultInstance();
        });
    AppendEntriesRequestProto heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(REQUEST)
            .setLeaderTerm(TERM)
            .build();
    InstallSnapshotRequestProto piece =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(heartbeat.getServerRequest())
            .setLeaderTerm(heartbeat.getLeaderTerm())
            .build();
    CompletableFuture<InstallSnapshotReplyProto> end =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return turn.install(busy, piece);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            work -> new Thread(work, "leader").start());
    installs.await();
    AppendEntriesReplyProto reply = turn.append(busy, heartbeat, Promises.UNTOLD);
    assertEquals(AppendResult.SUCCESS, reply.getResult());
    AppendEntriesRequestProto later = heartbeat.toBuilder().setLeaderTerm(TERM + 1).build();
    assertThrows(IOException.class, () -> turn.append(busy, later, Promises.UNTOLD));
    installed.countDown();
    end.get(2, TimeUnit.MINUTES);
    assertThrows(IOException.class, () -> turn.append(busy, heartbeat, Promises.UNTOLD));
  }

  /** Else a repeat could be answered before the entries of the first are on the disk. */
  @Test
  void aSnapshotThatIsNotInstalledEndsNoTurn() throws Exception {
    AtomicInteger appends = new AtomicInteger();
    CountDownLatch written = new CountDownLatch(1);
    RaftServer slow =
        member(method -> {
          if (method.equals("installSnapshot")) {
            return InstallSnapshotReplyProto.newBuilder()
                .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
                .build();
          }
          appends.incrementAndGet();
          written.await();
          return AppendEntriesReplyProto.getDefaultInstance();
        });
    CompletableFuture<Void> first = appendingTo(slow);
    while (appends.get() == 0) {
      Thread.sleep(1);
    }
    turn.install(
        slow,
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(REQUEST)
            .setLeaderTerm(TERM)
            .setSnapshotChunk(SnapshotChunkProto.newBuilder().setDone(true))
            .build());
    CompletableFuture<Void> repeat = appendingTo(slow);
    Thread.sleep(200);
    assertEquals(1, appends.get(), "the first is not on the disk");
    written.countDown();
    first.get(2, TimeUnit.MINUTES);
    repeat.get(2, TimeUnit.MINUTES);
  }

  /** Until then Ratis counts what was cut off as written. */
  @Test
  void whoStandsForElectionWaitsForItsDisk() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    CountDownLatch begun = new CountDownLatch(1);
    RaftServer slow =
        member(method -> {
          begun.countDown();
          written.await();
          return AppendEntriesReplyProto.getDefaultInstance();
        });
    CompletableFuture<Void> append = appendingTo(slow);
    begun.await();
    assertThrows(IOException.class, turn::awaitWritten);
    written.countDown();
    append.get(2, TimeUnit.MINUTES);
    turn.awaitWritten();
  }

  /** Ratis would refuse it too, and take over the membership that came with it. */
  @Test
  void aPieceOfAnEarlierLeaderDoesNotReachTheMember() throws Exception {
    RaftServer untouched =
        member(method -> {
          throw new IOException(method + " was called");
        });
    InstallSnapshotReplyProto reply =
        turn.install(
            untouched,
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(REQUEST)
                .setLeaderTerm(TERM - 1)
                .build());
    assertEquals(InstallSnapshotResult.NOT_LEADER, reply.getResult());
    assertEquals(TERM, reply.getTerm());
  }

  /** What a member does when one of its methods is called. */
  private interface Deed {
    Object of(String method) throws Exception;
  }

  private static RaftServer member(Deed deed) {
    DivisionInfo info =
        proxy(
            DivisionInfo.class,
            method ->
                switch (method) {
                  case "getCurrentTerm" -> TERM;
                  case "getLifeCycleState" -> LifeCycle.State.RUNNING;
                  default -> unexpected(method);
                });
    RaftServer.Division division =
        proxy(
            RaftServer.Division.class,
            method ->
                switch (method) {
                  case "getInfo" -> info;
                  case "getStateMachine", "getRaftLog" -> null;
                  default -> unexpected(method);
                });
    return proxy(
        RaftServer.class, method -> method.equals("getDivision") ? division : deed.of(method));
  }

  private static Object unexpected(String method) {
    throw new IllegalArgumentException(method);
  }

  private static <T> T proxy(Class<T> type, Deed deed) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> deed.of(method.getName())));
  }

  private CompletableFuture<Void> appendingTo(RaftServer member) {
    AppendEntriesRequestProto entries =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(REQUEST)
            .setLeaderTerm(TERM)
            .addEntries(LogEntryProto.getDefaultInstance())
            .build();
    return CompletableFuture.runAsync(
        () -> {
          try {
            turn.append(member, entries, Promises.UNTOLD);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        work -> new Thread(work, "leader").start());
  }
}
