package baton.controller.rpc.submit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.HandTime;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.protocol.message.JobDescription;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ThrottleTest {
  private final HandTime time = new HandTime();
  private final JobSubmitChain chain = JobSubmitChain.builtIn(time);

  @ParameterizedTest
  @CsvSource({
    "throttle, 20, 20",
    "'lua,job_submit/throttle', 20, 20",
    "lua, 20, 100",
    "throttle, 0, 100"
  })
  void theLimitNeedsThePlugin(String plugins, int limit, int accepted) {
    assertEquals(accepted, acceptedOfHundred(state(plugins, limit)));
  }

  @ParameterizedTest
  @CsvSource({"20, 5, 0", "20, 6, 2", "20, 600, 20", "5, 6, 0", "5, 12, 1"})
  void aTenthReturnsEverySixMinutes(int limit, int minutes, int accepted) {
    ClusterState state = state("throttle", limit);
    assertEquals(limit, acceptedOfHundred(state));
    time.pass(Duration.ofMinutes(minutes));
    assertEquals(accepted, acceptedOfHundred(state));
  }

  private static ClusterState state(String plugins, int limit) {
    Parameter key = Parameter.builder().name("JobSubmitPlugins").value(plugins).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .schedulerParameters("jobs_per_user_per_hour=" + limit)
            .parameters(List.of(key))
            .build();
    return ClusterState.empty().toBuilder().config(config).build();
  }

  private long acceptedOfHundred(ClusterState state) {
    Uid user = Uid.of(1000);
    PluginCall call = new PluginCall(JobDescription.builder().userId(user).build(), user, state);
    return Stream.generate(() -> chain.submit(call).toCompletableFuture().join())
        .limit(100)
        .filter(verdict -> !verdict.isRefusal())
        .count();
  }
}
