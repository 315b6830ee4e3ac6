package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What each form of row accepts, and what it must still report. Semicolons separate lines. */
final class ComparisonTest {
  private static final String SESSION = "a = alice sbatch programs/stay;root sacct";

  @TempDir Path folder;
  private final StringBuilder table = new StringBuilder("## Differences in random sessions\n");

  @Test
  void fieldsPairByRecordAndKeyBeforeOtherRowsDropThem() throws IOException {
    row("*", "Extra=|Limit=UNLIMITED");
    row("*", "Limit=10 => =UNLIMITED");
    assertTrue(accepts("Id={a} Extra=1 Limit=10", "Id={a} Limit=UNLIMITED"));
    assertFalse(accepts("Id={a} Limit=10", "Id={a} Other=UNLIMITED"));
  }

  @Test
  void aFirstRowThatLooksLikeAHeaderIsCompared() throws IOException {
    row("*", "Extra=");
    assertFalse(accepts("RUNNING|n1;exit code 0", "FAILED|n1;exit code 0"));
    assertFalse(accepts("RUNNING|n1;exit code 0", "exit code 0"));
    assertFalse(accepts("RUNNING|n1;RUNNING|n2", "FAILED|n1;RUNNING|n2"));
    assertTrue(accepts("Id |State;{a}|RUNNING", "Id  |State;{a} |RUNNING"));
  }

  @Test
  void recordsOfOneNamePairInOrder() throws IOException {
    row("*", "Limit=none => =30");
    assertTrue(accepts("Id|Limit;{a}|none;{a}|none", "Id|Limit;{a}|30;{a}|none"));
    assertFalse(accepts("Id|Limit;{a}|none;{a}|30", "Id|Limit;{a}|30;{a}|none"));
    assertFalse(accepts("Id|Limit;{a}|none", "Id|Limit;{a}|30;{a}|30"));
  }

  @Test
  void aRecordThatSlurmctldLosesExcusesNoneThatBatonLosesOrRepeats() throws IOException {
    row("*", "ABSENT => State=PENDING");
    String pending = "Id|State;{a}_1|PENDING";
    assertTrue(accepts("Id|State", pending));
    assertFalse(accepts(pending, "Id|State"));
    assertFalse(accepts(pending, pending + ";{a}_1|PENDING"));
  }

  @Test
  void aRowMayAcceptAFurtherRecordOfOneName() throws IOException {
    row("*", "NO_MORE => State=RUNNING");
    String requeued = "Id|State;{a}|REQUEUED";
    assertTrue(accepts(requeued, requeued + ";{a}|RUNNING"));
    assertFalse(accepts(requeued, "Id|State;{a}|RUNNING;{a}|REQUEUED"));
    assertFalse(accepts(requeued, requeued + ";{b}|RUNNING"));
    assertFalse(accepts(requeued + ";{a}|RUNNING", requeued));
  }

  @Test
  void aRowMayAcceptAFurtherRecordOfSlurmctld() throws IOException {
    row("*", "State=PENDING => NO_MORE");
    String one = "Id|State;{a}|PENDING";
    assertTrue(accepts(one + ";{a}|PENDING", one));
    assertFalse(accepts(one, one + ";{a}|PENDING"));
    assertFalse(accepts(one + ";{a}|RUNNING", one));
    assertFalse(accepts(one, "Id|State"));
  }

  @Test
  void onlyARowAboutOrderAcceptsAnotherOrder() throws IOException {
    String sorted = "Id|State;{a}_1|PENDING;{a}_2|PENDING";
    String reversed = "Id|State;{a}_2|PENDING;{a}_1|PENDING";
    row("*", "State=PENDING => State=");
    assertFalse(accepts(reversed, sorted));
    row("*", "^first \\S+_2: => _1:");
    assertTrue(accepts(reversed, sorted));
    assertFalse(accepts(sorted, reversed));
  }

  @Test
  void onlyAShortJobMayHaveEndedWhereSlurmctldFailsToStartIt() throws IOException {
    table.append("| all | `*` | `STATE=PENDING` | ends the session: it is stuck |\n");
    String waits = "JOBID|STATE;{a}|PENDING";
    String failed = "JOBID|STATE;{a}|FAILED";
    assertTrue(accepts(SESSION.replace("stay", "brief 3"), waits, failed));
    assertFalse(accepts(waits, failed));
    assertFalse(accepts(SESSION.replace("stay", "step"), waits, failed));
    assertFalse(accepts("a = alice salloc --no-shell 2>&1;root sacct", waits, failed));
  }

