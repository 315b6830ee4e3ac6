package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.HandTime;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RateLimitGateTest {
  private final HandTime time = new HandTime();

  @ParameterizedTest
  @CsvSource({
    "rl_enable, 1000, V24_11, 30",
    "rl_bucket_size=5, 1000, V24_11, 100",
    "rl_enable, 0, V24_11, 100",
    "rl_enable, 64, V24_11, 100",
    "rl_enable, 1000, V22_05, 100"
  })
  void onlyOrdinaryUsersWhoseClientsRetryAreLimited(
      String options, int uid, Release client, int served) {
    assertEquals(served, servedOfHundred(gate(options), uid, client));
  }

  @Test
  void eachUsersBucketRefillsUpToItsSize() {
    Gate gate = gate("rl_enable,rl_bucket_size=5,rl_refill_rate=3,rl_refill_period=10");
    assertEquals(5, servedOfHundred(gate, 1000, Release.V24_11));
    assertEquals(5, servedOfHundred(gate, 1001, Release.V24_11));
    time.pass(Duration.ofSeconds(9));
    assertEquals(0, servedOfHundred(gate, 1000, Release.V24_11));
    time.pass(Duration.ofSeconds(1));
    assertEquals(3, servedOfHundred(gate, 1000, Release.V24_11));
    time.pass(Duration.ofDays(1));
    assertEquals(5, servedOfHundred(gate, 1000, Release.V24_11));
  }

  private Gate gate(String options) {
    Parameter key = Parameter.builder().name("SlurmctldParameters").value(options).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .release("24.11")
            .slurmUserUid(Uid.of(64))
            .parameters(List.of(key))
            .build();
    return new RateLimitGate(() -> config, time, Gate.OPEN);
  }

  private static int servedOfHundred(Gate gate, int uid, Release client) {
    Request request =
        new Request(
            client,
            MessageType.REQUEST_PING,
            null,
            new Caller(Uid.of(uid), Gid.of(uid), Optional.empty()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711),
            Optional.empty(),
            0);
    int served = 0;
    for (int i = 0; i < 100; i++) {
      Answer answer =
          gate.pass(request, () -> Replies.now(Answer.none())).toCompletableFuture().join();
      if (answer.equals(Answer.none())) {
        served++;
      } else {
        assertEquals(
            Answer.returnCode(SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF).messages(),
            answer.messages());
      }
    }
    return served;
  }
}
