package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.SuspendJob;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.dispatch.OneNode;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.model.ClusterConfig;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OrdersInTransitTest extends DispatcherScene {
  private int looks;

  /** Each look at the state takes a second. */
  private void await(IntConsumer atLook) throws IOException {
    OrdersInTransit.await(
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
    await(look -> {
      if (look % 2 == 0) {
        launches().get(look / 2 - 1).answer(0);
        work();
      }
    });
    assertEquals(6, looks);
    jobs.forEach(id -> assertEquals(LaunchState.ACCEPTED, job(id).launchState()));
  }

  /** All that is marked must be sent before a handback, and is in doubt after a crash. */
  @Test
  void aBurstIsMarkedOnlyAsFastAsItIsSent() {
    new OneNode(log, time, 1000).join();
    ClusterConfig coresAlone = log.state().config().toBuilder().selectTypeParameters(0x4).build();
    log.apply(Configure.builder().time(time.now()).config(coresAlone).build());
    List<JobId> jobs = Stream.generate(this::startJob).limit(1000).toList();
    int answered = 0;
    while (dispatcher.doWork() > 0) {
      long marked =
          jobs.stream().filter(id -> job(id).launchState() == LaunchState.SENDING).count();
      assertTrue(marked <= 300, marked + " are marked");
      for (List<RecordedChannel.Sent> sent = launches(); answered < sent.size(); answered++) {
        sent.get(answered).answer(0);
      }
    }
    assertEquals(1000, answered);
  }

  @Test
  void aSuspensionIsWaitedForUntilItsNodeIsSilent() throws IOException {
    JobId id = startJob();
    work();
    launches().get(0).answer(0);
    work();
    log.apply(SuspendJob.builder().time(time.now()).caller(Fixture.ROOT).jobId(id).build());
    await(look -> {
      if (look == 3) {
        setNode(NodeFlag.NO_RESPOND.bit());
      }
    });
    assertEquals(3, looks);
  }

  @Test
  void aNodeThatIsKnownToBeSilentIsNotWaitedFor() throws IOException {
    startJob();
    work();
    setNode(NodeFlag.NO_RESPOND.bit());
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
