package baton.controller.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MaskTest {
  private final Mask mask = new Mask(List.of("7001", "7005"), "Linux 6.1.0 #1 SMP");

  @Test
  void namesJobsByTheOrderOfTheirSubmission() {
    assertEquals("j#01 j#02 j...", mask.apply("7001 7005 7003"));
  }

  @Test
  void namesArraysWhateverIndexFollows() {
    assertEquals("j#01_3 j#02_[1-2] j..._7", mask.apply("7001_3 7005_[1-2] 7003_7"));
  }

  @Test
  void masksTheKernelOfThisMachineAlone() {
    assertEquals("OS=KERNEL OS=Linux 5.9", mask.apply("OS=Linux 6.1.0 #1 SMP OS=Linux 5.9"));
  }

  @Test
  void keepsNumbersThatOnlyContainAJobId() {
    assertEquals("17001 70012 n7001", mask.apply("17001 70012 n7001"));
  }

  @Test
  void masksTimesButNotTheirAbsence() {
    assertEquals(
        "StartTime=TIME EndTime=Unknown",
        mask.apply("StartTime=2026-11-22T11:00:01 EndTime=Unknown"));
  }

  @Test
  void masksAPredictedStartInAnyYear() {
    assertEquals("Job to start at TIME", mask.apply("Job to start at 22443-04-29T15:01:08"));
  }

  @Test
  void keepsOnlyTheYearOfAnEndThatIsMillenniaAway() {
    assertEquals("EndTime=10193-TIME", mask.apply("EndTime=10193-02-16T13:07:59"));
  }

  @Test
  void masksTimeThatPassedAndKeepsLimitsAndExitCodes() {
    assertEquals("0:SS 25:00 10:00 ExitCode=0:15", mask.apply("1:07 25:00 10:00 ExitCode=0:15"));
  }

  @Test
  void masksMinutesThatAnHourHasLostAndKeepsOtherLimits() {
    assertEquals(
        "TimeLimit=00:5M:00 TimeLimit=00:5M:00 TimeLimit=00:50:00",
        mask.apply("TimeLimit=00:57:00 TimeLimit=00:59:00 TimeLimit=00:50:00"));
  }

  @Test
  void dropsAnUnansweredFiniOnlyAfterARefusal() {
    String refusal = " Error with request: Access/permission denied\n";
    String lost = "sacctmgr: error: Getting response to message type: DBD_FINI\n";
    assertEquals(refusal, mask.apply(refusal + lost));
    assertEquals(lost, mask.apply(lost));
  }

  @Test
  void masksSessionIdsOfEveryLength() {
    assertEquals("R SID.N/A R SID.N/A R SID.N/A", mask.apply("R 1234N/A R 17  N/A R 0   N/A"));
  }

  @Test
  void masksLoadsAcrossLinesOfJson() {
    assertEquals(
        "\"free_mem\": {\n \"set\": true,\n \"number\": LOAD\n}",
        mask.apply("\"free_mem\": {\n \"set\": true,\n \"number\": 20129\n}"));
  }
}
