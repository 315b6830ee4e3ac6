package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ScriptEnded;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Effect;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where slurmctld's releases differ, as seen with the real ones by bin/differential. */
class ReleaseBehaviourTest {
  private static Fixture standingInFor(String release) {
    Fixture cluster = Fixture.withNodes(3);
    cluster.configure(config -> config.release(release));
    return cluster;
  }

  private static JobRequest moreNodesThanThereAre() {
    return Fixture.batch().minNodes(9).minCpus(9).build();
  }

  private static SlurmError refusal(Reply reply) {
    return assertInstanceOf(Reply.Rejected.class, reply).error();
  }

  @Test
  void upTo2405AJobBeyondItsPartitionWaits() {
    Reply reply = standingInFor("24.05").submit(moreNodesThanThereAre());
    assertInstanceOf(Reply.JobAccepted.class, reply);
  }

  @Test
  void from2411AJobThatNoNodesCouldEverRunFails() {
    Reply reply = standingInFor("24.11").submit(moreNodesThanThereAre());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
  }

  @ParameterizedTest
  @CsvSource({"24.11, false, false", "25.05, true, false", "25.11, true, true"})
  void laterAJobBeyondItsPartitionWaitsAgain(String release, boolean forCpus, boolean forNodes) {
    Fixture cluster = standingInFor(release);
    Reply cpus = cluster.submit(Fixture.batch().taskCount(99).minCpus(99).build());
    assertEquals(forCpus, cpus instanceof Reply.JobAccepted);
    assertEquals(forNodes, cluster.submit(moreNodesThanThereAre()) instanceof Reply.JobAccepted);
  }

  @ParameterizedTest
  @CsvSource({
    "25.05, V5, ESLURM_INVALID_NODE_STATE",
    "25.11, V4, ESLURM_INVALID_NODE_STATE",
    "25.11, V5, ESLURM_INVALID_NODE_STATE_TRANSITION",
    "26.05, V4, ESLURM_INVALID_POWER_ACTION",
    "26.05, V5, ESLURM_INVALID_POWER_ACTION"
  })
  void noNodeIsPoweredUpWithoutPowerSaving(String release, Format format, SlurmError error) {
    Fixture cluster = standingInFor(release);
    cluster.show(state -> state.with(state.facts().toBuilder().format(format).build()));
    UpdateNodes.Builder update =
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1")));
    assertEquals(
        new Reply.Accepted(error),
        cluster.apply(update.state(NodeFlag.POWER_UP.bit()).build()).reply());
  }

