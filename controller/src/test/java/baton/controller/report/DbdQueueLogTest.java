package baton.controller.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.dispatch.HandTime;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Format;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.replication.state.StateAt;
import baton.controller.rules.AccountingSettings;
import baton.controller.snapshot.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An administrator learns from the log that accounting records are at risk, or lost. */
final class DbdQueueLogTest {
  private final HandTime time = new HandTime();
  private final List<String> lines = new ArrayList<>();
  private boolean leads = true;
  private final DbdQueueLog log = new DbdQueueLog(() -> leads, lines::add, time);

  private static ClusterState queue(long waiting, long dropped) {
    Parameter most = Parameter.builder().name("MaxDBDMsgs").value("10000").build();
    ClusterConfig config = ClusterConfig.builder().parameters(List.of(most)).build();
    ClusterState state = ClusterState.empty().toBuilder().config(config).build();
    for (long id = 1; id <= waiting; id++) {
      state = state.with(DbdMessage.builder().id(DbdMessageId.of(id)).build());
    }
    return state.with(state.facts().toBuilder().dbdMessagesDropped(dropped).build());
  }

  private List<String> told(long waiting, long dropped) {
    lines.clear();
    log.changed(new StateAt<>(queue(waiting, dropped), new LogPosition(1, 1)), List.of());
    return lines.stream().map(line -> line.replaceFirst(" (slurmdbd).*", " $1")).toList();
  }

  @Test
  void aQueueThatIsMoreThanHalfFullIsToldOnceAMinute() {
    assertEquals(List.of(), told(5_000, 0));
    assertEquals(List.of("5001 records are queued for slurmdbd"), told(5_001, 0));
    assertEquals(List.of(), told(6_000, 0));
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("7000 records are queued for slurmdbd"), told(7_000, 0));
  }

  @Test
  void aQueueThatStandsStillIsTold() {
    told(1, 0);
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of("2 records are queued for slurmdbd"), told(2, 0));
    assertTrue(lines.get(0).contains("has accepted none for a minute"), lines.get(0));
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of(), told(0, 0));
  }

  @Test
  void everyDroppedRecordIsCountedInALine() {
    assertEquals(List.of("3 records for slurmdbd"), told(1, 3));
    assertEquals(List.of(), told(1, 10));
    assertEquals(List.of("9 records for slurmdbd"), told(0, 12));
  }

  @Test
  void aNewLeaderDoesNotRepeatWhatTheLastOneTold() {
    leads = false;
    assertEquals(List.of(), told(1, 3));
    leads = true;
    assertEquals(List.of("1 records for slurmdbd"), told(1, 4));
  }

  @ParameterizedTest
  @CsvSource({"V4, 20012", "V5, 20024"})
  void theDefaultLimitCountsNodesThatMayJoin(Format format, long limit) {
    Parameter nodes = Parameter.builder().name("MaxNodeCount").value("6").build();
    Fixture cluster = Fixture.withNodes(3, format);
    cluster.configure(config -> config.maxJobCount(10_000).parameters(List.of(nodes)));
    assertEquals(limit, AccountingSettings.mostMessages(cluster.state()));
  }
}
