package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.AppendSequencer;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.leadership.Promises;
import baton.controller.replication.proposal.LogFrame;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower with a slow disk, and two leaders that this test plays. "Success" must mean that the
 * very entries that were sent are on the follower's disk: the leader counts it as one vote for
 * them.
 */
final class FalseAcknowledgementTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final WatchedNetwork network = new WatchedNetwork(true, new ServerOfFollower());
  private final HeldDisk disk = new HeldDisk();
  private final ExecutorService calls = Executors.newCachedThreadPool();
  private Replicator<Notebook.Page, Long, String> follower;
  private volatile RaftServer server;

  /** Whom the follower asks for a vote says nothing before that. */
  private volatile CountDownLatch others = new CountDownLatch(0);

  private boolean pastTurns;
  private long call;

  /** Learns what Ratis has of the follower. */
  private final class ServerOfFollower implements WatchedNetwork.Watcher {
    @Override
    public void asked(RaftServer caller, String method, Object[] arguments) throws Exception {
      server = caller.getId().toString().equals("f") ? caller : server;
      if (method.equals("requestVote")) {
        others.await();
      }
    }

    @Override
    public void answered(RaftServer caller, String method, Object[] arguments) {}
  }

  @BeforeEach
  void startFollower() throws IOException {
    ReplicationSettings settings =
        ReplicationSettings.alone(directory, "test")
            .withElections(ReplicationSettings.LONGEST_ELECTION_MILLIS)
            .withMembers("f", List.of("f", "x", "y"), network);
    follower = Replicator.start(settings, new Notebook(), faults, disk);
  }

  @AfterEach
  void stop() {
    disk.release();
    others.countDown();
    follower.close();
    calls.shutdownNow();
  }

  @Test
  void aRepeatIsAnsweredOnceItsEntriesAreOnDisk() throws Exception {
    send("x", 1, null, entry(1, 0, "one")).get(60, TimeUnit.SECONDS);
    disk.hold();
    LogEntryProto second = entry(1, 1, "two");
    Future<AppendEntriesReplyProto> first = send("x", 1, at(1, 0), second);
    await(disk::isWaitedFor);
    // the leader has given up waiting
    Future<AppendEntriesReplyProto> repeat = send("x", 1, at(1, 0), second);
    Future<AppendEntriesReplyProto> heartbeat = send("x", 1, at(1, 0));
    assertEquals(AppendResult.SUCCESS, heartbeat.get(60, TimeUnit.SECONDS).getResult());
    Thread.sleep(300);
    assertFalse(repeat.isDone(), "it is acknowledged, and not on disk");
    disk.release();
    assertEquals(AppendResult.SUCCESS, first.get(60, TimeUnit.SECONDS).getResult());
    assertEquals(AppendResult.SUCCESS, repeat.get(60, TimeUnit.SECONDS).getResult());
    faults.assertNone();
  }

  /** Ratis closes a member that stands for election and is not in its own configuration. */
  @Test
  void aNewcomerWaitsForItsLeaderUntilItIsInItsOwnConfiguration() throws Exception {
    follower.close();
    ReplicationSettings settings =
        ReplicationSettings.alone(directory.resolve("new"), "test")
            .withElections(ReplicationSettings.LONGEST_ELECTION_MILLIS)
            .withMembers("f", List.of(), network);
    follower = Replicator.start(settings, new Notebook(), faults, disk);
    DivisionInfo info = server.getDivision(server.getGroupIds().iterator().next()).getInfo();

    assertEquals(AppendResult.SUCCESS, result(send("x", 1, null, entry(1, 0, "0"))));
    assertEquals(LifeCycle.State.STARTING, info.getLifeCycleState(), "no election timer runs");

    RaftConfigurationProto.Builder both =
        RaftConfigurationProto.newBuilder()
            .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("f")))
            .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("x")));
    LogEntryProto members =
        LogEntryProto.newBuilder().setTerm(1).setIndex(1).setConfigurationEntry(both).build();
    result(send("x", 1, at(1, 0), members));
    result(send("x", 1, at(1, 1)));
    assertEquals(LifeCycle.State.RUNNING, info.getLifeCycleState());
  }

  @Test
  void anotherLeadersEntriesAreNoRepeat() throws Exception {
    appendOfAnotherLeader();
  }

  /**
   * {@link AppendSequencer} lets Ratis have one append at a time. This is what Ratis does with
   * several, by its settings alone.
   */
  @Test
  void anotherLeadersEntriesAreNoRepeatForRatisItself() throws Exception {
    pastTurns = true;
    appendOfAnotherLeader();
  }

  /**
   * Each leader had the lead once while the disk stalled; entry 4 of {@code y} was never committed.
   */
  private void appendOfAnotherLeader() throws Exception {
    send("x", 1, null, entry(1, 0, "0"), entry(1, 1, "1"), entry(1, 2, "2"))
        .get(60, TimeUnit.SECONDS);
    disk.hold();
    LogEntryProto third = entry(1, 3, "3");
    LogEntryProto fourth = entry(1, 4, "4");
    LogEntryProto fifth = entry(3, 5, "5");
    List<Future<AppendEntriesReplyProto>> all = new ArrayList<>();
    all.add(send("x", 1, at(1, 2), third));
    await(disk::isWaitedFor);
    all.add(send("y", 2, at(1, 3), entry(2, 4, "never committed")));
    Thread.sleep(200);
    Future<AppendEntriesReplyProto> last = send("x", 3, at(1, 3), fourth, fifth);
    Thread.sleep(200);
    disk.release();
    if (result(last) == AppendResult.SUCCESS) {
      assertEquals(
          AppendResult.SUCCESS,
          result(send("x", 3, at(3, 5), entry(3, 6, "6"))),
          "entries were acknowledged, and are not there");
    }
    for (Future<AppendEntriesReplyProto> earlier : all) {
      result(earlier);
    }
    await(() -> result(send("x", 3, at(1, 3), fourth, fifth)) == AppendResult.SUCCESS);
    result(sendCommitted("x", 3, at(3, 5), 5));
    await(() -> follower.stateAt().position().index() >= 5);
    assertEquals(
        List.of("0", "1", "2", "3", "4", "5"), List.copyOf(follower.state().lines().values()));
    faults.assertNone();
  }

  /**
   * The first entry of the log was sent by a leader that nobody else heard. Another one's heartbeat
   * must not commit it: its own entries could never take their place.
   */
  @Test
  void aHeartbeatCommitsNothingThatItsLeaderNeverHad() throws Exception {
    assertEquals(AppendResult.SUCCESS, result(send("x", 1, null, entry(1, 0, "never committed"))));
    assertEquals(AppendResult.SUCCESS, result(sendCommitted("y", 2, null, 1)));
    assertEquals(
        AppendResult.SUCCESS,
        result(sendCommitted("y", 2, null, 1, entry(2, 0, "0"), entry(2, 1, "1"))));
    await(() -> follower.stateAt().position().index() == 1);
    assertEquals(List.of("0", "1"), List.copyOf(follower.state().lines().values()));
    faults.assertNone();
  }

  /** Nor may a request commit an entry that follows those that it has. */
  @Test
  void entriesCommitNothingThatTheirLeaderNeverHad() throws Exception {
    LogEntryProto first = entry(1, 0, "0");
    result(send("x", 1, null, first, entry(1, 1, "never committed")));
    assertEquals(AppendResult.SUCCESS, result(sendCommitted("y", 2, null, 1, first)));
    assertEquals(
        AppendResult.SUCCESS, result(sendCommitted("y", 2, at(1, 0), 1, entry(2, 1, "1"))));
    await(() -> follower.stateAt().position().index() == 1);
    assertEquals(List.of("0", "1"), List.copyOf(follower.state().lines().values()));
    faults.assertNone();
  }

  /**
   * The follower stands for election when a leader's entry comes, and Ratis waits for the end of
   * that election before it appends. Meanwhile the follower votes for somebody who does not have
   * the entry. So it must not let its leader believe that a majority has it.
   */
  @Test
  void whatAVoteHasGivenUpIsNotAcknowledged() throws Exception {
    result(send("x", 1, null, entry(1, 0, "0")));
    RaftServer.Division division = server.getDivision(server.getGroupIds().iterator().next());
    others = new CountDownLatch(1);
    server.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(from("x"))
            .setLeaderLastEntry(at(1, 0))
            .build());
    await(() -> isWaitingForVotes(division));
    AppendEntriesRequestProto late = request("x", 2, at(1, 0), -1, entry(2, 1, "late"));
    Future<AppendEntriesReplyProto> answer =
        calls.submit(() -> new AppendSequencer().append(server, late, Promises.UNTOLD));
    await(() -> division.getInfo().isFollower());
    RequestVoteReplyProto vote =
        server.requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(from("y"))
                .setCandidateTerm(3)
                .setCandidateLastEntry(at(1, 0))
                .build());
    assertTrue(vote.getServerReply().getSuccess(), "y may lead without the entry");
    others.countDown();
    assertEquals(AppendResult.NOT_LEADER, result(answer));
    faults.assertNone();
  }

  /** An election whose thread has not got there yet would end at once. */
  private static boolean isWaitingForVotes(RaftServer.Division division) {
    String election = division.getMemberId() + "-LeaderElection";
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread ->
            thread.getName().startsWith(election)
                && thread.getState() == Thread.State.TIMED_WAITING);
  }

  /** Who leads next makes the membership that it knows the group's. */
  @Test
  void theMembersThatComeInPlaceOfOtherEntriesAreKnown() throws Exception {
    result(send("x", 1, null, entry(1, 0, "0"), entry(1, 1, "never committed")));
    LogEntryProto members =
        LogEntryProto.newBuilder()
            .setTerm(2)
            .setIndex(1)
            .setConfigurationEntry(
                RaftConfigurationProto.newBuilder()
                    .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("f")))
                    .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("y")))
                    .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("new"))))
            .build();
    assertEquals(
        AppendResult.SUCCESS,
        result(sendCommitted("y", 2, at(1, 0), 2, members, entry(2, 2, "2"))));
    assertTrue(follower.group().view().member("new").isPresent());
    await(() -> follower.stateAt().position().index() == 2);
    assertEquals(List.of("0", "2"), List.copyOf(follower.state().lines().values()));
    faults.assertNone();
  }

  private Future<AppendEntriesReplyProto> send(
      String leader, long term, TermIndexProto previous, LogEntryProto... entries) {
    return sendCommitted(leader, term, previous, -1, entries);
  }

  private Future<AppendEntriesReplyProto> sendCommitted(
      String leader, long term, TermIndexProto previous, long committed, LogEntryProto... entries) {
    AppendEntriesRequestProto request = request(leader, term, previous, committed, entries);
    RaftServerRpc endpoint = network.endpoint(leader(leader), new GroupRpc());
    return calls.submit(
        () -> pastTurns ? server.appendEntries(request) : endpoint.appendEntries(request));
  }

  private AppendEntriesRequestProto request(
      String leader, long term, TermIndexProto previous, long committed, LogEntryProto... entries) {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from(leader))
            .setLeaderTerm(term)
            .setLeaderCommit(committed)
            .addAllEntries(Arrays.asList(entries));
    if (previous != null) {
      request.setPreviousLog(previous);
    }
    return request.build();
  }

  private RaftRpcRequestProto from(String member) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(member))
        .setReplyId(ByteString.copyFromUtf8("f"))
        .setCallId(++call)
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder()
                .setId(
                    RatisProperties.groupId(ReplicationSettings.alone(directory, "test"))
                        .toByteString()))
        .build();
  }

  /** A server that only has a name. */
  private static RaftServer leader(String name) {
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (self, method, arguments) -> {
              assertEquals("getId", method.getName());
              return RaftPeerId.valueOf(name);
            });
  }

  private static TermIndexProto at(long term, long index) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
  }

  private static LogEntryProto entry(long term, long index, String line) {
    LogFrame.Stamp stamp = new LogFrame.Stamp(term, 1, index);
    byte[] frame = new LogFrame(LogFrame.Kind.COMMAND, stamp, Notebook.append(line)).encode();
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setCallId(index)
                .setLogData(UnsafeByteOperations.unsafeWrap(frame)))
        .build();
  }

  /** Returns null for a call that was given up, as a leader takes no answer for a failure. */
  private static AppendResult result(Future<AppendEntriesReplyProto> answer) {
    try {
      return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).getResult();
    } catch (ExecutionException busy) {
      return null;
    } catch (InterruptedException | TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, "it did not happen in time");
      Thread.sleep(10);
    }
  }
}
