package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What is said of a lead that was to be handed over is what came of it. */
@Execution(ExecutionMode.CONCURRENT)
final class LeadTransferTest {
  /** Ratis has given up before the other has asked for a vote. */
  private static final Duration TOO_SHORT = Duration.ofMillis(1);

  @TempDir private Path directory;
  private Controllers group;

  @BeforeEach
  void form() throws Exception {
    group = new Controllers(directory, Controllers.CALM_ELECTION_MILLIS);
    group.form("a", "b", "c");
    group.append();
    group.awaitSame();
  }

  @AfterEach
  void stop() throws Exception {
    group.stop();
  }

  @Test
  void aLeadThatIsTakenLateIsTaken() throws Exception {
    boolean isTaken = false;
    for (int attempt = 0; attempt < 10 && !isTaken; attempt++) {
      String leader = group.leader();
      String next = group.follower();
      try {
        group.member(leader).replicator().group().transfer(group.name(next), TOO_SHORT);
        isTaken = true;
        group.await("it leads", () -> group.isLeader(next));
      } catch (IOException later) {
        // on a machine that stalls it may be later than anybody waits for
        assertFalse(later.getMessage().endsWith(group.name(next) + " leads"), later.getMessage());
      }
    }
    assertTrue(isTaken);
  }

  @Test
  void theAnswerNamesWhoLeadsAlsoIfItDidBefore() throws Exception {
    String leader = group.leader();
    Map<String, String> answer =
        GroupClient.ask(
            GroupClient.addresses(group.data(leader)),
            Map.of(ControlField.OPERATION, ControlField.TRANSFER, ControlField.ID, leader),
            group.trust());
    assertEquals(leader, answer.get(ControlField.ID), answer::toString);
  }

  /** Ratis leaves a transfer open only in a race, so one with a long timeout stands in for it. */
  @Test
  void aTransferThatRatisLeavesOpenEndsInAnElection() throws Exception {
    String away = group.follower();
    String name = group.name(away);
    GroupControl control = group.member(group.leader()).replicator().group();
    group.end(away);
    group.append();
    assertFalse(control.isSteppingDown());
    FutureTask<RaftClientReply> open =
        new FutureTask<>(
            () -> control.askForTransfer(RaftPeerId.valueOf(name), Duration.ofMinutes(10)));
    new Thread(open, "open-transfer").start();
    group.await("the leader refuses changes", control::isSteppingDown);

    assertThrows(IOException.class, () -> control.transfer("unknown", TOO_SHORT));

    assertFalse(open.get(1, TimeUnit.MINUTES).isSuccess());
    group.append();
  }

  @Test
  void whoLeadsStillIsNamed() throws Exception {
    String leader = group.leader();
    String away = group.follower();
    String name = group.name(away);
    group.end(away);
    group.append(); // so that Ratis waits for it to catch up, and no election follows
    IOException failure =
        assertThrows(
            IOException.class,
            () -> group.member(leader).replicator().group().transfer(name, TOO_SHORT));
    assertTrue(
        failure.getMessage().contains("current leader: " + group.name(leader)),
        failure.getMessage());
    assertFalse(failure.getMessage().contains("Exception"), failure.getMessage());
  }
}
