package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.DispatcherScene;
import baton.controller.model.LaunchState;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

final class MarkedLaunchesTest extends DispatcherScene {
  private int looks;

  /** Each look at the state takes a second. */
  private void await(IntConsumer atLook) throws IOException {
    MarkedLaunches.await(
        () -> {
          time.pass(Duration.ofSeconds(1));
          atLook.accept(++looks);
          return log.state();
        },
        time::monotonicNanos);
  }

  @Test
  void aHandbackWaitsWhileLaunchesAreAnswered() throws IOException {
    List<JobId> jobs = List.of(startJob(), startJob(), startJob());
    work();
    await(
        look -> {
          if (look % 2 == 0) {
            launches().get(look / 2 - 1).answer(0);
            work();
          }
        });
    assertEquals(6, looks);
    jobs.forEach(id -> assertEquals(LaunchState.ACCEPTED, job(id).launchState()));
  }

  @Test
  void aNodeThatIsKnownToBeSilentIsNotWaitedFor() throws IOException {
    startJob();
    work();
    setNode(NodeFlag.NO_RESPOND);
    await(look -> {});
    assertEquals(1, looks);
  }

  @Test
  void aNodeThatFallsSilentHoldsItUpForSixSeconds() throws IOException {
    JobId id = startJob();
    work();
    await(look -> {});
    assertEquals(8, looks);
    assertEquals(LaunchState.SENDING, job(id).launchState());
  }
}
