package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.TresCount;
import baton.controller.model.flag.JobFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A requeued job's record describes its last run until the cleanup ends, and then its next. */
class RequeuedJobMoveTest {
  private static final String RELEASE = "24.11";

  @TempDir Path directory;
  private final ImportedFixture fixture = ImportedFixture.of(RELEASE);

  private Job moved(Job job) throws IOException {
    return ImportedFixture.of(ImportedFixture.saved(RELEASE, fixture.state().with(job), directory))
        .state()
        .jobs()
        .require(job.id());
  }

  private Job.Builder completing() {
    return fixture.job("completing").toBuilder()
        .state(JobState.PENDING)
        .stateFlags(JobFlag.COMPLETING.bit())
        .restartCount(1);
  }

  @Test
  void aCompletingJobKeepsTheTimesOfItsRun() throws IOException {
    Job before = completing().build();
    Job after = moved(before);
    assertEquals(before.startTime(), after.startTime());
    assertEquals(before.endTime(), after.endTime());
    assertNull(after.expectedStart());
  }

  @Test
  void aCompletingJobKeepsItsLicenses() throws IOException {
    Job.Builder job = completing().heldLicenses("cad:1");
    job.request(job.request().toBuilder().licenses("cad:1").build());
    Job after = moved(job.build());
    assertEquals("cad:1", after.heldLicenses());
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V26_05, 0, after.endTime());
    assertEquals("cad:1", JobView.of(fixture.state().with(after), after, root).licensesAllocated());
  }

  @Test
  void theExpectedStartReplacesTheStartOfTheLastRun() throws IOException {
    Instant expected = fixture.state().facts().now().plusSeconds(600);
    Job waits =
        completing()
            .stateFlags(0)
            .allocation(List.of())
            .completingNodes(List.of())
            .batchHost(null)
            .startTime(null)
            .endTime(null)
            .expectedStart(expected)
            .build();
    assertEquals(expected, moved(waits).expectedStart());
  }

  /** The job asks for all its nodes again if it is requeued. */
  @Test
  void aShrunkJobKeepsTheSizeOfItsRequest() throws IOException {
    Job.Builder job = fixture.job("two").toBuilder();
    int asked = job.allocation().getFirst().nodes().size() + 1;
    job.request(job.request().toBuilder().minNodes(asked).maxNodes(asked).build())
        .resizeTime(job.startTime())
        .trialNodes(asked);
    assertEquals(asked, moved(job.build()).trialNodes());
  }

  @Test
  void aJobThatRanBetweenTwoWaitsKeepsTheSizeOfThatRun() throws IOException {
    TresCount run = JobTres.held(fixture.state(), fixture.job("completing")).stored();
    Job waits = fixture.job("later").toBuilder().restartCount(1).lastRunTres(run).build();
    assertEquals(run, moved(waits).lastRunTres());
  }
}