  @Test
  void aConditionMayNameAFieldOfAnotherRecord() throws IOException {
    row("*", "Node=n2 => =n1 IF ANY Node=stuck");
    assertTrue(accepts("Id|Node;{a}|n2;{b}|stuck", "Id|Node;{a}|n1;{b}|stuck"));
    assertFalse(accepts("Id|Node;{a}|n2;{b}|n3", "Id|Node;{a}|n1;{b}|n3"));
  }

  @Test
  void aConditionMayForbidAFieldInEveryRecord() throws IOException {
    row("*", "Node=n2 => =n1 IF !ANY Node=stuck");
    assertTrue(accepts("Id|Node;{a}|n2;{b}|n3", "Id|Node;{a}|n1;{b}|n3"));
    assertFalse(accepts("Id|Node;{a}|n2;{b}|stuck", "Id|Node;{a}|n1;{b}|stuck"));
  }

  @Test
  void batonMayOmitAListedField() throws IOException {
    row("*", "Deny= => ABSENT");
    assertTrue(accepts("Name=main Deny=", "Name=main"));
    assertFalse(accepts("Name=main", "Name=main Deny="));
    assertFalse(accepts("Name=main Deny=", "Name=main Deny=low"));
  }

  @Test
  void batonsPatternMayReferToSlurmctldsValue() throws IOException {
    row("*", "Names=(\\w+),(\\w+)$ => =\\2,\\1$");
    assertTrue(accepts("Id={a} Names=x,y", "Id={a} Names=y,x"));
    assertFalse(accepts("Id={a} Names=x,y", "Id={a} Names=z,x"));
  }

  @Test
  void conditionsTestTheDirectionAndTheSameRecord() throws IOException {
    row("*", "CPUs= => CPUs= IF SMALLER && State=CANCELLED");
    String other = "Id|State|CPUs;{b}|CANCELLED|1;";
    assertTrue(accepts(other + "{a}|CANCELLED|24", other + "{a}|CANCELLED|3"));
    assertFalse(accepts(other + "{a}|CANCELLED|3", other + "{a}|CANCELLED|24"));
    assertFalse(accepts(other + "{a}|RUNNING|24", other + "{a}|RUNNING|3"));
  }

  @Test
  void commandsMayBeOrderedOrExcluded() throws IOException {
    row("*sbatch* THEN event migrate && !*--time=*", "CPUs=");
    assertTrue(appliesAfter("a = alice sbatch x;event migrate"));
    assertFalse(appliesAfter("event migrate;a = alice sbatch x"));
    assertFalse(appliesAfter("a = alice sbatch --time=5 x;event migrate"));
  }

  @Test
  void aPlusInAChoiceIsLiteral() throws IOException {
    row("* Users<+|->=*", "CPUs=");
    assertTrue(appliesAfter("root scontrol update ReservationName=one Users+=bob"));
    assertFalse(appliesAfter("root scontrol update ReservationName=one Users=bob"));
  }

  @Test
  void aRepeatedChoiceIsOneWord() throws IOException {
    row("conf PartitionName=<main|long> LLN=YES && * -p <main|long>", "CPUs=");
    assertTrue(appliesAfter("conf PartitionName=long LLN=YES;a = alice sbatch -p long"));
    assertFalse(appliesAfter("conf PartitionName=long LLN=YES;a = alice sbatch -p main"));
  }

  @Test
  void anotherJobsOptionDoesNotExcuseAJobWithoutALabel() throws IOException {
    row("*--overcommit*", "busy|started");
    assertTrue(accepts("bob srun --overcommit x", "busy", "started"));
    assertFalse(accepts("a = alice sbatch --overcommit x;bob srun x", "busy", "started"));
  }

  @Test
  void aSharedExitCodeDoesNotEndTheSession() throws IOException {
    table.append("| all | `*` | `busy => ^exit code 0$` | ends the session: it is so |\n");
    assertTrue(accepts("busy;exit code 1", "exit code 0"));
    assertFalse(accepts("busy;exit code 0", "other;exit code 0"));
  }

  @Test
  void anAcceptedPairDoesNotEndTheSessionForAnotherDifference() throws IOException {
    row("*", "Limit=10 => =20");
    table.append("| all | `*` | `Limit=10` | ends the session: it is so |\n");
    assertFalse(accepts("Id={a} Limit=10 CPUs=1", "Id={a} Limit=20 CPUs=2"));
    assertTrue(accepts("Id={a} Limit=10 CPUs=1", "Id={a} Limit=30 CPUs=2"));
  }

