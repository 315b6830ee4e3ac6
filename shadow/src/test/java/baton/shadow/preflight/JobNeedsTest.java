package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.JobState;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What saved jobs want and would not get. */
final class JobNeedsTest {
  @TempDir private Path directory;

  private static SavedJob.Builder job(long id, JobState state) {
    return SavedJob.builder().jobId(JobId.of(id)).jobState(state.value()).partition("main");
  }

  private List<String> found(String conf, SavedJob.Builder... jobs) throws Exception {
    JobNeeds needs = new JobNeeds(WrittenConf.in(directory, conf));
    for (SavedJob.Builder job : jobs) {
      needs.accept(job.build());
    }
    return needs.differences().stream()
        .map(one -> one.verdict().label() + " " + one.found())
        .toList();
  }

  @Test
  void anOrdinaryJobWantsNothing() throws Exception {
    assertEquals(
        List.of(), found("", job(1, JobState.PENDING), job(2, JobState.RUNNING).nodes("n[1-2]")));
  }

  @Test
  void jobsAreCountedByNeedAndTheFirstIsNamed() throws Exception {
    assertEquals(
        List.of("no-go jobs that ask for a burst buffer: 2, such as job 3"),
        found(
            "BurstBufferType=burst_buffer/lua",
            job(3, JobState.PENDING).burstBuffer("#BB"),
            job(4, JobState.RUNNING).burstBuffer("#BB").requiredSwitches(1)));
  }

  /** Any user may name one. */
  @Test
  void whereThereAreNoBurstBuffersNobodyMissesThem() throws Exception {
    assertEquals(List.of(), found("", job(3, JobState.RUNNING).burstBuffer("#BB")));
  }

  @Test
  void whatHasEndedWantsNothingAnyMore() throws Exception {
    assertEquals(
        List.of(), found("", job(8, JobState.COMPLETE).partition("gone").requiredSwitches(1)));
  }
}
