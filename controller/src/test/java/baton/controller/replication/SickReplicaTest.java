package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What goes wrong within a member while the others are well, and Ratis tells nobody. */
@Order(9)
@Execution(ExecutionMode.CONCURRENT) // they wait for elections and watches most of the time
final class SickReplicaTest implements WatchedNetwork.Watcher {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** No other test has it, so that Ratis' threads can be told apart. */
  private final String cluster = "sick-" + UUID.randomUUID();

  /** No other test has a member of this name: Ratis' hook for tests serves the whole process. */
  private static final String HANGING = "hanging";

  @TempDir private Path directory;
  private final Map<String, RecordingFaultHandler> faults = new ConcurrentHashMap<>();
  private final Map<String, Replicator<Notebook.Page, Long, String>> group =
      new ConcurrentHashMap<>();
  private final WatchedNetwork network = new WatchedNetwork(true, this);
  private final Map<String, RaftServer> servers = new ConcurrentHashMap<>();
  private final Set<String> cut = ConcurrentHashMap.newKeySet();
  private volatile Appending appending = request -> {};
  private volatile Voting voting = request -> {};

  @Override
  public void asked(RaftServer caller, String method, Object[] arguments) throws Exception {
    servers.put(caller.getId().toString(), caller);
    if (cut.contains(caller.getId().toString()) && !method.equals("close")) {
      throw new IOException("cut off");
    }
    if (method.equals("appendEntries")) {
      appending.append((AppendEntriesRequestProto) arguments[0]);
    }
    if (method.equals("requestVote")) {
      voting.ask((RequestVoteRequestProto) arguments[0]);
    }
  }

  /** What a test does with a request for a vote before it is sent; it throws to lose it. */
  private interface Voting {
    void ask(RequestVoteRequestProto request) throws IOException, InterruptedException;
  }

  /** What a test does with an append before it is sent. */
  private interface Appending {
    /**
     * Looks at it.
     *
     * @throws IOException to lose it
     */
    void append(AppendEntriesRequestProto request) throws IOException;
  }

  @Override
  public void answered(RaftServer caller, String method, Object[] arguments) {}

  @AfterEach
  void stop() {
    group.values().forEach(Replicator::close);
  }

