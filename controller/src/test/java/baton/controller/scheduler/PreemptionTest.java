package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ApplyPlan;
import baton.controller.command.CreateStep;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans and applies preemptions on two nodes, with partitions low, mid and high. */
class PreemptionTest {
  private Fixture cluster = Fixture.withNodes(2);

  private void configure(int mode, int graceSeconds, String... lines) {
    List<Parameter> parameters =
        Fixture.parameters(
            Stream.concat(Stream.of(lines), Stream.of("PreemptType=preempt/partition_prio")));
    List<Partition> partitions = new ArrayList<>();
    for (String name : List.of("low", "mid", "high")) {
      partitions.add(
          Partition.builder()
              .name(PartitionName.of(name))
              .members(cluster.state().order().names())
              .priorityTier(partitions.size() + 1)
              .graceTimeSeconds(graceSeconds)
              .build());
    }
    cluster.configure(config ->
        config
            .schedulerType("sched/backfill")
            .maxJobCount(1_000_000)
            .preemptMode(mode)
            .parameters(parameters)
            .partitions(partitions));
  }

  private void cancelling(String... lines) {
    configure(PreemptMode.CANCEL.bit(), 0, lines);
  }

  private static JobRequest.Builder job(String partition, int cpus) {
    return Fixture.batch()
        .partitions(List.of(PartitionName.of(partition)))
        .minCpus(cpus)
        .taskCount(cpus)
        .maxNodes((cpus + 3) / 4)
        .minNodes((cpus + 3) / 4)
        .timeLimitMinutes(60);
  }

  private JobId planned(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    cluster.pass(1);
    return id;
  }

  private Plan plan() {
    return Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void cleanUp(JobId id) {
    for (NodeName node : cluster.job(id).completingNodes()) {
      cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    }
    cluster.schedule();
  }

  private List<JobId> preempted() {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.preemptTime() != null)
        .map(Job::id)
        .toList();
  }

  private JobState stateOf(JobId id) {
    return cluster.job(id).state();
  }

