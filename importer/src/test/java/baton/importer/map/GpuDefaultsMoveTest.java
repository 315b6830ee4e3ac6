package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.JobRequest;
import baton.controller.query.WireGres;
import baton.protocol.message.GresJobState;
import baton.protocol.state.SavedJob;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * DefCpuPerGPU and DefMemPerGPU are the partition's, also where slurmctld saves them with a job.
 */
class GpuDefaultsMoveTest {
  private static final ImportedFixture FIXTURE = ImportedFixture.of("24.11");

  private static JobRequest taken(int cpusAsked) {
    GresJobState gpu =
        GresJobState.builder().pluginId(WireGres.id("gpu")).cpusPerGres(cpusAsked).build();
    SavedJob saved =
        FIXTURE.saved(FIXTURE.job("later")).toBuilder()
            .tresPerJob("gres/gpu:1")
            .cpusPerTres("gpu:2")
            .memoryPerTres("gpu:700")
            .gresRequested(List.of(gpu))
            .build();
    JobRequest.Builder request = JobRequest.builder();
    RequestFacts.take(saved, request);
    return request.build();
  }

  @Test
  void defaultsAreNotTheJobsOwn() {
    assertNull(taken(0).cpusPerTres());
    assertNull(taken(0).memoryPerTres());
  }

  @Test
  void whatWasAskedForStays() {
    assertEquals("gpu:2", taken(2).cpusPerTres());
  }
}
