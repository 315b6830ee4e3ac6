package baton.controller.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.SuspendJob;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RequestLogTest {
  @Test
  void aTaskIsNamedAsTheClientNamedIt() {
    SuspendJob command =
        SuspendJob.builder().caller(Fixture.ALICE).jobId(JobId.of(156)).arrayTasks("1").build();
    assertEquals(Optional.of("JobId=156_1 suspended by uid 2001"), RequestLog.line(command));
  }

  @Test
  void aRequestThatAllTasksRefusedIsNoChange() {
    Reply.TaskOutcome refused = new Reply.TaskOutcome("156_2", SlurmError.ESLURM_ACCESS_DENIED);
    Reply.TaskOutcome done = new Reply.TaskOutcome("156_3", null);
    assertTrue(RequestLog.isRefusal(new Reply.ByTask(List.of(refused))));
    assertFalse(RequestLog.isRefusal(new Reply.ByTask(List.of(refused, done))));
  }
}
