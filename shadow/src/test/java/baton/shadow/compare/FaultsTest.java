package baton.shadow.compare;

import static baton.shadow.compare.OneNode.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.scheduler.Budget;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a fault of each kind looks like in the report. Here slurmctld goes by other rules than the
 * state says, which is the same to who compares; {@code bin/migration/shadow-faults} plants real
 * ones.
 */
class FaultsTest {
  private final DifferenceGroups findings =
      new DifferenceGroups(DifferenceRules.own(), Comparison.NONE);
  private final SameState decided = new SameState();

  @TempDir private Path directory;

  private void look(ClusterState state, long second) {
    decided.look(state, at(second), true, Budget.unlimited());
    findings.add(decided, Release.V24_11, at(second));
  }

  private List<String> found() {
    return findings.sum().findings().stream()
        .filter(one -> one.verdict() == Classification.UNEXPLAINED)
        .map(one -> one.meaning().text() + ": " + one.field() + ", " + one.command())
        .toList();
  }

  @Test
  void aLimitThatKeepsAJobFromStarting() throws IOException {
    OneNode cluster =
        new OneNode(
            directory,
            """
            AccountingStorageType=accounting_storage/slurmdbd
            AccountingStorageEnforce=limits
            """);
    Association one =
        Association.builder()
            .id(AssociationId.of(3))
            .account("physics")
            .user("alice")
            .userId(Uid.of(2001))
            .maxJobs(1)
            .build();
    cluster.waits(1, 1, 0);
    cluster.waits(2, 1, 0);
    cluster.jobs.replaceAll(
        (id, job) -> job.toBuilder().associationId(AssociationId.of(3)).build());
    look(with(cluster.state(), one), 0);
    cluster.runs(1, 1);
    cluster.runs(2, 2);
    look(with(cluster.state(), one), 3);
    assertEquals(
        List.of("jobs would not start: Decision.start.ASSOC_MAX_JOBS, scontrol show job 2"),
        found());
  }

  private static ClusterState with(ClusterState state, Association one) {
    return state.toBuilder().accounting(Accounting.NONE.with(one)).build();
  }

