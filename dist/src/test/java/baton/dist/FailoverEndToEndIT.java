package baton.dist;

import static baton.dist.Scripts.run;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The built distribution where controllers fail or take over from each other, with real munged,
 * slurmd and clients. Each script has the machine to itself: controllers that wait for a processor
 * for half a second hold elections that no script has asked for.
 */
@Isolated
class FailoverEndToEndIT {
  @BeforeAll
  static void prepare() throws Exception {
    Scripts.prepare();
  }

  @Test
  void aClusterMovesToBatonAndBackWithItsJobs() throws Exception {
    run(20, "bin/demo");
  }

  /** slurmd 22.05 reads only messages that name its own select plugin. */
  @Test
  void aClusterMovesWhileUsersSubmitAndAsk() throws Exception {
    run(20, "bin/migration/takeover", "22.05", "--shared", "--select", "cons_res");
  }

  @Test
  void aClusterMovesToItsNextController() throws Exception {
    run(20, "bin/migration/succession", "24.11");
  }

  @Test
  void aLeaderWithFullDiskHandsTheLeadOver() throws Exception {
    run(5, "bin/drills/room");
  }

  @Test
  void aControllerWithoutMungedLeavesTheClusterToTheOthers() throws Exception {
    run(5, "bin/drills/munge");
  }

  @Test
  void aControllerWhoseDiskStallsLeavesTheClusterToTheOthers() throws Exception {
    run(10, "bin/drills/stall");
  }

  @Test
  void nothingIsLostWhileControllersComeAndGo() throws Exception {
    run(20, "bin/drills/soak", "1", "--every", "15");
  }

  @Test
  void preemptedAndSuspendedJobsSurviveMigrationAndFailover() throws Exception {
    run(20, "bin/migration/preemption", "22.05");
  }

  @Test
  void aGroupOfThreeControllers() throws Exception {
    run(20, "bin/drills/group");
  }

  @Test
  void bareHostsBecomeACluster() throws Exception {
    run(20, "bin/drills/agents", "keys", "restore");
  }

  /** Times are printed, not judged; that nothing is lost, doubled or said to clients is. */
  @Test
  void theLeaderOfThreeIsKilled() throws Exception {
    run(20, "bin/drills/failover", "3");
  }

  /** The cluster must recover by itself from each fault. How fast depends on the machine. */
  @Test
  void controllersAndTheirDisksFail() throws Exception {
    run(20, "bin/drills/faults", "6", "--untimed");
  }
}
