package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.journal.JobText;
import baton.controller.model.Parameter;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a step ends with the first of its tasks that runs out of memory. */
class OomKillStepTest {
  @ParameterizedTest
  @CsvSource({
    "Cores, 65534, false",
    "'Cores,OOMKillStep', 65534, true",
    "OOMKillStep, 0, false",
    "Cores, 1, true"
  })
  void aJobDecidesOrElseTheCluster(String setting, int asked, boolean told) {
    Fixture cluster = Fixture.withNodes(1);
    Parameter parameter = Parameter.builder().name("TaskPluginParam").value(setting).build();
    cluster.configure(config -> config.release("24.11").parameters(List.of(parameter)));
    JobId id = cluster.accepted(Fixture.batch().oomKillStep(asked));
    cluster.schedule();
    BatchJobLaunch launch =
        (BatchJobLaunch)
            NodeMessages.batchLaunch(
                    cluster.state(),
                    cluster.job(id),
                    Identity.builder().build(),
                    Release.V24_11,
                    new byte[0],
                    JobText.ofEnvironment(List.of("A=b")))
                .body();
    assertEquals(told, launch.oomKillStep());
  }
}
