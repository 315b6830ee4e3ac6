package baton.shadow.compare;

import static baton.shadow.compare.OneNode.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.JobStart;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.JobFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Baton's scheduler makes of what slurmctld saved, on one node of two CPUs. */
class ReplayTest {
  private final Replay replay = new Replay(Decisions.NONE);
  private final SameState decided = new SameState();
  private OneNode cluster;

  @BeforeEach
  void configure(@TempDir Path directory) throws IOException {
    cluster = new OneNode(directory, "");
  }

  private void observe(long second) {
    ClusterState real = cluster.state();
    decided.look(real, at(second), true, Budget.unlimited());
    replay.play(real, at(second), Budget::unlimited);
  }

  @Test
  void whatHadEndedBeforeTheBeginningDoesNotRunAgain() {
    cluster.waits(1, 2, -100);
    cluster.runs(1, -100);
    cluster.ends(1, -10);
    observe(0);
    cluster.waits(2, 2, 1);
    observe(5);
    cluster.runs(2, 6);
    observe(10);
    assertEquals(1, replay.decisions().all().started());
    assertEquals(5, replay.decisions().all().waitedSeconds());
  }

  @Test
  void whatSlurmctldLeavesWaitingStartsEarlier() {
    observe(0);
    cluster.waits(1, 2, 10);
    observe(10);
    observe(50);
    cluster.runs(1, 50);
    observe(51);
    Decisions decisions = replay.decisions();
    assertEquals(1, decisions.all().started());
    assertEquals(1, decisions.earlier());
    assertEquals(40, decisions.all().waitedSeconds());
    assertEquals(0, decisions.all().wouldHaveWaitedSeconds());
    assertEquals(0, decisions.elsewhere());
    assertEquals(102, decisions.allCpuSeconds());
    assertEquals(2, decisions.all().cpuSeconds());
    assertEquals(82, decisions.all().wouldHaveCpuSeconds());
  }

  /** slurmctld looks at its queue now and then: to be faster by that is no other decision. */
  @Test
  void slurmctldsOwnPauseIsNoDecision() {
    observe(0);
    cluster.waits(1, 2, 10);
    cluster.runs(1, 35);
    observe(36);
    assertEquals(25, replay.decisions().all().waitedSeconds());
    assertEquals(0, replay.decisions().earlier());
  }

