package baton.dist;

import static baton.dist.Scripts.play;
import static baton.dist.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.dist.Scripts.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The built distribution as a single controller, with real munged, slurmd and clients. These
 * scripts mostly wait for the clock, and run side by side. Those that wait longest begin first, so
 * that nobody waits for them alone.
 */
@Execution(ExecutionMode.CONCURRENT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EndToEndIT {
  /** What bin/differential exits with when it found some. */
  private static final int DIFFERENCES = 3;

  /** docs/engineer/differential.md lists the topics that the build skips, and why. */
  private static final List<String> TOPICS =
      List.of(
          "accounting",
          "admission",
          "allocations",
          "arrays",
          "batch",
          "completing",
          "constraints",
          "counted",
          "dependencies",
          "dynamic",
          "enforcement",
          "errors",
          "expand",
          "gang",
          "gpus",
          "gres",
          "het",
          "idle",
          "inherited",
          "job-submit",
          "licenses",
          "limits",
          "linear",
          "named",
          "nodes",
          "parts",
          "placement",
          "preemption-qos",
          "questions",
          "reservations",
          "scheduler-slots",
          "shapes",
          "steps",
          "texts",
          "topology-tree",
          "triggers",
          "updates",
          "whole");

  @BeforeAll
  static void prepare() throws Exception {
    Scripts.prepare();
  }

  @Test
  @Order(11)
  void aControllerAloneTakesAStateAndGivesItBack() throws Exception {
    run(20, "bin/migration/there-and-back", "26.05");
  }

  @Test
  @Order(10)
  void noGpuHasTwoOwnersWhenAClusterMoves() throws Exception {
    run(20, "bin/migration/gpu-moves", "22.05");
  }

  @Test
  void whetherAClusterCanBeTakenOver() throws Exception {
    run(20, "bin/migration/preflight-check");
  }

  @Test
  @Order(7)
  void batchJobsOnRealSlurmdThroughAKillMinusNine() throws Exception {
    run(20, "bin/e2e/batch");
  }

  @Test
  void clientsAndNodesOfThreeReleasesAtOnce() throws Exception {
    run(20, "bin/e2e/mixed");
  }

  @Test
  @Order(4)
  void allocationsOfThreeReleases() throws Exception {
    run(20, "bin/e2e/allocations");
  }

  @Test
  void jobArraysThroughAKillMinusNine() throws Exception {
    run(20, "bin/e2e/arrays");
  }

  @Test
  @Order(5)
  void whatHappensToJobsBetweenSubmissionAndEnd() throws Exception {
    run(20, "bin/e2e/life");
  }

  @Test
  @Order(3)
  void jobsOfScrontab() throws Exception {
    run(20, "bin/e2e/crontab");
  }

  @Test
  @Order(12)
  void theWindowProgram() throws Exception {
    run(20, "bin/e2e/sview", "--seconds", "20");
  }

  @Test
  @Order(8)
  void theClientLibraryDoesWhatSbatchDoes() throws Exception {
    run(20, "bin/e2e/client");
  }

  @Test
  void tokensGetSlurmctldsAnswers() throws Exception {
    run(20, "bin/e2e/tokens");
  }

  @Test
  @Order(12)
  void aClusterWithoutMungeMovesAndRunsJobs() throws Exception {
    run(20, "bin/e2e/authentication", "24.11", "slurm", "--controllers", "1");
  }

  @Test
  void stepsOfThreeReleases() throws Exception {
    run(20, "bin/e2e/steps");
  }

  @Test
  @Order(13)
  void anAdministratorsDay() throws Exception {
    run(20, "bin/e2e/cluster-life");
  }

  /**
   * A topic is played twice when something differs: what is Baton's doing differs again, what hung
   * on who was quicker on a machine that stalled does not. The first one's output says what it was.
   */
  @Test
  @Order(1)
  void clientsPrintTheSameAsWithSlurmctld() throws Exception {
    Outcome outcome = differential(TOPICS);
    if (outcome.status() == DIFFERENCES) {
      List<String> differ =
          TOPICS.stream().filter(topic -> differs(topic, outcome.said())).toList();
      assertFalse(differ.isEmpty(), "differences in no topic");
      System.out.println("played once more: " + differ);
      differential(differ).assertDone();
      return;
    }
    outcome.assertDone();
  }

  @Test
  @Order(9)
  void whatRandomSessionsFoundStaysFixed() throws Exception {
    String kept = "bin/comparison/sessions/random/";
    Outcome outcome =
        play(
            20,
            "bin/differential",
            "--random",
            "--no-shrink",
            "--lanes",
            "1",
            kept + "changes.session",
            kept + "states.session");
    // Exit code 4 is a finding that two replays did not show: a pause of the machine is enough.
    assertTrue(outcome.status() == 0 || outcome.status() == 4, outcome::said);
    assertTrue(outcome.said().contains(", 0 sessions ended by a listed"), outcome::said);
  }

  @Test
  @Order(9)
  void aChangeThatSurvivesTheResetDoesNotHideADifference(@TempDir Path folder) throws Exception {
    String differsOnce =
        "root scontrol create Reservation=maint Users=bob Nodes=n1 Start=now Duration=9"
            + " && grep -c slurmctld ${SLURM_CONF%/conf/*}/run/side";
    String file = Files.writeString(folder.resolve("once.session"), differsOnce).toString();
    Outcome outcome =
        play(10, "bin/differential", "--random", "--no-shrink", "--keep", folder.toString(), file);
    assertEquals(3, outcome.status(), outcome::said);
    assertTrue(Files.exists(folder.resolve("replayed/once-logs/here/transcript.log")));
  }

  @Test
  @Order(9)
  void aRandomSessionFailsIfAScriptRunsTwice(@TempDir Path folder) throws Exception {
    Path session = folder.resolve("twice.session");
    Files.writeString(session, "alice sbatch --wait --wrap='programs/brief; programs/brief'\n");
    Outcome outcome =
        play(10, "bin/differential", "--random", "--keep", folder.toString(), session.toString());
    assertEquals(1, outcome.status(), outcome::said);
    assertTrue(outcome.said().contains("a script ran twice"), outcome::said);
  }

  @Test
  @Order(9)
  void aRandomSessionFailsIfBothSidesAreBrokenAlike(@TempDir Path folder) throws Exception {
    Path session = folder.resolve("paused.session");
    String pause = "root kill -STOP $(cat ${SLURM_CONF%/conf/*}/run/n1.pid)\n";
    Files.writeString(session, pause);
    Path restarted =
        Files.writeString(folder.resolve("restarted.session"), pause + "event restart n1\n");
    Outcome outcome =
        play(
            10,
            "bin/differential",
            "--random",
            "--keep",
            folder.toString(),
            session.toString(),
            restarted.toString());
    assertEquals(1, outcome.status(), outcome::said);
    assertTrue(outcome.said().contains("the slurmd of n1 has stopped"), outcome::said);
    assertTrue(outcome.said().contains("n1 had stopped before the event"), outcome::said);
  }

  @Test
  @Order(9)
  void aRandomSessionFailsIfTheShellCannotParseACommand(@TempDir Path folder) throws Exception {
    Path session = folder.resolve("quote.session");
    Files.writeString(session, "alice sbatch --wrap='true\n");
    Outcome outcome =
        play(10, "bin/differential", "--random", "--keep", folder.toString(), session.toString());
    assertEquals(1, outcome.status(), outcome::said);
    assertTrue(outcome.said().contains("Syntax error"), outcome::said);
  }

  private static Outcome differential(List<String> topics) throws Exception {
    List<String> words = new ArrayList<>(List.of("bin/differential", "--lanes", "4"));
    words.addAll(topics);
    return play(40, words.toArray(new String[0]));
  }

  /** True if a command of that topic is told to differ: {@code life 012 alice squeue}. */
  private static boolean differs(String topic, String said) {
    return Pattern.compile("^" + topic + " [0-9]{3} ", Pattern.MULTILINE).matcher(said).find();
  }

  @Test
  @Order(2)
  void whatBecomesOfNodes() throws Exception {
    run(20, "bin/e2e/node-life");
  }

  @Test
  @Order(6)
  void aDiskThatIsFull() throws Exception {
    run(20, "bin/drills/disk");
  }

  @Test
  void mpiPrograms() throws Exception {
    run(20, "bin/e2e/mpi");
  }

  @Test
  @Order(8)
  void aControllerIsKilledAgainAndAgain() throws Exception {
    run(20, "bin/drills/kill", "10");
  }
}
