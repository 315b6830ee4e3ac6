package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.RemoteLicense;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.ImmediateStart;
import baton.controller.scheduler.WillRun;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Licences are held by so many jobs as there are, and given back when their nodes are clean. */
class LicenseTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void configure() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:2,b").build();
    cluster.configure(
        config -> config.schedulerType("sched/backfill").parameters(List.of(licenses)));
  }

  private Job accepted(String licenses) {
    return cluster.job(cluster.accepted(Fixture.batch().licenses(licenses)));
  }

  private long held(String name) {
    return cluster.state().index().licenses().get(name).orElse(0L);
  }

  private void update(Caller caller, JobId id, String licenses) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(caller)
            .jobId(id)
            .changes(JobChanges.builder().licenses(licenses).build())
            .build());
  }

  @ParameterizedTest
  @CsvSource({"a, a|b, a:1", "a:2, a|b, b:1", "a, b|a, b:1", "a:2, a|a, "})
  void aRunningJobTakesTheFirstFreeAlternative(String others, String asked, String given) {
    cluster.configure(config -> config.release("26.05"));
    accepted(others);
    JobId id = accepted("b").id();
    cluster.schedule();
    update(Fixture.ROOT, id, asked);
    assertEquals(asked, cluster.job(id).request().licenses());
    assertEquals(given, cluster.job(id).heldLicenses());
  }

  @Test
  void whoFindsNoneWaitsUntilOthersHaveCleanedUp() {
    Job first = accepted("a:2");
    Job second = accepted("a");
    cluster.schedule();
    assertEquals(2, held("a"));
    assertEquals(JobReason.LICENSES, cluster.job(second.id()).reason());
    assertNull(cluster.job(second.id()).startTime());
    cluster.end(first.id(), 0);
    assertEquals(0, held("a"));
    cluster.schedule();
    assertNotNull(cluster.job(second.id()).startTime());
  }

  @ParameterizedTest
  @CsvSource({"25.05, 'a,b,a'", "26.05, a:2;b:1"})
  void aRequeueRewritesThemInNewerReleases(String release, String shown) {
    cluster.configure(config -> config.release(release));
    JobId id = cluster.accepted(Fixture.batch().licenses("a,b,a").requeue(true));
    cluster.schedule();
    cluster.sendLaunch(id);
    NodeName node = cluster.job(id).batchHost();
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    assertEquals(shown, cluster.job(id).request().licenses());
    assertEquals(0, held("a"));
  }

  @ParameterizedTest
  @CsvSource({"25.05, false", "25.11, true"})
  void aJobThatAsksForNoneOfALicenseIgnoresItsShortage(String release, boolean starts) {
    cluster.configure(config -> config.release(release));
    accepted("a:2");
    cluster.schedule();
    Parameter fewer = Parameter.builder().name("Licenses").value("a:1,b").build();
    cluster.configure(config -> config.parameters(List.of(fewer)));
    Job job = accepted("a:0,b");
    cluster.schedule();
    assertEquals(starts, cluster.job(job.id()).startTime() != null);
    assertEquals(starts ? 1 : 0, held("b"));
  }

  @ParameterizedTest
  @CsvSource({"25.05, true", "25.11, false"})
  void aJobMayAskForNoneOfAnUnknownLicense(String release, boolean isRefused) {
    cluster.configure(config -> config.release(release));
    Reply reply = cluster.submit(Fixture.batch().licenses("c:0,b").build());
    assertEquals(isRefused, Reply.rejected(SlurmError.ESLURM_INVALID_LICENSES).equals(reply));
    cluster.schedule();
    assertEquals(isRefused ? 0 : 1, held("b"));
  }

  @Test
  void whatThereIsNotIsRefused() {
    for (String licenses : List.of("a:3", "c", "a:x", "a b")) {
      assertInstanceOf(
          Reply.Rejected.class,
          cluster.submit(Fixture.batch().licenses(licenses).build()),
          licenses);
    }
  }

  @Test
  void onlyAnOperatorGivesARunningJobOthers() {
    Job job = accepted("a");
    cluster.schedule();
    update(Fixture.ALICE, job.id(), "b");
    assertEquals(1, held("a"));
    update(Fixture.ROOT, job.id(), "b");
    assertEquals(0, held("a"));
    assertEquals(1, held("b"));
    update(Fixture.ALICE, job.id(), "");
    assertEquals(0, held("b"));
  }

  @Test
  void updatedLicensesAreHeldWithTheirCounts() {
    Job job = accepted("a");
    cluster.schedule();
    update(Fixture.ROOT, job.id(), "b,a:2");
    assertEquals("b:1;a:2", cluster.job(job.id()).heldLicenses());
    assertEquals("b,a:2", cluster.job(job.id()).request().licenses());
  }

  @Test
  void aRunningJobGetsMoreThanAreFreeButNotMoreThanExist() {
    Job job = accepted("a");
    accepted("a");
    cluster.schedule();
    update(Fixture.ROOT, job.id(), "a:3");
    assertEquals(2, held("a"));
    update(Fixture.ROOT, job.id(), "a:2");
    assertEquals(3, held("a"));
  }

  @Test
  void whoMustStartAtOnceIsToldWhatHinders() {
    accepted("a:2");
    cluster.schedule();
    Job late = accepted("a");
    assertEquals(SlurmError.ESLURM_DEPENDENCY, hindrance(late, Release.V22_05));
    assertEquals(SlurmError.ESLURM_LICENSES_UNAVAILABLE, hindrance(late, Release.V23_02));
  }

  @Test
  void theyAreReportedBeforeTheSizeOfAnAllocation() {
    cluster.configure(config -> config.release("24.11"));
    accepted("b");
    cluster.schedule();
    Reply reply = cluster.submit(Fixture.batch().licenses("b").minCpus(5).maxNodes(1).build());
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, reply);
    assertEquals(
        SlurmError.ESLURM_LICENSES_UNAVAILABLE,
        ImmediateStart.errorBefore(
            failed.error(), cluster.state(), cluster.job(failed.jobId()), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 0", "24.11, 600"})
  void anEstimateWaitsForThemInNewerReleases(String release, int seconds) {
    cluster.configure(config -> config.release(release));
    cluster.accepted(Fixture.batch().licenses("b").timeLimitMinutes(10));
    cluster.schedule();
    Job late = accepted("b");
    assertEquals(
        cluster.now().plusSeconds(seconds),
        WillRun.of(cluster.state(), late, cluster.now()).orElseThrow().time());
  }

  private SlurmError hindrance(Job job, Release release) {
    cluster.configure(config -> config.release(release.label()));
    return ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance();
  }

  /** What others use of a licence that slurmdbd keeps is not there for this cluster. */
  @Test
  void whatIsUsedElsewhereIsMissing() {
    RemoteLicense license =
        RemoteLicense.builder().name("c@server").total(2).elsewhere(1).lastConsumed(2).build();
    tell(List.of(license));
    Job two = accepted("c@server:2");
    Job one = accepted("c@server");
    cluster.schedule();
    assertEquals(JobReason.LICENSES, cluster.job(two.id()).reason());
    assertNotNull(cluster.job(one.id()).startTime());
  }

  /** A deficit was worked out anew, with what jobs held by then, when any other license changed. */
  @Test
  void newsOfOneLicenseLeavesTheDeficitOfAnother() {
    RemoteLicense scarce =
        RemoteLicense.builder().name("c@server").total(3).lastConsumed(2).build();
    tell(List.of(scarce));
    Job first = accepted("c@server");
    cluster.schedule();
    assertNotNull(cluster.job(first.id()).startTime());
    tell(List.of(scarce, RemoteLicense.builder().name("d@server").total(1).build()));
    Job second = accepted("c@server");
    cluster.schedule();
    assertEquals(JobReason.LICENSES, cluster.job(second.id()).reason());
  }

  private void matchShortNames() {
    List<Parameter> parameters =
        List.of(
            Parameter.builder().name("Licenses").value("a:2,b").build(),
            Parameter.builder().name("LicenseParameters").value("RemoteFuzzyMatch").build());
    cluster.configure(config -> config.release("26.05").parameters(parameters));
    tell(
        Stream.of("b@one", "c@one", "d@one", "d@two")
            .map(name -> RemoteLicense.builder().name(name).total(4).build())
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "c, c@one:1",
    "'c:2,a', c@one:2;a:1",
    "c|a, c@one:1|a:1",
    "'c,c@one', c@one:2",
    "b, b:1",
    "d@two, d@two"
  })
  void aShortNameFindsItsRemoteLicense(String asked, String stored) {
    matchShortNames();
    assertEquals(stored, accepted(asked).request().licenses());
    JobId other = accepted(null).id();
    update(Fixture.ROOT, other, asked);
    assertEquals(stored, cluster.job(other).request().licenses());
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .users("root")
            .nodes("n1")
            .start(cluster.now())
            .durationMinutes(60)
            .licenses("c:2")
            .build());
    assertEquals("c@one:2", cluster.state().reservations().values().iterator().next().licenses());
  }

  @ParameterizedTest
  @CsvSource({"d", "c:5", "c@", "one"})
  void aShortNameNeedsOneServerWithEnough(String asked) {
    matchShortNames();
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_LICENSES),
        cluster.submit(Fixture.batch().licenses(asked).build()));
  }

  @ParameterizedTest
  @CsvSource({"25.11, a:2, false", "26.05, a:2, true", "26.05, b, true", "26.05, a, false"})
  void aPendingJobIsHeldIfItsLicensesAreRemoved(String release, String asked, boolean isHeld) {
    cluster.configure(config -> config.release(release));
    JobId id = accepted(asked).id();
    Parameter fewer = Parameter.builder().name("Licenses").value("a").build();
    cluster.configure(config -> config.parameters(List.of(fewer)));
    cluster.schedule();
    Job job = cluster.job(id);
    assertEquals(isHeld, job.priority() == 0);
    assertEquals(
        isHeld ? "License request '" + asked + "' is no longer valid, holding job" : null,
        job.stateDescription());
  }

  @ParameterizedTest
  @CsvSource({"25.05, a:2, false", "25.11, a:2, true", "26.05, b:1, true", "26.05, a:1, false"})
  void aRequeueHoldsAJobWhoseLicensesWereRemoved(String release, String asked, boolean isHeld) {
    cluster.configure(config -> config.release(release));
    Job job = requeuedUnder(asked, Parameter.builder().name("Licenses").value("a").build());
    assertEquals(JobState.PENDING, job.state());
    assertEquals(isHeld, job.priority() == 0);
    assertEquals(isHeld, job.reason() == JobReason.HELD_BY_ADMIN);
    assertEquals(
        isHeld ? "License request '" + asked + "' is no longer valid, holding job" : null,
        job.stateDescription());
  }

  @Test
  void aRequeuedJobFollowsItsLicenseIntoTheDatabase() {
    matchShortNames();
    Job job =
        requeuedUnder(
            "b",
            Parameter.builder().name("Licenses").value("a").build(),
            Parameter.builder().name("LicenseParameters").value("RemoteFuzzyMatch").build());
    assertEquals("b@one:1", job.request().licenses());
    assertEquals(JobReason.NONE, job.reason());
  }

  /** Starts a job, changes the configuration, and requeues the job. */
  private Job requeuedUnder(String licenses, Parameter... parameters) {
    JobId id = cluster.accepted(Fixture.batch().licenses(licenses).requeue(true));
    cluster.schedule();
    cluster.sendLaunch(id);
    NodeName node = cluster.job(id).batchHost();
    cluster.configure(config -> config.parameters(List.of(parameters)));
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    return cluster.job(id);
  }

  @Test
  void aPendingJobFollowsItsLicenseIntoTheDatabase() {
    matchShortNames();
    JobId id = accepted("b").id();
    List<Parameter> moved =
        List.of(
            Parameter.builder().name("Licenses").value("a").build(),
            Parameter.builder().name("LicenseParameters").value("RemoteFuzzyMatch").build());
    cluster.configure(config -> config.parameters(moved));
    cluster.schedule();
    assertEquals("b@one:1", cluster.job(id).request().licenses());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void runningJobsAndReservationsFollowTheirLicenseIntoTheDatabase(boolean databaseFirst) {
    configureLicenses("a,b:4");
    JobId running = accepted("a,b:2").id();
    JobId other = accepted(null).id();
    cluster.schedule();
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .users("root")
            .flags(ReservationFlag.ANY_NODES.bit())
            .start(cluster.now())
            .durationMinutes(60)
            .licenses("b")
            .build());
    List<RemoteLicense> remote =
        List.of(RemoteLicense.builder().name("b@one").total(4).lastConsumed(2).build());
    if (databaseFirst) {
      tell(remote);
    }
    configureLicenses("a");
    tell(remote);

    assertEquals("a:1;b@one:2", cluster.job(running).request().licenses());
    assertNull(cluster.job(other).request().licenses());
    assertEquals(List.of(0L, 2L), List.of(held("b"), held("b@one")));
    assertEquals(0, cluster.state().facts().remoteLicenses().getFirst().deficit());
    assertEquals("b@one:1", cluster.state().reservations().values().iterator().next().licenses());
    JobId waiting = accepted("b:2").id();
    cluster.schedule();
    assertEquals(JobReason.LICENSES, cluster.job(waiting).reason());
  }

  private void configureLicenses(String licenses) {
    cluster.configure(config ->
        config
            .release("26.05")
            .parameters(
                Fixture.parameters("Licenses=" + licenses, "LicenseParameters=RemoteFuzzyMatch")));
  }

  private void tell(List<RemoteLicense> licenses) {
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .licensesTold(true)
            .licenses(licenses)
            .build());
  }
}
