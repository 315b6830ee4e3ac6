package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.importer.Fixture;
import baton.importer.StateExporter;
import baton.importer.UnreadableContent;
import baton.importer.WrittenScripts;
import baton.importer.read.ConsistencyCheck;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that was imported goes back to slurmctld. */
class StateExporterTest {
  @TempDir Path directory;

  private List<Fault> export(ImportedFixture fixture, String from, String to) throws IOException {
    return export(fixture, from, to, new WrittenScripts(), directory);
  }

  private static List<Fault> export(
      ImportedFixture fixture, String from, String to, WrittenScripts written, Path target)
      throws IOException {
    return StateExporter.export(
        fixture.state(),
        Fixture.of(from),
        ImportedFixture.contents(from),
        Release.ofLabel(to).orElseThrow(),
        written,
        target);
  }

  @Test
  void aSecondExportTakesTheScriptsOfTheFirst() throws IOException {
    WrittenScripts written = new WrittenScripts();
    Path first = Files.createDirectory(directory.resolve("first"));
    Path second = Files.createDirectory(directory.resolve("second"));
    export(ImportedFixture.of("24.11"), "24.11", "24.11", written, first);
    assertEquals(List.of(), export(ImportedFixture.of("24.11"), "24.11", "24.11", written, second));
    Fixture was = Fixture.of("24.11");
    for (String path : was.paths()) {
      assertArrayEquals(was.bytes(path), Files.readAllBytes(second.resolve(path)), path);
    }
    assertTrue(StateSource.of(first).paths().stream().noneMatch(path -> path.endsWith("/script")));
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void nothingChangedNoByteDoes(String release) throws IOException {
    assertEquals(List.of(), export(ImportedFixture.of(release), release, release));
    Fixture was = Fixture.of(release);
    assertEquals(was.paths(), StateSource.of(directory).paths());
    for (String path : was.paths()) {
      assertArrayEquals(was.bytes(path), Files.readAllBytes(directory.resolve(path)), path);
    }
  }

  /** slurmctld ends itself when it comes to launch a job that lacks one of its two files. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobWhoseFilesAreLostGoesBackWithoutEither(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = one(fixture, JobState.PENDING);
    Job runs = one(fixture, JobState.RUNNING);
    StateExporter.Contents whole = ImportedFixture.contents(release);
    List<Fault> faults =
        StateExporter.export(
            fixture.state(),
            Fixture.of(release),
            id -> {
              if (id.equals(waits.request().environment()) || id.equals(runs.request().script())) {
                throw new UnreadableContent("its file is damaged");
              }
              return whole.read(id);
            },
            Release.ofLabel(release).orElseThrow(),
            new WrittenScripts(),
            directory);
    assertEquals(
        Set.of(
            "job_state: job "
                + waits.id()
                + " cannot start any more, and slurmctld will fail it:"
                + " its file is damaged",
            "job_state: job " + runs.id() + " cannot be queued again: its file is damaged"),
        faults.stream().map(Fault::toString).collect(Collectors.toSet()));
    StateDirectory saved = StateDirectory.open(StateSource.of(directory)).orElseThrow();
    List<SavedJob> jobs = saved.read(StateFormats.JOBS).records();
    assertEquals(fixture.state().jobs().size(), jobs.size());
    for (Job lost : List.of(waits, runs)) {
      assertFalse(Files.exists(directory.resolve(JobFiles.scriptPath(lost.id()))));
      assertFalse(Files.exists(directory.resolve(JobFiles.environmentPath(lost.id()))));
      SavedJob record =
          jobs.stream().filter(job -> job.jobId().equals(lost.id())).findFirst().orElseThrow();
      assertEquals(0, record.details().requeue());
    }
  }

  private static Job one(ImportedFixture fixture, JobState state) {
    return fixture.state().jobs().values().stream()
        .filter(job -> job.state() == state && job.request().batch())
        .filter(job -> job.arrayJobId().value() == 0 && !HetGroups.isComponent(job))
        .findFirst()
        .orElseThrow();
  }

  /** A cluster that never had a slurmctld or a slurmdbd has no files of accounting. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void anExportWithoutAccountingIsConsistent(String release) throws IOException {
    baton.controller.apply.Fixture cluster = baton.controller.apply.Fixture.withNodes(1);
    cluster.accepted(baton.controller.apply.Fixture.batch().batch(false).script(null));
    cluster.schedule();
    StateExporter.export(
        cluster.state(),
        StateSource.of(Files.createDirectory(directory.resolve("none"))),
        id -> Optional.empty(),
        Release.ofLabel(release).orElseThrow(),
        new WrittenScripts(),
        Files.createDirectory(directory.resolve("saved")));
    StateDirectory saved =
        StateDirectory.open(StateSource.of(directory.resolve("saved"))).orElseThrow();
    ConsistencyCheck check =
        new ConsistencyCheck(StateFiles.read(saved), saved.release(), saved.paths());
    StateFile<JobStateHeader, SavedJob> jobs = saved.scan(StateFormats.JOBS, check::accept);
    assertEquals(1, jobs.count());
    assertEquals(List.of(), check.end(jobs.header().orElseThrow()));
  }

  /** With slurmdbd, slurmctld 26.05 does not start without it. */
  @Test
  void usageIsThereThoughNoneWasCounted() throws IOException {
    ClusterState state = ImportedFixture.of("26.05").state();
    Parameter storage =
        Parameter.builder()
            .name("AccountingStorageType")
            .value("accounting_storage/slurmdbd")
            .build();
    StateExporter.export(
        state.toBuilder()
            .config(state.config().toBuilder().parameters(List.of(storage)).build())
            .build(),
        Fixture.of("26.05").with(StateFormats.ASSOCIATION_USAGE.fileName(), null),
        ImportedFixture.contents("26.05"),
        Release.V26_05,
        new WrittenScripts(),
        directory);
    StateDirectory saved = StateDirectory.open(StateSource.of(directory)).orElseThrow();
    assertEquals(
        Release.V26_05.protocolVersion(),
        saved.header(StateFormats.ASSOCIATION_USAGE).orElseThrow().protocolVersion());
  }

  /** As where no controller answers: an empty copy would be worse than none. */
  @Test
  void whereNothingCanBeReadNothingIsWritten() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    assertThrows(
        IOException.class,
        () ->
            StateExporter.export(
                fixture.state(),
                Fixture.of("24.11"),
                id -> {
                  throw new IOException("no controller answers");
                },
                Release.V24_11,
                new WrittenScripts(),
                directory));
    assertEquals(0, directory.toFile().list().length);
  }

