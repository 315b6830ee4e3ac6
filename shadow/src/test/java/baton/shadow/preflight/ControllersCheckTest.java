package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.SlurmConf;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import baton.shadow.running.RunningController.Response;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the answers of the controllers mean for a takeover. */
final class ControllersCheckTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

  @TempDir Path directory;

  private static Response answer(
      Optional<ClusterConfiguration> told, Optional<SendFailure> silence, boolean standsBy) {
    InetSocketAddress address = InetSocketAddress.createUnresolved("ctl", 6817);
    return new Response("ctl:6817", address, Release.V24_11, told, silence, standsBy);
  }

  private static Response runs(String version, long hash) {
    ClusterConfiguration told =
        ClusterConfiguration.builder().version(version).hashValue(hash).build();
    return answer(Optional.of(told), Optional.empty(), false);
  }

  private static Response silent(SendFailure.Reason reason) {
    return answer(Optional.empty(), Optional.of(new SendFailure(reason, "nothing")), false);
  }

  private List<Finding> look(Response answer, long secondsAhead, String... conf) throws Exception {
    return look(answer, secondsAhead, 0, conf);
  }

  private List<Finding> look(Response answer, long secondsAhead, long secondsAsked, String... conf)
      throws Exception {
    NodeInfoResponse nodes =
        NodeInfoResponse.builder().lastUpdate(NOW.getEpochSecond() + secondsAhead).build();
    RunningController running =
        new RunningController(
            NOW, NOW.plusSeconds(secondsAsked), List.of(answer), Optional.of(nodes));
    return new ControllersCheck(WrittenConf.in(directory, conf), running).look();
  }

  private static void says(Verdict verdict, String found, Finding finding) {
    assertEquals(verdict, finding.verdict(), finding::toString);
    assertTrue(finding.found().contains(found), finding::toString);
    assertEquals(verdict == Verdict.GO, finding.remedy().isEmpty(), finding::toString);
  }

  @Test
  void allIsWellWithAKnownReleaseItsOwnFileAndClock() throws Exception {
    SlurmConf conf = WrittenConf.in(directory);
    List<Finding> findings = look(runs("24.11.5", Integer.toUnsignedLong(conf.hash())), 1);
    assertEquals(Verdict.GO, Verdict.of(findings), findings::toString);
    says(Verdict.GO, "24.11.5 answers at ctl:6817", findings.get(0));
  }

  @Test
  void aReleaseThatBatonDoesNotKnowCannotBeReplaced() throws Exception {
    says(Verdict.NO_GO, "20.11.9", look(runs("20.11.9", NoVal.NO_VAL), 0).get(0));
  }

  @Test
  void aFileThatWasChangedSinceIsTold() throws Exception {
    says(Verdict.WARN, "a slurm.conf that differs", look(runs("24.11.5", 1), 0).get(1));
  }

  @Test
  void clocksThatDifferAreTold() throws Exception {
    Response running = runs("24.11.5", NoVal.NO_VAL);
    says(Verdict.WARN, "60 s ahead of", look(running, 60).get(2));
    says(Verdict.WARN, "7 s behind", look(running, -7).get(2));
    says(Verdict.GO, "agree", look(running, 5).get(2));
  }

  /** A host that does much else answers late, and its clock is right all the same. */
  @Test
  void aLateAnswerIsNoOtherClock() throws Exception {
    Response running = runs("24.11.5", NoVal.NO_VAL);
    says(Verdict.GO, "agree", look(running, 13, 14).get(2));
    says(Verdict.WARN, "46 s ahead of", look(running, 60, 14).get(2));
    says(Verdict.WARN, "7 s behind", look(running, -7, 14).get(2));
  }

  /** Where nobody listens Baton can; where something else does it cannot. */
  @Test
  void aFreePortIsNoObstacleAndAStrangerIs() throws Exception {
    says(Verdict.WARN, "no slurmctld answers", look(silent(SendFailure.Reason.REFUSED), 0).get(0));
    says(
        Verdict.NO_GO,
        "no slurmctld answers",
        look(silent(SendFailure.Reason.MALFORMED), 0).get(0));
  }

  @Test
  void aBackupThatRunsIsToBeStopped() throws Exception {
    SendFailure failure = new SendFailure(SendFailure.Reason.MALFORMED, "it stands by");
    String backup = "SlurmctldHost=ctl2(127.0.0.1)";
    List<Finding> findings = look(answer(Optional.empty(), Optional.of(failure), true), 0, backup);
    says(Verdict.WARN, "a backup is running at ctl:6817", findings.getLast());
    List<Finding> none = look(runs("24.11.5", NoVal.NO_VAL), 0, backup);
    says(Verdict.GO, "no backup is running on ctl2", none.getLast());
  }
}