  /** Both have them from there on. */
  @Test
  void jobsThatWaitedAtTheBeginningAreCompared() {
    cluster.waits(1, 2, -500);
    observe(0);
    cluster.runs(1, 3);
    observe(5);
    assertEquals(1, replay.decisions().all().started());
    assertEquals(3, replay.decisions().all().waitedSeconds());
    assertEquals(0, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  /** One that starts earlier ends earlier, too, if it is known by then how long it runs. */
  @Test
  void whatIsLearntInTimeIsPlayed() {
    observe(0);
    cluster.waits(1, 2, 10);
    cluster.waits(2, 2, 11);
    List<Job> before = List.copyOf(cluster.jobs.values());
    cluster.runs(1, 50);
    cluster.ends(1, 60);
    cluster.runs(2, 60);
    replay.learn(cluster.jobs.values());
    before.forEach(job -> cluster.jobs.put(job.id(), job));
    observe(40);
    cluster.ends(1, 60);
    cluster.runs(2, 60);
    observe(61);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(9, replay.decisions().all().wouldHaveWaitedSeconds()); // from 11 until 20
  }

  @Test
  void tasksOfAnArrayStartBeforeSlurmctldHasTakenThemOut() {
    observe(0);
    cluster.waits(1, 1, 10);
    Job head = cluster.jobs.get(JobId.of(1));
    cluster.jobs.put(
        head.id(),
        head.toBuilder()
            .arrayJobId(head.id())
            .arrayTaskId(NoVal.NO_VAL)
            .arrayPendingTasks(BitString.ofIndices(3, 1, 2))
            .build());
    observe(20);
    cluster.waits(7, 1, 10);
    cluster.runs(7, 50);
    cluster.jobs.put(
        JobId.of(7),
        cluster.jobs.get(JobId.of(7)).toBuilder().arrayJobId(head.id()).arrayTaskId(1).build());
    observe(51);
    Decisions decisions = replay.decisions();
    assertEquals(1, decisions.all().started());
    assertEquals("1_1", decisions.latest().get(0).job());
    assertEquals(0, decisions.all().wouldHaveWaitedSeconds());
  }

  @Test
  void aJobRunsAsLongAsItReallyRan() {
    observe(0);
    cluster.waits(1, 2, 5);
    cluster.waits(2, 2, 5);
    cluster.runs(1, 5);
    observe(5);
    cluster.ends(1, 25);
    cluster.runs(2, 25);
    observe(26);
    cluster.ends(2, 30);
    observe(60);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(0, replay.decisions().later(), () -> "" + replay.decisions());
    assertEquals(0, replay.decisions().earlier());
  }

  /** With an epilog of ten seconds, a replay without one looked a third faster. */
  @Test
  void nodesTakeAsLongToBeFreeAsUnderSlurmctld() {
    observe(0);
    for (int id = 1; id <= 30; id++) {
      cluster.waits(id, 2, 1);
    }
    Map<JobId, Job> waiting = Map.copyOf(cluster.jobs);
    for (int id = 1; id <= 30; id++) {
      cluster.runs(id, 1 + 30L * (id - 1));
      cluster.ends(id, 21 + 30L * (id - 1));
    }
    Map<JobId, Job> ended = Map.copyOf(cluster.jobs);
    replay.learn(ended.values());
    cluster.jobs.putAll(waiting);
    observe(1);
    cluster.jobs.putAll(ended);
    observe(1000);

    Totals all = replay.decisions().all();
    assertEquals(30, all.started());
    assertEquals(all.waitedSeconds(), all.wouldHaveWaitedSeconds());
    assertEquals(all.cpuSeconds(), all.wouldHaveCpuSeconds());
  }

  @Test
  void whenAStateWasSavedIsNoMatter() {
    observe(0);
    cluster.waits(1, 2, 3);
    cluster.runs(1, 4);
    observe(9);
    cluster.ends(1, 20);
    cluster.waits(2, 2, 10);
    cluster.runs(2, 23);
    observe(29);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(1 + 13, replay.decisions().all().waitedSeconds());
    assertEquals(9, replay.decisions().all().wouldHaveWaitedSeconds()); // the first ends at 19
  }

  private List<String> differences() {
    return decided.differences().stream().map(one -> one.path() + " " + one.ours()).toList();
  }

  @Test
  void whatBatonWouldNotStartAtAllIsTold() {
    observe(0);
    cluster.waits(1, 2, 0);
    Job job = cluster.jobs.get(JobId.of(1));
    cluster.jobs.put(
        job.id(),
        job.toBuilder().request(job.request().toBuilder().minCpus(3).taskCount(3).build()).build());
    observe(1);
    assertEquals(List.of(), differences());
    decided.look(cluster.state(), at(10), false, Budget.unlimited()); // the start is saved later
    cluster.runs(1, 2);
    observe(30);
    assertEquals(List.of("Decision.start.PARTITION_CONFIG waits: PARTITION_CONFIG"), differences());
    observe(31);
    assertEquals(List.of(), differences());
  }

  /** Its nodes are free all the time: slurmctld must have a reason that Baton does not know. */
  @Test
  void whatSlurmctldDoesNotStartForLongIsTold() {
    observe(0);
    cluster.waits(1, 2, 0);
    observe(1);
    observe(100);
    assertEquals(List.of(), differences());
    decided.look(cluster.state(), at(190), false, Budget.unlimited());
    assertEquals(List.of(), differences(), "backfill may have started it since the last save");
    observe(200);
    assertEquals(List.of("Decision.wait.NONE starts"), differences());
    cluster.runs(1, 201);
    observe(202);
    assertEquals(List.of(), differences());
  }

  @Test
  void eachPartitionAndUserHasItsOwnFigures() {
    observe(0);
    cluster.waits(1, 2, 10);
    observe(10);
    cluster.runs(1, 50);
    observe(51);
    Decisions decisions = replay.decisions();
    assertEquals(
        List.of(
            new Decisions.Group(Decisions.Kind.PARTITION, "main", decisions.all()),
            new Decisions.Group(Decisions.Kind.USER, "alice", decisions.all())),
        decisions.groups());
    assertEquals(51, decisions.observedSeconds());
  }

  /** Jobs that never waited together start in one order whoever schedules them. */
  @Test
  void onlyAChoiceCountsForTheOrder() {
    observe(0);
    cluster.waits(1, 1, 1);
    cluster.runs(1, 1);
    observe(5);
    cluster.ends(1, 6);
    cluster.waits(2, 1, 10);
    cluster.runs(2, 10);
    observe(15);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(0, replay.decisions().all().sameOrder());
  }

  /** Only jobs that both had started were counted, so one that starved did not show. */
  @Test
  void aJobThatBatonHasNotStartedCountsWithWhatItHasWaited() {
    cluster.waits(3, 2, -5);
    cluster.runs(3, -5);
    observe(0);
    cluster.waits(1, 2, 0);
    cluster.waits(2, 2, 0);
    observe(1);
    cluster.runs(1, 10);
    cluster.ends(1, 20);
    observe(30);
    cluster.jobs.remove(JobId.of(1)); // after MinJobAge
    observe(500);
    Totals all = replay.decisions().all();
    assertEquals(1, all.jobs(), "the other one waits on both sides");
    assertEquals(10, all.meanWait());
    assertEquals(500, all.meanWouldHaveWaited());
  }

  /** It kept the priority of its start, and starved behind jobs that went on ageing. */
  @Test
  void aJobThatSlurmctldHasStartedGoesOnAgeing(@TempDir Path directory) throws IOException {
    cluster =
        new OneNode(
            directory,
            """
            PriorityType=priority/multifactor
            PriorityWeightAge=10000
            PriorityMaxAge=10
            AccountingStorageType=accounting_storage/slurmdbd
            """);
    cluster.waits(1, 2, -100);
    cluster.runs(1, -100);
    cluster.waits(2, 2, 0);
    cluster.waits(3, 2, 0);
    observe(0);
    cluster.runs(2, 5); // beside the first, which Baton would not do
    cluster.ends(2, 15);
    observe(20);
    cluster.jobs.computeIfPresent(JobId.of(3), (id, job) -> job.toBuilder().priority(2000).build());
    observe(290);
    cluster.ends(1, 300);
    observe(301);
    assertEquals(1, replay.decisions().all().started());
    assertEquals(300, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  /** Job 2 runs from 10 to 15 here, as long as job 1 ran, and is gone when slurmctld starts it. */
  @Test
  void aJobThatHasEndedHereBeforeSlurmctldStartsItCounts() {
    observe(0);
    cluster.waits(1, 2, 1);
    cluster.runs(1, 1);
    cluster.ends(1, 6);
    cluster.waits(2, 2, 10);
    observe(10);
    observe(50);
    cluster.runs(2, 110);
    observe(111);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(100, replay.decisions().all().waitedSeconds());
  }

  @Test
  void aJobThatOnlyBatonStartedStillCountsWhenSlurmctldHasForgottenIt() {
    observe(0);
    cluster.waits(1, 2, 10);
    observe(10);
    cluster.ends(1, 70);
    observe(71);
    Totals before = replay.decisions().all();
    cluster.jobs.clear();
    observe(400);
    assertEquals(1, replay.decisions().all().jobs());
    assertEquals(before.meanWait(), replay.decisions().all().meanWait());
  }

  @Test
  void eachRunOfARequeuedJobIsComparedWithItself() {
    observe(0);
    cluster.waits(1, 2, 1);
    cluster.runs(1, 1);
    observe(5);
    cluster.waits(1, 2, 100);
    cluster.jobs.computeIfPresent(
        JobId.of(1), (id, job) -> job.toBuilder().restartCount(1).build());
    observe(100);
    cluster.runs(1, 103);
    observe(105);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(3, replay.decisions().all().waitedSeconds());
    assertEquals(0, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  /** One second is no reason to guess: its real end is known before it is needed. */
  @Test
  void aJobThatStartsALittleEarlierRunsItsRealLength() {
    observe(0);
    cluster.waits(1, 2, 1);
    cluster.runs(1, 1);
    cluster.ends(1, 6);
    cluster.waits(2, 2, 10);
    cluster.runs(2, 11);
    cluster.waits(3, 2, 12);
    observe(20);
    observe(500);
    cluster.ends(2, 1011);
    cluster.runs(3, 1011);
    observe(1011);
    assertEquals(998, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  /** With a long queue the plans between two states used up all time, and no job started. */
  @Test
  void theLastPlanOfAStateHasABudgetOfItsOwn() {
    observe(0);
    cluster.waits(1, 2, 10);
    cluster.runs(1, 12);
    Iterator<Budget> budgets =
        List.<Budget>of(() -> false, () -> false, Budget.unlimited()).iterator();
    replay.play(cluster.state(), at(15), budgets::next);
    assertEquals(1, replay.decisions().all().started());
    assertEquals(5, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  @Test
  void aJobThatHasMissedItsReservationIsNotCompared() {
    observe(0);
    cluster.waits(1, 2, 1);
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder().request(job.request().toBuilder().reservation("gone").build()).build());
    cluster.runs(1, 2);
    observe(5);
    cluster.ends(1, 10);
    observe(11);
    assertEquals(1, replay.decisions().all().unmatched());
    cluster.jobs.clear();
    observe(400);
    assertEquals(0, replay.decisions().all().unmatched());
  }

  @Test
  void slurmctldLetsNothingWaitWhileItIsDown() {
    cluster.waits(1, 2, 0);
    observe(1);
    ClusterState restarted = cluster.state();
    decided.restartedAt(at(595));
    decided.look(restarted, at(600), true, Budget.unlimited());
    assertEquals(List.of(), decided.differences());
    decided.look(restarted, at(1200), true, Budget.unlimited());
    assertEquals(1, decided.differences().size());
  }

  /** slurmctld starts nothing here, so by its usage both users stay equal and job 2 is next. */
  @Test
  void fairShareFollowsWhatRunsInTheReplay(@TempDir Path directory) throws IOException {
    cluster =
        new OneNode(
            directory,
            """
            PriorityType=priority/multifactor
            PriorityWeightFairShare=10000
            AccountingStorageType=accounting_storage/slurmdbd
            """);
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association.Builder user = root.toBuilder().parentId(root.id()).shares(1);
    cluster.accounting =
        Accounting.NONE
            .with(root)
            .with(user.id(AssociationId.of(2)).user("alice").build())
            .with(user.id(AssociationId.of(3)).user("bob").build());
    LongStream.of(1, 2, 3).forEach(id -> cluster.waits(id, 2, 0));
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder().associationId(AssociationId.of(Math.max(2, id.value()))).build());
    LongStream.of(0, 200, 400).forEach(this::observe);
    cluster.ends(1, 410);
    cluster.runs(3, 410);
    observe(410);

    assertEquals(
        List.of("3"), replay.decisions().latest().stream().map(Decisions.Decision::job).toList());
  }

  /** Job 2 starts early here, and is guessed to run for 3,000 s as job 1 did. */
  @Test
  void aGuessEndsWhenTheRealLengthIsKnown() {
    cluster.waits(1, 2, -4000);
    cluster.runs(1, -4000);
    cluster.ends(1, -1000);
    cluster.waits(2, 2, 0);
    observe(0);
    cluster.runs(2, 100);
    observe(100);
    cluster.ends(2, 160);
    cluster.waits(3, 2, 170);
    cluster.runs(3, 170);
    observe(180);
    assertEquals(2, replay.decisions().all().started());
    assertEquals(0, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  @Test
  void aJobThatSlurmctldNeverStartsEndsAtItsTimeLimit() {
    cluster.waits(1, 2, 0);
    observe(0);
    cluster.waits(2, 2, 5000);
    cluster.runs(2, 5000);
    cluster.ends(1, 6000);
    observe(6000);
    assertEquals(1, replay.decisions().all().started());
    assertEquals(0, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  @Test
  void anArrayWaitsOnlyIfItsTasksDo() {
    cluster.waits(1, 2, 0);
    for (int next = 0; next < 10; next++) {
      BitString left = BitString.ofIndices(20, IntStream.range(next, 20).toArray());
      cluster.jobs.replaceAll(
          (id, job) -> job.toBuilder().arrayJobId(id).arrayPendingTasks(left).build());
      observe(60L * next);
      assertEquals(List.of(), decided.differences());
    }
    observe(1200);
    assertEquals(1, decided.differences().size());
  }

  @Test
  void aRequeuedJobWaitsWhileItsNodeCleansUp() {
    observe(0);
    cluster.waits(1, 2, 1);
    cluster.runs(1, 1);
    cluster.jobs.computeIfPresent(
        JobId.of(1),
        (id, job) ->
            job.toBuilder()
                .state(JobState.PENDING)
                .stateFlags(JobFlag.COMPLETING.bit())
                .completingNodes(List.of(job.allocation().get(0).nodes().get(0).node()))
                .restartCount(1)
                .priority(0)
                .build());
    observe(5);
    assertEquals(List.of(), decided.differences());
    observe(10);
    assertEquals(0, replay.decisions().all().wouldHaveCpuSeconds());
  }

  @Test
  void aSuspendedJobLeavesItsCpusToOthers() {
    cluster.waits(1, 2, 0);
    cluster.runs(1, 0);
    observe(1);
    cluster.jobs.replaceAll((id, job) -> job.toBuilder().state(JobState.SUSPENDED).build());
    cluster.waits(2, 1, 5);
    cluster.runs(2, 5);
    observe(10);
    observe(20);
    assertEquals(1, replay.decisions().all().started());
  }

  @Test
  void aSuspendedJobUsesNoCpuTime() {
    cluster.waits(1, 2, 0);
    cluster.runs(1, 0);
    observe(0);
    cluster.jobs.replaceAll((id, job) ->
        job.toBuilder()
            .state(JobState.SUSPENDED)
            .suspendTime(at(5))
            .beforeSuspendSeconds(5)
            .build());
    cluster.waits(2, 2, 5);
    cluster.runs(2, 5);
    observe(10);
    observe(20);
    cluster.ends(2, 28);
    cluster.jobs.computeIfPresent(
        JobId.of(1),
        (id, job) -> job.toBuilder().state(JobState.RUNNING).suspendTime(at(28)).build());
    observe(30);
    observe(40);
    assertEquals(100, replay.decisions().utilisation());
    assertEquals(100, replay.decisions().wouldHaveUtilisation());
  }

  @Test
  void anExtendedOrResumedJobLeavesALongerGapForBackfill() {
    cluster.waits(1, 1, 0);
    cluster.runs(1, 0);
    cluster.waits(2, 2, 0);
    observe(1);
    cluster.jobs.computeIfPresent(
        JobId.of(1), (id, job) -> job.toBuilder().endTime(at(36_000)).build());
    cluster.waits(3, 1, 300);
    cluster.runs(3, 300);
    observe(310);
    observe(320);
    assertEquals(1, replay.decisions().all().started());
  }

  @Test
  void aNewReservationIsNotBlockedByAJobThatRunsOnlyInTheReplay() {
    cluster.waits(1, 2, 0);
    observe(1);
    Reservation made =
        Reservation.builder()
            .name(ReservationName.of("r"))
            .id(1)
            .start(at(5))
            .end(at(5000))
            .nodes(List.of(OneNode.NODE))
            .users("alice")
            .build();
    replay.play(cluster.state().with(made), at(10), Budget::unlimited);
    cluster.waits(2, 2, 15);
    cluster.jobs.computeIfPresent(
        JobId.of(2),
        (id, job) ->
            job.toBuilder().request(job.request().toBuilder().reservation("r").build()).build());
    cluster.runs(2, 15);
    replay.play(cluster.state().with(made), at(20), Budget::unlimited);
    assertEquals(1, replay.decisions().all().started());
  }

  @Test
  void aJobThatOutlastsTheRecordingDoesNotRunForEver() {
    cluster.waits(1, 2, 1);
    cluster.waits(2, 2, 2);
    Map<JobId, Job> waiting = Map.copyOf(cluster.jobs);
    cluster.runs(2, 2);
    cluster.ends(2, 22);
    cluster.runs(1, 990);
    Map<JobId, Job> atTheEnd = Map.copyOf(cluster.jobs);
    replay.learn(atTheEnd.values());
    replay.recordingEndsAt(at(1000));
    cluster.jobs.putAll(waiting);
    observe(2);
    cluster.jobs.putAll(atTheEnd);
    observe(1000);

    assertEquals(2, replay.decisions().all().started());
    assertEquals(20, replay.decisions().all().wouldHaveWaitedSeconds());
  }

  @Test
  void aGapBetweenStatesIsNotCompared() {
    cluster.waits(1, 2, 0);
    observe(0);
    replay.skipGapBefore(at(300));
    observe(300);
    replay.skipGapBefore(at(5000));
    observe(5000);
    assertEquals(300, replay.decisions().observedSeconds());
  }

  @Test
  void aJobBeyondSlurmctldsBackfillIsADifferenceOfItsOwn() {
    for (int id = 1; id <= 100; id++) {
      cluster.waits(id, 99, 0);
    }
    cluster.waits(101, 1, 0);
    waitsFor(101, JobReason.ASSOC_MAX_JOBS);
    observe(1);
    observe(1000);
    assertEquals(
        List.of("Decision.wait.beyondBackfill"),
        decided.differences().stream().map(Difference::path).toList());
  }

  private void waitsFor(int id, JobReason reason) {
    cluster.jobs.computeIfPresent(
        JobId.of(id), (any, job) -> job.toBuilder().reason(reason).build());
  }

  @Test
  void jobsThatCannotStartDoNotHideALimitThatBatonIgnores() {
    for (int id = 1; id <= 100; id++) {
      cluster.waits(id, 99, 0);
      waitsFor(id, JobReason.BEGIN_TIME);
    }
    cluster.waits(101, 1, 0);
    waitsFor(101, JobReason.ASSOC_MAX_JOBS);
    observe(1);
    observe(1000);
    assertEquals("wait.ASSOC_MAX_JOBS", decided.differences().get(0).field());
  }

  @Test
  void aStartInAGapThatSlurmctldMissesIsExplained() {
    cluster.waits(1, 1, 0);
    cluster.runs(1, 0);
    cluster.waits(2, 2, 0);
    cluster.waits(3, 1, 0);
    cluster.jobs.computeIfPresent(
        JobId.of(3),
        (id, job) ->
            job.toBuilder()
                .timeLimitMinutes(1)
                .request(job.request().toBuilder().timeLimitMinutes(1).build())
                .build());
    waitsFor(3, JobReason.PRIORITY);
    observe(1);
    observe(200);
    assertEquals("wait.fitsGap", decided.differences().get(0).field());
    // as from a scheduler that overlooks reservations
    List<JobStart> starts = Scheduler.starts(cluster.state(), at(200), Budget.unlimited());
    Reservation others =
        Reservation.builder()
            .name(ReservationName.of("r"))
            .id(1)
            .start(at(220))
            .end(at(240))
            .nodes(List.of(OneNode.NODE))
            .users("root")
            .build();
    assertEquals(
        Map.of(JobId.of(3), "PRIORITY"),
        new EarlierStarts(cluster.state().with(others), at(200), starts).kinds(Budget.unlimited()));
    waitsFor(3, JobReason.NODE_NOT_AVAILABLE);
    observe(201);
    assertEquals("wait.fitsGap", decided.differences().get(0).field());
    waitsFor(3, JobReason.ARRAY_TASK_LIMIT);
    cluster.jobs.computeIfPresent(
        JobId.of(3), (id, job) -> job.toBuilder().expectedStart(at(9000)).build());
    observe(202);
    assertEquals("wait.fitsGap", decided.differences().get(0).field());
    cluster.jobs.remove(JobId.of(2));
    observe(203);
    assertEquals(List.of(), differences(), "slurmctld is about to start it");
  }

  @Test
  void aStartThatDelaysAJobAheadIsNotExplained() {
    cluster.waits(1, 1, 0);
    cluster.runs(1, 0);
    cluster.waits(3, 1, 0);
    waitsFor(3, JobReason.PRIORITY);
    // as from a backfill that keeps nothing for job 2
    List<JobStart> starts = Scheduler.starts(cluster.state(), at(200), Budget.unlimited());
    cluster.waits(2, 2, 0);
    assertEquals(
        Map.of(JobId.of(3), "PRIORITY"),
        new EarlierStarts(cluster.state(), at(200), starts).kinds(Budget.unlimited()));
  }

  @Test
  void aJobIsBehindThoseOfThePartitionWhereItWouldStart(@TempDir Path directory)
      throws IOException {
    cluster = new OneNode(directory, "PartitionName=owner Nodes=n1 PriorityTier=5 State=DOWN\n");
    cluster.waits(1, 1, 0);
    cluster.runs(1, 0);
    cluster.waits(2, 2, 0);
    cluster.waits(3, 1, 0);
    List<PartitionName> both = List.of(PartitionName.of("owner"), PartitionName.of("main"));
    cluster.jobs.computeIfPresent(
        JobId.of(3),
        (id, job) ->
            job.toBuilder()
                .timeLimitMinutes(1)
                .request(job.request().toBuilder().timeLimitMinutes(1).partitions(both).build())
                .build());
    observe(1);
    observe(200);
    assertEquals("wait.fitsGap", decided.differences().get(0).field());
  }
}
