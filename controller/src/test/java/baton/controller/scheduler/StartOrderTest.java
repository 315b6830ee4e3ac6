package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which job may overtake which, on two nodes of four cores. */
final class StartOrderTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @ParameterizedTest
  @CsvSource({"30, RUNNING", "90, PENDING"})
  void aSlotForOneCoreClosesTheWholeNode(int minutes, JobState expected) {
    cluster.accepted(Fixture.batch().minCpus(4).maxNodes(1).timeLimitMinutes(60));
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).timeLimitMinutes(60));
    JobId small = cluster.accepted(Fixture.batch().timeLimitMinutes(minutes));
    cluster.schedule();
    assertEquals(expected, cluster.job(small).state());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, sched/builtin, true",
    "24.11, sched/builtin, false",
    "22.05, sched/backfill, false"
  })
  void theBuiltinSchedulerOnceIgnoredPriorities(String release, String scheduler, boolean fifo) {
    cluster.configure(config -> config.release(release).schedulerType(scheduler));
    JobId first = cluster.accepted(everything());
    JobId second = cluster.accepted(everything());
    cluster.update(first, JobChanges.builder().priority(5));
    assertEquals(List.of(fifo ? first : second), starts());
  }

  @Test
  void aRequeuedJobComesAfterOthersOfItsPriority() {
    JobId requeued = cluster.accepted(Fixture.batch());
    JobId other = cluster.accepted(everything());
    cluster.schedule();
    cluster.sendLaunch(requeued);
    cluster.pass(10);
    cluster.apply(
        RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(requeued).build());
    cluster.end(requeued, 0);
    cluster.pass(1000);
    cluster.update(requeued, JobChanges.builder().priority(5));
    cluster.update(other, JobChanges.builder().priority(5));
    assertEquals(List.of(other), starts());
    assertEquals(JobReason.RESOURCES, cluster.job(requeued).reason());
  }

  @Test
  void aJobBehindOthersGoesOnBlamingLicenses() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:1").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    cluster.accepted(Fixture.batch());
    JobId holder = cluster.accepted(Fixture.batch().licenses("a"));
    JobId waits = cluster.accepted(everything().licenses("a"));
    JobId behind = cluster.accepted(everything().licenses("a"));
    cluster.schedule();
    cluster.end(holder, 0);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(waits).reason());
    assertEquals(JobReason.LICENSES, cluster.job(behind).reason());
  }

  @ParameterizedTest
  @CsvSource({"22.05, n2", "24.11, n1"})
  void theBuiltinSchedulerOnceIgnoredMagneticReservations(String release, String node) {
    cluster.configure(config -> config.release(release).schedulerType("sched/builtin"));
    reserveFirstNode(0);
    JobId id = cluster.accepted(Fixture.batch().userName("alice").timeLimitMinutes(10));
    cluster.schedule();
    assertEquals(node, cluster.job(id).batchHost().value());
  }

  @ParameterizedTest
  @CsvSource({"sched/builtin, true", "sched/backfill, false"})
  void inOrderOfSubmissionTheLastPartitionJudgesAnUpdate(String scheduler, boolean warns) {
    Partition open = cluster.state().config().partitions().get(0);
    Partition closed = open.toBuilder().name(PartitionName.of("closed")).allowGroups("bob").build();
    cluster.configure(config ->
        config.release("22.05").schedulerType(scheduler).partitions(List.of(open, closed)));
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(open.name(), closed.name())));
    assertEquals(
        warns
            ? new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE)
            : Reply.ACCEPTED,
        cluster.update(id, JobChanges.builder().comment("x")));
    assertEquals("x", cluster.job(id).request().comment());
  }

  @Test
  void onlyBackfillUsesTheNodesOfAFutureMagneticReservation() {
    reserveFirstNode(3600);
    JobRequest.Builder brief = Fixture.batch().userName("alice").minCpus(4).timeLimitMinutes(10);
    JobId first = cluster.accepted(brief);
    JobId second = cluster.accepted(brief);
    assertEquals(1, cluster.schedule().backfilled());
    assertEquals("n2", cluster.job(first).batchHost().value());
    assertEquals("n1", cluster.job(second).batchHost().value());
  }

  @Test
  void aFutureMagneticReservationDoesNotHideAPartitionsLimit() {
    reserveFirstNode(3600);
    JobId id = cluster.accepted(everything().maxNodes(2).userName("alice").timeLimitMinutes(10));
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxNodes(1).build())
                .toList()));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_NODE_LIMIT, cluster.job(id).reason());
  }

  @Test
  void aSlotDoesNotDivertAnArrivalFromAMagneticReservation() {
    reserveFirstNode(0);
    JobId outsider =
        cluster.accepted(Fixture.batch().userName("bob").excludedNodes("n2").timeLimitMinutes(10));
    Plan last = cluster.schedule();
    assertEquals(cluster.now().plusSeconds(600 * 60), cluster.job(outsider).expectedStart());

    JobId late = cluster.accepted(Fixture.batch().userName("alice"));
    assertEquals(List.of(), last.sequel().add(cluster.state(), List.of(late)).starts());
    cluster.schedule();
    assertEquals("n1", cluster.job(late).batchHost().value());
  }

  @Test
  void anArrivalStartsOutsideAFullMagneticReservation() {
    reserveFirstNode(0);
    JobRequest.Builder whole = Fixture.batch().userName("alice").minCpus(4).timeLimitMinutes(10);
    cluster.accepted(whole);
    Plan last = cluster.schedule();
    JobId late = cluster.accepted(whole);
    cluster.apply(last.sequel().add(cluster.state(), List.of(late)).toCommand(cluster.now()));
    assertEquals("n2", cluster.job(late).batchHost().value());
  }

  private void reserveFirstNode(long inSeconds) {
    ReservationChanges magnetic =
        ReservationChanges.builder()
            .name("r")
            .users("alice")
            .nodes("n1")
            .flags(ReservationFlag.MAGNETIC.bit())
            .start(cluster.now().plusSeconds(inSeconds))
            .durationMinutes(600)
            .build();
    cluster.createReservation(magnetic);
  }

  private static JobRequest.Builder everything() {
    return Fixture.batch().minNodes(2).minCpus(8);
  }

  private List<JobId> starts() {
    return cluster.schedule().starts().stream().map(JobStart::jobId).toList();
  }
}
