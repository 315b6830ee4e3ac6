package baton.dist.top;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.JobWords;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TopApiTest {
  @Test
  void aNodesJobsIncludeThoseWhoseFlagHidesThatTheyRun() {
    String query = TopApi.filter(new View.NodeJobs("n1"));
    String states = query.replaceFirst(".*&state=([^&]*).*", "$1");
    for (JobFlag flag :
        List.of(JobFlag.CONFIGURING, JobFlag.RESIZING, JobFlag.SIGNALING, JobFlag.STOPPED)) {
      String word = JobWords.state(JobState.RUNNING, flag.bit());
      assertTrue(List.of(states.split(",", -1)).contains(word), word);
    }
  }
}