  /** Only its leader has a script, and nothing is missing. */
  @Test
  void theScriptOfAHeterogeneousJobIsItsLeaders() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job leader =
        fixture.job("script").toBuilder()
            .hetJobId(fixture.job("script").id())
            .hetJobIds("40,900")
            .build();
    JobRequest bare = leader.request().toBuilder().script(null).environment(null).build();
    Job led = leader.toBuilder().id(JobId.of(900)).hetOffset(1).request(bare).build();
    ClusterState state = fixture.state().with(leader).with(led);
    List<Fault> behind =
        StateExporter.export(
            state,
            Fixture.of("24.11"),
            ImportedFixture.contents("24.11"),
            Release.V24_11,
            new WrittenScripts(),
            directory);
    assertEquals(List.of(), behind);
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void anotherReleaseReadsTheSameCluster(String to) throws IOException {
    ImportedFixture was = ImportedFixture.of("22.05");
    List<Fault> behind = export(was, "22.05", to);
    assertEquals(List.of("dbd.messages"), behind.stream().map(Fault::file).toList());
    ImportedFixture now = ImportedFixture.of(StateSource.of(directory));
    assertEquals(List.of(), now.faults());
    assertEquals(was.state().steps(), now.state().steps());
    assertEquals(jobs(was.state()), jobs(now.state()));
    assertEquals(was.state().nodes(), now.state().nodes());
    assertEquals(was.state().partitions(), now.state().partitions());
  }

  /** Later releases name the output of each batch job, and their slurmstepd fails without. */
  private static List<Job> jobs(ClusterState state) {
    return state.jobs().values().stream()
        .map(job -> {
          JobRequest asked = job.request();
          boolean named = asked.standardOutput() != null || !asked.batch();
          String output = named ? asked.standardOutput() : JobArrays.standardOutput(job);
          return job.toBuilder().request(asked.toBuilder().standardOutput(output).build()).build();
        })
        .toList();
  }
}
