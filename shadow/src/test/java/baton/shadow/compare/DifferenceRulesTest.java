package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.value.PluginDirectories;
import baton.controller.model.JobState;
import baton.protocol.message.JobInfo;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which rule is about which difference. */
class DifferenceRulesTest {
  private static Difference difference(String field, String ours, String theirs) {
    JobInfo holder = JobInfo.builder().jobState(1).build();
    return new Difference("JobInfo", "7", field, ours, theirs, false, holder);
  }

  private static boolean matches(String rule, Difference difference) {
    return DifferenceRules.parse(rule).about(difference, Release.V24_11).isPresent();
  }

  @Test
  void ownRulesAreRules() {
    assertTrue(DifferenceRules.own().all().size() > 10);
  }

  @Test
  void everyPartOfARuleMustMatch() {
    Difference difference = difference("startTime", "0", "17");
    assertTrue(matches("expected | all | JobInfo.startTime | | | | r", difference));
    assertTrue(matches("expected | 22.05 24.11 | *.start* | jobState=1 | 0 | 1. | r", difference));
    assertFalse(matches("expected | 22.05 | JobInfo.startTime | | | | r", difference));
    assertFalse(matches("expected | all | JobInfo.start | | | | r", difference));
    assertFalse(matches("expected | all | JobInfo.startTime | jobState=0 | | | r", difference));
    assertFalse(matches("expected | all | JobInfo.startTime | | 1 | | r", difference));
    assertFalse(matches("expected | all | JobInfo.startTime | | | 1 | r", difference));
  }

  @Test
  void flagsMayDifferInBitsThatARuleNames() {
    String rule = "expected | all | JobInfo.bitFlags | | bits 0x6 | | r";
    assertTrue(matches(rule, difference("bitFlags", "1", "7")));
    assertFalse(matches(rule, difference("bitFlags", "1", "8")));
    assertFalse(matches(rule, difference("bitFlags", "1", "none")));
  }

  @Test
  void theFlagOfAGraceTimeIsExplainedInReleasesThatHaveIt() {
    Difference difference = difference("bitFlags", "445644800", "445644928");
    assertTrue(DifferenceRules.own().about(difference, Release.V24_11).isPresent());
    assertFalse(DifferenceRules.own().about(difference, Release.V22_05).isPresent());
  }

  private static boolean isKnown(
      Release release, String record, String field, String ours, String theirs) {
    Difference difference = new Difference(record, "", field, ours, theirs, false, JobInfo.DEFAULT);
    return DifferenceRules.own().about(difference, release).isPresent();
  }

  @Test
  void sluidsAreExplainedInEachReleaseThatSendsThem() {
    assertTrue(isKnown(Release.V25_11, "REQUEST_SUBMIT_BATCH_JOB", "sluid", "0", "17"));
    assertFalse(isKnown(Release.V25_11, "REQUEST_SUBMIT_BATCH_JOB", "sluid", "16", "17"));
    assertTrue(isKnown(Release.V25_05, "JobStepInfo", "stepId.sluid", "0", "17"));
  }

  @Test
  void aBuildOtherThanDebiansDoesNotBlockAMigration() {
    String build = "REQUEST_BUILD_INFO";
    for (String installed : PluginDirectories.USUAL) {
      assertTrue(isKnown(Release.V23_02, build, "pluginDir", installed, "/opt/lib"), installed);
    }
    assertFalse(isKnown(Release.V23_02, build, "pluginDir", "/opt/slurm", "/usr/lib64/slurm"));
    assertTrue(isKnown(Release.V23_02, build, "mpiConf", "[PMIxDebug]", "null"));
  }

  @Test
  void theFirstRuleThatMatchesJudges() {
    DifferenceRules rules =
        DifferenceRules.parse(
            """
            # for people

            explained | all | JobInfo.a | | | | one
            expected | all | JobInfo.* | | | | two
            """);
    Difference difference = difference("a", "", "x");
    assertEquals("one", rules.about(difference, Release.V22_05).orElseThrow().reason());
  }

