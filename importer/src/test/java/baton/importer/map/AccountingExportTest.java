package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.Sluid;
import baton.controller.rules.accounting.AccountingRecords;
import baton.controller.rules.accounting.JobRecords;
import baton.importer.Fixture;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormats;
import baton.importer.write.StateWriter;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.MessageType;
import baton.protocol.message.TresRecord;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedTres;
import baton.protocol.type.Bytes;
import baton.protocol.type.Ints;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What slurmdbd has of jobs stays right when slurmctld goes on with them. */
final class AccountingExportTest {
  private static final int LIFTED = 0xffff;

  @TempDir Path directory;

  /** With slurmdbd, and one more setting. */
  private static ClusterState accounted(ImportedFixture fixture, String name, String value) {
    ClusterState state = fixture.state();
    List<Parameter> set =
        List.of(
            Parameter.builder()
                .name("AccountingStorageType")
                .value("accounting_storage/slurmdbd")
                .build(),
            Parameter.builder().name(name).value(value).build());
    return state.toBuilder().config(state.config().toBuilder().parameters(set).build()).build();
  }

  private static ClusterState accounted(ImportedFixture fixture) {
    return accounted(fixture, "AccountingStoreFlags", "job_script,job_env");
  }

  private static Job running(ImportedFixture fixture) {
    return fixture.state().jobs().values().stream()
        .filter(job -> job.state() == JobState.RUNNING && job.request().batch())
        .findFirst()
        .orElseThrow();
  }

  private static Job unanswered(Job like, long id) {
    return like.toBuilder().id(JobId.of(id)).databaseIndex(0).build();
  }

  private static Bytes start(ClusterState state, Job job, Release release) {
    return PersistentMessage.encode(
        new Message(MessageType.DBD_JOB_START, JobRecords.start(state, job)), release);
  }

  private static ClusterState queued(ClusterState state, Release release, List<Bytes> messages) {
    ClusterState next = state;
    for (Bytes message : messages) {
      next =
          next.with(
              DbdMessage.builder()
                  .id(DbdMessageId.of(next.dbdMessages().size() + 1L))
                  .protocolVersion(release.protocolVersion())
                  .message(message)
                  .build());
    }
    return next;
  }

  private StateDirectory exported(String release, ClusterState state) throws IOException {
    return StateDirectory.open(ImportedFixture.saved(release, state, directory)).orElseThrow();
  }

  /** slurmctld tells of it past the queue, and the older word would then undo its start. */
  @Test
  void noWordIsQueuedOfARunThatSlurmctldTellsOfItself() throws IOException {
    Release release = Release.V22_05;
    ImportedFixture fixture = ImportedFixture.of("22.05");
    Job waits = unanswered(fixture.job("later"), 5000);
    Job earlier = waits.toBuilder().submitTime(waits.submitTime().minusSeconds(9)).build();
    Job known = unanswered(waits, 5001).toBuilder().databaseIndex(77).build();
    Job requeued = unanswered(waits, 5002).toBuilder().stateFlags(JobFlag.COMPLETING.bit()).build();
    Job runs = running(fixture).toBuilder().databaseIndex(0).build();
    ClusterState state = accounted(fixture).with(waits).with(known).with(requeued).with(runs);
    List<Bytes> left = new ArrayList<>();
    for (Job job : List.of(earlier, known, requeued, runs, unanswered(waits, 5003))) {
      left.add(start(state, job, release));
    }
    left.add(Bytes.of(Arrays.copyOf(left.get(0).toByteArray(), 9)));
    List<Bytes> all = new ArrayList<>(left);
    all.add(1, start(state, waits, release));
    assertEquals(left, exported("22.05", queued(state, release, all)).dbdMessages().messages());
  }

