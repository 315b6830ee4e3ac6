package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.rpc.handler.Replies;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The place of an invalid MCS label among a submission's errors. */
final class McsLabelSubmissionTest {
  private static final long OWNER = 2001;

  private final RpcFixture controller = new RpcFixture();

  @ParameterizedTest
  @EnumSource(
      names = {"REQUEST_SUBMIT_BATCH_JOB", "REQUEST_RESOURCE_ALLOCATION", "REQUEST_JOB_WILL_RUN"})
  void itComesAfterThePartitionAndBeforeTheReservation(MessageType type) {
    ClusterConfig config = RpcFixture.config().toBuilder().mcsPlugin("mcs/user").build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
    assertRefused(
        type,
        job().partition("extra"),
        SlurmError.ESLURM_INVALID_PARTITION_NAME,
        "invalid partition specified: extra");
    assertRefused(type, job().reservation("missing"), SlurmError.ESLURM_INVALID_MCS_LABEL, null);
    assertRefused(type, job(), SlurmError.ESLURM_INVALID_MCS_LABEL, null);
    assertEquals(0, controller.state().jobs().size());
  }

  private void assertRefused(
      MessageType type, JobDescription.Builder job, SlurmError error, String text) {
    assertEquals(
        Replies.refused(error, text), controller.ask(Release.V22_05, type, job.build(), OWNER));
  }

  private static JobDescription.Builder job() {
    return JobDescription.builder()
        .userId(Uid.of(OWNER))
        .groupId(Gid.of(OWNER))
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"))
        .mcsLabel("stranger");
  }
}
