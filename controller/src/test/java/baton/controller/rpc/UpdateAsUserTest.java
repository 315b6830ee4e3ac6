package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SubmitJob;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code scontrol --uid} updates a job with the named user's rights. */
final class UpdateAsUserTest {
  private final RpcFixture controller = new RpcFixture();

  /** The job belongs to 2001 and has 30 minutes. 99 and 4294967294 name no user. */
  @ParameterizedTest
  @CsvSource({
    "V26_05,    0,       2001, 20, 20",
    "V26_05,    0,       2002, 20, 30",
    "V26_05, 2002,          0, 20, 30",
    "V26_05, 2001,       2001, 20, 30",
    "V26_05, 2001,         99, 20, 20",
    "V22_05, 2001, 4294967294, 20, 20",
    "V22_05,    0,         99, 20, 30",
  })
  void onlyAnAdministratorMayNameAUser(
      Release release, long sender, long named, long minutes, long expected) {
    controller.apply(
        SubmitJob.builder()
            .time(controller.now())
            .caller(Fixture.ALICE)
            .request(Fixture.batch().memoryMiB(1).timeLimitMinutes(30).build())
            .build());
    JobDescription update =
        JobDescription.builder().jobIdString("1").userId(Uid.of(named)).timeLimit(minutes).build();
    controller.ask(release, MessageType.REQUEST_UPDATE_JOB, update, sender);
    assertEquals(expected, controller.state().jobs().require(JobId.of(1)).timeLimitMinutes());
  }
}
