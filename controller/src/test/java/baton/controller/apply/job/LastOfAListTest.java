package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.DeletePartition;
import baton.controller.command.JobChanges;
import baton.controller.command.TopJobs;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.scheduler.ImmediateStart;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job that is left with one partition of a list still counts as having several. */
final class LastOfAListTest {
  private static final PartitionName EXTRA = PartitionName.of("extra");

  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void addAClosedAndAnOpenPartition() {
    Partition main = cluster.state().config().partitions().getFirst();
    Partition closed =
        main.toBuilder().name(PartitionName.of("closed")).flags(0).stateUp(0).build();
    Partition extra = main.toBuilder().name(EXTRA).flags(0).build();
    cluster.configure(config -> config.partitions(List.of(main, closed, extra)));
  }

  @Test
  void isNotHeldUntilAReconfiguration() {
    JobId id = cluster.accepted(in("main", "closed"));
    assertNotEquals(0, priorityOnceUnfit(id));
    cluster.configure(config -> config);
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    assertEquals(0, cluster.job(id).priority());
  }

  @Test
  void aRepeatedNameIsNoList() {
    assertEquals(0, priorityOnceUnfit(cluster.accepted(in("main", "main"))));
  }

  @Test
  void isNotHeldIfAnUpdateNamedTheList() {
    JobId id = cluster.accepted(in("main"));
    cluster.update(id, JobChanges.builder().partitions("main,closed"));
    assertNotEquals(0, priorityOnceUnfit(id));
  }

  @Test
  void isHeldAfterAMoveToOneOtherPartition() {
    JobId id = cluster.accepted(in("main", "closed"));
    cluster.update(id, JobChanges.builder().partitions("extra"));
    assertEquals(0, priorityOnceUnfit(id));
  }

  @Test
  void isNotHeldIfItsOtherPartitionWasDeleted() {
    JobId id = cluster.accepted(in("main"));
    cluster.update(id, JobChanges.builder().partitions("main,extra"));
    DeletePartition.Builder delete = DeletePartition.builder().caller(Fixture.ROOT).name(EXTRA);
    assertEquals(Reply.ACCEPTED, cluster.apply(delete.time(cluster.now()).build()).reply());
    assertNotEquals(0, priorityOnceUnfit(id));
  }

  @Test
  void waitsForResourcesIfEachNodeSuitsIt() {
    JobId id = cluster.accepted(in("main", "closed").taskCount(8).minCpus(8));
    cluster.update(id, JobChanges.builder().excludedNodes("n2"));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());
    assertNotEquals(0, cluster.job(id).priority());
  }

  @Test
  void staysAheadOfAnImmediateAllocation() {
    priorityOnceUnfit(cluster.accepted(in("main", "closed")));
    JobId later = cluster.accepted(in("main"));
    assertEquals(
        SlurmError.ESLURM_NOT_TOP_PRIORITY,
        ImmediateStart.of(cluster.state(), cluster.job(later), cluster.now()).hindrance());
  }

  @Test
  void cannotMoveToTheTop() {
    JobId id = cluster.accepted(in("main", "closed"));
    TopJobs.Builder top = TopJobs.builder().time(cluster.now()).caller(Fixture.ROOT);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE),
        cluster.apply(top.jobs(List.of(id.toString())).build()).reply());
  }

  private static JobRequest.Builder in(String... partitions) {
    return Fixture.batch().partitions(Stream.of(partitions).map(PartitionName::of).toList());
  }

  private long priorityOnceUnfit(JobId id) {
    cluster.update(id, JobChanges.builder().minCpusPerNode(5));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    return cluster.job(id).priority();
  }
}
