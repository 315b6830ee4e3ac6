package baton.controller.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.ImportState;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterState;
import baton.controller.model.Ownership;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.peer.SharedSeal;
import baton.controller.snapshot.BlobStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move asks controllers of which some are cut off from the others, or behind them. */
final class RunningControllersTest {
  private static final byte[] SCRIPT = {'t', 'r', 'u', 'e'};

  @TempDir Path directory;

  private final SharedSeal trust = new SharedSeal();
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private ReplicatorLog log;
  private volatile boolean hasRoom = true;

  @BeforeEach
  void start() throws Exception {
    Replicator<ClusterState, Reply, Delta> replicator =
        Replicator.start(
            ReplicationSettings.alone(directory.resolve("data"), "c"),
            new ReplicatedCluster(),
            new ProcessFaultHandler());
    toClose.push(replicator);
    assertTrue(replicator.awaitLeading(Duration.ofMinutes(2)));
    log = new ReplicatorLog(replicator, TimeSource.system());
  }

  @AfterEach
  void stop() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  /** Returns the address of a controller that answers so. */
  private String controller(Function<byte[], CompletionStage<byte[]>> answers) throws IOException {
    AuthenticatingEndpoint control = new AuthenticatingEndpoint(trust);
    control.open(
        new AuthenticatingEndpoint.Host() {
          @Override
          public Map<String, String> answer(Optional<String> member, ControlMessage request) {
            return Map.of(
                "leader", "a", "format", Long.toString(log.state().facts().format().value()));
          }
        });
    PeerNetwork server =
        new PeerNetwork(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            control,
            TlsIdentity.none());
    toClose.push(server);
    server.become(
        MemberIdentity.found(UUID.randomUUID(), "a", Map.of("a", "127.0.0.1:1"), Instant.now()));
    server.requests().answerAdministrators(answers);
    return "127.0.0.1:" + server.port();
  }

  private AdministratorRequests questions(boolean isCurrent) {
    return new AdministratorRequests(
        log, patience -> CompletableFuture.completedStage(isCurrent), () -> hasRoom, directory);
  }

  private String sound() throws IOException {
    return controller(questions(true)::answer);
  }

  private String cutOff() throws IOException {
    byte[] undetermined =
        AdministratorWire.refused("it could not be committed: Refused[refusal=UNDETERMINED]");
    return controller(question ->
        question[0] == AdministratorWire.CARRY_OUT
            ? CompletableFuture.completedStage(undetermined)
            : questions(false).answer(question));
  }

  /** Its time is over with the first answer, as when that took half a minute. */
  private RunningControllers asking(String... addresses) {
    RunningControllers controllers =
        new RunningControllers(List.of(addresses), trust, () -> {}, Duration.ZERO);
    toClose.push(controllers);
    return controllers;
  }

  private static ChangeOwnership to(Ownership next) {
    return ChangeOwnership.builder().ownership(next).build();
  }

  /** A takeover that is refused STANDBY takes it that the controllers run the cluster. */
  @Test
  void whatWasNotCommittedIsNoRefusal() throws IOException {
    RunningControllers controllers = asking(cutOff());
    assertThrows(IOException.class, () -> controllers.carryOut(to(Ownership.STANDBY)));
    assertThrows(IOException.class, () -> controllers.carryOut(ImportState.builder().build()));
  }

  @Test
  void whatTheRulesRefuseIsOne() throws IOException {
    assertTrue(asking(sound()).carryOut(to(Ownership.IMPORTING)).isPresent());
  }

  @Test
  void oneThatIsCutOffGivesWayToTheNext() throws IOException {
    String cutOff = cutOff();
    String sound = sound();
    assertEquals(Optional.empty(), asking(cutOff, sound).carryOut(to(Ownership.STANDBY)));
    assertEquals(Ownership.STANDBY, asking(cutOff, sound).state().facts().ownership());
  }

  /** slurmctld would fail the job whose script a handback takes for lost. */
  @Test
  void oneThatMayBeBehindDoesNotSayThatAScriptIsLost() throws IOException {
    String whole =
        controller(question -> CompletableFuture.completedStage(AdministratorWire.done(SCRIPT)));
    assertArrayEquals(SCRIPT, asking(cutOff(), whole).blob(BlobStore.idOf(SCRIPT)).orElseThrow());
    assertEquals(Optional.empty(), asking(sound()).blob(BlobStore.idOf(SCRIPT)));
  }

  /** A takeover stopped a healthy slurmctld, and then nobody could submit or cancel. */
  @Test
  void oneWithoutRoomForClientsRefusesATakeoverBeforeSlurmctldIsStopped() throws IOException {
    RunningControllers controllers = asking(sound());
    assertEquals(Optional.empty(), controllers.carryOut(to(Ownership.STANDBY)));
    hasRoom = false;
    Optional<String> refusal = controllers.carryOut(ImportState.builder().ahead(true).build());
    assertTrue(refusal.orElseThrow().contains("too full"), refusal::toString);
    assertEquals(Optional.empty(), controllers.carryOut(ImportState.builder().build()));
  }
}
