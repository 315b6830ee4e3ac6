package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Heterogeneous jobs that no longer fit. Partition main has n1 to n3, and side n1 and n2. */
final class UnfitComponentsTest {
  private static final PartitionName SIDE = PartitionName.of("side");

  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void configure() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition side =
        main.toBuilder()
            .name(SIDE)
            .flags(0)
            .nodes("n[1-2]")
            .members(main.members().subList(0, 2))
            .build();
    cluster.configure(
        config -> config.schedulerType("sched/backfill").partitions(List.of(main, side)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bf_interval=30", "bf_interval=-1", "bf_max_job_user=1"})
  void anUnfitComponentBlocksNobodyAndStartsOnceItFits(String parameters) {
    cluster.configure(config -> config.schedulerParameters(parameters));
    JobId leader = components(wholeNodeOfSide(), Fixture.batch());
    changeSide(side -> side.maxCpusPerNode(2));
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.RESOURCES, cluster.job(leader).reason());

    changeSide(side -> side.maxCpusPerNode(NoVal.INFINITE));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(leader).state());
  }

  @Test
  void anUnfitJobBehindAnUnfitComponentShowsItsOwnReason() {
    components(Fixture.batch(), wholeNodeOfSide());
    JobId behind = cluster.accepted(wholeNodeOfSide());
    changeSide(side -> side.maxCpusPerNode(2));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(behind).reason());
  }

  @ParameterizedTest
  @ValueSource(strings = {"bf_interval=30", "bf_interval=-1"})
  void componentsThatNoLongerFitTogetherKeepNoNodeIdle(String parameters) {
    cluster.configure(config -> config.schedulerParameters(parameters));
    components(wholeNodeOfSide(), wholeNodeOfSide());
    changeSide(side -> side.nodes("n1").members(side.build().members().subList(0, 1)));
    assertEquals(JobState.RUNNING, scheduled(wholeNodeOfSide()).state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"bf_interval=30", "bf_interval=-1"})
  void componentsThatWaitForBusyNodesKeepTheirTurn(String parameters) {
    cluster.configure(config -> config.schedulerParameters(parameters));
    scheduled(wholeNodeOfSide().timeLimitMinutes(10));
    components(wholeNodeOfSide(), wholeNodeOfSide());
    assertEquals(JobReason.PRIORITY, scheduled(wholeNodeOfSide().timeLimitMinutes(20)).reason());
  }

  /** Nodes that idle for a waiting job power down one by one, so it would lose its turn often. */
  @ParameterizedTest
  @CsvSource({"DRAIN, 1", "DRAIN, 2", "POWERING_DOWN, 1"})
  void withoutBackfillComponentsThatWaitForAbsentNodesKeepTheirTurn(NodeFlag flag, int nodes) {
    cluster.configure(config -> config.schedulerParameters("bf_interval=-1"));
    components(wholeNodeOfSide().minNodes(nodes), nodes == 1 ? wholeNodeOfSide() : Fixture.batch());
    Node node = cluster.state().nodes().get(NodeName.of("n2")).orElseThrow();
    cluster.show(state -> state.with(node.toBuilder().flags(flag.bit()).build()));
    assertEquals(JobState.PENDING, scheduled(wholeNodeOfSide()).state());
  }

  private void changeSide(UnaryOperator<Partition.Builder> change) {
    List<Partition> both = cluster.state().config().partitions();
    Partition side = change.apply(both.get(1).toBuilder()).build();
    cluster.configure(config -> config.partitions(List.of(both.get(0), side)));
  }

  private static JobRequest.Builder wholeNodeOfSide() {
    return Fixture.batch().partitions(List.of(SIDE)).cpusPerTask(4).minCpusPerNode(4).minCpus(4);
  }

  private JobId components(JobRequest.Builder first, JobRequest.Builder second) {
    return cluster.acceptedTogether(first, second.batch(false).script(null));
  }

  private Job scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }
}
