package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.model.CronSchedule;
import baton.controller.query.CronEntries;
import baton.protocol.message.CrontabUpdateRequest;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A requeue is the only way to end one run of a crontab's job and keep the later ones. */
final class CrontabRequeueTest {
  private final RpcFixture controller = new RpcFixture();

  @ParameterizedTest
  @CsvSource({"22.05, false", "24.11, true", "26.05, true"})
  void aLineMayBeRequeuedWhateverJobRequeueSays(String release, boolean requeue) {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release(release)
                    .jobRequeue(false)
                    .parameters(Fixture.parameters("ScronParameters=enable"))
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
    assertEquals(requeue, controller.state().jobs().require(JobId.of(1)).request().requeue());
  }
}
