package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.JobChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Ownership;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.LeftBehind;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.importer.write.StateWriter;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the dependents and fellow components of a job that an import leaves out. */
class DroppedJobsTest {
  private static final String RELEASE = "24.11";

  @TempDir Path directory;

  private final Map<JobId, SavedJob> records = new LinkedHashMap<>();
  private String release;
  private ImportedFixture fixture;
  private ClusterState cluster;
  private StateImporter importer;

  @ParameterizedTest
  @ValueSource(strings = {"afterok", "afternotok", "aftercorr"})
  void aDependentWaitsForADecision(String kind) throws IOException {
    begin(RELEASE);
    Job lost = drop(fixture.job("held"));
    JobId waits = depend("large", kind + ":" + lost.id());
    take();
    assertUndecided(waits, kind + ":" + lost.id());

    StateImporter dryRun = importer(saved(), true);
    dryRun.read(fixture.configured());
    assertEquals(importer.changes(), dryRun.changes());

    carryOut(
        UpdateJob.builder()
            .time(now())
            .caller(baton.controller.apply.Fixture.ROOT)
            .jobId(waits)
            .changes(JobChanges.builder().dependency("").build())
            .build());
    assertTrue(job(waits).dependencySatisfied());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void itStillWaitsAfterAHandback(String label) throws IOException {
    begin(label);
    Job lost = drop(fixture.job("two"));
    JobId waits = depend("large", "afterok:" + lost.id());
    take();
    Job back = handedBack().state().jobs().require(waits);
    assertEquals("afterok:" + lost.id() + "(failed)", back.request().dependency());
    assertTrue(RequestFlag.KEEP_INVALID_DEPENDENCY.isIn(back.request().bitFlags()));
  }

  /** Such a record is no loss, so it is left out without --without-lost. */
  @Test
  void aJobThatHadEndedCountsToo() throws IOException {
    begin(RELEASE);
    Job lost = fixture.job("failed");
    edit(lost, saved -> saved.partition(null));
    JobId waits = depend("large", "afterok:" + lost.id());
    importer(saved(), false).read(fixture.configured());
    take();
    assertUndecided(waits, "afterok:" + lost.id());
  }

  @Test
  void otherConditionsAreJudgedAsBefore() throws IOException {
    begin(RELEASE);
    JobId lost = drop(fixture.job("held")).id();
    JobId runs = fixture.job("two").id();
    JobId any = depend("large", "afterany:" + lost);
    JobId either = depend("next", "afterok:" + lost + "?afterany:" + runs);
    JobId forgotten = depend("down", "afterok:9999");
    take();
    assertNull(job(any).request().dependency());
    assertNull(job(forgotten).request().dependency());
    assertEquals(
        "afterok:%s(failed)?afterany:%s(unfulfilled)".formatted(lost, runs),
        job(either).request().dependency());
  }

  @Test
  void aDroppedTaskCountsForItselfAndItsArray() throws IOException {
    begin(RELEASE);
    List<Job> running = runningTasks();
    Job lost = drop(running.get(0));
    String array = lost.arrayJobId() + "_";
    JobId onTask = depend("large", "afterok:" + array + lost.arrayTaskId());
    JobId onAll = depend("next", "afterok:" + array + "*");
    JobId onOther = depend("down", "afterok:" + array + running.get(1).arrayTaskId());
    JobId onEach = depend("waitsarray", "aftercorr:" + array + "*");
    take();
    assertUndecided(onTask, "afterok:" + array + lost.arrayTaskId());
    assertUndecided(onAll, "afterok:" + array + "*");
    assertUndecided(onEach, "aftercorr:" + array + "*");
    assertTrue(job(onOther).request().dependency().endsWith("(unfulfilled)"));
  }

  @Test
  void tasksWhoseCounterpartsRemainKeepWaitingForThem() throws IOException {
    begin(RELEASE);
    Job lost = drop(runningTasks().get(0));
    JobId onEach = depend("waitsarray", "aftercorr:" + lost.arrayJobId() + "_*");
    // tasks 8 and 9, which are pending in the other array
    edit(
        fixture.job("waitsarray"),
        saved -> saved.arrayTasks(saved.build().arrayTasks().toBuilder().taskIds("0x300").build()));
    take();
    assertTrue(job(onEach).request().dependency().endsWith("(unfulfilled)"));
  }

  @Test
  void aDroppedArrayCountsForItsPendingTasks() throws IOException {
    begin(RELEASE);
    JobId whole = drop(fixture.job("waitsarray")).id();
    JobId begun = drop(fixture.state().jobs().require(runningTasks().get(0).arrayJobId())).id();
    Map<String, String> conditions =
        Map.of(
            "large", "afterok:" + whole + "_*",
            "next", "afternotok:" + whole + "_3",
            "down", "afterok:" + begun + "_*",
            "licences", "afterok:" + begun + "_9");
    conditions.forEach(this::depend);
    take();
    conditions.forEach((name, condition) -> assertUndecided(fixture.job(name).id(), condition));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aPendingHeterogeneousJobIsLeftOutWhole(int lost) throws IOException {
    begin(RELEASE);
    List<Job> parts = components("hetwaits");
    drop(parts.get(lost));
    JobId other = parts.get(1 - lost).id();
    JobId waits = depend("large", "afterok:" + other);
    String refusal =
        assertThrows(LeftBehind.class, () -> importer(saved(), false).read(fixture.configured()))
            .getMessage();
    assertTrue(refusal.contains("job " + other + " is part of heterogeneous job"), refusal);
    take();
    assertFalse(cluster.jobs().contains(other));
    assertUndecided(waits, "afterok:" + other);
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aRunningLeaderGoesOnButNeverStartsAgain(String label) throws IOException {
    begin(label);
    List<Job> parts = components("het");
    JobId leader = parts.get(0).id();
    drop(parts.get(1));
    take();
    assertEquals(JobState.RUNNING, job(leader).state());
    assertFalse(job(leader).request().requeue());
    assertTold("heterogeneous job " + leader + " keeps running with only " + leader);
    assertEquals(leader.toString(), handedBack().saved(job(leader)).hetJobIdSet());

    carryOut(
        SignalJob.builder()
            .time(now())
            .caller(baton.controller.apply.Fixture.ROOT)
            .jobId(leader)
            .build());
    assertEquals(JobState.CANCELLED, job(leader).state());
  }

  @Test
  void aScriptThatAwaitsItsLaunchIsNotLaunched() throws IOException {
    begin(RELEASE);
    List<Job> parts = components("het");
    drop(parts.get(1));
    edit(
        parts.get(0),
        saved ->
            saved.steps(
                saved.build().steps().stream()
                    .filter(step -> step.stepId() != StepId.BATCH.value())
                    .toList()));
    take();
    assertFalse(cluster.jobs().contains(parts.get(0).id()));
  }

  @Test
  void runningComponentsDoNotOutliveTheirLeader() throws IOException {
    begin(RELEASE);
    List<Job> parts = components("het");
    drop(parts.get(0));
    take();
    assertFalse(cluster.jobs().contains(parts.get(1).id()));
    assertTrue(cluster.stepsOf(parts.get(1).id()).isEmpty());
  }

  @Test
  void aLostScriptCancelsAllComponents() throws IOException {
    begin(RELEASE);
    List<Job> parts = components("hetwaits");
    take(Fixture.of(release).with(JobFiles.scriptPath(parts.get(0).id()), null));
    parts.forEach(part -> assertEquals(JobState.CANCELLED, job(part.id()).state()));
  }

  private void begin(String label) {
    release = label;
    fixture = ImportedFixture.of(label);
    fixture.jobs().records().forEach(saved -> records.put(saved.jobId(), saved));
  }

  private void edit(Job job, UnaryOperator<SavedJob.Builder> change) {
    records.put(job.id(), change.apply(records.get(job.id()).toBuilder()).build());
  }

  private Job drop(Job job) {
    edit(job, saved -> saved.partition("gone"));
    return job;
  }

  /** The job also asks to be cancelled if the dependency fails. */
  private JobId depend(String name, String condition) {
    Job job = fixture.job(name);
    SavedJob was = records.get(job.id());
    edit(
        job,
        saved ->
            saved
                .bitFlags(was.bitFlags() | RequestFlag.KILL_INVALID_DEPENDENCY.bit())
                .details(was.details().toBuilder().dependency(condition).build()));
    return job.id();
  }

  private List<Job> components(String name) {
    return HetGroups.withOthers(fixture.state(), fixture.job(name));
  }

  private List<Job> runningTasks() {
    return fixture.state().jobs().values().stream()
        .filter(job -> JobArrays.isTask(job) && JobLifecycle.isRunning(job))
        .toList();
  }

  private StateSource saved() throws IOException {
    Path written = Files.createTempDirectory(directory, "saved");
    try (StateWriter writer = new StateWriter(written, fixture.jobs().release().orElseThrow())) {
      writer.write(
          StateFormats.JOBS,
          fixture.jobs().header().orElseThrow(),
          out -> {
            for (SavedJob job : records.values()) {
              out.write(job);
            }
          });
      writer.commit();
    }
    String name = StateFormats.JOBS.fileName();
    return Fixture.of(release).with(name, Files.readAllBytes(written.resolve(name)));
  }

  private ImportedFixture handedBack() throws IOException {
    // with the names of scripts that the export of a fixture knows
    ClusterState taken = ImportedFixture.of(saved()).state();
    Path back = Files.createTempDirectory(directory, "back");
    return ImportedFixture.of(ImportedFixture.saved(release, taken, back));
  }

  private StateImporter importer(StateSource source, boolean withoutLost) {
    StateDirectory files = StateDirectory.open(source).orElseThrow();
    return new StateImporter(
        files,
        StateFiles.read(files),
        ImportAhead.none(1),
        part -> carryOut(part.toBuilder().time(now()).build()),
        withoutLost,
        List.of());
  }

  private void take() throws IOException {
    take(saved());
  }

  private void take(StateSource source) throws IOException {
    cluster = fixture.configured();
    carryOut(AdoptFormat.builder().time(now()).format(Format.newest()).build());
    carryOut(ChangeOwnership.builder().time(now()).ownership(Ownership.STANDBY).build());
    importer = importer(source, true);
    importer.run(cluster, false);
  }

  private Instant now() {
    return Instant.ofEpochSecond(fixture.jobs().header().orElseThrow().savedAt());
  }

  private void carryOut(Command command) {
    Outcome outcome = baton.controller.apply.Fixture.sound(StateMachine.apply(cluster, command));
    assertFalse(outcome.reply() instanceof Reply.Rejected, outcome.reply()::toString);
    cluster = outcome.next();
  }

  private Job job(JobId id) {
    return cluster.jobs().require(id);
  }

  private void assertUndecided(JobId id, String condition) {
    assertEquals(condition + "(failed)", job(id).request().dependency());
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(JobReason.DEPENDENCY_NEVER_SATISFIED, job(id).reason());
    assertFalse(job(id).dependencySatisfied());
    assertTold("job " + id + " depends on a job that is left out: " + condition);
  }

  private void assertTold(String text) {
    assertTrue(importer.changes().toString().contains(text), importer.changes()::toString);
  }
}
