package baton.controller.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.peer.SharedSeal;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an administrator's command does with the answer of a group that changes. */
final class GroupClientTest {
  private final Trust seal = new SharedSeal();
  private final Queue<Map<String, String>> answers = new ArrayDeque<>();
  private final AtomicInteger asked = new AtomicInteger();
  private volatile Map<String, String> status = ControlReplies.done();
  private PeerNetwork server;

  @BeforeEach
  void openControl() throws IOException {
    AuthenticatingEndpoint control = new AuthenticatingEndpoint(seal);
    control.open(
        new AuthenticatingEndpoint.Host() {
          @Override
          public Map<String, String> answer(Optional<String> member, ControlMessage request) {
            return switch (request.get(ControlField.OPERATION)) {
              case ControlField.ADD -> {
                asked.incrementAndGet();
                yield answers.remove();
              }
              case ControlField.STATUS -> status; // also asked on the way, if that takes long
              default -> ControlReplies.done();
            };
          }
        });
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = new PeerNetwork(anyPort, control, TlsIdentity.none());
    server.become(
        MemberIdentity.found(UUID.randomUUID(), "a", Map.of("a", "127.0.0.1:1"), Instant.now()));
  }

  @AfterEach
  void closeControl() {
    server.close();
  }

  private Map<String, String> ask() throws IOException {
    return GroupClient.ask(
        List.of("127.0.0.1:" + server.port()),
        Map.of(ControlField.OPERATION, ControlField.ADD),
        seal);
  }

  @Test
  void whereNobodyListensItSaysWhichControllersHaveAPort() {
    IOException silent =
        assertThrows(
            IOException.class,
            () ->
                ControllerConnector.any(
                    List.of("ctl:6900"),
                    address -> {
                      throw new ConnectException("Connection refused");
                    }));
    assertTrue(silent.getMessage().contains("started without --peers"), silent::getMessage);
  }

  @Test
  void itWaitsForTheNextLeader() throws Exception {
    answers.addAll(
        List.of(ControlReplies.leaderless(), ControlReplies.leaderless(), ControlReplies.done()));
    assertEquals(ControlField.DONE, ask().get(ControlField.OUTCOME));
    assertEquals(3, asked.get());
  }

  /** An election would end in a second, and a host that is down does not come back by itself. */
  @Test
  void itSaysWhoIsMissingWhereNobodyCanLead() throws Exception {
    String here = "127.0.0.1:" + server.port();
    status =
        Map.of(
            ControlField.OUTCOME,
            ControlField.DONE,
            "leader",
            "",
            "member.0.address",
            here,
            "member.1.address",
            "127.0.0.1:1");
    String why = whyNobodyLeads(here);
    for (int attempt = 0; attempt < 10 && why.contains(here + " ("); attempt++) {
      why = whyNobodyLeads(here); // this machine was too slow to answer in time
    }
    assertTrue(
        why.startsWith(
            "there is no leader: 1 of 2 controllers answers, and a quorum needs 2. Start "
                + "baton at 127.0.0.1:1 ("),
        why);
  }

  private String whyNobodyLeads(String address) {
    return assertThrows(IOException.class, () -> GroupClient.awaitLeader(List.of(address), seal))
        .getMessage();
  }

  @Test
  void aHostThatNobodyKnowsIsNotWaitedFor() {
    String why =
        assertThrows(
                IOException.class,
                () ->
                    GroupClient.ask(
                        List.of("no-such-host.invalid:6900"),
                        Map.of(ControlField.OPERATION, ControlField.STATUS),
                        seal))
            .getMessage();
    assertTrue(why.endsWith("unknown host no-such-host.invalid"), why);
  }

  @Test
  void aDirectoryWithoutARecordSaysWhatToDo(@TempDir Path data) {
    String fresh = whyNoAddresses(data.resolve("none"));
    assertTrue(fresh.contains("systemctl start baton"), fresh);
    String waits = whyNoAddresses(data);
    assertTrue(waits.contains("waiting for the other controllers"), waits);
  }

  /** Root may enter every directory: a file that nobody may execute stands for a closed one. */
  @Test
  void whoMayNotLookIntoTheDirectoryIsToldSo(@TempDir Path directory) throws IOException {
    Path closed = Files.createFile(directory.resolve("data"));
    assertEquals(
        closed + " is readable only by root and SlurmUser: run this as root",
        whyNoAddresses(closed));
  }

  private static String whyNoAddresses(Path data) {
    return assertThrows(IOException.class, () -> GroupClient.addresses(data)).getMessage();
  }

  /** What a leader has begun may be done by now: the administrator is to look. */
  @Test
  void whatMayHaveBegunIsNotAskedAgain() throws Exception {
    answers.add(ControlReplies.waitFor("the leader does not answer"));
    assertEquals(ControlField.WAIT, ask().get(ControlField.OUTCOME));
    assertEquals(1, asked.get());
  }
}
