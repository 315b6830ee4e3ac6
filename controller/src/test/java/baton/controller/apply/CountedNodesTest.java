package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.ReservationChanges;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.tres.TresOption;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of six nodes of one Weight a reservation with a NodeCnt gets. */
final class CountedNodesTest {
  private final Fixture cluster = Fixture.withNodes(6);

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n3", "26.05, n1"})
  void oneNodeIsTheSmallest(String release, String expected) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(2, nodes.get(2).toBuilder().cpus(2).coresPerSocket(2).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
    assertEquals(expected, reserved(1));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n3", "26.05, n1"})
  void specializedCoresMakeANodeSmaller(String release, String expected) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(2, nodes.get(2).toBuilder().coreSpecCount(1).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
    assertEquals(expected, reserved(1));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 2, n1 n2",
    "24.11, 2, n5 n6",
    "26.05, 2, n5 n6",
    "24.11, 3, n1 n2 n3",
    "24.11, 4, n1 n2 n3 n5"
  })
  void severalComeFromTheShortestRun(String release, int count, String expected) {
    cluster.configure(config -> config.release(release));
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    assertEquals(expected, reserved(count));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n4", "26.05, n1"})
  void aLaterStartMayPreferTheNodeThatIsFreeSoonest(String release, String expected) {
    cluster.configure(config -> config.release(release));
    for (int node = 1; node <= 6; node++) {
      cluster.accepted(
          Fixture.batch().requiredNodes("n" + node).timeLimitMinutes(node == 4 ? 10L : 20L));
    }
    cluster.schedule();
    submit(wish().start(cluster.now().plusSeconds(25 * 60)).nodeCount(1), true);
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1 n2", "24.11, n1 n3", "26.05, n1 n2"})
  void aFurtherNodeIsTheOneWithTheFewestCores(String release, String expected) {
    giveThreadsToN3(release);
    reserved(1);
    submit(ReservationChanges.builder().name("hers").nodeCount(2), false);
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"22.05, n2", "24.11, n3", "26.05, n2"})
  void aReplacementIsTheNodeWithTheFewestCores(String release, String expected) {
    giveThreadsToN3(release);
    reserved(1);
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"24.11, n3", "26.05, n1"})
  void aCountInTresTakesTheNodeWithTheFewestCores(String release, String expected) {
    giveThreadsToN3(release);
    submit(
        TresOption.into(wish().build(), "node=1", cluster.state().config()).changes().toBuilder(),
        true);
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1, n1", "24.11, 1, n6", "26.05, 1, n6", "26.05, 2, n1 n2"})
  void packSerialAtEndGivesASingleNodeFromTheEnd(String release, int count, String expected) {
    cluster.configure(config -> config.release(release).schedulerParameters("pack_serial_at_end"));
    assertEquals(expected, reserved(count));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n2", "24.11, n5", "26.05, n5"})
  void packSerialAtEndAlsoGivesAReplacementFromTheEnd(String release, String expected) {
    cluster.configure(config -> config.release(release).schedulerParameters("pack_serial_at_end"));
    cluster.setNode(NodeName.of(reserved(1)), NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void llnIgnoresTheShortestRun(String release) {
    int parameters =
        cluster.state().config().selectTypeParameters() | SelectTypeParameter.CR_LLN.bit();
    cluster.configure(config -> config.release(release).selectTypeParameters(parameters));
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    assertEquals("n1 n2", reserved(2));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 1, n1",
    "23.11, 1, n5",
    "24.11, 2, n5 n6",
    "26.05, 1, n5",
    "26.05, 3, n1 n2 n3"
  })
  void linearTakesTheFirstOfTheShortestRunWhateverTheWeights(
      String release, int count, String expected) {
    useLinear(release);
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    assertEquals(expected, reserved(count));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n2", "24.11, n5", "26.05, n5"})
  void linearReplacesANodeInTheSameWay(String release, String expected) {
    useLinear(release);
    assertEquals("n1", reserved(1));
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n4", "26.05, n4"})
  void linearLetsJobsEndOneByOne(String release, String expected) {
    useLinear(release);
    for (int node : List.of(1, 4, 3, 2, 5, 6)) {
      cluster.accepted(
          Fixture.batch().requiredNodes("n" + node).timeLimitMinutes(node == 1 ? 11L : 10L));
    }
    cluster.schedule();
    submit(wish().start(cluster.now().plusSeconds(25 * 60)).nodeCount(1), true);
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"1, n1", "2, n2"})
  void linearFindsRoomBesideOneSharingJob(int jobs, String expected) {
    useLinear("24.11");
    cluster.configure(config ->
        config
            .defaultMemoryMiB(1)
            .partitions(
                config.partitions().stream()
                    .map(one -> one.toBuilder().maxShare(4).build())
                    .toList()));
    for (int job = 0; job < jobs; job++) {
      cluster.accepted(
          Fixture.batch().requiredNodes("n1").shareMode(ShareMode.SHARED).timeLimitMinutes(10L));
    }
    cluster.schedule();
    assertEquals(jobs, cluster.state().holdingsOn(NodeName.of("n1")).size());
    submit(wish().start(cluster.now().plusSeconds(25 * 60)).nodeCount(1), true);
    assertEquals(expected, nodes());
  }

  @ParameterizedTest
  @CsvSource({"1, n1", "0, n2"})
  void linearFindsRoomBesideASuspendedJobThatLeavesMemory(long memoryMiB, String expected) {
    useLinear("24.11");
    cluster.configure(config ->
        config.defaultMemoryMiB(1).selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
    JobId id =
        cluster.accepted(
            Fixture.batch().requiredNodes("n1").memoryMiB(memoryMiB).timeLimitMinutes(10L));
    cluster.schedule();
    cluster.suspend(id);
    assertEquals(JobState.SUSPENDED, cluster.job(id).state());
    submit(wish().start(cluster.now().plusSeconds(25 * 60)).nodeCount(1), true);
    assertEquals(expected, nodes());
  }

  /** The last node is the lightest and smallest. */
  private void useLinear(String release) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.replaceAll(node -> node.toBuilder().weight(5).build());
    nodes.set(5, nodes.get(5).toBuilder().cpus(2).coresPerSocket(2).weight(1).build());
    cluster.configure(config -> config.release(release).selectType("select/linear").nodes(nodes));
  }

  /** It has as many CPUs as the others. */
  private void giveThreadsToN3(String release) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(2, nodes.get(2).toBuilder().coresPerSocket(2).threadsPerCore(2).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
  }

  private String reserved(int count) {
    submit(wish().nodeCount(count), true);
    return nodes();
  }

  private ReservationChanges.Builder wish() {
    return ReservationChanges.builder()
        .name("hers")
        .users("alice")
        .start(cluster.now())
        .durationMinutes(60);
  }

  private void submit(ReservationChanges.Builder changes, boolean create) {
    cluster.reserve(changes.build(), create);
  }

  private String nodes() {
    return Reservations.find(cluster.state().reservations(), "hers").orElseThrow().nodes().stream()
        .map(NodeName::value)
        .collect(Collectors.joining(" "));
  }
}
