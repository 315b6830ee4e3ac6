package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.ShareMode;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The start that {@code --test-only} names, however far away it is. */
final class ExpectedStartTest {
  private static final int NODES = 150;

  private final Fixture cluster = Fixture.withNodes(NODES);

  private Optional<Long> minutesUntil(JobRequest.Builder request) {
    Job job = cluster.job(cluster.accepted(request));
    Instant now = cluster.now();
    return WillRun.of(cluster.state(), job, now)
        .map(start -> Duration.between(now, start.time()).toMinutes());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 0x8001})
  void aWholeNodeCountsWithWhatTheJobLeavesToTheSystem(int coreOrThread) {
    Fixture one = Fixture.withNodes(1);
    Parameter allowed = Parameter.builder().name("AllowSpecResourcesUsage").value("YES").build();
    one.configure(config -> config.parameters(List.of(allowed)));
    Job job = one.job(one.accepted(Fixture.batch().shareMode(0).coreSpecialization(coreOrThread)));
    assertEquals(4, WillRun.of(one.state(), job, one.now()).orElseThrow().cpus());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 65, 100, 101, NODES})
  void aJobStartsWhenEnoughOfManyOthersHaveEnded(int nodes) {
    for (int minutes = 1; minutes <= NODES; minutes++) {
      cluster.accepted(Fixture.batch().minCpus(4).minCpusPerNode(4).timeLimitMinutes(minutes));
    }
    cluster.schedule();
    assertEquals(
        Optional.of((long) nodes), minutesUntil(Fixture.batch().minNodes(nodes).minCpus(nodes)));
  }

  @Test
  void aJobThatWouldRunIntoAMaintenanceStartsAfterIt() {
    ReservationChanges all =
        ReservationChanges.builder()
            .name("upkeep")
            .users("root")
            .nodes("ALL")
            .start(cluster.now().plusSeconds(600))
            .durationMinutes(60)
            .build();
    cluster.createReservation(all);
    assertEquals(Optional.of(70L), minutesUntil(Fixture.batch().timeLimitMinutes(30)));
  }

  @ParameterizedTest
  @CsvSource({"5, n[1-2], RUNNING", "120, 'n[1,3]', PENDING"})
  void jobsThatEndWithinAMinuteEndTogether(int gap, String nodes, JobState small) {
    Fixture three = Fixture.withNodes(3);
    three.configure(config -> config.release("24.11"));
    for (int i = 0; i < 2; i++) {
      three.accepted(Fixture.batch().shareMode(0).timeLimitMinutes(60));
      three.schedule();
      three.pass(gap);
    }
    JobId wide = three.accepted(Fixture.batch().shareMode(0).minNodes(2).timeLimitMinutes(60));
    WillRun.Expectation estimate =
        WillRun.of(three.state(), three.job(wide), three.now()).orElseThrow();
    assertEquals(
        nodes, HostList.of(estimate.nodes().stream().map(NodeName::value).toList()).ranged());
    JobId behind = three.accepted(Fixture.batch().timeLimitMinutes(60));
    three.schedule();
    assertEquals(nodes, three.job(wide).expectedNodes());
    assertEquals(small, three.job(behind).state());
  }

  @Test
  void aPreferenceGetsNoSlotOfItsOwn() {
    Fixture one = Fixture.withNodes(1);
    NodeDefinition fast = one.state().config().nodes().get(0).toBuilder().features("fast").build();
    one.configure(config -> config.nodes(List.of(fast)));
    one.accepted(Fixture.batch().shareMode(0).timeLimitMinutes(10));
    one.accepted(Fixture.batch().shareMode(0).timeLimitMinutes(10).prefer("fast"));
    JobId last = one.accepted(Fixture.batch().timeLimitMinutes(10));
    one.schedule();
    assertEquals(one.now().plusSeconds(20 * 60), one.job(last).expectedStart());
  }

  @Test
  void aCountedFeatureKeepsItsFreeNode() {
    Fixture three = Fixture.withNodes(3);
    List<NodeDefinition> nodes =
        three.state().config().nodes().stream()
            .map(node ->
                node.toBuilder()
                    .features(node.name().value().equals("n3") ? "slow" : "fast")
                    .build())
            .toList();
    three.configure(config -> config.release("26.05").nodes(nodes));
    for (String node : List.of("n3", "n1")) {
      three.accepted(Fixture.batch().shareMode(0).requiredNodes(node).timeLimitMinutes(30));
      three.schedule();
      three.pass(5);
    }
    JobId id = three.accepted(Fixture.batch().minNodes(2).features("[fast*1&slow*1]"));
    three.schedule();
    assertEquals("n[2-3]", three.job(id).expectedNodes());
  }

  @Test
  void onlyARealStartPrefersTheNodesOfAFlexReservation() {
    Fixture two = Fixture.withNodes(2);
    ReservationChanges flexible =
        ReservationChanges.builder()
            .name("flexible")
            .users("-bob")
            .nodes("n2")
            .start(two.now())
            .durationMinutes(60)
            .flags(ReservationFlag.FLEXIBLE.bit())
            .build();
    two.createReservation(flexible);
    JobId id = two.accepted(Fixture.batch().reservation("flexible").timeLimitMinutes(10));
    assertEquals(
        List.of(NodeName.of("n1")),
        WillRun.of(two.state(), two.job(id), two.now()).orElseThrow().nodes());
    two.schedule();
    assertEquals(1, two.state().holdingsOn(NodeName.of("n2")).size());
  }

  @Test
  void anEstimateIgnoresWhoOwnsANode() {
    Fixture one = Fixture.withNodes(1);
    one.accepted(Fixture.batch().shareMode(ShareMode.FOR_USER).timeLimitMinutes(10));
    one.schedule();
    Job own = one.job(one.accepted(Fixture.batch()));
    Job other =
        own.toBuilder().request(own.request().toBuilder().userId(Uid.of(7)).build()).build();
    assertEquals(one.now(), WillRun.of(one.state(), other, one.now()).orElseThrow().time());
  }
}
