package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The built distribution with real munged, slurmd and clients. Each test is a script that a person
 * can run as well, and that cleans up after itself; what it prints is the evidence. Those with a
 * single controller mostly wait for the clock, and run beside the others, which would take the lead
 * from each other's controllers and follow one another. Those that wait longest begin first, so
 * that nobody waits for them alone.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EndToEndIT {
  private static final Path TOP = Path.of("").toAbsolutePath().getParent();

  /** What bin/differential exits with when it found some. */
  private static final int DIFFERENCES = 3;

  /**
   * Without features, life and partitions, which wait for minutes: docs/engineer/differential.md.
   */
  private static final List<String> TOPICS =
      List.of(
          "accounting",
          "allocations",
          "arrays",
          "batch",
          "constraints",
          "counted",
          "dependencies",
          "enforcement",
          "errors",
          "expand",
          "gpus",
          "gres",
          "het",
          "idle",
          "licenses",
          "limits",
          "named",
          "nodes",
          "parts",
          "placement",
          "questions",
          "reservations",
          "steps",
          "texts",
          "triggers",
          "updates");

  /**
   * Clusters of other releases; and the classes of a controller, of which some eighty are started
   * here: with it each takes half the processor time.
   */
  @BeforeAll
  static void whatTheyShare() throws Exception {
    run(20, "bin/lib/roots");
    run(10, "bin/lib/class-archive");
  }

  @Test
  void aClusterMovesToBatonAndBackWithItsJobs() throws Exception {
    run(20, "bin/demo");
  }

  /** slurmd 22.05 reads only messages that name its own select plugin. */
  @Test
  void aClusterMovesWhileUsersSubmitAndAsk() throws Exception {
    run(20, "bin/lib/takeover", "22.05", "--shared", "--select", "cons_res");
  }

  @Test
  void aClusterMovesToItsNextController() throws Exception {
    run(20, "bin/lib/succession", "24.11");
  }

  @Test
  @Order(11)
  @Execution(ExecutionMode.CONCURRENT)
  void aControllerAloneTakesAStateAndGivesItBack() throws Exception {
    run(20, "bin/lib/there-and-back", "26.05");
  }

  @Test
  @Order(10)
  @Execution(ExecutionMode.CONCURRENT)
  void noGpuHasTwoOwnersWhenAClusterMoves() throws Exception {
    run(20, "bin/lib/gpu-moves", "22.05");
  }

  @Test
  void aLeaderWithFullDiskHandsTheLeadOver() throws Exception {
    run(5, "bin/lib/drill-room");
  }

  @Test
  void aControllerWithoutMungedLeavesTheClusterToTheOthers() throws Exception {
    run(5, "bin/lib/drill-munge");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void whetherAClusterCanBeTakenOver() throws Exception {
    run(20, "bin/lib/preflight-check");
  }

  @Test
  @Order(7)
  @Execution(ExecutionMode.CONCURRENT)
  void batchJobsOnRealSlurmdThroughAKillMinusNine() throws Exception {
    run(20, "bin/lib/batch");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void clientsAndNodesOfThreeReleasesAtOnce() throws Exception {
    run(20, "bin/lib/mixed");
  }

  @Test
  @Order(4)
  @Execution(ExecutionMode.CONCURRENT)
  void allocationsOfThreeReleases() throws Exception {
    run(20, "bin/lib/allocations");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void jobArraysThroughAKillMinusNine() throws Exception {
    run(20, "bin/lib/arrays");
  }

  @Test
  @Order(5)
  @Execution(ExecutionMode.CONCURRENT)
  void whatHappensToJobsBetweenSubmissionAndEnd() throws Exception {
    run(20, "bin/lib/life");
  }

  @Test
  @Order(3)
  @Execution(ExecutionMode.CONCURRENT)
  void jobsOfScrontab() throws Exception {
    run(20, "bin/lib/crontab");
  }

  @Test
  @Order(12)
  @Execution(ExecutionMode.CONCURRENT)
  void theWindowProgram() throws Exception {
    run(20, "bin/lib/sview", "--seconds", "20");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void stepsOfThreeReleases() throws Exception {
    run(20, "bin/lib/steps");
  }

  @Test
  @Order(13)
  @Execution(ExecutionMode.CONCURRENT)
  void anAdministratorsDay() throws Exception {
    run(20, "bin/lib/cluster-life");
  }

  /**
   * A topic is played twice when something differs: what is Baton's doing differs again, what hung
   * on who was quicker on a machine that stalled does not. The first one's output says what it was.
   */
  @Test
  @Order(1)
  @Execution(ExecutionMode.CONCURRENT)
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
  void nothingIsLostWhileControllersComeAndGo() throws Exception {
    run(20, "bin/lib/soak", "1", "--every", "15");
  }

  @Test
  @Order(2)
  @Execution(ExecutionMode.CONCURRENT)
  void whatBecomesOfNodes() throws Exception {
    run(20, "bin/lib/node-life");
  }

  @Test
  @Order(6)
  @Execution(ExecutionMode.CONCURRENT)
  void aDiskThatIsFull() throws Exception {
    run(20, "bin/lib/drill-disk");
  }

  @Test
  void aGroupOfThreeControllers() throws Exception {
    run(20, "bin/lib/group");
  }

  @Test
  @Order(9)
  @Execution(ExecutionMode.CONCURRENT)
  void bareHostsBecomeACluster() throws Exception {
    run(20, "bin/lib/agents", "keys");
  }

  /** Times are printed, not judged; that nothing is lost, doubled or said to clients is. */
  @Test
  void theLeaderOfThreeIsKilled() throws Exception {
    run(20, "bin/lib/drill-failover", "3");
  }

  @Test
  void controllersAndTheirDisksFail() throws Exception {
    run(20, "bin/lib/drill-faults", "6");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void mpiPrograms() throws Exception {
    run(20, "bin/lib/mpi");
  }

  @Test
  @Order(8)
  @Execution(ExecutionMode.CONCURRENT)
  void aControllerIsKilledAgainAndAgain() throws Exception {
    run(20, "bin/lib/drill-kill", "10");
  }

  private static void run(long minutes, String... words) throws Exception {
    play(minutes, words).assertDone();
  }

  /** What became of a script: its exit code, and all that it said. */
  private record Outcome(int status, String said) {
    void assertDone() {
      assertEquals(0, status, () -> tail(said));
    }
  }

  private static Outcome play(long minutes, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.set(0, TOP.resolve(words[0]).toString());
    Path output = Files.createTempFile("baton-e2e", ".log");
    Instant begun = Instant.now();
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(TOP.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(minutes, TimeUnit.MINUTES);
      if (!ended) {
        process.destroy();
        process.waitFor(1, TimeUnit.MINUTES);
      }
      String said = Files.readString(output);
      long seconds = Duration.between(begun, Instant.now()).toSeconds();
      // bin/test tells them once more at its end
      System.out.println(said + "seconds: " + seconds + " " + String.join(" ", words) + "\n");
      assertTrue(ended, () -> words[0] + " did not end within " + minutes + " minutes");
      return new Outcome(process.exitValue(), said);
    } finally {
      Files.deleteIfExists(output);
    }
  }

  /** What a script found wrong, wherever it said so, and its last lines. */
  private static String tail(String said) {
    List<String> lines = said.lines().toList();
    int last = Math.max(0, lines.size() - 25);
    Stream<String> wrong = lines.subList(0, last).stream().filter(line -> line.contains("WRONG"));
    return Stream.concat(lines.subList(last, lines.size()).stream(), wrong)
        .collect(Collectors.joining("\n"));
  }
}
