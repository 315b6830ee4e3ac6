package baton.controller.differential.random;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.differential.AcceptedDifferences;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays, judges and shrinks sessions on sides whose answers the test decides. */
final class JudgeTest {
  private static final Session SESSION =
      Session.parse(
          List.of(
              "conf JobRequeue=0",
              "conf MaxMemPerCPU=500",
              "conf PartitionName=main Nodes=ALL MaxTime=30 MaxNodes=1",
              "a = alice sbatch --nodes=2 programs/stay",
              "b = alice sbatch --constraint='a&b' --mem=600 --hold programs/stay",
              "root scontrol hold {a}",
              "root scontrol release {b}",
              "root scontrol show job {b}"));

  @TempDir Path folder;

  @Test
  void thePlayerWaitsUntilSlurmctldHasReplacedAReservedNode() throws IOException {
    assertTrue(pausesAfter("NodeCnt=1", "DRAIN Reason=one"));
    assertFalse(pausesAfter("Nodes=n1", "DRAIN Reason=one"));
  }

  @Test
  void thePlayerWaitsUntilSlurmctldHasPingedAResumedNode() throws IOException {
    assertTrue(pausesAfter("Nodes=n1", "RESUME"));
    assertTrue(pausesAfter("Nodes=n1", "UNDRAIN"));
  }

  @Test
  void thePlayerWaitsUntilSlurmctldHasReturnedADownNode() throws IOException {
    String down = "root scontrol update NodeName=n1 State=DOWN Reason=one";
    assertTrue(pausesIn("conf ReturnToService=2", down));
    assertFalse(pausesIn("conf ReturnToService=1", down));
  }

  @Test
  void thePlayerWaitsUntilARestartedSlurmctldHasPingedADownNode() throws IOException {
    String site = "conf ReturnToService=2";
    String down = "root scontrol update NodeName=n1 State=DOWN Reason=one";
    String restart = "event restart controller";
    assertEquals(pauses("22.05", site, down) + 1, pauses("22.05", site, down, restart));
    assertFalse(pausesIn(site, restart));
    assertFalse(pausesIn("conf ReturnToService=1", down, restart));
  }

  @Test
  void thePlayerWaitsForTheNextSecondWhereThatDecidesTheResult() throws IOException {
    String update = "root scontrol update ReservationName=one Flags+=FLEX";
    assertTrue(pausesIn("conf AccountingStorageType=accounting_storage/slurmdbd", update));
    assertFalse(pausesIn(update));
    assertTrue(pausesIn("root scontrol suspend 1"));
  }

  @Test
  void thePlayerLetsSlurmctldSaveASkippedJobIdBeforeItReconfigures() throws IOException {
    String test = "alice sbatch --test-only programs/stay";
    String refused = "a = alice sbatch --partition=missing programs/stay";
    assertTrue(pausesOn("22.05", test, "event reconfigure"));
    assertTrue(pausesOn("22.05", refused, "event set MaxMemPerCPU=500"));
    assertFalse(pausesOn("22.05", "a = alice sbatch --hold programs/stay", "event reconfigure"));
    assertFalse(pausesOn("22.05", refused, "event migrate"));
    assertFalse(pausesOn("24.11", refused, "event reconfigure"));
  }

