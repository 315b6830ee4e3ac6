package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.lifecycle.accounting.JobRecords;
import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.flag.JobFlag;
import baton.importer.read.StateDirectory;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What slurmdbd has of jobs stays right when slurmctld goes on with them. */
final class AccountingExportTest {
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
    Job requeued = unanswered(waits, 5002).toBuilder().stateFlags(JobFlag.COMPLETING).build();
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
}
