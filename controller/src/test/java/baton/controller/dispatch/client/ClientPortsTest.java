package baton.controller.dispatch.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.protocol.type.JobId;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ClientPortsTest {
  private static final String HOST = "127.0.0.1";
  private static final int PORT = 40_000;

  @Test
  void aPortBelongsToTheLatestClientEvenAfterIdsHaveWrapped() {
    Job earlier = allocation(9_000, 100);
    Job later = allocation(1, 200);
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), System::nanoTime);
    ClientPorts ports = ClientPorts.of(ClusterState.empty().with(earlier).with(later), quarantine);
    assertTrue(ports.isAnothers(HOST, PORT, earlier));
    assertFalse(ports.isAnothers(HOST, PORT, later));
  }

  private static Job allocation(long id, long submitted) {
    return Job.builder()
        .id(JobId.of(id))
        .submitTime(Instant.ofEpochSecond(submitted))
        .request(JobRequest.builder().responseHost(HOST).otherPort(PORT).build())
        .build();
  }
}
