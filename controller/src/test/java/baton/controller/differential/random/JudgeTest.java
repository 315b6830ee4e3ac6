package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
  void onlySlurmctldsOwnVariationIsChance() throws IOException {
    Function<ScriptedSide, String> steady = side -> "CPUs=1";
    Function<ScriptedSide, String> wrongOnce = side -> side.sessions == 1 ? "CPUs=2" : "CPUs=1";

    assertEquals(Verdict.CHANCE, judge(player(wrongOnce, steady)).verdict());
    assertEquals(Verdict.INTERMITTENT, judge(player(steady, wrongOnce)).verdict());
  }

  @Test
  void aSideMayLag() throws IOException {
    Player player = player(side -> side.queries < 3 ? "CPUs=2" : "CPUs=1", side -> "CPUs=1");
    assertEquals(List.of(), player.play(SESSION, Player.Pace.FAST).findings());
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

  private static Judge.Judgement judge(Player player) {
    return new Judge(player::play, () -> true)
        .judge(player.play(SESSION, Player.Pace.FAST).findings().get(0));
  }

  private Player player(Function<ScriptedSide, String> theirs, Function<ScriptedSide, String> ours)
      throws IOException {
    Path list =
        Files.writeString(
            folder.resolve("differences.md"),
            """
        | all | `*` | `CPUs=` | only in written sessions |
        ## Differences in random sessions
        | all | `*--hold*` | `Listed=` | applies |
        | all | `*--hold*` | `Stuck=often` | applies to one value |
        | all | `*--hold*` | `Stuck=` | ends the session: the job is lost |
        | all | `*--nodes=2*` | `CPUs=` | applies to another job |
        | all | `*--hold* && *sbatch*` | `Both=` | applies |
        | all | `*--hold* && *--absent*` | `Half=` | lacks one of its commands |
        """);
    return new Player(
        new ScriptedSide(theirs),
        new ScriptedSide(ours),
        AcceptedDifferences.readForRandomSessions(list, "22.05"),
        Runnable::run,
        millis -> {});
  }

  private static final class ScriptedSide implements Side {
    private final Function<ScriptedSide, String> jobFields;
    private final Set<String> jobs = new HashSet<>();
    private String played = "";
    private int sessions;
    private int queries;

    ScriptedSide(Function<ScriptedSide, String> jobFields) {
      this.jobFields = jobFields;
    }

    @Override
    public void prepare(Session session) {
      sessions++;
      jobs.clear();
      played = session.site().toString();
    }

    @Override
    public List<String> run(Step step) {
      played += step.text();
      step.label().ifPresent(jobs::add);
      if (!step.equals(SESSION.last())) {
        return List.of(Player.SUCCESS);
      }
      queries++;
      return List.of("JobId={b} " + jobFields.apply(this), Player.SUCCESS);
    }

    @Override
    public Set<String> jobs() {
      return jobs;
    }
  }
}
