package baton.shadow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.shadow.Readiness.Stage;
import baton.shadow.compare.Classification;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.Totals;
import baton.shadow.compare.UserImpact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What people read of a report: first of all, whether to move. */
final class ReportPageTest {
  private static final Instant SINCE = Instant.ofEpochSecond(1_700_000_000);
  private static final IgnoredSetting PREEMPTION =
      new IgnoredSetting("PreemptType", "slurm.conf:7", "No job is preempted.", false, false);

  private Duration observed = Duration.ofDays(2);
  private Totals jobs = waits(500, 100, 100);
  private List<Decisions.Group> groups = List.of();
  private List<String> problems = List.of();
  private List<IgnoredSetting> settings = List.of();
  @TempDir private Path data;

  private Report report(DifferenceGroup... findings) {
    return new Report(
        "one",
        "24.11",
        SINCE,
        SINCE.plus(Duration.ofDays(9)),
        new Report.Load(0, 0, 0),
        new Report.Memory(300, 2048),
        new Comparison(50, 1, 400, 0, List.of(findings)),
        new Comparison(9, 1, 9, 0, List.of()),
        new Decisions(jobs, 0, 0, 0, 0, observed.toSeconds(), groups, List.of()),
        0,
        problems,
        settings);
  }

  private static DifferenceGroup finding(String field, String example, String ours) {
    return new DifferenceGroup(
        Classification.UNEXPLAINED,
        "24.11",
        "REQUEST_JOB_INFO",
        field,
        "",
        3,
        9,
        List.of("5000", example),
        example,
        ours,
        "theirs",
        SINCE,
        SINCE);
  }

  /** Half of the jobs wait as long as before, and the others make up for it. */
  private static Totals waits(long jobs, long theirs, long ours) {
    double squares = jobs / 2.0 * 4 * (ours - theirs) * (ours - theirs);
    return new Totals(jobs, jobs * theirs, jobs * ours, 0, 0, 0, squares, 0, 0, 0, 0);
  }

  /** The report is nine days old, but the shadow was stopped for most of them. */
  @Test
  void littleThatWasSeenIsNoReasonToMove() {
    assertEquals("Ready to move.", report().readiness().sentence());
    observed = Duration.ofMinutes(1);
    assertEquals(
        "Not known yet: the shadow has watched for 1 min 0 s and needs a day.",
        report().readiness().sentence());
    observed = Duration.ofDays(2);
    jobs = waits(3, 0, 0);
    assertEquals(Stage.NOT_KNOWN, report().readiness().stage());
  }

  @Test
  void differencesStandByWhatTheyMeanAndSayHowToSeeThem() {
    Report report =
        report(
            finding("JobInfo.comment", "5001", "<b>\u001b"),
            finding("Decision.start", "5002", "waits"));
    assertEquals(
        "Not ready, because of 2 things that would matter: jobs would not start (1); commands would"
            + " show another value (1).",
        report.readiness().sentence());
    for (String page : List.of(ReportPage.details(report), ReportPage.html(report))) {
      assertTrue(page.contains("scontrol show job 5002"), page);
      assertTrue(page.indexOf("scontrol show job 5002") < page.indexOf("scontrol show job 5001"));
      assertFalse(page.contains("\u001b"));
    }
    assertTrue(ReportPage.html(report).contains("&lt;b&gt;"));
    assertEquals(0, report.since(SINCE.plusSeconds(1)).unexplained());
  }

  @ParameterizedTest
  @CsvSource({
    "Decision.place.kindOfNode, 2 CPUs on n1, ELSEWHERE",
    "REQUEST_SUBMIT_BATCH_JOB.(record), error 2045 ESLURM_INVALID_ACCOUNT, REFUSED",
    "REQUEST_UPDATE_JOB.returnCode, error 2002, REFUSED",
    "REQUEST_UPDATE_JOB.returnCode, success, OTHER_RESULT",
    "JobInfo.associationId, 0, JSON_VALUE"
  })
  void whatADifferenceMeans(String field, String ours, UserImpact expected) {
    assertEquals(expected, finding(field, "7", ours).meaning());
  }

  @Test
  void aNumberInJsonIsNamedAndKeepsNobodyFromMoving() {
    Report report = report(finding("JobInfo.associationId", "5001", "0"));
    assertEquals(
        "Ready to move, unless a script reads 1 field of JSON listed below.",
        report.readiness().sentence());
    assertTrue(ReportPage.details(report).contains("squeue --json -j 5001"));
  }