  @Test
  void whereTimersExpireOnlyTheFirstDifferingQueryIsAFinding() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "");
    ScriptedSide ours = new ScriptedSide(side -> "");
    theirs.answer("squeue", side -> "JOBID|STATE\n{a}|RUNNING");
    ours.answer("squeue", side -> "JOBID|STATE\n{a}|TIMEOUT");
    for (String event : List.of("wait", "expire")) {
      Session session =
          Session.parse(
              List.of("a = alice sbatch", "event " + event + " 90", "root squeue", "root squeue"));

      List<Finding> findings = player(theirs, ours).play(session, Player.Pace.FAST).findings();

      assertEquals(
          List.of(event.equals("expire") ? session.last() : JobStates.QUERY),
          findings.stream().map(finding -> finding.session().last()).toList());
    }
  }

  @Test
  void thePlayerWaitsLongerForALateScript() throws IOException {
    String states = "JOBID|STATE|NODELIST|REASON|COMMAND\n{a}|%s|n1|None|programs/brief";
    assertTrue(catchesUp("squeue", states.formatted("COMPLETED"), states.formatted("RUNNING")));
    assertFalse(catchesUp("squeue", states.formatted("COMPLETED"), states.formatted("COMPLETING")));
    assertTrue(catchesUp("show-processes", "JOBID|PROCESSES\n{a}|1", "JOBID|PROCESSES\n{a}|0"));
  }

  @Test
  void thePlayerWaitsLongerForTheMarkOfAReservedNode() throws IOException {
    String reserve = "root scontrol create ReservationName=one Nodes=n1";
    String reserved = "NODELIST|STATE\nn1|reserved";
    String idle = "NODELIST|STATE\nn1|idle";
    for (String query : List.of("sinfo -N", "scontrol -d show node n1")) {
      assertTrue(catchesUpIn(List.of(reserve, "root " + query), query, reserved, idle));
      assertFalse(catchesUpIn(List.of("root " + query), query, reserved, idle));
    }
  }

  private boolean catchesUp(String query, String right, String early) throws IOException {
    List<String> lines = List.of("a = alice sbatch programs/brief", "root programs/show-processes");
    return catchesUpIn(lines, query, right, early);
  }

  /** Baton's side gives the right answer only after seven seconds of the player's pauses. */
  private boolean catchesUpIn(List<String> lines, String query, String right, String early)
      throws IOException {
    int[] pausedMillis = {0};
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    theirs.answer(query, side -> right);
    ours.answer(query, side -> pausedMillis[0] < 7000 ? early : right);
    Player player =
        new Player(theirs, ours, noRows(), Runnable::run, millis -> pausedMillis[0] += millis);
    return player.play(Session.parse(lines), Player.Pace.FAST).findings().isEmpty();
  }

  private AcceptedDifferences noRows() throws IOException {
    return AcceptedDifferences.readForRandomSessions(
        Files.writeString(folder.resolve("none.md"), ""), "22.05");
  }

  private boolean pausesAfter(String reserved, String state) throws IOException {
    return pausesIn(
        "root scontrol create ReservationName=one Duration=45 " + reserved,
        "root scontrol update NodeName=n1 State=" + state);
  }

  private boolean pausesIn(String... lines) throws IOException {
    return pausesOn("22.05", lines);
  }

  private boolean pausesOn(String release, String... lines) throws IOException {
    return pauses(release, lines) > 0;
  }

  private int pauses(String release, String... lines) throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.release = release;
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    List<Integer> pauses = new ArrayList<>();
    Player player = new Player(theirs, ours, noRows(), Runnable::run, pauses::add);
    Session session = Session.parse(List.of(lines));

    assertEquals(List.of(), player.play(session, Player.Pace.FAST).findings());
    return pauses.size();
  }

  @Test
  void aDifferenceShrinksToWhatCausesIt() throws IOException {
    Predicate<String> fails =
        played -> Stream.of("--mem=600", "MaxMemPerCPU", "MaxNodes").allMatch(played::contains);
    Judge.Judgement judgement =
        judge(player(side -> "CPUs=1", side -> fails.test(side.played) ? "CPUs=2" : "CPUs=1"));

    assertEquals(Verdict.DIFFERENCE, judgement.verdict());
    assertEquals(
        List.of(
            "conf MaxMemPerCPU=500",
            "conf PartitionName=main Nodes=ALL MaxNodes=1",
            "b = alice sbatch --mem=600 programs/stay",
            "settle",
            "root scontrol show job {b}"),
        judgement.finding().session().lines());
  }

  @Test
  void aDifferenceThatSurvivesTheResetKeepsItsCause() throws IOException {
    AtomicBoolean isSpoilt = new AtomicBoolean();
    ScriptedSide ours = new ScriptedSide(side -> isSpoilt.get() ? "CPUs=2" : "CPUs=1");
    ours.answer(
        "hold {a}",
        side -> {
          isSpoilt.set(true);
          return Player.SUCCESS;
        });
    Player player = player(new ScriptedSide(side -> "CPUs=1"), ours);
    Judge judge = new Judge(player::play, () -> isSpoilt.set(false), () -> true, confirmed -> true);

    Judge.Judgement first = judge.judge(player.play(SESSION, Player.Pace.FAST).findings().get(0));
    assertEquals(SESSION, first.finding().session());

    Session innocent = SESSION.withSteps(List.of(SESSION.steps().get(1), SESSION.last()));
    Judge.Judgement later = judge.judge(player.play(innocent, Player.Pace.FAST).findings().get(0));
    assertEquals(Verdict.DIFFERENCE, later.verdict());
    assertEquals(Judge.Reproduction.NEEDS_EARLIER_SESSIONS, later.reproduction());
  }

  @Test
  void onlySlurmctldsOwnVariationIsChance() throws IOException {
    Function<ScriptedSide, String> steady = side -> "CPUs=1";
    Function<ScriptedSide, String> wrongOnce = side -> side.sessions == 1 ? "CPUs=2" : "CPUs=1";

    assertEquals(Verdict.CHANCE, judge(player(wrongOnce, steady)).verdict());
    assertEquals(Verdict.INTERMITTENT, judge(player(steady, wrongOnce)).verdict());
  }

  @Test
  void aJobThatOnlyAReplayKillsIsNoChance() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> side.sessions == 1 ? "CPUs=2" : "CPUs=1");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("squeue", side -> "Id|STATE|NODES\n{b}|RUNNING|n1");
    ours.answer(
        "squeue",
        side -> "Id|STATE|NODES\n{b}|" + (side.sessions == 2 ? "CANCELLED" : "RUNNING") + "|n1");

    Judge.Judgement judgement = judge(player(theirs, ours));

    assertEquals(Verdict.INTERMITTENT, judgement.verdict());
    assertEquals(List.of("{b}: STATE=CANCELLED"), judgement.finding().actual());
  }

  @Test
  void aJobThatOnlyAReplayCompletesRequeuesOrDoublesIsNoChance() throws IOException {
    String header = "Id|STATE|NODES|REASON\n";
    String running = "{b}|RUNNING|n1|None";
    for (String harmed :
        List.of("{b}|COMPLETED|n1|None", "{b}|PENDING||BeginTime", running + "\n" + running)) {
      ScriptedSide theirs = new ScriptedSide(side -> side.sessions == 1 ? "CPUs=2" : "CPUs=1");
      ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
      theirs.answer("squeue", side -> header + running);
      ours.answer("squeue", side -> header + (side.sessions == 2 ? harmed : running));

      assertEquals(Verdict.INTERMITTENT, judge(player(theirs, ours)).verdict(), harmed);
    }
  }

  @Test
  void aJobThatIsListedTwiceDiffers() throws IOException {
    String once = "Id|STATE|NODES|REASON\n{a}_1|PENDING||None";
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("squeue", side -> once);
    ours.answer("squeue", side -> once + "\n{a}_1|PENDING||None");

    Player.Result result = player(theirs, ours).play(SESSION, Player.Pace.FAST);

    assertFalse(result.endedByRow());
    assertTrue(result.findings().get(0).actual().contains("{a}_1: STATE=PENDING"));
  }

  @Test
  void aRecordOrCountThatSlurmctldNeverShowsIsNoChance() throws IOException {
    for (String key : List.of("State", "PROCESSES", "STOPPED", "Restarts", "RESTART_COUNT")) {
      Function<ScriptedSide, String> theirs = side -> key + (side.sessions == 1 ? "=1" : "=0");
      for (String once : List.of(key + "=2", "Error=unknown")) {
        Player player = player(theirs, side -> side.sessions == 1 ? once : theirs.apply(side));
        assertEquals(Verdict.INTERMITTENT, judge(player).verdict(), key + " against " + once);
      }
      assertEquals(Verdict.CHANCE, judge(player(theirs, side -> key + "=0")).verdict(), key);
    }
  }

  @Test
  void aRaceInAChangeIsNoChanceEither() throws IOException {
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    ours.answer("hold {a}", side -> side.sessions == 1 ? "stderr: busy" : Player.SUCCESS);
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");

    assertEquals(Verdict.INTERMITTENT, judge(player(theirs, ours)).verdict());
  }

  @Test
  void aDivergenceThatTheReplaySeesSoonerIsJudged() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("squeue", side -> side.sessions == 1 ? "{a}|PENDING||x" : "{a}|RUNNING|n1|x");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=2");
    ours.answer("squeue", side -> "{a}|PENDING||x");

    Judge.Judgement judgement = judge(player(theirs, ours));

    assertEquals(Verdict.DIFFERENCE, judgement.verdict());
    assertEquals(JobStates.QUERY, judgement.finding().session().last());
  }

  @Test
  void aRaceEarlierInTheReplayDoesNotHideTheDifference() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("squeue", side -> "{b}|RUNNING|n1|x");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=2");
    ours.answer(
        "squeue",
        side -> side.sessions == 2 || side.sessions == 3 ? "{b}|RUNNING|n2|x" : "{b}|RUNNING|n1|x");

    Judge.Judgement judgement = judge(player(theirs, ours));

    assertEquals(Verdict.DIFFERENCE, judgement.verdict());
    assertEquals(List.of("{b}: CPUs=2"), judgement.finding().actual());
  }

  @Test
  void aWrongReasonDoesNotShortenTheWaitForSlurmctld() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("squeue", side -> side.queries++ == 0 ? "{a}|PENDING||None" : "{a}|RUNNING|n1|");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    ours.answer("squeue", side -> "{a}|PENDING||BeginTime");

    Session one = SESSION.withSteps(SESSION.steps().subList(0, 1));
    assertEquals(1, player(theirs, ours).play(one, Player.Pace.CAREFUL).findings().size());
  }

  @Test
  void aCommandWithoutEffectMakesNoRowApply() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "Down=1 Listing=1 Tried=1");
    ScriptedSide ours = new ScriptedSide(side -> "Down=2 Listing=2 Tried=2");
    List<String> lines = new ArrayList<>(SESSION.lines());
    lines.addAll(
        lines.size() - 1,
        List.of(
            "bob scontrol update NodeName=n1 State=DOWN",
            "bob sbatch --test-only --tmp=1 programs/stay",
            "bob srun --tmp=1 programs/brief",
            "root scontrol update JobId={b} Partition=main Comment=a,b"));
    Stream.of(theirs, ours).forEach(each -> each.answer("State=DOWN", side -> "exit code 1"));

    assertEquals(
        List.of("{b}: Down=2", "{b}: Listing=2", "{b}: Tried=2"),
        player(theirs, ours)
            .play(Session.parse(lines), Player.Pace.FAST)
            .findings()
            .get(0)
            .actual());
  }

  @Test
  void shrinkingRemovesWholeFeaturesAndJobsThatOnlyAnOptionNeeded() throws IOException {
    Session session =
        Session.parse(
            List.of(
                "conf AccountingStorageType=accounting_storage/slurmdbd",
                "conf AccountingStorageHost=login",
                "conf GresTypes=gpu",
                "gres NodeName=n1 Name=gpu",
                "conf NodeName=n1 Weight=1 Gres=gpu:2",
                "conf PartitionName=long Nodes=n1",
                "a = alice sbatch programs/stay",
                "b = alice sbatch --dependency=after:{a} programs/stay",
                SESSION.last().text()));
    Player player = player(side -> "CPUs=1", side -> "CPUs=2");
    Finding finding = player.play(session, Player.Pace.FAST).findings().get(0);

    assertEquals(
        List.of(
            "conf NodeName=n1 Weight=1",
            "b = alice sbatch programs/stay",
            "settle",
            SESSION.last().text()),
        new Judge(player::play, () -> {}, () -> true, confirmed -> true)
            .judge(finding)
            .finding()
            .session()
            .lines());
  }

  @Test
  void aFileThatChanceEndsEarlyDoesNotPass() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("hold {a}", side -> side.sessions == 1 ? "exit code 1" : Player.SUCCESS);
    Player player = player(theirs, new ScriptedSide(side -> "CPUs=2"));
    Player.Result result = player.play(SESSION, Player.Pace.CAREFUL);
    Finding finding = result.findings().get(0);
    Judge.Judgement judgement =
        new Judge(player::play, () -> {}, () -> false, shrinking -> true).judge(finding);
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    report.played("file", result, true);
    report.judged("file", finding, judgement);

    assertEquals(Verdict.CHANCE, judgement.verdict());
    assertEquals(4, report.exitCode());
  }

  @Test
  void aFindingThatWasNotJudgedCanBeReplayed() throws IOException {
    Finding finding =
        player(side -> "CPUs=1", side -> "CPUs=2")
            .play(SESSION, Player.Pace.FAST)
            .findings()
            .get(0);
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    report.notJudged("one", finding);

    List<String> lines = Files.readAllLines(folder.resolve("failed/one.session"));
    assertEquals(SESSION, Session.parse(lines));
    assertTrue(lines.stream().anyMatch(line -> line.matches("# here: .*CPUs=2")));
    assertFalse(report.countIfRepeat(finding));
  }

  @Test
  void aFindingKeepsItsReleaseWhereverItIsCopied() throws IOException {
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    report.failed("one", SESSION, new IOException("crashed"));
    Path copy = Files.copy(folder.resolve("failed/one.session"), folder.resolve("copy"));

    RandomSessions.checkRelease(copy, "24.11");
    assertEquals(
        copy + " is a finding of another release; add --release 24.11",
        assertThrows(
                IllegalArgumentException.class, () -> RandomSessions.checkRelease(copy, "22.05"))
            .getMessage());
  }

  @Test
  void aReplayTellsOfJobsWhoseStatesItDidNotCompare() throws IOException {
    Session session =
        Session.parse(
            List.of(
                "a = alice sbatch programs/stay",
                "alice sbatch --dependency={a} programs/stay",
                "alice salloc --no-shell",
                "alice sbatch --wait programs/brief",
                "alice sbatch --test-only programs/stay",
                "alice sbatch --nodes=9 programs/stay"));
    ScriptedSide theirs = new ScriptedSide(side -> "");
    ScriptedSide ours = new ScriptedSide(side -> "");
    theirs.answer("--nodes=9", side -> "exit code 1");
    ours.answer("--nodes=9", side -> "exit code 1");
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    new Report(folder, "24.11", new PrintStream(out, true, UTF_8))
        .played("file", player(theirs, ours).play(session, Player.Pace.CAREFUL), true);
    assertEquals(
        "file: did not compare the states of 2 jobs without 'NAME ='\n", out.toString(UTF_8));
  }

  @Test
  void aFindingHasAFileUntilItsVerdict() throws IOException {
    Player player = player(side -> "CPUs=1", side -> "CPUs=2");
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    Path file = folder.resolve("unjudged/one.session");

    player.play(SESSION, Player.Pace.FAST, finding -> report.found("one", finding));
    assertEquals(SESSION, Session.parse(Files.readAllLines(file)));

    report.settled("one");
    assertFalse(Files.exists(file));
  }

  @Test
  void aFailureDoesNotLoseEarlierFindings() throws IOException {
    ScriptedSide crashing = new ScriptedSide(side -> "CPUs=1");
    crashing.isFrozen = true;
    Player player = player(crashing, new ScriptedSide(side -> "CPUs=2"));
    List<Finding> seen = new ArrayList<>();

    assertThrows(
        UncheckedIOException.class, () -> player.play(SESSION, Player.Pace.FAST, seen::add));
    assertEquals(List.of(List.of("{b}: CPUs=2")), seen.stream().map(Finding::actual).toList());
  }

  @Test
  void aRunStopsOnceSitesOnlyFail() throws IOException {
    Player.Result result =
        player(side -> "CPUs=1", side -> "CPUs=1").play(SESSION, Player.Pace.FAST);
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    report.siteFailed(1);
    report.played("between", result, false);
    report.siteFailed(1);
    report.siteFailed(1);
    assertFalse(report.isAborted());

    report.siteFailed(1);
    assertTrue(report.isAborted());
  }

  @Test
  void aFindingIsARepeatOnlyOnceItsKindIsConfirmed() throws IOException {
    Player.Result result =
        player(side -> "CPUs=1", side -> "CPUs=2").play(SESSION, Player.Pace.FAST);
    Finding finding = result.findings().get(0);
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    report.played("one", result, false);
    report.played("two", result, false);
    assertFalse(report.countIfRepeat(finding));

    report.judged(
        "one",
        finding,
        new Judge.Judgement(Verdict.INTERMITTENT, finding, Judge.Reproduction.NOT_SHRUNK));
    assertFalse(report.countIfRepeat(finding));
    assertEquals(4, report.exitCode());

    report.judged(
        "two",
        finding,
        new Judge.Judgement(Verdict.DIFFERENCE, finding, Judge.Reproduction.NOT_SHRUNK));
    assertTrue(report.countIfRepeat(finding));
    assertEquals(3, report.exitCode());
  }

  @Test
  void aDifferenceIsSavedBeforeShrinkingAndAFasterLaneDoesNotDisplaceIt() throws IOException {
    Player player = player(side -> "CPUs=1", side -> "CPUs=2");
    Finding finding = player.play(SESSION, Player.Pace.FAST).findings().get(0);
    Report report =
        new Report(folder, "24.11", new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    Path file = folder.resolve("difference/one.session");

    assertTrue(report.claimForShrinking("one", finding, finding));
    assertEquals(SESSION, Session.parse(Files.readAllLines(file)));

    Judge.Judgement second =
        new Judge(
                player::play,
                () -> {},
                () -> true,
                confirmed -> report.claimForShrinking("two", finding, confirmed))
            .judge(finding);
    assertEquals(Judge.Reproduction.NOT_SHRUNK, second.reproduction());
    assertTrue(report.judged("two", finding, second).isEmpty());

    Judge.Judgement shrunk = judge(player);
    report.judged("one", finding, shrunk);
    assertEquals(shrunk.finding().session(), Session.parse(Files.readAllLines(file)));
  }

  @Test
  void aJobThatDiesJustAfterTheLastStepIsADifference() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "");
    ScriptedSide ours = new ScriptedSide(side -> "");
    theirs.answer("squeue", side -> "{a}|RUNNING|n1|None|");
    ours.answer(
        "squeue",
        side ->
            side.played.matches(".*sbatch.*pause.*")
                ? "{a}|FAILED|n1|None|"
                : "{a}|RUNNING|n1|None|");
    AcceptedDifferences none =
        AcceptedDifferences.readForRandomSessions(
            Files.createFile(folder.resolve("none.md")), "22.05");
    Player player = new Player(theirs, ours, none, Runnable::run, millis -> ours.played += "pause");

    List<Finding> findings =
        player
            .play(Session.parse(List.of("a = bob sbatch --time=60")), Player.Pace.CAREFUL)
            .findings();
    assertEquals(1, findings.size());

    Judge.Judgement judgement =
        new Judge(player::play, () -> {}, () -> true, confirmed -> true).judge(findings.get(0));
    assertEquals(Verdict.DIFFERENCE, judgement.verdict());
    assertEquals(
        List.of(new Step("a = bob sbatch"), JobStates.QUERY),
        judgement.finding().session().steps());
  }

  @Test
  void theErrorsOfAFrozenControllerAreAFailureAndNoDifference() throws IOException {
    ScriptedSide frozen = new ScriptedSide(side -> "Error=timeout");
    frozen.isFrozen = true;
    Player player = player(frozen, new ScriptedSide(side -> "CPUs=1"));

    assertThrows(UncheckedIOException.class, () -> player.play(SESSION, Player.Pace.FAST));

    Player agreeing = player(frozen, new ScriptedSide(side -> "Error=timeout"));
    assertThrows(UncheckedIOException.class, () -> agreeing.play(SESSION, Player.Pace.FAST));
  }

  @Test
  void aFailureIsBatonsOnlyIfSlurmctldsSideWorks() throws IOException {
    ScriptedSide frozen = new ScriptedSide(side -> "CPUs=1");
    frozen.isFrozen = true;
    ScriptedSide reference = new ScriptedSide(side -> "CPUs=1");
    reference.isFrozen = true;
    Player both = player(reference, frozen);
    Player onlyBaton = player(new ScriptedSide(side -> "CPUs=1"), frozen);

    assertThrowsExactly(
        Player.ReferenceFailedException.class, () -> both.play(SESSION, Player.Pace.FAST));
    assertThrowsExactly(
        UncheckedIOException.class, () -> onlyBaton.play(SESSION, Player.Pace.FAST));
  }

  @Test
  void aSideMayLag() throws IOException {
    Player player = player(side -> side.queries < 3 ? "CPUs=2" : "CPUs=1", side -> "CPUs=1");
    assertEquals(List.of(), player.play(SESSION, Player.Pace.FAST).findings());
  }

  @Test
  void aRowSeesTheReasonThatSlurmctldHasSetDuringARepeatedQuery() throws IOException {
    List<String> lines = new ArrayList<>(SESSION.lines());
    lines.add("alice srun --immediate programs/brief");
    ScriptedSide theirs = new ScriptedSide(side -> side.queries < 2 ? "CPUs=2" : "CPUs=1");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    String states = "JOBID|STATE|NODELIST|REASON\n{b}|PENDING||";
    theirs.answer("squeue", side -> states + (side.queries < 2 ? "None" : "BadConstraints"));
    ours.answer("squeue", side -> states + "BadConstraints");
    theirs.answer("--immediate", side -> "JobId={b} Behind=yes");
    ours.answer("--immediate", side -> "JobId={b} Behind=no");
    assertEquals(
        List.of(), player(theirs, ours).play(Session.parse(lines), Player.Pace.FAST).findings());
  }

  @Test
  void theRepeatedQueryItselfIsJudgedWithThatReason() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "Behind=yes");
    ScriptedSide ours = new ScriptedSide(side -> "Behind=no");
    String states = "JOBID|STATE|NODELIST|REASON\n{b}|PENDING||";
    theirs.answer("squeue", side -> states + (side.queries < 2 ? "None" : "BadConstraints"));
    ours.answer("squeue", side -> states + "BadConstraints");
    assertEquals(List.of(), player(theirs, ours).play(SESSION, Player.Pace.FAST).findings());
  }

  @Test
  void aValueThatAnotherRowAcceptsStillEndsTheSession() throws IOException {
    Player player = player(side -> "Stuck=often", side -> "Stuck=never");
    assertEquals(List.of(), player.play(SESSION, Player.Pace.FAST).findings());
  }

  @Test
  void aListedFieldHidesNoOtherField() throws IOException {
    Player player = player(side -> "Listed=1 CPUs=1", side -> "Listed=2 CPUs=2");
    assertEquals(
        List.of("{b}: CPUs=2"), player.play(SESSION, Player.Pace.FAST).findings().get(0).actual());
  }

  @Test
  void aRowMayAskForARefusedCommand() throws IOException {
    assertTrue(differs("Trace=1", "Trace=2"));

    ScriptedSide theirs = new ScriptedSide(side -> "Trace=1");
    ScriptedSide ours = new ScriptedSide(side -> "Trace=2");
    Stream.of(theirs, ours).forEach(each -> each.answer("release", side -> "exit code 1"));
    assertEquals(List.of(), player(theirs, ours).play(SESSION, Player.Pace.FAST).findings());
  }

  @Test
  void aRowMayAskForARefusedUpdateOfAReservation() throws IOException {
    List<String> lines = new ArrayList<>(SESSION.lines());
    lines.add(lines.size() - 1, "root scontrol update ReservationName=one Nodes=n2");
    Session session = Session.parse(lines);
    ScriptedSide theirs = new ScriptedSide(side -> "Undone=1");
    ScriptedSide ours = new ScriptedSide(side -> "Undone=2");
    assertEquals(1, player(theirs, ours).play(session, Player.Pace.FAST).findings().size());

    Stream.of(theirs, ours).forEach(each -> each.answer("Reservation", side -> "exit code 1"));
    assertEquals(List.of(), player(theirs, ours).play(session, Player.Pace.FAST).findings());
  }

  @Test
  void aRefusedUpdateByNameMakesARowApply() throws IOException {
    List<String> lines = new ArrayList<>(SESSION.lines());
    lines.add(lines.size() - 1, "root scontrol update JobName=stay TimeLimit=20");
    ScriptedSide theirs = new ScriptedSide(side -> "Named=1");
    ScriptedSide ours = new ScriptedSide(side -> "Named=2");
    assertEquals(1, player(theirs, ours).play(SESSION, Player.Pace.FAST).findings().size());

    Stream.of(theirs, ours).forEach(each -> each.answer("JobName", side -> "exit code 1"));
    assertEquals(
        List.of(), player(theirs, ours).play(Session.parse(lines), Player.Pace.FAST).findings());
  }

  @Test
  void jobStatesAreComparedAfterARefusedRelease() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    Stream.of(theirs, ours).forEach(each -> each.answer("release", side -> "exit code 1"));
    String job = "Id|STATE|NODES\n{b}|";
    theirs.answer("squeue", side -> job + "PENDING|");
    ours.answer(
        "squeue", side -> job + (side.played.contains("release") ? "RUNNING|n1" : "PENDING|"));

    assertEquals(1, player(theirs, ours).play(SESSION, Player.Pace.FAST).findings().size());
  }

  @Test
  void aRowNeedsAllOfItsCommands() throws IOException {
    Player player = player(side -> "Both=1 Half=1", side -> "Both=2 Half=2");
    assertEquals(
        List.of("{b}: Half=2"), player.play(SESSION, Player.Pace.FAST).findings().get(0).actual());
  }

  @Test
  void aListedFaultOfSlurmctldEndsTheSessionAndExcusesNoFaultOfBaton() throws IOException {
    Session longer =
        SESSION.withSteps(
            Stream.concat(SESSION.steps().stream(), Stream.of(new Step("root sinfo"))).toList());
    Player.Result result =
        player(side -> "Stuck=1 CPUs=1", side -> "CPUs=2").play(longer, Player.Pace.FAST);
    assertEquals(List.of(), result.findings());
    assertEquals(SESSION.steps().size(), result.commands());

    result = player(side -> "CPUs=1", side -> "Stuck=1 CPUs=1").play(longer, Player.Pace.FAST);
    assertEquals(List.of("{b}: Stuck=1"), result.findings().get(0).actual());
    assertFalse(result.endedByRow());
  }

  @Test
  void aRowWithBothSidesAcceptsOnlyThatPair() throws IOException {
    assertFalse(differs("End=REQUEUED", "End=DONE"));
    assertFalse(differs("End=REQUEUED Run=2 End=REQUEUED", "End=REQUEUED Run=2 End=DONE"));
    assertTrue(differs("End=FAILED", "End=DONE"));
    assertTrue(differs("End=DONE", "End=REQUEUED"));
    assertFalse(differs("Took=yes", "Error=busy"));
    assertTrue(differs("Took=yes", "Error=internal"));
  }

  @Test
  void aFaultOfSlurmctldExcusesADelayButNotTheEndOfAnotherJob() throws IOException {
    String theirs = "Stuck=1\nJobId={a} STATE=RUNNING";
    assertFalse(differs(theirs, "Stuck=0\nJobId={a} STATE=PENDING"));
    assertTrue(differs(theirs, "Stuck=0\nJobId={a} STATE=CANCELLED"));
    assertTrue(differs(theirs, "Stuck=0"));
  }

  @Test
  void aFaultOfSlurmctldExcusesNoKilledJob() throws IOException {
    for (String state : List.of("PENDING", "SUSPENDED", "RUNNING")) {
      assertTrue(differs("Stuck=1 JobState=" + state, "Stuck=0 JobState=CANCELLED"));
      assertTrue(
          differs("Stuck=1\nJobId={a} STATE=" + state, "Stuck=0\nJobId={a} STATE=NODE_FAIL"));
    }
  }

  @Test
  void aFaultOfSlurmctldExcusesNoLostJob() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer(
        "squeue", side -> side.jobs.contains("b") ? "JobId={b} STATE=PENDING Stuck=1" : "none");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=1");
    ours.answer("squeue", side -> "none");

    assertEquals(1, player(theirs, ours).play(SESSION, Player.Pace.FAST).findings().size());
  }

  @Test
  void bothSidesOfARowAreAboutOneJob() throws IOException {
    String other = "\nJobId={a} Error=busy";
    assertTrue(differs("Took=yes" + other, "Error=internal" + other));
  }

  @Test
  void aStateThatSlurmctldNeverShowsIsNoChance() throws IOException {
    Function<ScriptedSide, String> theirs =
        side -> "JobState=PENDING Reason=" + (side.sessions == 1 ? "Priority" : "Resources");
    for (String once : List.of("JobState=CANCELLED Reason=None", "Error=unknown")) {
      Player player = player(theirs, side -> side.sessions == 1 ? once : theirs.apply(side));
      assertEquals(Verdict.INTERMITTENT, judge(player).verdict());
    }

    Function<ScriptedSide, String> lateOnce =
        side -> side.sessions == 1 ? "JobState=PENDING" : "JobState=RUNNING";
    Function<ScriptedSide, String> killedOnce =
        side -> side.sessions == 1 ? "JobState=CANCELLED" : "JobState=RUNNING";
    assertEquals(Verdict.INTERMITTENT, judge(player(lateOnce, killedOnce)).verdict());
    assertEquals(Verdict.CHANCE, judge(player(lateOnce, side -> "JobState=RUNNING")).verdict());
  }

  @Test
  void chanceEarlierInEachReplayDoesNotClearTheFinding() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer(
        "squeue",
        side ->
            side.sessions > 1 && side.session.last().equals(SESSION.last())
                ? "{b}|RUNNING|n2|x"
                : "{b}|RUNNING|n1|x");
    ScriptedSide ours = new ScriptedSide(side -> "CPUs=2");
    ours.answer("squeue", side -> "{b}|RUNNING|n1|x");

    Judge.Judgement judgement = judge(player(theirs, ours));

    assertEquals(Verdict.INTERMITTENT, judgement.verdict());
    assertEquals(List.of("{b}: CPUs=2"), judgement.finding().actual());
  }

  @Test
  void aReplayThatStopsEarlyIsNoChance() throws IOException {
    ScriptedSide theirs = new ScriptedSide(side -> "CPUs=1");
    theirs.answer("release", side -> side.sessions == 1 ? Player.SUCCESS : "Stuck=1");

    assertEquals(
        Verdict.INTERMITTENT, judge(player(theirs, new ScriptedSide(side -> "CPUs=2"))).verdict());
  }

  @Test
  void aJobThatStaysInItsPrologDiffers() {
    JobStates running = new JobStates(List.of("{a}|RUNNING|n1|None|stay"));
    assertFalse(running.agreesWith(new JobStates(List.of("{a}|RUNNING|n1|Prolog|stay"))));
  }

  @Test
  void anotherOrderIsShownWhereItBegins() throws IOException {
    Player player = player(side -> "CPUs=1 Nodes=2", side -> "Nodes=2 CPUs=1");
    assertEquals(
        List.of("slurmctld: first {b}: CPUs=1", "here:      first {b}: Nodes=2"),
        player.play(SESSION, Player.Pace.FAST).findings().get(0).describe());
  }

  @Test
  void jobStatesAgreeWhateverTheirReasons() {
    JobStates pending = new JobStates(List.of("{a}|PENDING||None|stay"));
    assertTrue(pending.agreesWith(new JobStates(List.of("{a}|PENDING||Resources|stay"))));
    assertFalse(pending.agreesWith(new JobStates(List.of("{a}|RUNNING|n1|None|stay"))));
  }

  private boolean differs(String theirs, String ours) throws IOException {
    return !player(side -> theirs, side -> ours)
        .play(SESSION, Player.Pace.FAST)
        .findings()
        .isEmpty();
  }

  private static Judge.Judgement judge(Player player) {
    return new Judge(player::play, () -> {}, () -> true, confirmed -> true)
        .judge(player.play(SESSION, Player.Pace.FAST).findings().get(0));
  }

  private Player player(Function<ScriptedSide, String> theirs, Function<ScriptedSide, String> ours)
      throws IOException {
    return player(new ScriptedSide(theirs), new ScriptedSide(ours));
  }

  private Player player(ScriptedSide theirs, ScriptedSide ours) throws IOException {
    Path list =
        Files.writeString(
            folder.resolve("differences.md"),
            """
            | all | `*` | `CPUs=` | only in written sessions |
            ## Differences in random sessions
            | all | `*--hold*` | `Listed=` | applies |
            | all | `*--hold*` | `Stuck=often` | applies to one value |
            | all | `*--hold*` | `Stuck=` | ends the session: the job is lost |
            | all | `*` | `End=REQUEUED => End=(DONE\\|FAILED)` | applies to pairs |
            | all | `*` | `Took=yes => Error=busy` | ends the session: only beside this error |
            | all | `*--nodes=2*` | `CPUs=` | applies to another job |
            | all | `*--hold* && *sbatch*` | `Both=` | applies |
            | all | `*--hold* && *--absent*` | `Half=` | lacks one of its commands |
            | all | `*State=DOWN` | `Down=` | needs a command that succeeds |
            | all | `*release * (refused)` | `Trace=` | needs a command that fails |
            | all | `note refused reservation update` | `Undone=` | needs an update that fails |
            | all | `*JobName=*` | `Named=` | needs an update, which may fail |
            | all | `*--tmp=1*` | `Tried=` | needs an option of this job |
            | all | `*Partition=?,*` | `Listing=` | needs a list in this word |
            | all | `*` | `Behind=yes => Behind=no IF QUEUE REASON=BadConstraints` | needs a reason |
            """);
    return new Player(
        theirs,
        ours,
        AcceptedDifferences.readForRandomSessions(list, "22.05"),
        Runnable::run,
        millis -> {});
  }

  private static final class ScriptedSide implements Side {
    private final Function<ScriptedSide, String> jobFields;
    private final Set<String> jobs = new HashSet<>();
    private final Map<String, Function<ScriptedSide, String>> answers = new HashMap<>();
    private String played = "";
    private String release = "22.05";
    private Session session = SESSION;
    private int sessions;
    private int queries;
    private boolean isFrozen;

    ScriptedSide(Function<ScriptedSide, String> jobFields) {
      this.jobFields = jobFields;
    }

    /** Steps that contain the text print these lines. */
    void answer(String text, Function<ScriptedSide, String> line) {
      answers.put(text, line);
    }

    @Override
    public void prepare(Session session) {
      this.session = session;
      sessions++;
      jobs.clear();
      played = session.site().toString();
    }

    @Override
    public List<String> run(Step step) {
      played += step.text();
      step.label()
          .filter(label -> !step.text().contains("--partition=missing"))
          .ifPresent(jobs::add);
      for (Map.Entry<String, Function<ScriptedSide, String>> answer : answers.entrySet()) {
        if (step.text().contains(answer.getKey())) {
          return answer.getValue().apply(this).lines().toList();
        }
      }
      if (!step.equals(SESSION.last())) {
        return List.of(Player.SUCCESS);
      }
      queries++;
      return ("JobId={b} " + jobFields.apply(this) + "\n" + Player.SUCCESS).lines().toList();
    }

    @Override
    public void checkHealth() throws IOException {
      if (isFrozen) {
        throw new IOException("does not answer");
      }
    }

    @Override
    public Set<String> jobs() {
      return jobs;
    }

    @Override
    public String release() {
      return release;
    }
  }
}
