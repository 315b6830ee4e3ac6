package baton.controller.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.TimePassed;
import baton.controller.fault.Failure;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.storage.DirectoryLock;
import baton.protocol.buffer.WireException;
import baton.protocol.error.SlurmError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bug costs one command (ADR 0004). */
final class FailedCommandTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** What no rule bears with, for these tests. */
  private static final Command POISON = TimePassed.builder().time(NOW).build();

  @TempDir private Path data;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();

  private static Outcome withBug(ClusterState state, Command command) {
    if (command instanceof TimePassed) {
      throw new IllegalStateException("planted");
    }
    return StateMachine.apply(state, command);
  }

  private static Command configure(String name) {
    return Configure.builder()
        .time(NOW)
        .config(ClusterConfig.builder().clusterName(name).build())
        .build();
  }

  private Replicator<ClusterState, Reply, Delta> start(
      ReplicatedState<ClusterState, Reply, Delta> cluster)
      throws IOException, InterruptedException {
    Replicator<ClusterState, Reply, Delta> replicator =
        Replicator.start(ReplicationSettings.alone(data, "bugs"), cluster, faults);
    replicator.awaitLeading(PATIENCE);
    return replicator;
  }

  private static CompletionStage<CommitOutcome<Reply>> submit(
      Replicator<ClusterState, Reply, Delta> replicator, Command command) {
    return replicator.submit(CommandCodec.encode(command, Format.V1));
  }

  private static CommitOutcome<Reply> get(CompletionStage<CommitOutcome<Reply>> answer)
      throws Exception {
    return answer.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static Reply reply(CompletionStage<CommitOutcome<Reply>> answer) throws Exception {
    CommitOutcome<Reply> outcome = get(answer);
    if (outcome instanceof CommitOutcome.Committed<Reply> committed) {
      return committed.reply();
    }
    throw new AssertionError(outcome.toString());
  }

  @Test
  void aCommandWhoseRuleThrowsIsRefusedAndAllOthersGoOn() throws Exception {
    String digest;
    try (Replicator<ClusterState, Reply, Delta> replicator =
        start(new ReplicatedCluster(FailedCommandTest::withBug))) {
      List<CompletionStage<CommitOutcome<Reply>>> answers = new ArrayList<>();
      for (int i = 0; i < 20; i++) { // most share an entry
        answers.add(submit(replicator, i == 10 ? POISON : configure("c" + i)));
      }
      for (int i = 0; i < 20; i++) {
        Reply reply = reply(answers.get(i));
        if (i == 10) {
          Reply.Rejected rejected = assertInstanceOf(Reply.Rejected.class, reply);
          assertEquals(SlurmError.ESLURM_INTERNAL, rejected.error());
          assertTrue(rejected.text().startsWith("internal error 11,"), rejected.text());
        } else {
          assertInstanceOf(Reply.Accepted.class, reply);
        }
      }
      assertEquals("c19", replicator.state().config().clusterName());
      assertEquals(1, replicator.failures());
      digest = replicator.digest().sha256();
    }
    assertEquals(1, faults.reportedFaults().size());
    String told = faults.reportedFaults().get(0);
    assertTrue(told.startsWith("internal error 11: TimePassed at "), told);
    assertTrue(told.endsWith("planted"), told);
    try (Replicator<ClusterState, Reply, Delta> replicator =
        start(new ReplicatedCluster(FailedCommandTest::withBug))) {
      assertEquals(digest, replicator.digest().sha256());
    }
    assertEquals(List.of(), faults.fatalFaults());
  }

  /** Versions up to format 4 stopped at such a command, and again at each start. */
  @Test
  void aClusterThatABugHasStoppedStartsAgain() throws Exception {
    ReplicatedState<ClusterState, Reply, Delta> earlier = new EarlierCluster();
    Replicator<ClusterState, Reply, Delta> stopped = start(earlier);
    reply(submit(stopped, configure("kept")));
    assertInstanceOf(CommitOutcome.Refused.class, get(submit(stopped, POISON)));
    assertEquals(1, faults.fatalFaults().size());
    awaitGone();
    try (Replicator<ClusterState, Reply, Delta> replicator =
        start(new ReplicatedCluster(FailedCommandTest::withBug))) {
      assertEquals("kept", replicator.state().config().clusterName());
      assertInstanceOf(Reply.Accepted.class, reply(submit(replicator, configure("again"))));
      assertEquals(1, replicator.failures());
    }
    assertEquals(1, faults.fatalFaults().size());
  }

  /** A replica with a fatal fault stops itself, beside whoever was told. */
  private void awaitGone() throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < end) {
      try (DirectoryLock lock = DirectoryLock.take(data)) {
        assertNotNull(lock);
        return;
      } catch (IOException inUse) {
        Thread.sleep(20);
      }
    }
    throw new AssertionError("the replica still has its directory");
  }

  @Test
  void whatOtherMembersMayKnowStopsTheReplica() {
    ReplicatedCluster cluster = new ReplicatedCluster();
    ClusterState state = cluster.initial();
    byte[] laterFormat = {0, 99, 0, 1};
    byte[] laterKind = {0, 1, 99, 99};
    assertThrows(WireException.class, () -> cluster.apply(state, laterFormat));
    assertThrows(WireException.class, () -> cluster.apply(state, laterKind));
    byte[] cutShort = {0, 1, 0, 1};
    assertInstanceOf(Reply.Rejected.class, cluster.apply(state, cutShort).reply());
  }

  @Test
  void whatIsNotTheSameEverywhereStopsTheReplica() {
    ReplicatedCluster cluster =
        new ReplicatedCluster((state, command) -> {
          throw new StackOverflowError();
        });
    byte[] command = CommandCodec.encode(POISON, Format.V1);
    assertThrows(StackOverflowError.class, () -> cluster.apply(cluster.initial(), command));
  }

  /** As it was: an exception goes on to the one who applies. */
  private static final class EarlierCluster implements ReplicatedState<ClusterState, Reply, Delta> {
    private final ReplicatedCluster cluster = new ReplicatedCluster(FailedCommandTest::withBug);

    @Override
    public ClusterState initial() {
      return cluster.initial();
    }

    @Override
    public Applied<ClusterState, Reply, Delta> apply(ClusterState state, byte[] command) {
      Applied<ClusterState, Reply, Delta> applied = cluster.apply(state, command);
      if (applied.refusal() != null) {
        throw applied.refusal().cause();
      }
      return applied;
    }

    @Override
    public List<Failure> write(ClusterState state, OutputStream out) throws IOException {
      return cluster.write(state, out);
    }

    @Override
    public ClusterState read(InputStream in) throws IOException {
      return cluster.read(in);
    }

    @Override
    public Iterable<BlobId> blobs(ClusterState state) {
      return cluster.blobs(state);
    }
  }
}
