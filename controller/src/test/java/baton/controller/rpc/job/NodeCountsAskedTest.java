package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterConfig;
import baton.protocol.message.JobDescription;
import org.junit.jupiter.api.Test;

final class NodeCountsAskedTest {
  @Test
  void theListOfADescriptionIsPassedOn() {
    JobDescription asked = JobDescription.builder().jobSizeString("2,4").build();
    ClusterConfig config = ClusterConfig.builder().build();
    assertEquals("2,4", JobDescriptions.request(asked, config, 0).nodeCounts());
    assertEquals("2,4", JobUpdateDescriptions.of(asked, config).nodeCounts());
  }
}
