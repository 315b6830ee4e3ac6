package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.journal.JobText;
import baton.controller.model.Job;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.query.AllocationAnswers;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source of SLURM_MEM_PER_NODE, on a node of 1000 MiB. */
class LinearMemoryTest {
  private static final Identity ALICE = Identity.builder().build();

  @ParameterizedTest
  @CsvSource({"select/linear, 0, 1000", "select/linear, 300, 300", "select/cons_tres, 0, 0"})
  void onlyLinearReportsAllMemoryAsAnAmount(String plugin, long asked, long reported) {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(
        c -> c.selectType(plugin).selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .memoryMiB(asked)
                .memoryPerCpu(false)
                .bitFlags(RequestFlag.MEMORY_GIVEN.bit()));
    cluster.schedule();
    Job job = cluster.job(id);
    byte[] environment = JobText.ofEnvironment(List.of("A=b"));
    BatchJobLaunch launch =
        (BatchJobLaunch)
            NodeMessages.batchLaunch(
                    cluster.state(), job, ALICE, Release.V22_05, new byte[0], environment)
                .body();

    assertEquals(reported, launch.minMemoryPerNodeMib());
    assertEquals(
        reported, AllocationAnswers.described(cluster.state(), job, Release.V22_05).minMemory());
  }
}
