package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.HandTime;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.Replies;
import baton.protocol.auth.Caller;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubmitThrottleGateTest {
  private final HandTime time = new HandTime();

  @ParameterizedTest
  @CsvSource({
    "throttle, 20, 20",
    "'lua,job_submit/throttle', 20, 20",
    "lua, 20, 100",
    "throttle, 0, 100"
  })
  void theLimitNeedsThePlugin(String plugins, int limit, int accepted) {
    assertEquals(accepted, acceptedOfHundred(gate(plugins, limit), 1000, 1000));
  }

  @ParameterizedTest
  @CsvSource({"20, 5, 0", "20, 6, 2", "20, 600, 20", "5, 6, 0", "5, 12, 1"})
  void aTenthReturnsEverySixMinutes(int limit, int minutes, int accepted) {
    Gate gate = gate("throttle", limit);
    assertEquals(limit, acceptedOfHundred(gate, 1000, 1000));
    time.pass(Duration.ofMinutes(minutes));
    assertEquals(accepted, acceptedOfHundred(gate, 1000, 1000));
  }

  @Test
  void aUserCannotUseUpTheJobsOfAnother() {
    Gate gate = gate("throttle", 3);
    assertEquals(3, acceptedOfHundred(gate, 1001, 1000));
    assertEquals(3, acceptedOfHundred(gate, 0, 1000));
    assertEquals(0, acceptedOfHundred(gate, 1000, 1000));
  }

  private Gate gate(String plugins, int limit) {
    Parameter key = Parameter.builder().name("JobSubmitPlugins").value(plugins).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .schedulerParameters("jobs_per_user_per_hour=" + limit)
            .parameters(List.of(key))
            .build();
    return new SubmitThrottleGate(() -> config, time, Gate.OPEN);
  }

  private static long acceptedOfHundred(Gate gate, int caller, int owner) {
    Request request =
        new Request(
            Release.V24_11,
            MessageType.REQUEST_SUBMIT_BATCH_JOB,
            JobDescription.builder().userId(Uid.of(owner)).build(),
            new Caller(Uid.of(caller), Gid.of(caller), Optional.empty()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711),
            Optional.empty(),
            0);
    return Stream.generate(() -> gate.pass(request, () -> Replies.now(Answer.none())))
        .limit(100)
        .filter(answer -> answer.toCompletableFuture().join().equals(Answer.none()))
        .count();
  }
}