  /** A claim lies on its victim's cores. Counted twice, they would hide the node's free ones. */
  @Test
  void backfillUsesTheCoresBesideAClaim() {
    configure(PreemptMode.CANCEL.bit(), 600);
    planned(job("high", 1).requiredNodes("n2"));
    JobId victim = planned(job("low", 6).tasksPerNode(3));
    planned(job("high", 6).tasksPerNode(3));
    assertEquals(List.of(victim), preempted());
    planned(job("high", 8));
    JobId filler = planned(job("low", 1).timeLimitMinutes(5));
    assertEquals(JobState.RUNNING, stateOf(filler));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void shortcutsChangeNoPlanWhileVictimsHaveGraceTime(long seed) {
    Random random = new Random(seed);
    for (int site = 0; site < 10; site++) {
      cluster = Fixture.withNodes(2 + random.nextInt(2));
      configure(PreemptMode.CANCEL.bit(), 600);
      for (int i = 0; i < 9; i++) {
        int nodes = 1 + random.nextInt(2);
        int cpus = 1 + random.nextInt(3);
        cluster.accepted(
            job(random.nextBoolean() ? "low" : "high", nodes * cpus)
                .minNodes(nodes)
                .maxNodes(nodes)
                .tasksPerNode(cpus)
                .timeLimitMinutes(3 + random.nextInt(60)));
        NodePool all = NodePool.exhaustive(cluster.state(), cluster.now());
        Plan expected =
            new SchedulingCycle(cluster.state(), cluster.now(), all).goOn(Budget.unlimited());
        Plan plan = plan();
        assertEquals(expected.starts(), plan.starts());
        assertEquals(expected.waits(), plan.waits());
        cluster.apply(plan.toCommand(cluster.now()));
        cluster.pass(1);
      }
    }
  }

  /** Jobs share a node only if they have the same MCS label. */
  private void cancellingWithLabels() {
    cancelling("MCSParameters=enforced,select");
    cluster.configure(config -> config.mcsPlugin("mcs/label"));
  }

  @Test
  void theNodeOfAnotherLabelIsSpared() {
    cancellingWithLabels();
    planned(job("low", 4).mcsLabel("other"));
    JobId own = planned(job("mid", 4).mcsLabel("own"));
    planned(job("high", 4).mcsLabel("own"));
    assertEquals(List.of(own), preempted());
  }

  @ParameterizedTest
  @CsvSource({
    ShareMode.FOR_USER + ", " + ShareMode.UNSET + ", false",
    ShareMode.UNSET + ", " + ShareMode.FOR_USER + ", false",
    ShareMode.ALONE + ", " + ShareMode.FOR_USER + ", true",
    ShareMode.UNSET + ", " + ShareMode.UNSET + ", true"
  })
  void aNodeForOneUserIsTakenOnlyFromAnExclusiveJob(int victim, int preemptor, boolean preempts) {
    cancelling();
    JobId low = planned(job("low", 8).shareMode(victim));
    JobRequest request = job("high", 4).shareMode(preemptor).userId(Uid.of(2002)).build();
    cluster.apply(
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(request).build());
    cluster.schedule();
    assertEquals(preempts ? List.of(low) : List.of(), preempted());
  }

  @Test
  void aPreemptorIsPlannedAfterTheJobOfAnotherLabel() {
    cancellingWithLabels();
    JobId low = planned(job("low", 8).mcsLabel("other"));
    JobId high = planned(job("high", 4).mcsLabel("own"));
    assertEquals(cluster.job(low).startTime().plusSeconds(3600), cluster.job(high).expectedStart());
  }

  @Test
  void aSlotDoesNotMoveIntoRoomThatAnotherLabelHasCleared() {
    cluster = Fixture.withNodes(3);
    cancellingWithLabels();
    JobId victim = planned(job("low", 4).mcsLabel("b").timeLimitMinutes(600));
    planned(job("low", 4).mcsLabel("c").timeLimitMinutes(30));
    planned(job("low", 4).mcsLabel("c").timeLimitMinutes(100));
    planned(job("high", 8).mcsLabel("a"));
    JobId preemptor = planned(job("high", 4).mcsLabel("b"));
    assertEquals(List.of(victim), preempted());
    cleanUp(victim);
    assertEquals(JobState.RUNNING, stateOf(preemptor));
  }

  @Test
  void norIntoItsBlockIfItWantsThatAlone() {
    cluster = Fixture.withNodes(4);
    cancellingWithLabels();
    cluster.configure(config -> config.topologies(List.of(TestTopologies.blocks(4, 2))));
    JobId victim = planned(job("low", 4).mcsLabel("b").requiredNodes("n1").timeLimitMinutes(600));
    planned(job("low", 4).mcsLabel("c").requiredNodes("n2").timeLimitMinutes(30));
    planned(job("low", 8).mcsLabel("c").timeLimitMinutes(100));
    planned(job("high", 4).mcsLabel("a").shareMode(ShareMode.FOR_TOPOLOGY));
    JobId preemptor = planned(job("high", 4).mcsLabel("b"));
    assertEquals(List.of(victim), preempted());
    cleanUp(victim);
    assertEquals(JobState.RUNNING, stateOf(preemptor));
  }

  @Test
  void norIfTheVictimWasTheLastJobThatItHadToSpare() {
    cluster = Fixture.withNodes(3);
    cancellingWithLabels();
    JobId victim = planned(job("low", 4).mcsLabel("b").timeLimitMinutes(600));
    planned(job("high", 4).mcsLabel("c").timeLimitMinutes(30));
    planned(job("high", 4).mcsLabel("c").timeLimitMinutes(100));
    planned(job("high", 8).mcsLabel("a"));
    JobId preemptor = planned(job("high", 4).mcsLabel("b"));
    assertEquals(List.of(victim), preempted());
    cleanUp(victim);
    assertEquals(JobState.RUNNING, stateOf(preemptor));
  }

  @Test
  void theRoomOfAHeldJobKeepsNoJobFromItsSlot() {
    cancellingWithLabels();
    JobId victim = planned(job("low", 4).mcsLabel("b"));
    JobId spared = planned(job("low", 4).mcsLabel("c"));
    JobId held = planned(job("high", 4).mcsLabel("b"));
    cluster.update(held, JobChanges.builder().priority(0));
    cleanUp(victim);
    JobId wide = planned(job("high", 8).mcsLabel("a"));
    assertEquals(JobState.PENDING, stateOf(held));
    assertEquals(cluster.job(spared).endTime(), cluster.job(wide).expectedStart());
  }

  @Test
  void aJobClaimsWhatTheVictimOfAnotherLabelLeavesInTheSamePlan() {
    JobId last = behindAPreemptorOfAnotherLabel(job("high", 3));
    cluster.schedule();
    assertEquals(1, cluster.job(last).clearedRooms().size());
  }

  @Test
  void itsSlotDoesNotWaitForThatVictimsTimeLimit() {
    JobId last = behindAPreemptorOfAnotherLabel(job("high", 8));
    cluster.schedule();
    assertEquals(cluster.now().plusSeconds(3600), cluster.job(last).expectedStart());
  }

  /** The first job of label a looks ahead before a job of label b takes both nodes from one. */
  private JobId behindAPreemptorOfAnotherLabel(JobRequest.Builder request) {
    cancellingWithLabels();
    planned(job("low", 8).mcsLabel("b").timeLimitMinutes(600));
    cluster.accepted(job("high", 4).mcsLabel("a"));
    cluster.accepted(job("high", 4).mcsLabel("b"));
    return cluster.accepted(request.mcsLabel("a"));
  }

  @Test
  void theLowestTierGoesAndNobodyElseWhileItCleansUp() {
    cancelling();
    planned(job("mid", 4));
    JobId low = planned(job("low", 4));
    JobId high = planned(job("high", 4));
    assertEquals(JobState.PREEMPTED, stateOf(low));
    assertEquals(JobReason.RESOURCES, cluster.job(high).reason());
    pass(120);
    cluster.schedule();
    assertEquals(List.of(low), preempted());
    cleanUp(low);
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  /** slurmd was restarted during the kill, so it reports no epilog. */
  @Test
  void aVictimThatItsNodesNoLongerKnowFreesThem() {
    cancelling();
    JobId low = planned(job("low", 8));
    JobId high = planned(job("high", 8));
    Effect kill =
        cluster.state().effectsOf(low).stream()
            .filter(effect -> effect.kind() == EffectKind.KILL_PREEMPTED)
            .findFirst()
            .orElseThrow();
    cluster.apply(
        EffectAnswered.builder()
            .time(cluster.now())
            .effectId(kill.id())
            .nodes(kill.nodes())
            .returnCode(SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.number())
            .build());
    cluster.schedule();
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  @Test
  void aVictimThatNeverCleansUpIsGivenUp() {
    cancelling();
    List<JobId> low = List.of(planned(job("low", 4)), planned(job("low", 4)));
    planned(job("high", 4));
    pass(Duration.between(cluster.now(), plan().sequel().nextPreemption()).toSeconds());
    cluster.schedule();
    assertEquals(low.subList(0, 1), preempted());
    pass(Duration.between(cluster.now(), plan().sequel().nextPreemption()).toSeconds());
    cluster.schedule();
    assertEquals(low, preempted());
  }

  @Test
  void freedCoresDoNotGoToLowerJobs() {
    cancelling();
    JobId first = planned(job("low", 4));
    planned(job("low", 4));
    JobId brief = planned(job("low", 1).timeLimitMinutes(1));
    planned(job("high", 8));
    cleanUp(first);
    assertEquals(JobState.PENDING, stateOf(brief));
    Job allocation = cluster.job(cluster.accepted(job("low", 1).batch(false).script(null)));
    assertNull(
        ImmediateStart.of(
                cluster.state(),
                allocation.toBuilder().priority(NoVal.NO_VAL - 1).build(),
                cluster.now())
            .start());
  }

  @Test
  void reorderingSparesAJobThatNeedNotGo() {
    cancelling();
    planned(job("high", 4));
    planned(job("low", 1));
    JobId large = planned(job("low", 3));
    planned(job("high", 3));
    assertEquals(List.of(large), preempted());
  }

  /** Only the fourth pass tries the three large jobs without the first. */
  @ParameterizedTest
  @CsvSource({"0, 4", "1, 4", "2, 3"})
  void eachReorderingMaySpareMore(int count, int victims) {
    cancelling("PreemptParameters=strict_order,reorder_count=" + count);
    long memoryMiB = cluster.state().config().nodes().get(0).realMemoryMiB();
    planned(job("high", 4));
    planned(job("low", 1).memoryMiB(1));
    planned(job("low", 1).memoryMiB(memoryMiB / 4).arrayIndexes("1-3"));
    planned(job("high", 1).memoryMiB(memoryMiB - 1));
    assertEquals(victims, preempted().size());
  }

  @ParameterizedTest
  @CsvSource({"reorder_count=0, 2", "'reorder_count=0,strict_order', 3"})
  void strictOrderDoesNotFavourTheChosenNodes(String parameters, int victims) {
    cancelling("PreemptParameters=" + parameters);
    planned(job("low", 1).requiredNodes("n1"));
    planned(job("low", 2).minNodes(2).maxNodes(2));
    planned(job("low", 4).minNodes(2).maxNodes(2).tasksPerNode(2));
    planned(job("high", 1));
    planned(job("high", 6).tasksPerNode(3));
    assertEquals(victims, preempted().size());
  }

  /** The victims have 1, 2 and 3 nodes. Strict order would take all of them. */
  @Test
  void linearAlwaysRetriesWithTheJobsThatFreeMostNodes() {
    cluster = Fixture.withNodes(6);
    cancelling("PreemptParameters=strict_order,reorder_count=0");
    cluster.configure(config -> config.selectType("select/linear").selectTypeParameters(0));
    planned(job("low", 4));
    List<JobId> larger = List.of(planned(job("low", 8)), planned(job("low", 12)));
    planned(job("high", 20));
    assertEquals(larger, preempted());
  }

  @ParameterizedTest
  @CsvSource({"send_user_signal, 100, 10", "send_user_signal, 0, 10", "strict_order, 100, 15"})
  void aVictimGetsOneWarning(String parameters, int graceSeconds, int signal) {
    configure(PreemptMode.CANCEL.bit(), graceSeconds, "PreemptParameters=" + parameters);
    JobId low = planned(job("low", 8).warnSignal(10).warnTimeSeconds(30));
    planned(job("high", 1));
    pass(signal == 10 ? 80 : 1);
    assertEquals(
        List.of(18, signal),
        cluster.state().effectsOf(low).stream()
            .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
            .map(Effect::signal)
            .toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"CANCEL", "REQUEUE"})
  void aCrontabJobWaitsForItsNextTime(PreemptMode mode) {
    configure(mode.bit(), 0);
    Job low = cluster.job(planned(job("low", 8)));
    JobRequest line =
        low.request().toBuilder()
            .cron(List.of(CronSchedule.builder().build()))
            .bitFlags(RequestFlag.CRON_JOB.bit())
            .build();
    cluster.show(state -> state.with(low.toBuilder().request(line).build()));
    JobId high = planned(job("high", 1));
    cleanUp(low.id());
    assertEquals(JobState.RUNNING, stateOf(high));
    assertEquals(JobState.PENDING, stateOf(low.id()));
    assertEquals(1, cluster.job(low.id()).restartCount());
    assertTrue(cluster.job(low.id()).cronDue());
  }

  @Test
  void underGangOneJobIsEndedForItsMemoryAndAnotherSuspended() {
    configure(PreemptMode.SUSPEND.bit() | PreemptFlag.GANG.bit(), 0);
    List<Partition> partitions = new ArrayList<>(cluster.state().config().partitions());
    partitions.set(0, partitions.get(0).toBuilder().preemptMode(PreemptMode.CANCEL.bit()).build());
    cluster.configure(config -> config.partitions(partitions));
    long mostMiB = cluster.state().config().nodes().get(0).realMemoryMiB() - 1;
    JobId mid = planned(job("mid", 4).memoryMiB(1));
    JobId low = planned(job("low", 4).memoryMiB(mostMiB));
    JobId high = planned(job("high", 8).memoryMiB(mostMiB));
    assertEquals(JobState.PREEMPTED, stateOf(low));
    assertEquals(JobState.RUNNING, stateOf(mid));
    cleanUp(low);
    assertEquals(JobState.SUSPENDED, stateOf(mid));
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  @Test
  void anOlderArrayTaskIsTriedBeforeAnEqualPlainJob() {
    cancelling();
    JobId array = planned(job("low", 2).arrayIndexes("1-2").requiredNodes("n1"));
    JobId plain = planned(job("low", 4));
    planned(job("high", 2));
    assertEquals(JobState.RUNNING, stateOf(plain));
    // the array's own record is its last task, which stands behind the first in the list
    assertEquals(JobState.RUNNING, stateOf(array));
    assertEquals(1, preempted().size());
  }

  @Test
  void youngestFirst() {
    cancelling("PreemptParameters=youngest_first");
    planned(job("low", 4));
    JobId young = planned(job("mid", 4));
    planned(job("high", 4));
    assertEquals(List.of(young), preempted());
  }

  @Test
  void onlyRequeueableJobsAreRequeuedAfterTheGraceTime() {
    configure(PreemptMode.REQUEUE.bit(), 100);
    JobId again = planned(job("low", 4));
    JobId once = planned(job("low", 4).requeue(false));
    planned(job("high", 8));
    pass(98);
    assertEquals(List.of(), plan().preemptions());
    assertEquals(JobState.RUNNING, stateOf(again));
    pass(1);
    assertEquals(JobState.PREEMPTED, stateOf(once));
    cleanUp(again);
    assertEquals(JobState.PENDING, stateOf(again));
    assertEquals(1, cluster.job(again).restartCount());
    assertEquals(List.of(once), preempted());
  }

  private void suspend(JobId id, boolean resume) {
    cluster.setSuspended(id, !resume);
    cluster.schedule();
  }

  @Test
  void aSuspendedVictimInNobodysWayIsRequeuedOnceItIsResumed() {
    configure(PreemptMode.REQUEUE.bit(), 100);
    JobId low = planned(job("low", 8).memoryMiB(1));
    JobId high = planned(job("high", 8).memoryMiB(1));
    suspend(low, false);
    assertEquals(JobState.RUNNING, stateOf(high));
    pass(1000);
    assertEquals(JobState.SUSPENDED, stateOf(low));
    suspend(low, true);
    pass(1);
    cleanUp(low);
    assertEquals(JobState.PENDING, stateOf(low));
    assertTrue(cluster.job(low).priority() > 0);
  }

  @Test
  void aSuspendedVictimLosesItsMemoryAfterTheGraceTime() {
    configure(PreemptMode.REQUEUE.bit(), 1000);
    long allMiB = cluster.state().config().nodes().get(0).realMemoryMiB();
    JobId low = planned(job("low", 8).memoryMiB(allMiB));
    JobId high = planned(job("high", 8).memoryMiB(allMiB));
    suspend(low, false);
    pass(998);
    assertEquals(List.of(), plan().preemptions());
    pass(1);
    cluster.schedule();
    assertEquals(JobState.PENDING, stateOf(low));
    cleanUp(low);
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  @ParameterizedTest
  @CsvSource({
    "REQUEUE, false, 5, memory",
    "CANCEL, false, 100, memory",
    "REQUEUE, true, 5, memory",
    "REQUEUE, false, 5, whole victim",
    "REQUEUE, false, 100, whole preemptor",
    "REQUEUE, false, 5, components",
    "CANCEL, true, 100, components"
  })
  void aSuspendedVictimStarvesNoPreemptor(PreemptMode mode, boolean gang, int grace, String need) {
    configure(mode.bit() | (gang ? PreemptFlag.GANG.bit() : 0), grace);
    boolean fillsMemory = need.equals("memory") || need.equals("components");
    long memoryMiB = fillsMemory ? cluster.state().config().nodes().get(0).realMemoryMiB() : 1;
    if (need.equals("components")) {
      JobRequest.Builder one = job("low", 4).memoryMiB(memoryMiB);
      cluster.submitTogether(one, one);
      cluster.schedule();
    } else {
      JobRequest.Builder low = job("low", 8).memoryMiB(memoryMiB);
      planned(need.equals("whole victim") ? low.shareMode(0) : low);
    }
    JobRequest.Builder request = job("high", 8).memoryMiB(memoryMiB);
    JobId high = planned(need.equals("whole preemptor") ? request.shareMode(0) : request);
    List<JobId> victims = preempted();
    assertEquals(JobState.PENDING, stateOf(high));
    victims.forEach(victim -> suspend(victim, false));
    for (int round = 0; round < 12; round++) {
      pass(10);
      cluster.schedule();
      boolean isHeld = victims.stream().anyMatch(id -> stateOf(id) == JobState.SUSPENDED);
      assertTrue(!fillsMemory || !isHeld || stateOf(high) == JobState.PENDING);
      victims.forEach(this::cleanUp);
    }
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  @Test
  void aGraceTimeOutlastsTheTimeLimitOfAStep() {
    configure(PreemptMode.CANCEL.bit(), 100);
    JobId low = planned(job("low", 8));
    StepRequest minute =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .maxNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .taskDistribution(2)
            .timeLimitMinutes(1)
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(low)
            .request(minute)
            .protocolVersion(9728)
            .build());
    planned(job("high", 8));
    pass(98);
    assertEquals(
        List.of(JobState.RUNNING),
        cluster.state().steps().values().stream().map(Step::state).toList());
  }

  @Test
  void aGraceTimeOutlastsTheVictimsReservation() {
    configure(PreemptMode.REQUEUE.bit(), 100);
    ReservationChanges minute =
        ReservationChanges.builder()
            .name("r")
            .nodes("n[1-2]")
            .accounts("lab")
            .start(cluster.now())
            .durationMinutes(1)
            .build();
    cluster.createReservation(minute);
    JobId low = planned(job("low", 8).account("lab").reservation("r"));
    Job.Builder victim =
        cluster.job(low).toBuilder()
            .preemptTime(cluster.now())
            .endTime(cluster.now().plusSeconds(100));
    cluster.show(state -> state.with(victim.build()));
    pass(99);
    assertEquals(JobState.RUNNING, stateOf(low));
    pass(1);
    assertEquals(JobState.PENDING, stateOf(low));
    assertTrue(cluster.state().reservations().isEmpty());
  }

  @Test
  void switchingPreemptionOffSparesAJobInItsGraceTime() {
    configure(PreemptMode.CANCEL.bit(), 100);
    JobId low = planned(job("low", 8));
    Instant end = cluster.job(low).endTime();
    planned(job("high", 1));
    assertEquals(List.of(low), preempted());
    configure(0, 100);
    pass(100);
    assertEquals(JobState.RUNNING, stateOf(low));
    assertEquals(end, cluster.job(low).endTime());
  }

  @Test
  void aSparedJobIsNotChargedForPrologSlurmctld() {
    configure(PreemptMode.CANCEL.bit(), 100);
    JobId low = planned(job("low", 8));
    Instant end = cluster.job(low).endTime().plusSeconds(50);
    pass(50);
    Instant launch = cluster.job(low).startTime().plusSeconds(50);
    Job launched = cluster.job(low).toBuilder().launchTime(launch).endTime(end).build();
    cluster.show(state -> state.with(launched));
    planned(job("high", 1));
    assertEquals(List.of(low), preempted());
    configure(0, 100);
    pass(100);
    assertEquals(end, cluster.job(low).endTime());
  }

  @Test
  void aSparedComponentIsNotChargedForAnothersBoot() {
    configure(PreemptMode.CANCEL.bit(), 100);
    JobId leader = cluster.acceptedTogether(job("low", 4), job("low", 4));
    cluster.schedule();
    Instant end = cluster.job(leader).endTime();
    pass(50);
    Job booted = cluster.job(JobId.of(leader.value() + 1));
    cluster.show(state -> state.with(booted.toBuilder().startTime(cluster.now()).build()));
    planned(job("high", 8));
    assertTrue(preempted().contains(leader));
    configure(0, 100);
    pass(100);
    assertEquals(end.plusSeconds(50), cluster.job(leader).endTime());
  }

  @Test
  void aComponentThatHasEndedDoesNotSpareTheOthers() {
    configure(PreemptMode.CANCEL.bit(), 100);
    cluster.configure(config -> config.minJobAgeSeconds(10));
    cluster.submitTogether(job("low", 4), job("low", 4).batch(false).script(null));
    cluster.schedule();
    planned(job("high", 8));
    JobId leader = preempted().stream().min(Comparator.naturalOrder()).orElseThrow();
    JobId follower = JobId.of(leader.value() + 1);
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(follower)
            .signal(9)
            .build());
    cleanUp(follower);
    pass(20);
    pass(80);
    assertEquals(JobState.PREEMPTED, stateOf(leader));
  }

  /** slurmctld gave it a PreemptTime, and did not add ten suspended minutes to its end time. */
  @Test
  void aJobThatSlurmctldSuspendedIsWarnedOfItsTimeLimit() {
    configure(PreemptMode.SUSPEND.bit() | PreemptFlag.GANG.bit(), 0);
    int mail = 0x80; // TIME_LIMIT_50
    JobId low = planned(job("low", 8).warnSignal(10).warnTimeSeconds(1800).mailType(mail));
    Job.Builder resumed = cluster.job(low).toBuilder().preemptTime(cluster.now());
    pass(600);
    cluster.show(state -> state.with(resumed.suspendTime(cluster.now()).build()));
    pass(1799);
    assertFalse(cluster.job(low).warnSent());
    assertEquals(mail, cluster.job(low).request().mailType());
    pass(1);
    assertTrue(cluster.job(low).warnSent());
    assertEquals(0, cluster.job(low).request().mailType());
    pass(1800);
    assertEquals(JobState.TIMEOUT, stateOf(low));
  }

  @Test
  void thePlanKnowsWhenAnExemptionEnds() {
    cancelling("PreemptExemptTime=10:00");
    JobId low = planned(job("low", 8));
    planned(job("high", 1));
    assertEquals(List.of(), preempted());
    assertEquals(cluster.job(low).startTime().plusSeconds(600), plan().sequel().nextPreemption());
    pass(600);
    cluster.schedule();
    assertEquals(List.of(low), preempted());
  }

  @Test
  void priorityCanProtectAJob() {
    cancelling("PreemptParameters=min_exempt_priority=0");
    planned(job("low", 8));
    JobId high = planned(job("high", 1));
    cluster.show(state -> state.with(cluster.job(high).toBuilder().priority(5).build()));
    cluster.show(state -> state.with(cluster.job(JobId.of(1)).toBuilder().priority(6).build()));
    configure(PreemptMode.CANCEL.bit() | PreemptFlag.PRIORITY.bit(), 0);
    cluster.schedule();
    assertEquals(List.of(), preempted());
    cancelling();
    assertEquals(1, plan().preemptions().size());
  }

  @Test
  void licensesAreReclaimedOnlyOnRequest() {
    cancelling("Licenses=a:1");
    planned(job("low", 1));
    JobId holder = planned(job("low", 1).licenses("a"));
    JobId high = planned(job("high", 4).licenses("a"));
    assertEquals(List.of(), preempted());
    cancelling("Licenses=a:1", "PreemptParameters=reclaim_licenses");
    planned(job("low", 1).licenses("a"));
    assertEquals(List.of(holder), preempted());
    cleanUp(holder);
    assertEquals(JobState.RUNNING, stateOf(high));
  }

  @ParameterizedTest
  @CsvSource({"4, true", "8, false"})
  void aJobOfAnotherLabelLosesItsLicenseButNotItsNode(int cpus, boolean preempts) {
    cancelling(
        "Licenses=a:1", "PreemptParameters=reclaim_licenses", "MCSParameters=enforced,select");
    cluster.configure(config -> config.mcsPlugin("mcs/label"));
    JobId holder = planned(job("low", 4).mcsLabel("other").licenses("a"));
    planned(job("high", cpus).mcsLabel("own").licenses("a"));
    assertEquals(preempts ? List.of(holder) : List.of(), preempted());
  }

  @Test
  void anArrayPreemptsOnlyUpToItsThrottle() {
    configure(PreemptMode.CANCEL.bit(), 600);
    planned(job("low", 1).arrayIndexes("1-8"));
    planned(job("high", 1).arrayIndexes("1-9%3"));
    assertEquals(3, preempted().size());
    pass(100);
    assertEquals(List.of(), plan().preemptions());
  }

  @Test
  void aPreemptorWaitsOnlyForJobsThatItCannotPreempt() {
    cancelling();
    planned(job("low", 4));
    JobId peer = planned(job("high", 4).timeLimitMinutes(10));
    JobId wide = planned(job("high", 8));
    planned(job("high", 4));
    assertEquals(cluster.job(peer).endTime(), cluster.job(wide).expectedStart());
    assertEquals(List.of(), preempted(), "the last job would delay the wide one");
    planned(job("high", 4).timeLimitMinutes(5));
    assertEquals(1, preempted().size());
  }

  @Test
  void anOutdatedPlanPreemptsNobody() {
    cancelling();
    planned(job("low", 4));
    JobId low = planned(job("low", 4));
    JobId high = cluster.accepted(job("high", 8));
    ClusterState before = cluster.state();
    ApplyPlan plan = plan().toCommand(cluster.now());
    List<Runnable> changes =
        List.of(
            () -> cluster.update(high, JobChanges.builder().priority(0)),
            () -> cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit()),
            () -> cancelling("PreemptExemptTime=10:00"),
            () -> configure(0, 0),
            () ->
                cluster.show(
                    state -> state.with(cluster.job(low).toBuilder().restartCount(1).build())));
    for (Runnable change : changes) {
      change.run();
      cluster.apply(plan);
      assertEquals(List.of(), preempted());
      cluster.show(state -> before);
    }
    cluster.apply(plan);
    assertEquals(2, preempted().size());
  }

  @Test
  void aJobQueuesBehindThoseThatMayPreemptIt() {
    cancelling("PreemptType=preempt/qos");
    List<Job> jobs = new ArrayList<>();
    for (int qos : List.of(2, 1, 4, 3)) {
      jobs.add(
          cluster.job(cluster.accepted(job("low", 1))).toBuilder().qosId(QosId.of(qos)).build());
    }
    List<Qos> chain =
        Stream.of(2, 3)
            .map(id ->
                Qos.builder()
                    .id(QosId.of(id))
                    .name("q" + id)
                    .preempts(List.of(QosId.of(id - 1)))
                    .build())
            .toList();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(chain).build());
    assertEquals(
        Stream.of(4, 3, 2, 1).map(QosId::of).toList(),
        JobQueue.of(cluster.state(), jobs, cluster.now(), new Failures()).stream()
            .map(entry -> entry.job().qosId())
            .toList());
  }

  @Test
  void manyPreemptorsEachClearOneNode() {
    int nodes = Integer.getInteger("preemption.nodes", 20);
    cluster = Fixture.withNodes(nodes);
    configure(PreemptMode.CANCEL.bit(), 600);
    for (int i = 0; i < 4 * nodes; i++) {
      cluster.accepted(job(i % 4 == 0 ? "mid" : "low", 1));
    }
    cluster.schedule();
    for (int i = 0; i < nodes / 4; i++) {
      cluster.accepted(job("high", 4).timeLimitMinutes(10 + i));
    }
    int preemptors = cluster.schedule().preemptions().size();
    assertEquals(Math.min(500, nodes / 4), preemptors);
    assertEquals(4 * preemptors, preempted().size());
    pass(100);
    assertEquals(List.of(), plan().preemptions());
  }
}
