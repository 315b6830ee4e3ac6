package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.SubmitJob;
import baton.controller.model.NodeName;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The answer to an update that takes nodes from a running job. */
final class ShrinkAnswerTest {
  private final RpcFixture controller = new RpcFixture();

  @Test
  void aSilentNodeDelaysItByAThirdOfMessageTimeout() {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().messageTimeoutSeconds(1).build())
            .build());
    controller.apply(
        SubmitJob.builder()
            .time(controller.now())
            .caller(Fixture.ALICE)
            .request(Fixture.batch().memoryMiB(1).minNodes(2).minCpus(2).build())
            .build());
    controller.keepPlanning();
    update(JobDescription.builder().comment("starts it"));
    long start = System.nanoTime();
    Answer answer = update(JobDescription.builder().minNodes(1));
    assertEquals(Answer.success(), answer);
    assertTrue(controller.state().isFenced(NodeName.of("n2")));
    assertTrue(System.nanoTime() - start >= Duration.ofMillis(300).toNanos());
  }

  private Answer update(JobDescription.Builder changes) {
    return controller.ask(
        Release.V26_05,
        MessageType.REQUEST_UPDATE_JOB,
        changes.jobIdString("1").userId(Uid.ROOT).build(),
        0);
  }
}