  @Test
  void aReservationThatDoesNotLetItsUserIn() throws IOException {
    OneNode cluster = new OneNode(directory, "");
    Reservation course =
        Reservation.builder()
            .name(ReservationName.of("course"))
            .id(1)
            .start(at(0))
            .end(at(5000))
            .nodes(List.of(OneNode.NODE))
            .users("bob")
            .build();
    cluster.waits(1, 1, 0);
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder().request(job.request().toBuilder().reservation("course").build()).build());
    look(cluster.state().with(course), 1);
    cluster.runs(1, 2);
    look(cluster.state().with(course), 3);
    assertEquals(
        List.of("jobs would not start: Decision.start.RESERVATION, scontrol show job 1"), found());
  }

  @Test
  void aSchedulerThatPassesAJobOver() throws IOException {
    OneNode cluster = new OneNode(directory, "");
    cluster.waits(1, 1, 0);
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder().request(job.request().toBuilder().features("red").build()).build());
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    look(cluster.state(), 3);
    assertEquals(
        List.of("jobs would not start: Decision.start.BAD_CONSTRAINTS, scontrol show job 1"),
        found());
  }

  /** Each job is asked about again and again. */
  private void compare(List<JobInfo> theirs, List<JobInfo> ours) {
    for (int second = 0; second <= 60; second += 60) {
      Instant at = at(second);
      ObservedRpc exchange =
          new ObservedRpc(
              ObservedRpc.Origin.SHADOW,
              Release.V24_11,
              MessageType.REQUEST_JOB_INFO,
              null,
              MessageType.RESPONSE_JOB_INFO,
              null,
              at,
              at);
      findings.add(
          exchange,
          AnswerComparison.of(
              "REQUEST_JOB_INFO", answer(theirs), List.of(answer(ours)), any -> false, false));
    }
  }

  private static JobInfoResponse answer(List<JobInfo> jobs) {
    return JobInfoResponse.builder().jobs(jobs).build();
  }

  @Test
  void anAnswerWithAWrongNumber() {
    JobInfo job = JobInfo.builder().jobId(JobId.of(7)).numTasks(2).build();
    compare(List.of(job), List.of(job.toBuilder().numTasks(3).build()));
    assertEquals(
        List.of("commands would show another value: JobInfo.numTasks, scontrol show job 7"),
        found());
  }

  @Test
  void anImportThatLosesAJob() {
    compare(List.of(JobInfo.builder().jobId(JobId.of(7)).build()), List.of());
    assertEquals(
        List.of(
            "commands would show too much, or too little: JobInfo.(record), scontrol show job 7"),
        found());
  }

  /** As while slurmctld's scheduler tries something with a job. */
  @Test
  void whatIsGoneAMomentLaterIsNone() {
    JobInfo job = JobInfo.builder().jobId(JobId.of(7)).numTasks(2).build();
    Difference difference = new Difference("JobInfo", "7", "numTasks", "3", "2", false, job);
    TransientDifferences passing = new TransientDifferences();
    assertFalse(passing.lasts(difference, at(0)));
    assertFalse(passing.lasts(difference, at(0)));
    assertTrue(passing.lasts(difference, at(5)));
    for (int day = 1; day < 9; day++) {
      assertFalse(passing.lasts(difference, at(day * 86_400L)), "a moment each day");
    }
  }

  private OneNode withALighterNode() throws IOException {
    return new OneNode(
        directory,
        """
        NodeName=n0 CPUs=2 RealMemory=1000 Weight=0
        PartitionName=all Nodes=n[0-1]
        """);
  }

  private static void toAll(OneNode cluster) {
    PartitionName all = PartitionName.of("all");
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder()
            .partition(all)
            .request(job.request().toBuilder().partitions(List.of(all)).build())
            .build());
  }

  @Test
  void aSchedulerThatTakesAnotherKindOfNode() throws IOException {
    OneNode cluster = withALighterNode();
    cluster.waits(1, 1, 0);
    toAll(cluster);
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    look(cluster.state(), 3);
    assertEquals(
        List.of("jobs would start elsewhere: Decision.place.kindOfNode, scontrol show job 1"),
        found());
  }

  /** slurmctld may have kept the other node for it. */
  @Test
  void placesAreNotComparedBesideAJobThatWaits() throws IOException {
    OneNode cluster = withALighterNode();
    cluster.waits(1, 1, 0);
    cluster.waits(2, 2, 0);
    toAll(cluster);
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    look(cluster.state(), 3);
    assertEquals(List.of(), found());
  }

  @ParameterizedTest
  @CsvSource({"red, 1", ", 0"})
  void aHeterogeneousJobIsCheckedAsAWhole(String feature, int differences) throws IOException {
    OneNode cluster = withALighterNode();
    cluster.waits(1, 1, 0);
    cluster.waits(2, 1, 0);
    toAll(cluster);
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder()
            .hetJobId(JobId.of(1))
            .hetOffset(id.value() - 1)
            .hetJobIds("1-2")
            .request(job.request().toBuilder().features(id.value() == 2 ? feature : null).build())
            .build());
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    cluster.runs(2, 2);
    look(cluster.state(), 3);
    assertEquals(differences, found().size(), found()::toString);
  }

  @Test
  void aJobIsJudgedByTheTimeLimitThatItStartedWith() throws IOException {
    OneNode cluster = new OneNode(directory, "");
    Reservation later =
        Reservation.builder()
            .name(ReservationName.of("later"))
            .id(1)
            .start(at(7200))
            .end(at(9000))
            .nodes(List.of(OneNode.NODE))
            .users("bob")
            .build();
    cluster.waits(1, 1, 0);
    look(cluster.state().with(later), 1);
    cluster.runs(1, 2);
    cluster.jobs.replaceAll((id, job) -> job.toBuilder().timeLimitMinutes(300).build());
    look(cluster.state().with(later), 60);
    assertEquals(List.of(), found());
  }

  @Test
  void placesAreNotComparedBesideAJobThatWasRequeuedSince() throws IOException {
    OneNode cluster = withALighterNode();
    cluster.waits(1, 1, 0);
    cluster.waits(2, 1, 0);
    cluster.runs(2, 0);
    toAll(cluster);
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    cluster.waits(2, 1, 20);
    look(cluster.state(), 21);
    assertEquals(List.of(), found());
  }

  @Test
  void aJobMayBeHeldBeforeItsStartIsSaved() throws IOException {
    OneNode cluster = new OneNode(directory, "");
    cluster.waits(1, 1, 0);
    look(cluster.state(), 1);
    cluster.runs(1, 2);
    cluster.jobs.replaceAll((id, job) -> job.toBuilder().priority(0).build());
    look(cluster.state(), 12);
    assertEquals(List.of(), found());
  }
}