  @Test
  void from2411OnTheQueueIsTheOnlyWay() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job waits = unanswered(fixture.job("later"), 5000);
    ClusterState state = accounted(fixture).with(waits);
    List<Bytes> all = List.of(start(state, waits, Release.V24_11));
    assertEquals(
        all, exported("24.11", queued(state, Release.V24_11, all)).dbdMessages().messages());
  }

  /** It kept its start in slurmdbd, and a cancel charged it for the whole wait. */
  @Test
  void slurmdbdIsToldOfAJobThatGoesBackAsWaiting() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job boots = running(fixture).toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build();
    List<Bytes> told = exported("24.11", accounted(fixture).with(boots)).dbdMessages().messages();
    DbdJobStart last =
        (DbdJobStart) PersistentMessage.decode(told.getLast(), Release.V24_11).body();
    assertEquals(boots.id(), last.jobId());
    assertEquals(JobState.PENDING.value(), last.jobState());
    assertEquals(0, last.startTime());
  }

  private static Job taken(ImportedFixture fixture, SavedJob saved) {
    ClusterState state = fixture.state();
    return new JobImport(
            state.order(), new SavedGres(state.config()), state.facts().now(), Map.of(1L, "normal"))
        .of(saved, JobImport.Blobs.NONE);
  }

  private static SavedJob back(ImportedFixture fixture, ClusterState state, SavedJob saved) {
    StateExport export = fixture.export(state);
    export.note(saved);
    SavedJob back = export.of(saved).get(0);
    assertEquals(List.of(), export.takeFailures());
    return back;
  }

  /** A task that was split off its array has a number at once, and a record when it starts. */
  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void aJobWithANumberAndNoRecordIsToldOnce(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    SavedJob told = fixture.saved(fixture.job("held"));
    SavedJob untold = told.toBuilder().databaseFlags(0).build();
    Job job = taken(fixture, untold);
    ClusterState state = accounted(fixture, "AccountingStoreFlags", "job_comment").with(job);
    assertEquals(0, job.databaseIndex());
    assertEquals(0, JobRecords.start(state, job).databaseFlags());
    assertEquals(told.databaseIndex(), JobRecords.start(state, job).databaseIndex());
    assertEquals(told, back(fixture, state, untold));
    Job answered = job.toBuilder().databaseIndex(told.databaseIndex()).build();
    assertEquals(told, back(fixture, state.with(answered), untold));
    assertEquals(untold, back(fixture, fixture.state().with(job), untold));
  }

  /** Baton does not tell of its end: slurmctld is to make up for it when it starts. */
  @Test
  void whatEndedWithoutARecordGoesBackSo() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    SavedJob untold = fixture.saved(fixture.job("cancelled")).toBuilder().databaseFlags(0).build();
    Job job = taken(fixture, untold);
    assertEquals(untold.databaseIndex(), job.databaseIndex());
    assertEquals(0, back(fixture, accounted(fixture).with(job), untold).databaseFlags());
  }

  /** slurmctld clears the flags as it requeues a job, whose steps have yet to end. */
  @Test
  void aRunThatIsCleanedUpKeepsItsRecord() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    SavedJob saved =
        fixture.saved(fixture.job("completing")).toBuilder()
            .jobState(JobState.PENDING.value() | JobFlag.COMPLETING.bit())
            .databaseFlags(0)
            .build();
    assertEquals(saved.databaseIndex(), taken(fixture, saved).databaseIndex());
  }

  private static void assertDigests(ClusterState state, Job job, SavedJob saved) {
    DbdJobStart told = JobRecords.start(state, job.toBuilder().databaseIndex(0).build());
    assertNotNull(told.scriptHash());
    assertEquals(told.scriptHash(), saved.details().scriptHash());
    assertEquals(told.environmentHash(), saved.details().environmentHash());
  }

  /** Without them slurmctld sends no script, neither of this run nor of later ones and tasks. */
  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aJobThatBatonAcceptedGoesBackWithItsDigests(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job own = fixture.job("later").toBuilder().id(JobId.of(5000)).build();
    ClusterState state = accounted(fixture).with(own);
    assertDigests(state, own, fixture.export(state).of(own).orElseThrow());
    assertNull(
        fixture.export(fixture.state().with(own)).of(own).orElseThrow().details().scriptHash());
  }

  /** slurmdbd files a script under the digest that it was told with the record. */
  @Test
  void slurmctldsDigestsStayUnlessBatonsWaitForAnAnswer() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job job = fixture.job("later");
    SavedJob bare = fixture.saved(job);
    SavedJob saved =
        bare.toBuilder()
            .details(bare.details().toBuilder().scriptHash("2:a").environmentHash("2:b").build())
            .build();
    assertEquals(saved, back(fixture, accounted(fixture), saved));
    Job anew = job.toBuilder().databaseIndex(0).build();
    Job resized = job.toBuilder().resizeTime(job.submitTime()).build();
    for (Job told : List.of(anew, resized)) {
      ClusterState state = accounted(fixture).with(told);
      assertDigests(state, told, back(fixture, state, saved));
    }
  }

  private static ClusterState counting(ImportedFixture fixture, String counted, TresKind... more) {
    List<TresRecord> kinds = new ArrayList<>(tres(StateDirectory.open(Fixture.of("24.11")).get()));
    for (TresKind one : more) {
      kinds.add(TresRecord.builder().id(one.id()).type(one.type()).name(one.name()).build());
    }
    ClusterState state = accounted(fixture, "AccountingStorageTRES", counted);
    return state.toBuilder()
        .accounting(state.accounting().withTres(AccountingRecords.tres(kinds)))
        .build();
  }

  private static List<TresRecord> tres(StateDirectory saved) {
    return saved.read(StateFormats.TRES).records().get(0).tres();
  }

  /** The fixture as it would be had its slurmctld not counted one resource. */
  private StateSource savedWithout(String name, ImportedFixture fixture) throws IOException {
    StateDirectory whole = StateDirectory.open(Fixture.of("24.11")).orElseThrow();
    List<TresRecord> all = tres(whole);
    int place = all.stream().map(TresRecord::name).toList().indexOf(name);
    String amount = "," + all.get(place).id() + "=\\d+";
    List<TresRecord> left = new ArrayList<>(all);
    left.remove(place);
    // an operator lifted the limit of the last
    int[] limits = new int[left.size()];
    limits[limits.length - 1] = LIFTED;
    List<SavedJob> jobs = new ArrayList<>();
    for (SavedJob job : fixture.jobs().records()) {
      String held = job.tresAllocated();
      jobs.add(
          job.toBuilder()
              .tresRequested(job.tresRequested().replaceAll(amount, ""))
              .tresAllocated(held == null ? null : held.replaceAll(amount, ""))
              .limitSet(job.limitSet().toBuilder().tres(Ints.owning(limits)).build())
              .build());
    }
    Path less = Files.createDirectory(directory.resolve("less"));
    try (StateWriter out = new StateWriter(less, Release.V24_11)) {
      write(out, whole, StateFormats.TRES, List.of(SavedTres.builder().tres(left).build()));
      write(out, whole, StateFormats.JOBS, jobs);
      out.commit();
    }
    return Fixture.of("24.11")
        .with("last_tres", Files.readAllBytes(less.resolve("last_tres")))
        .with("job_state", Files.readAllBytes(less.resolve("job_state")));
  }

  private static <H, R> void write(
      StateWriter target, StateDirectory like, StateFormat<H, R> format, List<R> records)
      throws IOException {
    target.write(
        format,
        like.header(format).orElseThrow(),
        out -> {
          for (R record : records) {
            out.writeSayable(record);
          }
        });
  }

  /** slurmctld goes by the saved amounts for limits, and tells them to slurmdbd at each end. */
  @Test
  void whatIsCountedSinceTheTakeoverGoesBackCounted() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job own = fixture.job("gpus").toBuilder().id(JobId.of(5000)).sluid(Sluid.NONE).build();
    ClusterState state = counting(fixture, "gres/gpu,license/matlab").with(own);
    Path target = Files.createDirectory(directory.resolve("target"));
    StateExporter.export(
        state,
        savedWithout("gpu", fixture),
        ImportedFixture.contents("24.11"),
        Release.V24_11,
        new WrittenScripts(),
        target);
    StateDirectory saved = StateDirectory.open(StateSource.of(target)).orElseThrow();
    List<Long> all = ids(StateDirectory.open(Fixture.of("24.11")).orElseThrow());
    assertEquals(all, ids(saved));
    for (SavedJob back : saved.read(StateFormats.JOBS).records()) {
      boolean isOwn = back.jobId().equals(own.id());
      SavedJob was =
          fixture.saved(isOwn ? fixture.job("gpus") : state.jobs().require(back.jobId()));
      assertEquals(was.tresRequested(), back.tresRequested(), back.name());
      assertEquals(was.tresAllocated(), back.tresAllocated(), back.name());
      assertEquals(all.size(), back.limitSet().tres().size());
      assertEquals(isOwn ? 0 : LIFTED, back.limitSet().tres().get(all.size() - 1));
    }
  }

  /** slurmctld would show the old request, count it for limits and report it to slurmdbd. */
  @Test
  void changedGpusAndLicensesGoBackCounted() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job held = fixture.job("held");
    Job gpus = fixture.job("gpus");
    JobRequest more = held.request().toBuilder().tresPerNode("gres/gpu:2").build();
    JobRequest licensed = fixture.job("later").request().toBuilder().licenses("matlab:2").build();
    JobRequest none =
        gpus.request().toBuilder().tresPerJob(null).tresPerNode(null).tresPerTask(null).build();
    ClusterState state =
        counting(fixture, "gres/gpu,license/matlab")
            .with(held.toBuilder().request(more).build())
            .with(fixture.job("later").toBuilder().request(licensed).build())
            .with(gpus.toBuilder().request(none).requestedTres(null).build());
    StateDirectory saved = exported("24.11", state);
    Map<String, SavedJob> back = new HashMap<>();
    saved.read(StateFormats.JOBS).records().forEach(job -> back.put(job.name(), job));
    Map<String, Long> ids = new HashMap<>();
    tres(saved).forEach(kind -> ids.put(kind.name(), kind.id()));
    String gpu = "," + ids.get("gpu") + "=";
    assertEquals(fixture.saved(held).tresRequested() + gpu + 2, back.get("held").tresRequested());
    assertTrue(back.get("held").tresRequestedFormatted().endsWith("gres/gpu=2"));
    assertTrue(back.get("later").tresRequested().endsWith("," + ids.get("matlab") + "=2"));
    assertTrue(fixture.saved(gpus).tresRequested().contains(gpu));
    assertFalse(back.get("gpus").tresRequested().contains(gpu));
  }

  private static List<Long> ids(StateDirectory saved) {
    return tres(saved).stream().map(TresRecord::id).toList();
  }

  /** slurmctld leaves it out of its list too, in which the limits of jobs have their places. */
  @Test
  void whatOnlyOtherClustersCountIsNotSaved() throws IOException {
    TresKind other = TresKind.builder().id(1900).type("gres").name("fpga").build();
    ClusterState state = counting(ImportedFixture.of("24.11"), "gres/gpu,license/matlab", other);
    assertArrayEquals(
        Fixture.of("24.11").bytes("last_tres"),
        exported("24.11", state).whole("last_tres").orElseThrow());
  }

  /** slurmctld tells of each ended job again when it starts, and adds to what a running one has. */
  @Test
  void energyGoesThereAndBack() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    SavedJob saved = fixture.saved(fixture.job("gpu"));
    assertEquals(NoVal.NO_VAL64, fixture.job("gpu").consumedJoules());
    Job used = fixture.job("gpu").toBuilder().consumedJoules(4711).build();
    SavedJob back = back(fixture, fixture.state().with(used), saved);
    assertEquals(
        Set.of("1=1", "2=100", "3=4711", "4=1", "5=1", "1001=1"),
        Set.of(back.tresAllocated().split(",")));
    assertEquals(4711, taken(fixture, back).consumedJoules());
    Job unmeasured = used.toBuilder().consumedJoules(0).build();
    assertEquals(
        saved.tresAllocated(),
        back(fixture, fixture.state().with(unmeasured), saved).tresAllocated());

    Job own = fixture.job("done").toBuilder().id(JobId.of(5000)).consumedJoules(12).build();
    assertEquals(
        "1=1,2=100,3=12,4=1,5=1",
        fixture.export(fixture.state().with(own)).of(own).orElseThrow().tresAllocated());
  }

  /** Once slurmctld has told slurmdbd of these, sacct shows no nodes instead of those requested. */
  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aJobThatNeverRanGoesBackWithoutTheTresOfARestart(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    SavedJob saved =
        fixture.saved(fixture.job("held")).toBuilder()
            .jobState(JobState.CANCELLED.value())
            .tresAllocated("3=18446744073709551614")
            .build();
    assertNull(back(fixture, fixture.state().with(taken(fixture, saved)), saved).tresAllocated());

    SavedJob ran = saved.toBuilder().tresAllocated("1=1,4=1,5=1").build();
    assertEquals(
        ran.tresAllocated(),
        back(fixture, fixture.state().with(taken(fixture, ran)), ran).tresAllocated());
  }

  /** slurmctld works out licences anew from the first, and tells slurmdbd the second. */
  @Test
  void licencesAndReservationGoBackAsAskedFor() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Job job = fixture.job("licences");
    JobRequest other =
        job.request().toBuilder().licenses("matlab:1").reservation("maintenance").build();
    Job changed = job.toBuilder().request(other).build();
    Job own = changed.toBuilder().id(JobId.of(5000)).build();
    ClusterState state = fixture.state().with(changed).with(own);
    for (SavedJob back :
        List.of(
            back(fixture, state, fixture.saved(job)),
            fixture.export(state).of(own).orElseThrow())) {
      assertEquals("matlab:1", back.licensesRequested());
      assertEquals("maintenance", back.details().reservationRequested());
    }
  }
}
