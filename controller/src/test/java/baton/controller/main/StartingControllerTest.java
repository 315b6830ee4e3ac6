package baton.controller.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.access.AdministratorWire;
import baton.controller.access.RunningControllers;
import baton.controller.command.HoldMove;
import baton.controller.model.Format;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.peer.SharedSeal;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A move begins though the first controller of the list is of no use at that moment. */
final class StartingControllerTest {
  private static final Map<String, String> STARTING =
      ControlReplies.waitFor("this controller is starting");
  private static final Map<String, String> LED = status("b", Format.newest().value());

  private final Trust seal = new SharedSeal();
  private final List<PeerNetwork> servers = new ArrayList<>();

  @AfterEach
  void closeControls() {
    servers.forEach(PeerNetwork::close);
  }

  private static Map<String, String> status(String leader, long format) {
    return Map.of(
        ControlField.OUTCOME, ControlField.DONE, "leader", leader, "format", Long.toString(format));
  }

  /**
   * Returns its address.
   *
   * @param toCommands what it answers to a command; null while it takes none
   */
  private String controller(Supplier<Map<String, String>> status, byte[] toCommands)
      throws IOException {
    AuthenticatingEndpoint control = new AuthenticatingEndpoint(seal);
    control.open(
        new AuthenticatingEndpoint.Host() {
          @Override
          public Map<String, String> answer(Optional<String> member, ControlMessage request) {
            return status.get();
          }
        });
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    PeerNetwork server = new PeerNetwork(anyPort, control, TlsIdentity.none());
    servers.add(server);
    server.become(
        MemberIdentity.found(UUID.randomUUID(), "a", Map.of("a", "127.0.0.1:1"), Instant.now()));
    if (toCommands != null) {
      server
          .requests()
          .answerAdministrators(question -> CompletableFuture.completedStage(toCommands));
    }
    return "127.0.0.1:" + server.port();
  }

  private String serving() throws IOException {
    return controller(() -> LED, AdministratorWire.done());
  }

  private void assertMoveBegins(String... addresses) throws IOException {
    try (RunningControllers group = RunningControllers.open(List.of(addresses), seal, () -> {})) {
      HoldMove hold = HoldMove.builder().move(1).mover("baton handback").process("1").build();
      assertEquals(Optional.empty(), group.carryOut(hold));
    }
  }

  @Test
  void oneThatIsStartingIsPassedOver() throws Exception {
    assertMoveBegins(controller(() -> STARTING, null), serving());
  }

  @Test
  void oneThatBeginsToStartMeanwhileIsNotTakenForAnOlderBaton() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    assertMoveBegins(
        controller(() -> asked.getAndIncrement() == 0 ? LED : STARTING, null), serving());
  }

  @Test
  void oneThatKnowsTheLeaderAndCatchesUpIsPassedOver() throws Exception {
    assertMoveBegins(controller(() -> LED, null), serving());
  }

  @Test
  void oneThatIsCutOffIsPassedOver() throws Exception {
    byte[] refusal = AdministratorWire.refused("it could not be committed");
    assertMoveBegins(controller(() -> status("", 1), refusal), serving());
  }

  @Test
  void aLeaderThatIsStartingIsWaitedFor() throws Exception {
    Map<String, String> early = Map.of(ControlField.OUTCOME, ControlField.DONE, "leader", "a");
    AtomicInteger asked = new AtomicInteger();
    assertMoveBegins(
        controller(() -> asked.getAndIncrement() < 3 ? early : LED, AdministratorWire.done()));
  }

  @ParameterizedTest
  @CsvSource({"24.11.5, 24.11.5", "26.05.1, 24.11.0", ", 24.11.0"})
  void aBackupGetsTheFullVersionIfItIsOfTheClustersRelease(String told, String expected)
      throws Exception {
    Map<String, String> status = new HashMap<>(LED);
    status.compute(ControlField.SLURM_VERSION, (_, _) -> told);
    List<String> addresses = List.of(controller(() -> status, AdministratorWire.done()));
    try (RunningControllers group = RunningControllers.open(addresses, seal, () -> {})) {
      assertEquals(expected, group.slurmVersion(Release.V24_11));
    }
  }

  @Test
  void theStatusIsOfWhoKnowsMost() throws Exception {
    Map<String, String> question = Map.of(ControlField.OPERATION, ControlField.STATUS);
    String starting = controller(() -> STARTING, null);
    String cutOff = controller(() -> status("", 1), null);
    assertEquals("", GroupClient.ask(List.of(starting, cutOff), question, seal).get("leader"));
    assertEquals(
        "b", GroupClient.awaitLeader(List.of(starting, cutOff, serving()), seal).get("leader"));
  }
}