  @Test
  void aRowThatEndsTheSessionExcusesNoHarmToAnotherJob() throws IOException {
    table.append("| all | `*` | `\\{a}: (STATE=PENDING\\|PROCESSES=0)` | ends the session: so |\n");
    String theirs = "Id|STATE|REASON;{a}|PENDING|None;{b}|";
    String ours = "Id|STATE|REASON;{a}|RUNNING|None;{b}|";
    assertTrue(accepts(theirs + "RUNNING|None", ours + "PENDING|Resources"));
    assertFalse(accepts(theirs + "RUNNING|None", ours + "PENDING|BeginTime"));
    assertTrue(accepts(theirs + "COMPLETED|None", ours + "PENDING|Resources"));
    assertFalse(accepts(theirs + "COMPLETED|None", ours + "NODE_FAIL|None"));
    assertTrue(accepts("Id|PROCESSES;{a}|0;{b}|1", "Id|PROCESSES;{a}|1;{b}|1"));
    assertFalse(accepts("Id|PROCESSES;{a}|0;{b}|1", "Id|PROCESSES;{a}|1;{b}|0"));
  }

  @Test
  void aRowThatEndsTheSessionExcusesNoDoubledJob() throws IOException {
    table.append("| all | `*` | `STATE=PENDING` | ends the session: it is stuck |\n");
    String steps = "a = alice sbatch programs/stay;" + JobStates.QUERY.text();
    String theirs = "Id|STATE;{a}_1|PENDING;{a}_2|RUNNING";
    String ours = "Id|STATE;{a}_1|RUNNING;{a}_2|RUNNING";
    assertTrue(accepts(steps, theirs, ours));
    assertFalse(accepts(steps, theirs, ours + ";{a}_2|PENDING"));
    assertFalse(accepts(steps, theirs, ours + ";{a}_1|RUNNING"));
  }

  @Test
  void aRowThatEndsTheSessionLiftsNoHoldOrExclusionOfAnotherJob() throws IOException {
    table.append("| all | `*` | `\\{a}: STATE=PENDING` | ends the session: it is stuck |\n");
    String theirs = "Id|STATE|REASON;{a}|PENDING|None;{b}|";
    String ours = "Id|STATE|REASON;{a}|RUNNING|None;{b}|";
    for (String bar :
        List.of("job requeued in held state", "PartitionConfig", "AccountNotAllowed")) {
      assertFalse(accepts(theirs + "PENDING|" + bar, ours + "RUNNING|None"), bar);
    }
    assertFalse(accepts(theirs + "PENDING|JobHeldUser", ours + "SUSPENDED|None"));
    assertFalse(accepts(theirs + "SUSPENDED|None", ours + "PENDING|BeginTime"));
  }

  /** EndToEndIT meets this race in changes.session. */
  @Test
  void theManualAcceptsAnEarlyRequeueInOneDirection() throws IOException {
    table.append(
        Files.readString(Path.of("../docs/reference/differences.md"))
            .split(table.toString(), 2)[1]);
    String steps = "e = alice sbatch x;alice scontrol requeuehold {e};root sacct";
    String late = "JobID|Timelimit;{e}|Partition_Limit;{e}|Partition_Limit";
    String prompt = "JobID|Timelimit;{e}|00:30:00;{e}|Partition_Limit";
    assertTrue(accepts(steps, late, prompt));
    assertFalse(accepts(steps, prompt, late));
  }

  /** At this size, a pass over one output for each line of the other would hang the build. */
  @Test
  void longOutputsThatShareNoLineDiffer() throws IOException {
    row("*", "Extra=");
    List<String> theirs = numbers(100_000, 200_000);
    List<String> ours = numbers(200_000, 300_000);
    Session session = Session.parse(List.of(SESSION.split(";")));
    Finding first = new Finding(session, theirs, ours, theirs);
    Finding other = new Finding(session, ours, List.of("exit code 1"), ours);
    assertFalse(accepts(String.join(";", theirs), String.join(";", ours)));
    assertFalse(first.recursIn(other));
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  private void row(String command, String line) {
    table.append("| all | `%s` | `%s` | it is so |\n".formatted(command, line));
  }

  private boolean appliesAfter(String steps) throws IOException {
    return accepts(steps + ";root sacct", "Id={a} CPUs=1", "Id={a} CPUs=2");
  }

  private boolean accepts(String theirs, String ours) throws IOException {
    return accepts(SESSION, theirs, ours);
  }

  private boolean accepts(String steps, String theirs, String ours) throws IOException {
    Path file = Files.writeString(folder.resolve("differences.md"), table);
    Session session = Session.parse(List.of(steps.split(";")));
    return new Comparison(
            AcceptedDifferences.readForRandomSessions(file, "22.05"),
            session,
            session,
            List.of(theirs.split(";")),
            List.of())
        .of(List.of(theirs.split(";")), List.of(ours.split(";")))
        .finding()
        .isEmpty();
  }
}