  @ParameterizedTest
  @CsvSource({"24.11, true", "25.05, false"})
  void from2505AJobHasNotBegunWhileItIsConfiguring(String release, boolean hasBegun) {
    Fixture cluster = standingInFor(release);
    cluster.configure(config -> config.parameters(Fixture.parameters("PrologSlurmctld=/prolog")));
    JobId first = cluster.accepted(Fixture.batch());
    JobId second = cluster.accepted(Fixture.batch().dependency("after:" + first.value()));
    cluster.schedule();
    assertTrue(JobLifecycle.isConfiguring(cluster.job(first)));
    assertEquals(hasBegun, cluster.job(second).dependencySatisfied());

    Effect prolog = cluster.state().effectsOf(first).getFirst();
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(prolog.id()).build());
    assertTrue(cluster.job(second).dependencySatisfied());
  }

  @Test
  void howAnUnknownJobEndedMustBeKnownFrom2302() {
    JobRequest request = Fixture.batch().dependency("afterok:99").build();
    assertInstanceOf(Reply.JobAccepted.class, standingInFor("22.05").submit(request));
    assertEquals(SlurmError.ESLURM_DEPENDENCY, refusal(standingInFor("23.02").submit(request)));
  }

  @ParameterizedTest
  @CsvSource({"after:99+5min", "afterany:99(unfulfilled)x"})
  void textAfterADependencyIsRefusedFrom2511(String dependency) {
    JobRequest request = Fixture.batch().dependency(dependency).build();
    assertInstanceOf(Reply.JobAccepted.class, standingInFor("25.05").submit(request));
    assertEquals(SlurmError.ESLURM_DEPENDENCY, refusal(standingInFor("25.11").submit(request)));
    standingInFor("25.11").accepted(Fixture.batch().dependency("after:99+5(unfulfilled)"));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 2", "23.02, 3"})
  void tasksPerNodeFillARangeOfNodesFrom2302(String release, int nodes) {
    Fixture cluster = standingInFor(release);
    JobId id =
        cluster.accepted(
            Fixture.batch().minNodes(1).maxNodes(3).tasksPerNode(2).taskCount(2).minCpus(2));
    cluster.schedule();
    assertEquals(nodes, cluster.job(id).allocation().getFirst().nodes().size());
  }

  @Test
  void fewerNodesThanAreNamedComeFromAmongThemFrom2302() {
    JobRequest request = Fixture.batch().minNodes(1).maxNodes(1).requiredNodes("n[2-3]").build();
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(standingInFor("22.05").submit(request)));
    Fixture cluster = standingInFor("23.02");
    JobId id = cluster.accepted(request.toBuilder());
    cluster.schedule();
    assertEquals("n2", cluster.job(id).batchHost().value());
  }

  @Test
  void whoIsNotInThePartitionsGroupsWaitsFrom2302() {
    for (String release : List.of("22.05", "23.02")) {
      Fixture cluster = standingInFor(release);
      cluster.configure(config -> {
        List<Partition> partitions = new ArrayList<>();
        for (Partition partition : config.build().partitions()) {
          partitions.add(partition.toBuilder().allowGroups("staff").allowUids(Longs.of(7)).build());
        }
        return config.partitions(partitions);
      });
      Reply reply = cluster.submit(Fixture.batch().build());
      if (release.equals("22.05")) {
        assertEquals(SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP, refusal(reply));
      } else {
        JobId id = assertInstanceOf(Reply.JobAccepted.class, reply).jobId();
        assertEquals(JobReason.PARTITION_CONFIG, cluster.job(id).reason());
        assertEquals(
            "uid 2001 not in group permitted to use this partition (main). groups allowed: staff",
            cluster.job(id).stateDescription());
      }
    }
  }

  @Test
  void maxJobCountFollowsTheRelease() {
    Fixture cluster = standingInFor("24.11");
    cluster.configure(config -> config.maxJobCount(1));
    assertEquals(SlurmError.EAGAIN, refusal(cluster.submit(Fixture.batch().build())));
    cluster.configure(config -> config.release("26.05"));
    cluster.accepted(Fixture.batch());
    assertEquals(SlurmError.ESLURM_MAX_JOB_COUNT, refusal(cluster.submit(Fixture.batch().build())));
  }

  @Test
  void from2411CpusFollowTheNumberOfTasks() {
    for (String release : List.of("22.05", "24.11")) {
      Fixture cluster = standingInFor(release);
      JobId id =
          cluster.accepted(Fixture.batch().taskCount(3).minCpus(3).minCpusPerNode(4).maxNodes(1));
      cluster.schedule();
      int cpus = cluster.job(id).allocation().get(0).nodes().get(0).cpuCount();
      assertEquals(release.equals("22.05") ? 4 : 3, cpus);
    }
  }

  @Test
  void from2411ALimitOfMemoryMakesTasksLarger() {
    for (String release : List.of("22.05", "24.11")) {
      Fixture cluster = standingInFor(release);
      cluster.configure(config -> config.maxMemoryMiB(300).maxMemoryPerCpu(true));
      JobId id = cluster.accepted(Fixture.batch().memoryMiB(900));
      JobRequest kept = cluster.job(id).request();
      boolean before = release.equals("22.05");
      assertEquals(3, kept.minCpusPerNode());
      assertEquals(before ? NoVal.NO_VAL16 : 3, kept.cpusPerTask());
      assertEquals(before ? 0 : 2, kept.addedCpus());
    }
  }

  @Test
  void from2511NobodyWaitsForWhatAJobOnlyPrefers() {
    for (String release : List.of("25.05", "25.11")) {
      Fixture cluster = standingInFor(release);
      cluster.configure(config ->
          config.nodes(
              cluster.state().config().nodes().stream()
                  .map(node -> node.toBuilder().features("fast").build())
                  .toList()));
      for (int i = 0; i < cluster.state().config().nodes().size(); i++) {
        cluster.accepted(Fixture.batch().minCpusPerNode(4).minCpus(4));
      }
      JobId id = cluster.accepted(Fixture.batch().prefer("fast"));
      cluster.schedule();
      assertEquals(
          release.equals("25.05") ? JobReason.PRIORITY : JobReason.RESOURCES,
          cluster.job(id).reason());
    }
  }
}