  @Test
  void aLineThatIsNoRuleIsNamed() {
    for (String line :
        new String[] {
          "expected | all | JobInfo.a | | |",
          "unexplained | all | JobInfo.a | | | | r",
          "expected | 21.08 | JobInfo.a | | | | r",
          "expected | all | JobInfo.a | | ( | | r",
          "expected | all | JobInfo.a | | | | "
        }) {
      IllegalArgumentException refused =
          assertThrows(
              IllegalArgumentException.class, () -> DifferenceRules.parse("\n" + line), line);
      assertTrue(refused.getMessage().startsWith("line 2 "), refused::getMessage);
    }
  }

  @Test
  void aValueMayHaveToBeThatOfAnotherField() {
    String rule = "expected | all | JobInfo.maxNodes | | | as jobState | r";
    assertTrue(matches(rule, difference("maxNodes", "0", "1")));
    assertFalse(matches(rule, difference("maxNodes", "0", "2")));
  }

  @Test
  void listsOfNumbersMayDifferWithinAMargin() {
    String rule = "expected | all | JobInfo.used | | within 0.01 | | r";
    assertTrue(matches(rule, difference("used", "[1.000, 96.327]", "[1.000, 96.328]")));
    assertFalse(matches(rule, difference("used", "[1.000, 96.327]", "[1.020, 96.327]")));
    assertFalse(matches(rule, difference("used", "[1.000]", "[1.000, 0.000]")));
    assertFalse(matches(rule, difference("used", "null", "[1.000]")));
  }

  @Test
  void whatSlurmctldTriedForACancelledJobIsExplainedButNotWhatARunningOneHad() {
    for (String tres : new String[] {"cpu=1,mem=100M,billing=1", "cpu=1,mem=100M,node=1"}) {
      JobInfo job = JobInfo.builder().jobState(4).tresAllocated(tres).build();
      Difference difference =
          new Difference("JobInfo", "7", "tresAllocated", "null", tres, false, job);
      assertEquals(
          !tres.contains("node"),
          DifferenceRules.own().about(difference, Release.V24_11).isPresent());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"numCpus", "numTasks", "tresRequested", "nodeList"})
  void theSizeOfAJobIsComparedUntilItHasEnded(String field) {
    for (JobState state : List.of(JobState.PENDING, JobState.RUNNING, JobState.FAILED)) {
      JobInfo job = JobInfo.builder().jobState(state.value()).build();
      Difference difference = new Difference("JobInfo", "7", field, "1", "52", false, job);
      assertEquals(
          state == JobState.FAILED,
          DifferenceRules.own().about(difference, Release.V24_11).isPresent());
    }
  }

  @Test
  void theGpusOfALastRunAreExplainedOnlyForARequeuedJob() {
    for (int restarts = 0; restarts < 2; restarts++) {
      JobInfo job = JobInfo.builder().restartCount(restarts).build();
      Difference difference =
          new Difference("JobInfo", "7", "gresTotal", "null", "gpu:1", false, job);
      assertEquals(
          restarts > 0, DifferenceRules.own().about(difference, Release.V24_11).isPresent());
    }
  }

  @Test
  void thePartitionOfACancelledJobMayDifferOnlyIfItNeverRan() {
    JobInfo.Builder cancelled = JobInfo.builder().jobState(4);
    assertTrue(partitionIsExplained(cancelled.build()));
    assertFalse(partitionIsExplained(cancelled.nodeList("n1").build()));
    assertFalse(partitionIsExplained(JobInfo.builder().jobState(0).build()));
  }

  private static boolean partitionIsExplained(JobInfo job) {
    Difference difference = new Difference("JobInfo", "7", "partition", "main", "long", false, job);
    return DifferenceRules.own().about(difference, Release.V26_05).isPresent();
  }
}
