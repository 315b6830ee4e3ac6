package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.BlobId;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member that is too far behind is sent a snapshot, whatever happens meanwhile. */
@Order(9)
@Execution(ExecutionMode.CONCURRENT) // they wait for elections most of the time
final class SentSnapshotTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int BLOBS = 3000;

  @TempDir private Path directory;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Map<String, Replicator<Notebook.Page, Long, String>> group =
      new ConcurrentHashMap<>();
  private final WatchedNetwork network = new WatchedNetwork(true, this::interrupt);
  private final List<SnapshotChunkProto> pieces = new CopyOnWriteArrayList<>();
  private volatile Callable<?> afterFirstPiece = () -> null;
  private volatile RaftServer leader;
  private volatile boolean areLost;
  private boolean knowsPacks = true;

  private void interrupt(RaftServer caller, String method, Object[] arguments) throws Exception {
    if (method.equals("installSnapshot")) {
      leader = caller;
      pieces.add(((InstallSnapshotRequestProto) arguments[0]).getSnapshotChunk());
      if (pieces.size() == 1) {
        afterFirstPiece.call();
      }
      if (areLost) {
        throw new IOException("the answer is lost");
      }
    }
  }

  @AfterEach
  void stop() {
    group.values().forEach(Replicator::close);
  }

  /** Each piece costs an answer, and each file a write that is forced to disk. */
  @Test
  void thousandsOfScriptsAreFewFiles() throws Exception {
    formWithoutC(BLOBS);
    long term = group.get("a").group().view().term();
    start("c");
    awaitSame();
    assertTrue(pieces.size() < 10, pieces.size() + " pieces");
    assertEquals(1, transfers());
    assertEquals(term, group.get("a").group().view().term(), "nobody else was elected");
    List<Path> files = files("c", "sm");
    assertTrue(files.size() < 10, files.toString());
    assertFalse(files.toString().contains("md5"), files.toString());
    assertEquals(List.of(), files("c", "tmp"));
    for (String line : group.get("c").state().lines().values()) {
      if (line.startsWith(Notebook.BLOB_MARK)) {
        BlobId id = BlobId.of(line.substring(Notebook.BLOB_MARK.length()));
        assertTrue(group.get("c").blob(id).isPresent());
      }
    }
    faults.assertNone();
  }

  /** It would be deleted since there are newer ones, and with it the log that follows it. */
  @Test
  void whatIsBeingSentStaysWhileNewerOnesAreTaken() throws Exception {
    formWithoutC(1);
    afterFirstPiece =
        () -> {
          for (int i = 0; i < 5; i++) {
            append(Notebook.delete(i));
            takeSnapshots();
          }
          return null;
        };
    start("c");
    awaitSame();
    assertEquals(1, transfers());
    faults.assertNone();
  }

  @Test
  void whoIsBehindCatchesUpWhileCommandsAndSnapshotsGoOn() throws Exception {
    formWithoutC(100);
    AtomicBoolean ended = new AtomicBoolean();
    Thread busy =
        new Thread(() -> {
          try {
            for (int i = 0; !ended.get(); i++) {
              append(Notebook.appendBlob("more " + i));
              takeSnapshots();
            }
          } catch (Exception e) {
            faults.fatal("it could not go on", e);
          }
        });
    busy.start();
    start("c");
    int reached = group.get("a").state().lines().size();
    await(() -> group.get("c").state().lines().size() > reached + 20);
    ended.set(true);
    busy.join();
    awaitSame();
    assertEquals(1, transfers());
    faults.assertNone();
  }

  /** With its first piece come the group's members, as an entry that this member's log lacks. */
  @Test
  void whoEndsWhileItIsSentOneIsNotDamaged() throws Exception {
    start("a");
    start("b");
    start("c");
    append(Notebook.append("what all have"));
    awaitSame();
    append(Notebook.delete(0));
    for (String member : MEMBERS) {
      group.remove(member).close();
    }
    formWithoutC(1);
    areLost = true;
    start("c");
    await(() -> !pieces.isEmpty());
    group.remove("c").close();
    areLost = false;
    start("c");
    awaitSame();
    faults.assertNone();
  }

  /** A directory cannot be renamed to another file system. */
  @Test
  void whereASnapshotCannotTakeItsPlaceTheNextStartGetsAnother() throws Exception {
    Path memory = Path.of("/dev/shm");
    assumeTrue(
        Files.isDirectory(memory)
            && !Files.getFileStore(memory).equals(Files.getFileStore(directory)));
    Path elsewhere = Files.createTempDirectory(memory, "baton");
    try {
      knowsPacks = false; // many pieces
      formWithoutC(20);
      afterFirstPiece =
          () -> {
            Path arriving = root("c").resolve("tmp");
            DurableFile.deleteTree(arriving);
            return Files.createSymbolicLink(arriving, elsewhere);
          };
      start("c");
      await(() -> !faults.fatalFaults().isEmpty());
      String fault = faults.fatalFaults().get(0);
      assertTrue(fault.contains("could not replace"), fault);
      group.remove("c").close();
      Files.deleteIfExists(root("c").resolve("tmp"));
      start("c");
      awaitSame();
      assertFalse(files("c", "sm").isEmpty());
    } finally {
      DurableFile.deleteTree(elsewhere);
    }
  }

  /** While one member is of an earlier version, all are sent what that would know. */
  @Test
  void whoDoesNotKnowPacksIsSentAFileForEachScript() throws Exception {
    knowsPacks = false;
    formWithoutC(20);
    start("c");
    awaitSame();
    assertTrue(pieces.size() > 20, pieces.size() + " pieces");
    assertEquals(20, files("c", "sm/blobs").size());
    faults.assertNone();
  }

  /** A leader that steps down holds its lock, interrupts its senders and waits for their end. */
  @Test
  void whoSendsASnapshotCanBeStoppedWhileTheLeadersLockIsHeld() throws Exception {
    knowsPacks = false; // many pieces
    formWithoutC(20);
    CompletableFuture<Thread> sending = new CompletableFuture<>();
    CountDownLatch locked = new CountDownLatch(1);
    CountDownLatch goesOn = new CountDownLatch(1);
    afterFirstPiece =
        () -> {
          sending.complete(Thread.currentThread());
          locked.await();
          goesOn.countDown();
          return null;
        };
    start("c");
    Thread sender = get(sending);
    synchronized (leader.getDivision(leader.getGroupIds().iterator().next())) {
      locked.countDown();
      goesOn.await();
      await(() -> sender.getState() != Thread.State.RUNNABLE);
      sender.interrupt();
      await(() -> !sender.isAlive());
    }
  }

  private long transfers() {
    return pieces.stream().map(SnapshotChunkProto::getRequestId).distinct().count();
  }

  /** Two members have what the third can only get from a snapshot. */
  private void formWithoutC(int blobs) throws Exception {
    start("a");
    start("b");
    List<CompletionStage<CommitOutcome<Long>>> all = new ArrayList<>();
    for (int i = 0; i < blobs; i++) {
      all.add(group.get("a").propose(Notebook.appendBlob("#!/bin/sh\n" + i), PATIENCE));
    }
    for (CompletionStage<CommitOutcome<Long>> one : all) {
      assertInstanceOf(CommitOutcome.Committed.class, get(one));
    }
    for (String member : List.of("a", "b")) {
      group.remove(member).close();
    }
    start("a");
    start("b");
    append(Notebook.append("a new leader begins a new segment, so that the old one can go"));
    await(() -> group.values().stream().allMatch(m -> m.state().lines().size() == blobs + 1));
    takeSnapshots();
    append(Notebook.append("one more, for Ratis to look"));
    await(() -> !hasFirstSegment("a") && !hasFirstSegment("b"));
  }

  private void takeSnapshots() throws Exception {
    for (String member : List.of("a", "b")) {
      get(group.get(member).takeSnapshot());
    }
  }

  private void awaitSame() throws Exception {
    await(() -> group.values().stream().map(Replicator::state).distinct().count() == 1);
    assertEquals(1, group.values().stream().map(m -> m.digest().sha256()).distinct().count());
  }

  private void start(String member) throws IOException {
    ReplicationSettings settings =
        ReplicationSettings.alone(directory.resolve(member), "test")
            .withSnapshots(100_000, 1)
            .withElections(Controllers.CALM_ELECTION_MILLIS)
            .withMembers(member, MEMBERS, network);
    group.put(member, Replicator.start(settings, new Notebook(knowsPacks), faults));
  }

  private void append(byte[] command) throws Exception {
    Replicator<Notebook.Page, Long, String> any = group.get("a");
    assertInstanceOf(
        CommitOutcome.Committed.class, get(any.propose(command, PATIENCE, Runnable::run)));
  }

  private boolean hasFirstSegment(String member) {
    try (Stream<Path> files = Files.list(root(member).resolve("current"))) {
      return files.anyMatch(file -> file.getFileName().toString().startsWith("log_0-"));
    } catch (IOException changing) {
      return true;
    }
  }

  private List<Path> files(String member, String below) throws IOException {
    Path top = root(member).resolve(below);
    if (!Files.exists(top)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(top)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private Path root(String member) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(member))) {
      return files.filter(Files::isDirectory).findFirst().orElseThrow();
    }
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
