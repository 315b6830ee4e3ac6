package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PriorityAnswersTest {
  private static final int ACCRUE_ALWAYS = 1;

  @ParameterizedTest
  @ValueSource(ints = {0, ACCRUE_ALWAYS})
  void aJobBeforeItsBeginTimeIsShownOnlyIfItAges(int flags) {
    HandTime time = new HandTime();
    LocalLog log = new LocalLog(time);
    new OneNode(log, time, 4).join();
    ClusterConfig config =
        log.state().config().toBuilder()
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().flags(flags).maxAgeSeconds(60).build())
            .build();
    PartitionName main = PartitionName.of("main");
    JobRequest request =
        JobRequest.builder()
            .userId(Uid.ROOT)
            .partitions(List.of(main))
            .beginTime(time.now().plusSeconds(60))
            .build();
    Job job =
        Job.builder()
            .id(JobId.of(1))
            .priority(1)
            .submitTime(time.now())
            .partition(main)
            .request(request)
            .build();
    ClusterState state = log.state().toBuilder().config(config).build().with(job);
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, time.now());

    assertEquals(
        flags == ACCRUE_ALWAYS,
        PriorityAnswers.of(state, root, null, new Failures()).jobs() != null);
  }
}
