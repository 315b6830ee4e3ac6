package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.ImportState;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.importer.ImportAhead;
import baton.importer.SlurmctldEnd;
import baton.importer.StateImporter;
import baton.importer.map.log.LogSource;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import baton.importer.write.RecordWriter;
import baton.protocol.state.PartitionStateHeader;
import baton.protocol.state.ReservationStateHeader;
import baton.protocol.state.SavedPartition;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld had not sent, or not saved, when it ended. */
final class HeldScriptsTest {
  private static final int ALLOC_AND_DEFER_BATCH = 0x21;

  @TempDir Path directory;

  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final Job running =
      fixture.state().jobs().values().stream()
          .filter(one -> one.state() == JobState.RUNNING && one.request().batch())
          .filter(one -> one.launchState() == LaunchState.ACCEPTED)
          .findFirst()
          .orElseThrow();

  private LogSource log = LogSource.NONE;

  /** Saves a job that runs, and takes it over; returns the parts of that. */
  private List<ImportState> taken(
      Job.Builder job, UnaryOperator<ClusterConfig.Builder> settings, boolean isLastWord)
      throws IOException {
    ClusterState saved = fixture.state().with(job.build());
    return taken(ImportedFixture.saved("24.11", saved, directory), settings, isLastWord);
  }

  private List<ImportState> taken(
      StateSource saved, UnaryOperator<ClusterConfig.Builder> settings, boolean isLastWord)
      throws IOException {
    StateDirectory files = StateDirectory.open(saved).orElseThrow();
    ClusterState configured = fixture.configured();
    ClusterState set =
        configured.toBuilder()
            .config(settings.apply(configured.config().toBuilder()).build())
            .build();
    List<ImportState> parts = new ArrayList<>();
    new StateImporter(
            files, StateFiles.read(files), ImportAhead.none(1), parts::add, false, List.of())
        .after(isLastWord ? SlurmctldEnd.ORDERLY : SlurmctldEnd.UNKNOWN)
        .knowing(log)
        .run(set, false);
    return parts;
  }

  private Job job(List<ImportState> parts) {
    return parts.stream()
        .flatMap(part -> part.jobs().stream())
        .filter(one -> one.id().equals(running.id()))
        .findFirst()
        .orElseThrow();
  }

  private LaunchState deferred(boolean isLastWord) throws IOException {
    return job(taken(
            running.toBuilder().reason(JobReason.PROLOG),
            config -> config.prologFlags(ALLOC_AND_DEFER_BATCH),
            isLastWord))
        .launchState();
  }

  @Test
  void areSentAfterAnOrderlyEnd() throws IOException {
    assertEquals(LaunchState.OWED, deferred(true));
  }

  @Test
  void areLookedForOtherwise() throws IOException {
    assertEquals(LaunchState.ACCEPTED, deferred(false));
  }

  @Test
  void mayNeverHaveBeenSentHoweverLongAgoTheirJobBegan() throws IOException {
    Job.Builder old =
        running.toBuilder()
            .reason(JobReason.PROLOG)
            .startTime(running.startTime().minusSeconds(600));
    assertTrue(
        job(taken(old, config -> config.prologFlags(ALLOC_AND_DEFER_BATCH), false)).unseen());
  }

  /** With --batch slurmctld picks the script's node only when all have booted. */
  @Test
  void haveANodeToBeSentTo() throws IOException {
    Job.Builder unplaced =
        running.toBuilder()
            .request(running.request().toBuilder().batchFeatures("big").build())
            .batchHost(null);
    assertEquals(
        running.batchHost(), job(taken(unplaced, UnaryOperator.identity(), true)).batchHost());
  }

  /** 26.05 does so for every job whose nodes boot. */
  @Test
  void haveOneWithoutFeaturesToo() throws IOException {
    Job.Builder unplaced =
        running.toBuilder()
            .stateFlags(JobFlag.CONFIGURING.bit())
            .request(running.request().toBuilder().batch(false).build())
            .batchHost(null);
    assertEquals(
        running.batchHost(), job(taken(unplaced, UnaryOperator.identity(), true)).batchHost());
  }

  @Test
  void whatSlurmctldWasDoingLeavesNoFlag() throws IOException {
    long flags =
        JobFlag.EXPEDITING.bit()
            | JobFlag.RESIZING.bit()
            | JobFlag.SIGNALING.bit()
            | JobFlag.STOPPED.bit();
    Job job = job(taken(running.toBuilder().stateFlags(flags), UnaryOperator.identity(), true));
    assertEquals(JobFlag.STOPPED.bit(), job.stateFlags());
  }

  @Test
  void norDoesASignalThatBatonWasSending() throws IOException {
    ClusterState state =
        fixture.state().with(running.toBuilder().stateFlags(JobFlag.SIGNALING.bit()).build());
    StateDirectory files =
        StateDirectory.open(ImportedFixture.saved("24.11", state, directory)).orElseThrow();
    assertEquals(
        List.of(JobState.RUNNING.value()),
        files.read(StateFormats.JOBS).records().stream()
            .filter(job -> job.jobId().equals(running.id()))
            .map(job -> job.jobState())
            .toList());
  }

  private Job.Builder begunBefore(long seconds) {
    Instant savedAt = Instant.ofEpochSecond(fixture.jobs().header().orElseThrow().savedAt());
    return running.toBuilder().startTime(savedAt.minusSeconds(seconds));
  }