  /** With the leader gone and both others stuck, nobody would ever lead again. */
  @Test
  void anElectionThatCouldNotWriteItsTermIsHeldAgain() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String old = leader();
    List<String> others = MEMBERS.stream().filter(m -> !m.equals(old)).toList();
    List<Path> inTheWay = new ArrayList<>();
    for (String member : others) {
      Path temporary = current(member).resolve("raft-meta.tmp");
      Files.createDirectories(temporary.resolve("full"));
      inTheWay.add(temporary);
    }
    cut.add(old);
    for (String member : others) {
      await(() -> isStuck(member));
    }
    for (Path temporary : inTheWay) {
      Files.delete(temporary.resolve("full"));
      Files.delete(temporary);
    }
    await(() -> others.stream().anyMatch(m -> group.get(m).isLeader()));
  }

  /**
   * A piece of a snapshot that comes out of turn, as after a connection that was lost, must not
   * keep a follower from ever standing for election.
   */
  @Test
  void whoWasSentTooMuchStandsForElectionAllTheSame() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String old = leader();
    List<String> others = MEMBERS.stream().filter(m -> !m.equals(old)).toList();
    for (String member : others) {
      await(() -> servers.containsKey(member));
      InstallSnapshotRequestProto piece = outOfTurn(old, member);
      assertThrows(IOException.class, () -> servers.get(member).installSnapshot(piece));
    }
    cut.add(old);
    await(() -> others.stream().anyMatch(m -> group.get(m).isLeader()));
  }

  private InstallSnapshotRequestProto outOfTurn(String from, String to) throws IOException {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(from))
                .setReplyId(ByteString.copyFromUtf8(to))
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder()
                        .setId(division(to).getGroup().getGroupId().toByteString())))
        .setLeaderTerm(division(to).getInfo().getCurrentTerm())
        .setSnapshotChunk(
            SnapshotChunkProto.newBuilder()
                .setRequestIndex(7)
                .setTermIndex(TermIndexProto.newBuilder().setTerm(1).setIndex(1000)))
        .build();
  }

  /** A candidate whose election has ended, and does not begin another. */
  private boolean isStuck(String member) {
    try {
      String election = division(member).getMemberId() + "-LeaderElection";
      return division(member).getInfo().isCandidate()
          && Thread.getAllStackTraces().keySet().stream()
              .noneMatch(thread -> thread.getName().startsWith(election));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** As after an exception in Ratis' own threads: the process lives on, and has no replica. */
  @Test
  void aReplicaThatRatisClosedStopsWithAFault() throws Exception {
    startAll();
    append("one");
    String sick = MEMBERS.stream().filter(m -> !group.get(m).isLeader()).findFirst().orElseThrow();
    await(() -> servers.containsKey(sick));
    division(sick).close();
    await(() -> !faults.get(sick).fatalFaults().isEmpty());
    assertTrue(
        faults.get(sick).fatalFaults().get(0).contains("closed by Ratis"),
        faults.get(sick).fatalFaults().toString());
    append("the others go on");
  }

  /**
   * Ratis says "ready" and "no longer leader" on threads of their own, so that the first may come
   * last. When that member leads the next time, it must not answer before it knows what was told.
   */
  @Test
  void aLeaderAnswersNobodyBeforeItHasAppliedWhatWasCommitted() throws Exception {
    Map<String, Semaphore> held = new HashMap<>();
    for (String member : MEMBERS) {
      Semaphore gate = new Semaphore(1);
      held.put(member, gate);
      start(
          member,
          new Notebook(() -> {
            gate.acquireUninterruptibly();
            gate.release();
          }));
    }
    append("one");
    awaitAllHave(1);
    String old = leader();
    List<String> others = MEMBERS.stream().filter(m -> !m.equals(old)).toList();
    for (String member : others) {
      await(() -> servers.containsKey(member));
      division(member).getStateMachine().leaderEvent().notifyLeaderReady();
      held.get(member).acquire();
    }
    assertInstanceOf(
        CommitOutcome.Committed.class, get(group.get(old).submit(Notebook.append("told"))));
    cut.add(old);
    await(() -> others.stream().anyMatch(this::isElected));
    String next = others.stream().filter(this::isElected).findFirst().orElseThrow();
    assertFalse(group.get(next).isLeader(), "it has not applied what a client was told");
    assertFalse(get(group.get(next).awaitCurrent(Duration.ofMillis(300))));
    held.values().forEach(Semaphore::release);
    assertEquals(List.of("one", "told"), List.copyOf(group.get(leader()).state().lines().values()));
  }

  private boolean isElected(String member) {
    try {
      return division(member).getInfo().isLeader();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Ratis begins the sending anew after an exception, and takes the follower for a newcomer, whose
   * later term is no reason to step down. It would refuse this leader for good.
   */
  @Test
  void aFollowerIsHeardAfterAnExceptionInTheSending() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String leader = leader();
    String follower = MEMBERS.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
    AtomicBoolean thrown = new AtomicBoolean();
    appending =
        request -> {
          if (isWithEntriesFor(follower, request) && thrown.compareAndSet(false, true)) {
            throw new IllegalStateException("for the test");
          }
        };
    append("two");
    awaitAllHave(2);
    assertTrue(thrown.get());
    servers.get(follower).requestVote(ofLaterTerm(follower, division(leader)));
    append("three");
    awaitAllHave(3);
  }

  private static boolean isWithEntriesFor(String member, AppendEntriesRequestProto request) {
    return request.getEntriesCount() > 0
        && request.getServerRequest().getReplyId().toStringUtf8().equals(member);
  }

  /**
   * A leader that has been succeeded hears of it from both others at once. Who sends to them must
   * not wait for the member's lock then: Ratis holds it until they have ended.
   */
  @Test
  void whoSendsTheLogWaitsForNoLock() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String old = leader();
    List<String> others = MEMBERS.stream().filter(m -> !m.equals(old)).toList();
    for (String member : others) {
      await(() -> servers.containsKey(member));
    }
    AtomicInteger sent = new AtomicInteger();
    RaftServer.Division locked = division(old);
    synchronized (locked) {
      for (String member : others) {
        servers.get(member).requestVote(ofLaterTerm(member, locked));
      }
      appending =
          request -> {
            if (request.getServerRequest().getRequestorId().toStringUtf8().equals(old)) {
              sent.incrementAndGet();
            }
          };
      await(() -> sent.get() > 8); // each of the four threads would send twice at most
    }
  }

  private static RequestVoteRequestProto ofLaterTerm(String to, RaftServer.Division leader) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(to))
                .setReplyId(ByteString.copyFromUtf8(to))
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder()
                        .setId(leader.getGroup().getGroupId().toByteString())))
        .setCandidateTerm(leader.getInfo().getCurrentTerm() + 1)
        .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(0).setIndex(-1))
        .build();
  }

  /** Whatever the reason is: a new start is the way back, and nobody need be there for it. */
  @Test
  void aReplicaThatStaysBehindStopsWithAFault() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String sick = MEMBERS.stream().filter(m -> !group.get(m).isLeader()).findFirst().orElseThrow();
    appending =
        request -> {
          if (isWithEntriesFor(sick, request)) {
            throw new IOException("lost, for the test");
          }
        };
    append("two");
    await(() -> !faults.get(sick).fatalFaults().isEmpty());
    assertTrue(
        faults.get(sick).fatalFaults().get(0).contains("is stuck"),
        faults.get(sick).fatalFaults().toString());
    append("the others go on");
  }

  /** The two calls are those of a follower's timer and of an earlier election's stalled thread. */
  @Test
  void aCandidateThatWasNotElectedWritesNothingAsLeader() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String sick = MEMBERS.stream().filter(m -> !group.get(m).isLeader()).findFirst().orElseThrow();
    await(() -> servers.containsKey(sick));
    RaftServer.Division member = division(sick);
    Method toCandidate = member.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
    Method toLeader = member.getClass().getDeclaredMethod("changeToLeader");
    AccessibleObject.setAccessible(new Method[] {toCandidate, toLeader}, true);
    synchronized (member) {
      toCandidate.invoke(member, false);
      assertThrows(InvocationTargetException.class, () -> toLeader.invoke(member));
    }
    assertTrue(
        faults.get(sick).fatalFaults().get(0).contains("must not become leader"),
        faults.get(sick).fatalFaults().toString());
    group.remove(sick).close();
    start(sick, new Notebook());
    append("two");
    awaitAllHave(2);
    assertEquals(1, group.values().stream().map(Replicator::state).distinct().count());
  }

  /** Each vote takes twice the longest election timeout, as on disks that are all slow. */
  @Test
  void slowVotesElectALeader() throws Exception {
    voting =
        request -> {
          if (!request.getPreVote()) {
            Thread.sleep(1000);
          }
        };
    for (String member : MEMBERS) {
      start(settings(member).withElections(500), new Notebook());
    }
    append("one");
    awaitAllHave(1);
  }

  /** The thread that writes its log never gets as far as a flush. */
  @Test
  void aLeaderWhoseDiskHangsFromTheStartGivesUpTheLead() throws Exception {
    Semaphore disk = new Semaphore(0);
    CodeInjectionForTesting.put(
        "SegmentedRaftLogWorker.runWorker",
        (member, remote, arguments) -> {
          if (String.valueOf(member).equals(HANGING)) {
            disk.acquireUninterruptibly();
          }
          return true;
        });
    List<String> members = List.of(HANGING, "b", "c");
    AtomicBoolean hasLed = new AtomicBoolean();
    appending = request -> hasLed.set(true);
    voting =
        request -> {
          String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
          if (candidate.equals(HANGING) == hasLed.get()) {
            throw new IOException("the one whose disk hangs leads first, and never again");
          }
        };
    try {
      for (String member : members) {
        start(settings(member, members), new Notebook());
      }
      assertInstanceOf(
          CommitOutcome.Committed.class,
          get(group.get("b").propose(Notebook.append("one"), PATIENCE)));
    } finally {
      disk.release();
    }
  }

  /** Ratis hands no lead over while the membership changes. */
  @Test
  void aLeaderWhoseFlushHangsDuringAChangeGivesUpTheLead() throws Exception {
    Map<String, HeldDisk> disks = new HashMap<>();
    for (String member : MEMBERS) {
      disks.put(member, new HeldDisk());
      faults.put(member, new RecordingFaultHandler());
      group.put(
          member,
          Replicator.start(
              settings(member), new Notebook(), faults.get(member), disks.get(member)));
    }
    append("one");
    String old = leader();
    voting =
        request -> {
          if (request.getServerRequest().getRequestorId().toStringUtf8().equals(old)) {
            throw new IOException("it is not elected again");
          }
        };
    disks.get(old).hold();
    try {
      String other = MEMBERS.stream().filter(m -> !m.equals(old)).findFirst().orElseThrow();
      assertTimeoutPreemptively(
          PATIENCE,
          () -> assertThrows(IOException.class, () -> group.get(old).group().remove(other)));
      assertFalse(group.get(old).isLeader());
    } finally {
      disks.get(old).release();
    }
  }

  /** Linux keeps the pages of a failed fsync as if they had been written. */
  @Test
  void aLogThatCouldNotBeForcedIsWrittenAnewAtTheNextStart() throws Exception {
    startAll();
    append("one");
    awaitAllHave(1);
    String sick = MEMBERS.stream().filter(m -> !group.get(m).isLeader()).findFirst().orElseThrow();
    await(() -> servers.containsKey(sick));
    IOException failed = new IOException("Input/output error");
    failed.setStackTrace(
        new StackTraceElement[] {new StackTraceElement("FileChannelImpl", "force", null, 1)});
    division(sick).getStateMachine().event().notifyLogFailed(failed, null);
    assertTrue(faults.get(sick).fatalFaults().get(0).contains("the log cannot be written"));
    group.remove(sick).close();
    Path segment;
    try (DirectoryStream<Path> open = Files.newDirectoryStream(current(sick), "log_inprogress_*")) {
      segment = open.iterator().next();
    }
    Path before = Files.createLink(directory.resolve("before"), segment);
    start(sick, new Notebook());
    assertEquals(1, Files.getAttribute(before, "unix:nlink"), "the log is another file now");
    append("two");
    awaitAllHave(2);
  }

  @Test
  void aFollowerThatIsFarBehindIsSentTheLogInParts() throws Exception {
    start("a", new Notebook());
    start("b", new Notebook());
    int lines = 6;
    for (int i = 0; i < lines; i++) {
      assertInstanceOf(
          CommitOutcome.Committed.class,
          get(
              group
                  .get("a")
                  .propose(Notebook.append("x".repeat(LogSender.MOST_BYTES / 3)), PATIENCE)));
    }
    AtomicInteger largest = new AtomicInteger();
    appending = request -> largest.accumulateAndGet(request.getSerializedSize(), Math::max);
    start("c", new Notebook());
    awaitAllHave(lines);
    assertTrue(largest.get() < LogSender.MOST_BYTES, largest + " bytes in one request");
  }

  private RaftServer.Division division(String member) throws IOException {
    return servers.get(member).getDivision(RatisProperties.groupId(settings(member)));
  }

  private Path current(String member) {
    return settings(member).groupDirectory().resolve("current");
  }

  private void startAll() throws IOException {
    for (String member : MEMBERS) {
      start(member, new Notebook());
    }
  }

  private void start(String member, Notebook state) throws IOException {
    start(settings(member), state);
  }

  private void start(ReplicationSettings settings, Notebook state) throws IOException {
    String member = settings.self();
    faults.put(member, new RecordingFaultHandler());
    group.put(member, Replicator.start(settings, state, faults.get(member)));
  }

  private ReplicationSettings settings(String member) {
    return settings(member, MEMBERS);
  }

  private ReplicationSettings settings(String member, List<String> members) {
    return ReplicationSettings.alone(directory.resolve(member), cluster)
        .withElections(Controllers.CALM_ELECTION_MILLIS)
        .withMembers(member, members, network);
  }

  private String leader() throws InterruptedException {
    AtomicReference<String> leader = new AtomicReference<>();
    await(() -> {
      leading().ifPresent(leader::set);
      return leader.get() != null;
    });
    return leader.get();
  }

  private Optional<String> leading() {
    return MEMBERS.stream().filter(m -> !cut.contains(m) && group.get(m).isLeader()).findFirst();
  }

  private void awaitAllHave(int lines) throws InterruptedException {
    await(() -> group.values().stream().allMatch(m -> m.state().lines().size() == lines));
  }

  private void append(String line) throws Exception {
    assertInstanceOf(
        CommitOutcome.Committed.class,
        get(group.get(leader()).propose(Notebook.append(line), PATIENCE)));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, "it did not happen in time");
      Thread.sleep(10);
    }
  }
}
