package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.importer.Fixture;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** slurmctld saves the cores that it selected for a job, even if the job could not start then. */
class TrialSelectionMoveTest {

  private static Job imported(ImportedFixture fixture, SavedJob saved) {
    StateImport taken = new StateImport(fixture.configured());
    fixture.nodes().records().forEach(taken::accept);
    fixture.partitions().records().forEach(taken::accept);
    JobStateHeader header = fixture.jobs().header().orElseThrow();
    taken.jobs(header, Map.of(), owner -> JobImport.Blobs.NONE).accept(saved);
    return taken.end(header).jobs().require(saved.jobId());
  }

  private static SavedJob exported(ImportedFixture fixture, ClusterState state, SavedJob was) {
    StateExport export = fixture.export(state);
    export.note(was);
    SavedJob saved = export.of(was).getFirst();
    assertEquals(List.of(), export.takeFailures());
    return saved;
  }

  @ParameterizedTest
  @EnumSource(names = {"PENDING", "CANCELLED"})
  void aJobThatNeverStartedHoldsNothing(JobState state) {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    SavedJob plain =
        fixture.saved(fixture.job("later")).toBuilder().jobState(state.value()).build();
    SavedJob tried =
        plain.toBuilder().resources(fixture.saved(fixture.job("two")).resources()).build();
    Job job = imported(fixture, tried);
    assertEquals(imported(fixture, plain), job);
    ClusterState taken = fixture.state().with(job);
    assertEquals(exported(fixture, taken, plain), exported(fixture, taken, tried));
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aRequeuedJobHoldsItsCoresWhileItCompletes(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job ended = fixture.job("completing");
    long requeued = JobState.PENDING.value() | JobFlag.COMPLETING.bit();
    SavedJob saved = fixture.saved(ended).toBuilder().jobState(requeued).build();
    assertEquals(ended.allocation(), imported(fixture, saved).allocation());
  }

  /** Baton may well select the same cores, and the record must then get the rest of the start. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobThatStartsOnTheSelectedCoresGoesBackLikeAnyOther(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job runs = fixture.job("two");
    SavedJob plain = fixture.saved(fixture.job("later")).toBuilder().jobId(runs.id()).build();
    SavedJob started = exported(fixture, fixture.state(), plain);
    SavedJob tried = plain.toBuilder().resources(started.resources()).build();
    assertEquals(started, exported(fixture, fixture.state(), tried));
  }
}
