package baton.controller.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.startup.SeenController.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who may run the cluster, by who answers where slurm.conf has controllers. */
final class ForeignControllersTest {
  private static final long OWN = 1000;
  private static final SeenController SLURMCTLD =
      new SeenController("ctl:6817", Role.IN_CHARGE, 900, () -> true);
  private static final SeenController PEER =
      new SeenController("ctl2:6817", Role.IN_CHARGE, OWN, () -> true);
  private static final SeenController STANDBY =
      new SeenController("ctl2:6817", Role.STANDS_BY, 0, () -> true);
  private static final SeenController SILENT =
      new SeenController("ctl:6817", Role.SILENT, 0, () -> true);

  private static final Optional<String> RUNS =
      Optional.of("slurmctld or another Baton runs this cluster, and answers at ctl:6817.");

  private ClusterState state = started();

  private static ClusterState started() {
    ClusterState empty = ClusterState.empty();
    ClusterFacts facts = empty.facts().toBuilder().bootTime(Instant.ofEpochSecond(OWN)).build();
    return empty.toBuilder().facts(facts).build();
  }

  /** The last of the looks is what is seen from then on. */
  private ForeignControllers rivals(
      boolean hasPeers, Duration patience, List<List<SeenController>> looks) {
    Deque<List<SeenController>> left = new ArrayDeque<>(looks);
    return new ForeignControllers(
        () -> left.size() > 1 ? left.pop() : left.peek(), () -> state, hasPeers, patience);
  }

  private Optional<String> beforeStart(boolean hasPeers, SeenController... seen)
      throws InterruptedException {
    return rivals(hasPeers, Duration.ZERO, List.of(List.of(seen))).beforeStart();
  }

  @Test
  void aStateThatWasImportedIsNotRunBesideSlurmctld() throws InterruptedException {
    assertEquals(RUNS, beforeStart(false, SLURMCTLD));
    assertEquals(RUNS, beforeStart(true, PEER, SLURMCTLD));
    assertEquals(Optional.empty(), beforeStart(false));
  }

  @Test
  void othersOfTheGroupAreNoRivalsButAStrangerWithTheSameSecondIs() throws InterruptedException {
    assertEquals(Optional.empty(), beforeStart(true, PEER));
    assertEquals(
        Optional.of("slurmctld or another Baton runs this cluster, and answers at ctl2:6817."),
        beforeStart(false, PEER));
  }

  @Test
  void whoIsSlowToAnswerIsWaitedFor() throws InterruptedException {
    ForeignControllers slow =
        rivals(false, Duration.ofMinutes(1), List.of(List.of(SILENT), List.of(SLURMCTLD)));
    assertEquals(RUNS, slow.beforeStart());
    ForeignControllers gone =
        rivals(false, Duration.ofMinutes(1), List.of(List.of(SILENT), List.of()));
    assertEquals(Optional.empty(), gone.beforeStart());
  }

  @Test
  void whatSaysNothingKeepsAClusterFromBeingRunUnlessItMayBeOfTheGroup()
      throws InterruptedException {
    assertEquals(
        Optional.of("An unidentified program is listening at ctl:6817."),
        beforeStart(false, SILENT));
    assertEquals(Optional.empty(), beforeStart(true, SILENT));
  }

  @Test
  void aSlurmctldThatStandsByKeepsANewClusterFromBeginningOnly() throws InterruptedException {
    assertEquals(Optional.empty(), beforeStart(false, STANDBY));
    state = ClusterState.empty();
    assertEquals(
        Optional.of("A standby controller for this cluster is running at ctl2:6817."),
        beforeStart(true, STANDBY));
  }

  @Test
  void oneThatComesBackLaterIsFound() throws InterruptedException {
    assertEquals(
        Optional.empty(), rivals(false, Duration.ZERO, List.of(List.of(PEER))).whileRunning());
    assertEquals(
        RUNS, rivals(true, Duration.ZERO, List.of(List.of(PEER, SLURMCTLD))).whileRunning());
    SeenController pretender = new SeenController("ctl:6817", Role.IN_CHARGE, 900, () -> false);
    assertEquals(
        Optional.empty(),
        rivals(true, Duration.ZERO, List.of(List.of(PEER, pretender))).whileRunning());
    ForeignControllers restarted =
        rivals(true, Duration.ZERO, List.of(List.of(SLURMCTLD), List.of(PEER)));
    assertEquals(Optional.empty(), restarted.whileRunning());
  }
}
