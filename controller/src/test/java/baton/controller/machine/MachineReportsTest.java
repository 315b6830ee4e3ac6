package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which of two machines with one identity is believed. */
final class MachineReportsTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Machine KNOWN =
      Machine.builder().name(MachineName.of("n1")).hardware("board").build();

  private final MachineReports reports = new MachineReports();

  @BeforeEach
  void leads() {
    reports.leads(1, 0);
  }

  private Optional<MachineReports.Doubt> take(String hardware, String run, long second) {
    MachineReport report =
        MachineReport.builder()
            .run(run)
            .facts(MachineFacts.builder().hardware(hardware).build())
            .build();
    return reports.take(KNOWN, report, second * SECOND);
  }

  @Test
  void anAgentMayStartAnew() {
    assertEquals(Optional.empty(), take("board", "first", 1));
    assertEquals(Optional.empty(), take("board", "second", 2));
    assertEquals(Optional.empty(), take("board", "second", 4));
  }

  @Test
  void twoAgentsOnOneMachineAreNoticed() {
    take("board", "first", 1);
    take("board", "second", 2);
    assertTrue(take("board", "first", 3).orElseThrow().why().contains("two agents"));
  }

  @Test
  void aCopyOfADiskIsRefusedWhileItsOriginalAnswers() {
    take("board", "first", 98);
    assertTrue(take("another board", "copy", 99).orElseThrow().mayPass(), "it may have rebooted");
    take("board", "first", 100);
    MachineReports.Doubt doubt = take("another board", "copy", 101).orElseThrow();
    assertTrue(doubt.why().contains("its disk is a copy"), doubt.why());
    assertFalse(doubt.mayPass());
    assertEquals(Optional.empty(), take("board", "first", 102));
  }

  @Test
  void aDiskMayMoveToAnotherMachine() {
    take("board", "first", 100);
    assertEquals(Optional.empty(), take("another board", "moved", 161));
  }

  @Test
  void aNewLeaderWaitsToHearTheOriginal() {
    reports.leads(2, 200 * SECOND);
    assertTrue(take("another board", "copy", 201).orElseThrow().mayPass());
    assertEquals(Optional.empty(), take("board", "first", 202));
    assertFalse(take("another board", "copy", 203).orElseThrow().mayPass());
  }

  @Test
  void whatWasSaidToAnEarlierLeadIsForgotten() {
    take("board", "first", 1);
    assertTrue(reports.isHeard(KNOWN.name(), 2 * SECOND));
    reports.leads(2, 3 * SECOND);
    assertFalse(reports.isHeard(KNOWN.name(), 3 * SECOND));
  }
}