  /** It sends nothing once it is told to end, and a job may wait for a thread that sends. */
  @Test
  void whatHasJustBegunMustBeSeen() throws IOException {
    assertTrue(job(taken(begunBefore(2), config -> config, true)).unseen());
  }

  /** An administrator has stopped it, or a takeover that was interrupted. */
  @Test
  void whatHasJustBegunMustBeSeenWhoeverStoppedSlurmctld() throws IOException {
    assertTrue(job(taken(begunBefore(2), config -> config, false)).unseen());
  }

  /** It would be held as a job that may not have run, and its release would run it again. */
  @Test
  void whatTheLogShowsAsEndedNeedNotBeSeen() throws IOException {
    String end = "_job_complete: JobId=%s done".formatted(running.id());
    log = (savedAt, into) -> into.line(end, savedAt.plusSeconds(1));
    Job job = job(taken(begunBefore(2), config -> config, false));
    assertFalse(job.unseen());
    assertFalse(job.request().requeue());
  }

  @Test
  void whatBeganLongAgoWasSent() throws IOException {
    assertFalse(job(taken(begunBefore(200), config -> config, true)).unseen());
  }

  /** 26.05 takes PrologSlurmctld for over when it ends, and sends no script any more. */
  @Test
  void whatWaitedForItsPrologUntilTheEndIsLookedFor() throws IOException {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    assertEquals(
        LaunchState.SENDING,
        job(taken(begunBefore(2), config -> config.parameters(List.of(prolog)), true))
            .launchState());
  }

  private static boolean isUnsaved(List<ImportState> parts) {
    return parts.getLast().unsaved();
  }

  /** One that ends saves all of its files, and else each when it changes. */
  @Test
  void whoDiedIsKnownByTheTimesOfItsFiles() throws IOException {
    StateSource saved = ImportedFixture.saved("24.11", fixture.state(), directory);
    assertFalse(isUnsaved(taken(saved, config -> config, false)));
    PartitionStateHeader header = fixture.partitions().header().orElseThrow();
    try (OutputStream out =
        Files.newOutputStream(directory.resolve(StateFormats.PARTITIONS.fileName()))) {
      RecordWriter<PartitionStateHeader, SavedPartition> writer =
          new RecordWriter<>(
              StateFormats.PARTITIONS,
              header.toBuilder().savedAt(header.savedAt() - 200).build(),
              Release.V24_11,
              out);
      for (SavedPartition partition : fixture.partitions().records()) {
        writer.write(partition);
      }
      writer.flush();
    }
    assertTrue(isUnsaved(taken(saved, config -> config, false)));
    assertFalse(isUnsaved(taken(saved, config -> config, true)));
    // a new one saves them after five minutes
    Files.delete(directory.resolve(StateFormats.PARTITIONS.fileName()));
    assertTrue(isUnsaved(taken(saved, config -> config, false)));
  }

  /** A change of a partition saves no reservations. */
  @Test
  void whoDiedJustAfterSavingPartitionsIsKnownToo() throws IOException {
    StateSource saved = ImportedFixture.saved("24.11", fixture.state(), directory);
    ReservationStateHeader header =
        StateDirectory.open(saved).orElseThrow().header(StateFormats.RESERVATIONS).orElseThrow();
    try (OutputStream out =
        Files.newOutputStream(directory.resolve(StateFormats.RESERVATIONS.fileName()))) {
      ReservationStateHeader older = header.toBuilder().savedAt(header.savedAt() - 200).build();
      new RecordWriter<>(StateFormats.RESERVATIONS, older, Release.V24_11, out).flush();
    }
    assertTrue(isUnsaved(taken(saved, config -> config, false)));
  }

  /** It saves all of its files every five minutes, too. */
  @Test
  void whoDiedAfterSavingAllIsKnownByItsHeartbeat() throws IOException {
    StateSource saved = ImportedFixture.saved("24.11", fixture.state(), directory);
    long savedAt = fixture.jobs().header().orElseThrow().savedAt();
    beat(savedAt + 15);
    assertFalse(isUnsaved(taken(saved, config -> config, false)), "it ends its heartbeat last");
    beat(savedAt + 120);
    assertTrue(isUnsaved(taken(saved, config -> config, false)));
  }

  /** There is no heartbeat with one SlurmctldHost. */
  @ParameterizedTest
  @CsvSource({"299, false", "300, true", "304, true", "7200, false"})
  void whoDiedAfterSavingAllIsKnownByThePeriod(long gap, boolean died) throws IOException {
    StateSource saved = ImportedFixture.saved("24.11", fixture.state(), directory);
    writeTres("last_tres", 1_800_000_000);
    writeTres("last_tres.old", 1_800_000_000 - gap);
    assertEquals(died, isUnsaved(taken(saved, config -> config, false)));
    assertFalse(isUnsaved(taken(saved, config -> config, true)));
  }

  /** The time follows the two bytes of the version. */
  private void writeTres(String name, long savedAt) throws IOException {
    byte[] file = Files.readAllBytes(Path.of("src/test/state/24.11/last_tres"));
    Files.write(directory.resolve(name), ByteBuffer.wrap(file).putLong(2, savedAt).array());
  }

  private void beat(long time) throws IOException {
    Files.write(
        directory.resolve(StateFormats.HEARTBEAT.fileName()),
        ByteBuffer.allocate(2 * Long.BYTES).putLong(time).array());
  }
}
