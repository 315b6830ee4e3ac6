package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SubmitJob;
import baton.controller.model.Holding;
import baton.controller.model.NodeName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which settings keep a second job off the first one's node. */
final class ExclusivityTest extends SelectionScene {
  ExclusivityTest() {
    super(2);
  }

  /** Share mode 3 is --exclusive=mcs, and 1 is --oversubscribe. */
  @ParameterizedTest
  @CsvSource({
    "select, a, 1, a, 1, n1",
    "select, a, 1, b, 1, n2",
    "select, a, 1, , 1, n2",
    "select, , 1, a, 1, n2",
    "noselect, a, 3, b, 3, n1",
    "ondemandselect, a, 1, b, 1, n1",
    "ondemandselect, a, 3, a, 3, n1",
    "ondemandselect, a, 3, a, 1, n2"
  })
  void labels(
      String option, String first, int firstMode, String second, int secondMode, String node) {
    cluster.configure(config -> Fixture.withMcs(config, "mcs/label", option));
    assertEquals("n1", nodesOf(in("main").mcsLabel(first).shareMode(firstMode)));
    assertEquals(node, nodesOf(in("main").mcsLabel(second).shareMode(secondMode)));
  }

  @Test
  void exclusiveUserKeepsOutUsersOfOtherPartitions() {
    cluster.configure(config ->
        config.partitions(
            List.of(
                partition("main").build(),
                partition("user").flags(PartitionFlag.EXCLUSIVE_USER.bit()).build())));
    assertEquals("n1", nodesOf(in("user")));
    assertEquals("n1", nodesOf(in("main")));
    Uid bob = Uid.of(2002);
    cluster.apply(
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .request(in("main").userId(bob).build())
            .build());
    cluster.schedule();
    assertEquals(
        List.of(bob),
        cluster.state().holdingsOn(NodeName.of("n2")).stream().map(Holding::userId).toList());
  }

  @Test
  void aPartitionMayLeaveMemoryUncounted() {
    cluster.configure(config ->
        config.partitions(
            List.of(
                partition("main").build(),
                partition("cores").crType(SelectTypeParameter.CR_CORE.bit()).build())));
    assertEquals("n1", nodesOf(in("cores").memoryMiB(900)));
    assertEquals("n1", nodesOf(in("main").memoryMiB(900)));
    assertEquals("n1", nodesOf(in("cores").memoryMiB(900)));
    assertEquals("n2", nodesOf(in("main").memoryMiB(900)));
  }
}
