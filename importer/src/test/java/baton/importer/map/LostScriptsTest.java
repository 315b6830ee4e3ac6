package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.Cron;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.LeftBehind;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.JobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Batch jobs whose script or environment slurmctld has lost. */
class LostScriptsTest {
  private static StateImporter importer(StateSource saved, boolean withoutLost) {
    StateDirectory directory = StateDirectory.open(saved).orElseThrow();
    return new StateImporter(
        directory,
        StateFiles.read(directory),
        ImportAhead.none(1),
        part -> {},
        withoutLost,
        List.of());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void oneThatWaitsIsNotLostInSilence(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    String script = JobFiles.scriptPath(held.id());
    byte[] whole = Fixture.of(release).bytes(script);
    for (byte[] left : Arrays.asList(null, new byte[0], Arrays.copyOf(whole, whole.length / 2))) {
      Fixture damaged = Fixture.of(release).with(script, left);
      String refusal =
          assertThrows(LeftBehind.class, () -> importer(damaged, false).read(fixture.configured()))
              .getMessage();
      assertTrue(refusal.contains("job " + held.id() + " cannot start"), refusal);
      assertTrue(refusal.contains(script), refusal);
      ClusterState taken = importer(damaged, true).read(fixture.configured());
      assertEquals(JobState.CANCELLED, taken.jobs().require(held.id()).state());
      assertEquals(fixture.state().jobs().size(), taken.jobs().size());
    }
  }

  @Test
  void oneThatRunsGoesOnAndIsNotQueuedAgain() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job runs = running(fixture);
    Fixture damaged = Fixture.of("24.11").with(JobFiles.environmentPath(runs.id()), null);
    StateImporter importer = importer(damaged, false);
    Job taken = importer.read(fixture.configured()).jobs().require(runs.id());
    assertEquals(JobState.RUNNING, taken.state());
    assertFalse(taken.request().requeue());
    assertTrue(
        importer.changes().toString().contains("job " + runs.id() + " keeps running"),
        importer.changes()::toString);
  }

  /** slurmctld queues a crontab's job again whatever Requeue says, and ends when it launches it. */
  @Test
  void oneOfACrontabIsNotQueuedAgainEither(@TempDir Path directory) throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job runs = running(fixture);
    long flags = runs.request().bitFlags() | RequestFlag.CRON_JOB.bit();
    Job cron = runs.toBuilder().request(runs.request().toBuilder().bitFlags(flags).build()).build();
    StateSource saved = ImportedFixture.saved("24.11", fixture.state().with(cron), directory);
    assertTrue(
        Cron.isOf(importer(saved, false).read(fixture.configured()).jobs().require(runs.id())));
    Files.delete(directory.resolve(JobFiles.scriptPath(runs.id())));
    assertFalse(
        Cron.isOf(importer(saved, false).read(fixture.configured()).jobs().require(runs.id())));
  }

  private static Job running(ImportedFixture fixture) {
    return fixture.state().jobs().values().stream()
        .filter(job -> job.state() == JobState.RUNNING && job.request().batch())
        .filter(job -> job.arrayJobId().value() == 0)
        .findFirst()
        .orElseThrow();
  }
}
