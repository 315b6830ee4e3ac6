package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.model.CronSchedule;
import baton.controller.model.JobState;
import baton.controller.query.CronEntries;
import baton.protocol.message.CrontabUpdateRequest;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.KillJobs;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A requeue ends one run of a crontab's job and keeps the later ones. A cancellation ends all. */
final class CrontabRequeueTest {
  private final RpcFixture controller = new RpcFixture();

  @ParameterizedTest
  @CsvSource({"22.05, false", "23.02, true", "26.05, true"})
  void aLineMayBeRequeuedWhateverJobRequeueSays(String release, boolean requeue) {
    install(release, "enable");
    assertEquals(requeue, controller.state().jobs().require(JobId.of(1)).request().requeue());
  }

  /** Before 24.05, scancel marks the absence of --cron, and with another bit. */
  @ParameterizedTest
  @CsvSource({
    "V23_02, 0, CANCELLED",
    "V23_11, 0, CANCELLED",
    "V23_11, 0x200, PENDING",
    "V24_05, 0x1000, CANCELLED",
    "V24_05, 0, PENDING"
  })
  void eachScancelHasItsWayToNameACronJob(Release client, int flags, JobState state) {
    install("24.05", "enable,explicit_scancel");
    JobStepKill kill =
        JobStepKill.builder()
            .stepId(StepId.builder().jobId(JobId.of(NoVal.NO_VAL)).stepId(NoVal.NO_VAL).build())
            .jobIdString("1")
            .signal(9)
            .flags(flags)
            .build();
    controller.ask(client, MessageType.REQUEST_KILL_JOB, kill, 0);
    assertEquals(state, controller.state().jobs().require(JobId.of(1)).state());
  }

  @ParameterizedTest
  @CsvSource({"0, CANCELLED", "0x200, PENDING"})
  void theOlderMarkAlsoHoldsForScancelCtld(int flags, JobState state) {
    install("24.05", "enable,explicit_scancel");
    KillJobs kill =
        KillJobs.builder().jobIds(List.of("1")).state(12).signal(9).flags(flags).build();
    controller.ask(Release.V23_11, MessageType.REQUEST_KILL_JOBS, kill, 0);
    assertEquals(state, controller.state().jobs().require(JobId.of(1)).state());
  }

  private void install(String release, String parameters) {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release(release)
                    .jobRequeue(false)
                    .parameters(Fixture.parameters("ScronParameters=" + parameters))
                    .build())
            .build());
    JobDescription line =
        JobDescription.builder()
            .workDir("/tmp")
            .script("#!/bin/sh\n")
            .environment(List.of("PATH=/bin"))
            .crontabEntry(CronEntries.of(CronSchedule.builder().stars(0b111110).build(), null))
            .build();
    CrontabUpdateRequest table =
        CrontabUpdateRequest.builder()
            .userId(Uid.ROOT)
            .groupId(Gid.of(0))
            .crontab("* * * * * true")
            .jobs(List.of(line))
            .build();
    controller.ask(Release.V22_05, MessageType.REQUEST_UPDATE_CRONTAB, table, 0);
  }
}