  /** Chance moves the means of a few jobs by more than a tenth. */
  @Test
  void longerWaitsAreAReasonToStay() {
    jobs = waits(400, 100, 108);
    assertEquals(Stage.READY, report().readiness().stage());
    jobs = waits(400, 100, 50);
    assertEquals(Stage.READY, report().readiness().stage());
    jobs = waits(400, 100, 150);
    assertEquals(
        "Not ready, because of 1 thing that would matter: jobs would wait 2 min 30 s instead of 1 min 40 s.",
        report().readiness().sentence());
    observed = Duration.ofHours(1);
    assertEquals(Stage.NOT_KNOWN, report().readiness().stage());
  }

  @Test
  void whatCannotBeReadIsAReasonToStay() {
    problems = List.of("job_state: job 7 is damaged");
    assertEquals(Stage.NOT_READY, report().readiness().stage());
  }

  @Test
  void itSaysThatItDoesNotRunTheSitesLuaScript() {
    assertTrue(ReportPage.details(report()).contains("the rules of job_submit.lua"));
  }

  @Test
  void anIgnoredSettingIsAReasonToStayUntilItIsAccepted() throws IOException {
    AcceptedDifferences accepted = new AcceptedDifferences(data);
    settings = List.of(PREEMPTION);
    assertEquals(Stage.NOT_READY, report().readiness().stage());
    assertTrue(accepted.add("PreemptType", report()));
    assertEquals(Stage.READY, accepted.in(report()).readiness().stage());
    assertTrue(ReportPage.details(accepted.in(report())).contains("No job is preempted."));
    settings = List.of(new IgnoredSetting("AuthType", "slurm.conf:2", "No client.", true, false));
    assertFalse(accepted.add("AuthType", report()));
  }

  @Test
  void whatIsAcceptedCountsAsExplained() throws IOException {
    Report report = report(finding("JobInfo.comment", "5001", "ours"));
    AcceptedDifferences accepted = new AcceptedDifferences(data);
    assertFalse(accepted.add("JobInfo.coment", report));
    assertEquals(3, accepted.in(report).unexplained());
    assertTrue(accepted.add("JobInfo.comment", report));
    assertEquals(0, accepted.in(report).unexplained());
    assertEquals(Stage.READY, accepted.in(report).readiness().stage());
  }

  @Test
  void theListIsReadAsEditorsSaveIt() throws IOException {
    Files.writeString(data.resolve("accepted.txt"), "\uFEFFJobInfo.name \r\nJobInfo.comment");
    Report report =
        report(
            finding("JobInfo.name", "1", "a"),
            finding("JobInfo.comment", "1", "a"),
            finding("JobInfo.nice", "1", "a"));
    AcceptedDifferences accepted = new AcceptedDifferences(data);
    assertTrue(accepted.add("JobInfo.nice", report));
    assertEquals(0, accepted.in(report).unexplained());
  }

  @Test
  void onePartitionThatWaitsMuchLongerSpeaksAgainstTheMove() {
    groups = List.of(new Decisions.Group(Decisions.Kind.PARTITION, "gpu", waits(40, 600, 700)));
    assertEquals(Stage.READY, report().readiness().stage());
    groups = List.of(new Decisions.Group(Decisions.Kind.PARTITION, "gpu", waits(40, 60, 600)));
    assertEquals(
        "Not ready, because of 1 thing that would matter: jobs of partition gpu would wait"
            + " 10 min 0 s instead of 1 min 0 s.",
        report().readiness().sentence());
  }

  @ParameterizedTest
  @CsvSource({
    "JobInfo.minMemory, -9223372036854774272, 1536M per CPU",
    "JobInfo.minMemory, 2000, 2000M per node",
    "JobInfo.startTime, 1700000000, 2023-11-14T22:13:20Z",
    "PartitionInfo.maxTime, 60, 60",
    "PartitionInfo.maxTime, 4294967295, unlimited",
    "JobInfo.numTasks, 4294967294, not set",
    "JobInfo.billableTres, 4.294967294E9, not set"
  })
  void valuesAreShownAsPeopleReadThem(String field, String value, String shown) {
    String page = ReportPage.details(report(finding(field, "7", value)));
    assertTrue(page.contains("Baton:     " + shown + "\n"), page);
  }

  /** A day holds six waits of four hours, however many jobs there are. */
  @Test
  void jobsThatWaitTogetherAreOneSample() {
    long count = 5000;
    double squares = count * Math.pow(3 * 3600, 2);
    jobs = new Totals(count, count * 4 * 3600, count * 5 * 3600, 0, 0, 0, squares, 0, 0, 0, 0);
    observed = Duration.ofDays(1);
    assertEquals(
        "Not known yet: jobs would wait 5 h 0 min instead of 4 h 0 min, which may be chance: let the"
            + " shadow run longer.",
        report().readiness().sentence());
    observed = Duration.ofDays(30);
    assertEquals(Stage.NOT_READY, report().readiness().stage());
  }
}
