package baton.client;

import static baton.protocol.error.SlurmError.ESLURM_ACCESS_DENIED;
import static baton.protocol.error.SlurmError.ESLURM_JOB_FINISHED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.error.SlurmError;
import baton.protocol.message.JobArrayError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Replied;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RepliesTest {
  @Test
  void anEndedTaskDoesNotHideThatOthersRefusedAChange() {
    assertEquals("ESLURM_ACCESS_DENIED", reported(ESLURM_JOB_FINISHED, ESLURM_ACCESS_DENIED));
    assertEquals("ESLURM_ACCESS_DENIED", reported(ESLURM_ACCESS_DENIED, ESLURM_JOB_FINISHED));
    assertEquals("ESLURM_JOB_FINISHED", reported(ESLURM_JOB_FINISHED));
  }

  @Test
  void aRefusalOfAComponentHasTheWordsOfScancel() {
    assertEquals(
        "Operation not permitted on individual component of heterogeneous job",
        Replies.refusal(SlurmError.ESLURM_NOT_WHOLE_HET_JOB, null).getMessage());
    assertEquals(
        "Job not heterogeneous job",
        Replies.refusal(SlurmError.ESLURM_NOT_HET_JOB, null).getMessage());
  }

  private static String reported(SlurmError... errors) {
    List<JobArrayError> results =
        Stream.of(errors)
            .map(error -> JobArrayError.builder().errorCode(error.wireNumber()).build())
            .toList();
    Replied reply =
        new Replied(
            Release.NEWEST,
            MessageType.RESPONSE_JOB_ARRAY_ERRORS,
            JobArrayErrors.builder().results(results).build(),
            Optional.empty());
    return assertThrows(RefusedException.class, () -> Replies.requireSuccess(reply)).errorName();
  }
}
