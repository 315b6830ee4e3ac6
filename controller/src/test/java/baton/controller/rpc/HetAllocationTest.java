package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which error a heterogeneous allocation gets first. */
final class HetAllocationTest {
  private final RpcFixture controller = new RpcFixture();

  @ParameterizedTest
  @CsvSource({
    "sched/builtin, ESLURM_NOT_SUPPORTED",
    "sched/backfill, ESLURM_CAN_NOT_START_IMMEDIATELY"
  })
  void theSchedulerIsCheckedBeforeImmediate(String scheduler, SlurmError error) {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().schedulerType(scheduler).build())
            .build());
    JobDescription one =
        JobDescription.builder().userId(Uid.ROOT).groupId(Gid.of(0)).immediate(1).build();
    JobDescriptionList both = JobDescriptionList.builder().jobs(List.of(one, one)).build();
    assertEquals(
        List.of(Message.returnCode(error)),
        controller.ask(Release.V22_05, MessageType.REQUEST_HET_JOB_ALLOCATION, both, 0).messages());
  }
}
