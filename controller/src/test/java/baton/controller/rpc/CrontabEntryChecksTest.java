package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.CronSchedule;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.query.CronEntries;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CrontabUpdateRequest;
import baton.protocol.message.CrontabUpdateResponse;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A crontab's entries pass the checks of batch jobs that their owner submits. */
final class CrontabEntryChecksTest {
  private static final long OWNER = 2001;
  private static final long ROOT = 0;

  private final RpcFixture controller = new RpcFixture();

  @Test
  void anEntryGetsItsLabel() {
    configure("mcs/account");
    install(OWNER, line(1).account("physics"));
    assertEquals("physics", job().request().mcsLabel());
  }

  @Test
  void anotherLabelIsRefusedAfterThePartition() {
    configure("mcs/account");
    JobDescription.Builder foreign = line(2).account("physics").mcsLabel("arts");
    assertRefused(SlurmError.ESLURM_INVALID_MCS_LABEL, "2-2", install(OWNER, line(1), foreign));
    CrontabUpdateResponse answer = install(OWNER, foreign.partition("extra"));
    assertRefused(SlurmError.ESLURM_INVALID_PARTITION_NAME, "2-2", answer);
    assertEquals("invalid partition specified: extra", answer.errorMessage());
  }

  @Test
  void anOwnerWithoutAnEnforcedLabelIsRefused() {
    configure("mcs/group");
    assertRefused(SlurmError.ESLURM_INVALID_MCS_LABEL, "1-1", install(OWNER, line(1)));
  }

  @Test
  void rootLendsTheOwnerNoRights() {
    configure(null);
    assertRefused(SlurmError.ESLURM_INVALID_NICE, "1-1", install(ROOT, line(1).nice(5)));
    assertRefused(SlurmError.ESLURM_ACCESS_DENIED, "1-1", install(ROOT, line(1).partition("root")));
    install(ROOT, line(1).priority(77));
    assertNotEquals(77, job().priority());
  }

  @Test
  void aFaultyDescriptionIsRefusedWithItsLine() {
    configure(null);
    assertRefused(
        SlurmError.ESLURM_INVALID_WCKEY, "2-2", install(OWNER, line(1), line(2).wckey("*x")));
    assertRefused(
        SlurmError.ESLURM_JOB_SCRIPT_MISSING, "1-1", install(OWNER, line(1).script(null)));
    assertRefused(
        SlurmError.ESLURM_PATHNAME_TOO_LONG,
        "1-1",
        install(OWNER, line(1).jobName("x".repeat(5000))));
  }

  @Test
  void theFirstFaultyLineIsNamed() {
    configure(null);
    assertRefused(
        SlurmError.ESLURM_INVALID_PARTITION_NAME,
        "1-1",
        install(OWNER, line(1).partition("extra"), line(2).wckey("*x")));
  }

  private void assertRefused(SlurmError error, String lines, CrontabUpdateResponse answer) {
    assertEquals(
        error.wireNumber() + " " + lines, answer.returnCode() + " " + answer.failedLines());
    assertEquals(0, controller.state().jobs().size());
  }

  private Job job() {
    return controller.state().jobs().require(JobId.of(1));
  }

  private void configure(String mcsPlugin) {
    Partition main = RpcFixture.config().partitions().getFirst();
    Partition rootOnly =
        main.toBuilder()
            .name(PartitionName.of("root"))
            .flags(PartitionFlag.ROOT_ONLY.bit())
            .build();
    ClusterConfig config =
        RpcFixture.config().toBuilder()
            .release("26.05")
            .mcsPlugin(mcsPlugin)
            .partitions(List.of(main, rootOnly))
            .parameters(Fixture.parameters("ScronParameters=enable", "MCSParameters=enforced"))
            .build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
  }

  private static JobDescription.Builder line(int number) {
    CronSchedule schedule =
        CronSchedule.builder().stars(0b111110).lineStart(number).lineEnd(number).build();
    return JobDescription.builder()
        .workDir("/tmp")
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"))
        .crontabEntry(CronEntries.of(schedule, null));
  }

  private CrontabUpdateResponse install(long sender, JobDescription.Builder... lines) {
    CrontabUpdateRequest table =
        CrontabUpdateRequest.builder()
            .userId(Uid.of(OWNER))
            .groupId(Gid.of(OWNER))
            .crontab("* * * * * true")
            .jobs(Stream.of(lines).map(JobDescription.Builder::build).toList())
            .build();
    return (CrontabUpdateResponse)
        controller
            .ask(Release.V26_05, MessageType.REQUEST_UPDATE_CRONTAB, table, sender)
            .messages()
            .getFirst()
            .body();
  }
}
