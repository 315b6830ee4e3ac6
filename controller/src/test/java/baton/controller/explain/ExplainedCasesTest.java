package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.controller.forecast.Certainty;
import baton.controller.forecast.Forecast;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Prospects;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.Usage;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.resource.Resources;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.rules.share.UsageSums;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions, misfits, reservations, decay, privacy and components, on two nodes of four CPUs. */
class ExplainedCasesTest {
  private static final Uid OWNER = Uid.of(2001);
  private static final Uid STRANGER = Uid.of(2002);
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final PartitionName MAIN = PartitionName.of("main");
  private static final PartitionName OTHER = PartitionName.of("other");

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @Test
  void aJobIsReadyIfOneOfItsPartitionsTakesIt() {
    JobId id = inBoth(job());
    partitions(main -> main.maxTimeMinutes(5), other -> other);
    Explanation answer = explain(id);
    assertEquals(Outlook.YES, answer.waitingHelps());
    assertEquals(List.of("PartitionTimeLimit"), reasons(answer));
    assertEquals("main", answer.conditions().get(0).partition());
    assertTrue(answer.summary().contains("is ready in partition other"), answer.summary());
    assertStarts(id);
  }

  @Test
  void tasksThatNeedMoreNodesThanALimitAllowsNeverStart() {
    JobId id = cluster.accepted(job().minCpus(6).taskCount(6).maxNodes(0));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  @Test
  void aWholeNodeNeverStartsIfEvenTheSmallestExceedsALimit() {
    JobId id = cluster.accepted(job().maxNodes(1).shareMode(0));
    redefine(N2, node -> node.realMemoryMiB(64_000));
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("1=3")));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  @Test
  void allMemoryNeverStartsIfEvenTheSmallestSuitableNodeExceedsALimit() {
    JobId id = wantsAllMemory(job().taskCount(2).cpusPerTask(1).excludedNodes("n2"));
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  @Test
  void allMemoryIsNotHopelessIfASmallerNodeIsWithinTheLimit() {
    assertStartsOnlyWithoutN1(wantsAllMemory(job()), "QOSMaxMemoryPerUser");
  }

  @Test
  void aTaskNeverStartsIfTheCoresOfItsOnlyNodeExceedALimit() {
    JobId id = cluster.accepted(job().minCpus(3).cpusPerTask(3).maxNodes(0).requiredNodes("n1"));
    redefine(N1, node -> node.cpus(8).threadsPerCore(2));
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("1=3")));
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  @Test
  void aWholeNodeIsNotHopelessIfASmallerOneIsWithinTheLimit() {
    JobId id = cluster.accepted(job().maxNodes(1).shareMode(0));
    redefine(N2, node -> node.cpus(2).weight(100));
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("1=3")));
    assertStartsOnlyWithoutN1(id, "QOSMaxCpuPerUserLimit");
  }

  @Test
  void aWholeNodeIsNotHopelessIfALargerOneHasTheLeastCpus() {
    JobId id = cluster.accepted(job().maxNodes(1).shareMode(0));
    redefine(N2, node -> node.cpus(8).threadsPerCore(2).weight(100));
    limited.qos(one -> one.minTresPerJob(TresAmounts.of("1=8")));
    assertShows("Other nodes may give it more.", text(explain(id)));
    assertStartsOnlyWithoutN1(id, "QOSMinCpuNotSatisfied");
  }

  @ParameterizedTest
  @CsvSource({"1=2, 4=1", "1=4, 4=2"})
  void tasksAreNotHopelessIfBusyNodesWouldSpreadThemWithinALimit(String perNode, String least) {
    JobId id = cluster.accepted(fourTasks());
    limitPlaces(perNode, least);
    assertEquals(Outlook.YES, Explainer.outlook(cluster.state(), cluster.job(id), cluster.now()));

    cluster.accepted(job().minNodes(2).maxNodes(2).taskCount(2).cpusPerTask(2).minCpus(4));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertTrue(explain(id).conditions().stream().allMatch(one -> one.limit() == null));
    assertStarts(id);
  }

  @ParameterizedTest
  @CsvSource({"1=1, 4=1, 0", "1=2, 4=1, 1", "1=4, 4=3, 0", "1=4, 1=5, 0", "1=4, 1003=1, 0"})
  void tasksNeverStartIfNoSpreadMeetsALimit(String perNode, String least, long maxNodes) {
    JobId id = cluster.accepted(fourTasks().maxNodes(maxNodes));
    limitPlaces(perNode, least);
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  private static JobRequest.Builder fourTasks() {
    return job().taskCount(4).minCpus(4).maxNodes(0);
  }

  private void limitPlaces(String perNode, String least) {
    limited.qos(
        one -> one.maxTresPerNode(TresAmounts.of(perNode)).minTresPerJob(TresAmounts.of(least)));
  }

  private void assertStartsOnlyWithoutN1(JobId id, String limit) {
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(Outlook.YES, Explainer.outlook(cluster.state(), cluster.job(id), cluster.now()));
    Explanation answer = explain(id);
    assertEquals(Outlook.WHEN_OTHERS_ACT, answer.waitingHelps());
    assertEquals(List.of(limit, limit), reasons(answer));
    assertShows("does not start the job even if all running jobs end", answer.summary());

    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertStarts(id);
  }

  @Test
  void waitingDoesNotHelpAJobThatDependsOnAHopelessOne() {
    JobId hopeless = cluster.accepted(job().timeLimitMinutes(600));
    JobId second = cluster.accepted(job().dependency("afterok:" + hopeless));
    JobId third = cluster.accepted(job().dependency("afterany:" + second));
    JobId distant = third;
    for (int i = 0; i < 3; i++) {
      distant = cluster.accepted(job().dependency("afterok:" + distant));
    }
    cluster.accepted(job().dependency("afternotok:" + cluster.accepted(job())));
    limited.partition(one -> one.maxTimeMinutes(60));
    cluster.schedule();
    for (JobId near : List.of(second, third)) {
      assertEquals(
          Outlook.WHEN_OTHERS_ACT,
          Explainer.outlook(cluster.state(), cluster.job(near), cluster.now()));
    }
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(distant).waitingHelps());
    assertShows("Explain the jobs that it waits for", text(explain(distant)));
  }

  @Test
  void waitingMayHelpThoughEveryJobSucceedsInTheForecast() {
    JobId first = cluster.accepted(job());
    JobId rescue = cluster.accepted(job().dependency("afternotok:" + first));
    JobId afterRescue = cluster.accepted(job().dependency("afterok:" + rescue));
    cluster.schedule();
    assertEquals(Outlook.YES, explain(rescue).waitingHelps());
    assertEquals(Outlook.YES, explain(afterRescue).waitingHelps());
  }

  @Test
  void waitingDoesNotHelpWhileASuspendedJobHoldsTheMemory() {
    cluster.configure(config -> config.selectTypeParameters(0x14));
    long memoryMiB = cluster.state().nodes().require(N1).definition().realMemoryMiB();
    JobRequest.Builder large = job().requiredNodes("n1").memoryPerCpu(false).memoryMiB(memoryMiB);
    JobId holder = cluster.accepted(large);
    JobId id = cluster.accepted(large);
    cluster.schedule();
    assertEquals(Outlook.YES, explain(id).waitingHelps());

    cluster.show(state ->
        state.with(state.jobs().require(holder).toBuilder().state(JobState.SUSPENDED).build()));
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
  }

  @Test
  void waitingHelpsIfADrainedNodeResumesByItself() {
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    JobId id = cluster.accepted(job().requiredNodes("n1"));
    Instant back = cluster.now().plusSeconds(600);
    cluster.show(
        state -> state.with(state.nodes().require(N1).toBuilder().resumeAfter(back).build()));
    assertEquals(Outlook.YES, Explainer.outlook(cluster.state(), cluster.job(id), cluster.now()));
    assertEquals(back.getEpochSecond(), explain(id).forecast().start());
    assertShows("resumes in 10 min", text(explain(id)));

    cluster.pass(600);
    assertEquals(back.getEpochSecond() + 1, explain(id).forecast().start());
  }

  @Test
  void waitingDoesNotHelpAgainstAReservationWithoutAnEnd() {
    ReservationChanges.Builder repair =
        ReservationChanges.builder()
            .name("repair")
            .nodes("n1")
            .accounts("lab")
            .start(cluster.now());
    cluster.createReservation(repair.durationMinutes(NoVal.INFINITE).build());
    cluster.accepted(job().requiredNodes("n2").timeLimitMinutes(NoVal.INFINITE));
    JobId id = cluster.accepted(job().requiredNodes("n1"));
    cluster.schedule();
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
    assertShows("ask an administrator about the reservation", text(explain(id)));
    assertShows("repair has 1 node and no end", text(explain(id)));
    assertShows("Expected start:     unknown", text(explain(id)));
  }

  @Test
  void aDependentNeedsWhatAnyComponentOfTheAwaitedJobNeeds() {
    JobId awaited = components(job(), job().requiredNodes("n2"));
    JobId id = cluster.accepted(job().dependency("afterok:" + awaited));
    cluster.setNode(N2, NodeFlag.DRAIN.bit());
    assertEquals(
        Outlook.WHEN_OTHERS_ACT,
        Explainer.outlook(cluster.state(), cluster.job(id), cluster.now()));
  }

  @Test
  void aForeseenStartOverrulesTheConditions() {
    JobId id = wantsAllMemory(job().taskCount(2).cpusPerTask(1).excludedNodes("n2"));
    Requester root =
        new Requester(
            Uid.ROOT,
            Gid.of(0),
            true,
            EmulatedRelease.of(cluster.state().config()),
            0,
            cluster.now());
    Forecast start = new Forecast(Certainty.IF_LIMITS_ARE_USED, cluster.now(), null, null);
    Prospects prospects = new Prospects(start, List.of(), List.of());
    Explanation answer = Explainer.of(cluster.state(), root, null, cluster.job(id), prospects);
    assertEquals(Outlook.YES, answer.waitingHelps());
    assertEquals(Outlook.YES, answer.conditions().get(0).waitingHelps());
  }

  @Test
  void theBestPartitionDecidesAndGivesTheSummary() {
    JobId id = inBoth(job());
    partitions(
        main -> main.maxTimeMinutes(5).stateUp(1),
        other -> other.stateUp(1).members(List.of(N2)).nodes("n2"));
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
    assertShows("partition other is down", explain(id).summary());

    partitions(main -> main, other -> other.maxTimeMinutes(5));
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
  }

  @Test
  void aSuggestedPartitionThatCutsTheTimeLimitSaysSo() {
    JobId both = inBoth(job());
    partitions(main -> main.maxTimeMinutes(120), other -> other.maxTimeMinutes(15));
    JobId byDefault = cluster.accepted(job().timeLimitMinutes(NoVal.NO_VAL));
    JobId limited = cluster.accepted(job());
    partitions(main -> main.stateUp(1), other -> other);
    assertEquals(
        "Use partition other. That cuts its time limit to 00:15:00.",
        explain(byDefault).suggestions().get(0).text());
    assertEquals("Use partition other.", explain(limited).suggestions().get(0).text());
    assertEquals(List.of(), explain(both).suggestions());
  }

  @Test
  void anExcludedNodeIsNotSuitable() {
    cluster.accepted(job().requiredNodes("n1").minCpus(4));
    JobId id = cluster.accepted(job().excludedNodes("n2"));
    cluster.schedule();
    assertShows("idle: 0 of 1 suitable node", text(explain(id)));
    assertShows("free on these nodes: 0 CPUs", text(explain(id)));
  }

  @Test
  void coresOfTheSystemAreNotFree() {
    cluster.configure(config ->
        config.nodes(
            config.build().nodes().stream()
                .map(one -> one.toBuilder().coreSpecCount(1).build())
                .toList()));
    assertStarts(cluster.accepted(job().minCpus(6)));
    assertShows("free on these nodes: 0 CPUs", text(explain(cluster.accepted(job()))));
  }

  @Test
  void aCoreThatJobsShareCountsOnce() {
    limited.partition(one -> one.maxShare(OverSubscribeFlag.FORCE.bit() | 2));
    assertStarts(cluster.accepted(job().excludedNodes("n2")));
    JobId beside = cluster.accepted(job().excludedNodes("n2"));
    assertStarts(beside);
    assertStarts(cluster.accepted(job().excludedNodes("n2")));
    cluster.end(beside, 0);
    JobId id = cluster.accepted(job().minCpus(4).excludedNodes("n2"));
    assertShows("free on these nodes: 2 CPUs", text(explain(id)));
  }

  @Test
  void cpusBeyondThePartitionsShareOfANodeAreNotFree() {
    limited.partition(one -> one.maxCpusPerNode(3));
    assertStarts(cluster.accepted(job().excludedNodes("n2")));
    JobId id = cluster.accepted(job().excludedNodes("n2"));
    assertShows("free on these nodes: 1 CPU", text(explain(id)));
    assertShows("partition main may use 3 CPUs of each node", text(explain(id)));
    hide(PrivateDataFlag.PARTITIONS);
    assertFalse(text(explain(id)).contains("may use"));
  }

  @Test
  void theEndOfAGraceTimeIsNoTimeLimit() {
    JobId victim = cluster.accepted(job().minCpus(8));
    assertStarts(victim);
    JobId id = inBoth(job());
    partitions(main -> main.graceTimeSeconds(120), other -> other.priorityTier(9));
    Parameter type =
        Parameter.builder().name("PreemptType").value("preempt/partition_prio").build();
    cluster.configure(config ->
        config.preemptMode(PreemptMode.CANCEL.bit()).parameters(List.of(Fixture.SLURMDBD, type)));
    cluster.schedule();
    assertShows("and was preempted: its grace time ends in 2 min.", explain(victim).summary());
    assertShows("was preempted: its grace time ends in 2 min", text(explain(id)));
  }

  @Test
  void tasksThatNeedADrainedNodeTooAreNotSaidToFitOnOne() {
    cluster.accepted(job().requiredNodes("n2"));
    cluster.schedule();
    JobId id = cluster.accepted(job().minCpus(6));
    drain(N1);
    assertShows("on 1 node or more", text(explain(id)));
  }

  @Test
  void aFeatureThatNoNodeHasIsNamed() {
    features("fast", "big");
    JobId either = cluster.accepted(job().features("fast|big"));
    JobId fast = cluster.accepted(job().features("fast"));
    features("slow", "big");
    assertEquals(Outlook.NEVER, explain(fast).waitingHelps());
    assertShows("no node has the features fast", text(explain(fast)));
    assertEquals(Outlook.YES, explain(either).waitingHelps());
  }

  @Test
  void theCpusOfTasksThatAnUpdateHasAddedAreCounted() {
    cluster.configure(config -> config.release("24.11"));
    JobId id =
        cluster.accepted(
            job().maxNodes(1).taskCount(1).cpusPerTask(4).minCpusPerNode(4).minCpus(4));
    cluster.update(id, JobChanges.builder().taskCount(2));
    assertShows("it needs 8 CPUs on a node, and the largest has 4", text(explain(id)));
  }

  @Test
  void aFeatureOfADrainedNodeIsNoMisfit() {
    features("fast", "big");
    JobId id = cluster.accepted(job().features("fast"));
    drain(N1);
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
    assertShows("n1: drained", text(explain(id)));
  }

  @Test
  void gresThatAreBusyOrDrainedAreNoMisfit() {
    gpusOnFirstNode();
    cluster.accepted(job().tresPerNode("gres:gpu:2"));
    JobId id = cluster.accepted(job().tresPerNode("gres:gpu:1"));
    cluster.schedule();
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertShows(", 0 gpu", text(explain(id)));
    drain(N1);
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
  }

  @Test
  void gresThatThePartitionLacksAreNamed() {
    gpusOnFirstNode();
    JobId id = cluster.accepted(job().tresPerNode("gres:gpu:1"));
    limited.partition(one -> one.nodes("n2").members(List.of(N2)));
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
    assertShows("no node has gpu", text(explain(id)));
  }

  @Test
  void aJobWaitsForItsReservationToBegin() {
    reserve("course", "n1", "lab", 3600);
    JobId id = cluster.accepted(job().account("lab").reservation("course"));
    cluster.schedule();
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertEquals(List.of("Reservation"), reasons(explain(id)));
    assertShows("course begins in 1 h", explain(id).summary());
    cluster.pass(3600);
    assertEquals(List.of(), reasons(explain(id)));
    assertStarts(id);
  }

  @Test
  void aReservationThatHasNotBegunMayBeTooSmall() {
    reserve("course", "n1", "lab", 3600);
    JobId id = cluster.accepted(job().account("lab").reservation("course").minCpus(8));
    cluster.schedule();
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
    assertShows("begins in 1 h, and has too few suitable nodes", explain(id).summary());
    cluster.pass(3600);
    cluster.schedule();
    assertEquals(null, cluster.job(id).batchHost());
  }

  @Test
  void aScriptThatASignalEndedWasLaunched() {
    assertShows("Signal 9 ended it.", endedWith(9));
    assertEquals("RaisedSignal", explain(JobId.of(1)).reason());
    assertShows("Signal 11 ended it.", endedWith(0x80 | 11));
    assertShows("Signal 1 ended it.", endedWith(1));
    assertShows("could not be launched", endedWith(4021));
  }

  @Test
  void aLongerTimeLimitIsAdvisedOnlyIfTheJobReachedIt() {
    reserve("course", "n1", "lab", 0);
    JobId cut = cluster.accepted(job().account("lab").reservation("course").timeLimitMinutes(90));
    JobId late = cluster.accepted(job().timeLimitMinutes(61));
    cluster.schedule();
    cluster.pass(61 * 60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.job(cut).state());
    assertShows("a longer --time", explain(late).summary());
    assertShows("before its time limit", explain(cut).summary());
    assertFalse(explain(cut).summary().contains("--time"));
  }

  @Test
  void aSuspensionIsNoRunTime() {
    reserve("course", "n1", "lab", 0);
    JobId id = cluster.accepted(job().account("lab").reservation("course").timeLimitMinutes(50));
    cluster.schedule();
    cluster.pass(5 * 60);
    SuspendJob.Builder command = SuspendJob.builder().caller(Fixture.ROOT).jobId(id);
    cluster.apply(command.time(cluster.now()).build());
    cluster.pass(30 * 60);
    cluster.apply(command.time(cluster.now()).resume(true).build());
    cluster.pass(2 * 60);
    assertShows("has been running for 7 min", explain(id).summary());

    cluster.pass(24 * 60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertShows("before its time limit", explain(id).summary());
  }

  @Test
  void waitingDoesNotGiveAReservationMoreCores() {
    BitString cores = BitString.of(4, BitSet.valueOf(new long[] {0b11}));
    ReservedCores two = NodeResources.reserved(N1, Resources.ofCores(cores));
    reserve("course", "n1", "lab", 0);
    JobId large = cluster.accepted(job().account("lab").reservation("course").minCpus(3));
    Reservation whole = cluster.state().reservations().values().iterator().next();
    cluster.show(state -> state.with(whole.toBuilder().cores(List.of(two)).build()));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(large).state());
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(large).waitingHelps());
    assertShows("course has too few cores", explain(large).summary());

    assertStarts(cluster.accepted(job().account("lab").reservation("course")));
    JobId small = cluster.accepted(job().account("lab").reservation("course"));
    assertEquals(Outlook.YES, explain(small).waitingHelps());
  }

  @Test
  void aJobThatNamesOtherNodesIsNotAhead() {
    assertStarts(cluster.accepted(job().minCpus(8)));
    cluster.accepted(job().requiredNodes("n1"));
    JobId rival = cluster.accepted(job().requiredNodes("n2"));
    JobId named = cluster.accepted(job().requiredNodes("n2"));
    JobId excluding = cluster.accepted(job().excludedNodes("n1"));
    JobId anywhere = cluster.accepted(job());
    assertEquals(List.of("Resources"), reasons(explain(rival)));
    assertEquals(2, explain(named).queue().get(0).position());
    assertEquals(3, explain(excluding).queue().get(0).position());
    assertEquals(5, explain(anywhere).queue().get(0).position());
  }

  @Test
  void aMissingLicenseComesBeforeTheJobsAhead() {
    assertStarts(cluster.accepted(job().licenses("a:9")));
    cluster.accepted(job().minCpus(8));
    JobId id = cluster.accepted(job().licenses("a"));
    Job behind = cluster.job(id).toBuilder().reason(JobReason.PRIORITY).build();
    cluster.show(state -> state.toBuilder().jobs(state.jobs().with(id, behind)).build());
    assertEquals(List.of("Licenses", "Priority"), reasons(explain(id)));
    assertShows("needs 1 of license a", explain(id).summary());
  }

  @Test
  void noJobIsSmallEnoughForALimitOfZero() {
    JobId id = cluster.accepted(job());
    limited.account(one -> one.groupJobs(0));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=0")));
    assertEquals(2, explain(id).conditions().size());
    explain(id).conditions().forEach(one -> assertShows("The limit is 0", one.remedy()));
  }

  private String endedWith(long waitStatus) {
    JobId id = cluster.accepted(job());
    cluster.schedule();
    cluster.end(id, waitStatus);
    return explain(id).summary();
  }

  @Test
  void waitingDoesNotHelpIfTheReservationBeginsTooLateForTheDeadline() {
    reserve("course", "n1", "lab", 3600);
    JobRequest.Builder request = job().account("lab").reservation("course");
    JobId late = cluster.accepted(request.deadline(cluster.now().plusSeconds(3900)));
    JobId inTime = cluster.accepted(request.deadline(cluster.now().plusSeconds(4500)));
    assertEquals(Outlook.NEVER, explain(late).waitingHelps());
    assertShows("too late for the job's deadline", explain(late).summary());
    assertEquals(Outlook.YES, explain(inTime).waitingHelps());

    cluster.pass(3400);
    cluster.configure(config -> config.release("23.02"));
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.PENDING, cluster.job(late).state());
    cluster.configure(config -> config.release("23.11"));
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.DEADLINE, cluster.job(late).state());
    cluster.pass(200);
    assertStarts(inTime);
  }

  @Test
  void waitingDoesNotHelpIfTheBeginTimeIsTooLateForTheDeadline() {
    JobId id =
        cluster.accepted(
            job()
                .beginTime(cluster.now().plusSeconds(60))
                .deadline(cluster.now().plusSeconds(1200)));
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    Job job = cluster.job(id);
    JobRequest postponed =
        job.request().toBuilder().beginTime(cluster.now().plusSeconds(900)).build();
    assertEquals(
        Outlook.NEVER,
        Explainer.outlook(
            cluster.state(), job.toBuilder().request(postponed).build(), cluster.now()));
  }

  @Test
  void aJobBehindOthersIsToldHowLongItsDeadlineLetsItWait() {
    cluster.accepted(job().minCpus(8).timeLimitMinutes(60));
    cluster.schedule();
    JobId id = cluster.accepted(job().deadline(cluster.now().plusSeconds(1800)));
    assertShows("To meet its deadline, it must start within 20 min.", explain(id).summary());
  }

  @Test
  void aFullReservationIsBusyThoughOtherNodesAreIdle() {
    reserve("course", "n1", "lab", 0);
    cluster.accepted(job().account("lab").reservation("course").minCpus(4));
    JobId id = cluster.accepted(job().account("lab").reservation("course"));
    cluster.schedule();
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertEquals(List.of("Resources"), reasons(explain(id)));
    assertShows("idle: 0 of 1 suitable node", text(explain(id)));
  }

  @Test
  void aReservationOfDrainedNodesNeedsRepair() {
    reserve("course", "n1", "lab", 0);
    JobId id = cluster.accepted(job().account("lab").reservation("course"));
    drain(N1);
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
    assertEquals(List.of("ReqNodeNotAvail"), reasons(explain(id)));
    assertShows("n1: drained", text(explain(id)));
  }

  @Test
  void aSpentBudgetReturnsAsUsageDecays() {
    JobId id = cluster.accepted(job());
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=100")).groupWallMinutes(50));
    used(100);
    Explanation answer = explain(id);
    assertEquals(Outlook.AS_USAGE_DECAYS, answer.waitingHelps());
    assertEquals(List.of("AssocGrpCPUMinutesLimit", "AssocGrpWallLimit"), reasons(answer));
    assertShows("used so far: 100 CPU-minutes", text(answer));
    used(49);
    assertEquals(List.of(), reasons(explain(id)));
    assertStarts(id);
  }

  @Test
  void aJobAboveTheWholeBudgetIsHopelessOnlyUnderSafeLimits() {
    JobId id = cluster.accepted(job());
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=19")));
    used(19);
    assertEquals(Outlook.AS_USAGE_DECAYS, explain(id).waitingHelps());
    cluster.configure(config -> config.accountingStorageEnforce(0x13));
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=20")));
    assertEquals(Outlook.AS_USAGE_DECAYS, explain(id).waitingHelps());
    used(0);
    assertStarts(id);
  }

  @Test
  void aJobWithoutATimeLimitNeverFitsALimitOnMinutes() {
    cluster.configure(config -> config.accountingStorageEnforce(0x13));
    TresAmounts minutes = TresAmounts.of("1=100");
    limited.account(one -> one.groupTresMinutes(minutes).groupTresRunMinutes(minutes));
    limited.qos(one -> one.maxTresMinutesPerJob(minutes));
    JobId id = cluster.accepted(job().timeLimitMinutes(NoVal.NO_VAL));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(3, explain(id).conditions().size());
    for (Condition one : explain(id).conditions()) {
      assertEquals(Outlook.NEVER, one.waitingHelps(), one.text());
      assertShows("this job has no time limit", one.text());
      assertShows("TimeLimit=TIME", one.remedy());
    }

    JobId shrinking = cluster.accepted(job().timeLimitMinutes(NoVal.NO_VAL).timeMinMinutes(5));
    assertEquals(Outlook.YES, explain(shrinking).waitingHelps());
  }

  @Test
  void anotherQosDoesNotEscapeThatOfThePartition() {
    JobId id = cluster.accepted(job().timeLimitMinutes(600));
    limited.partitionQos(one -> one.maxWallMinutesPerJob(20));
    assertShows("Use another partition, or shorten it", explain(id).conditions().get(0).remedy());
    assertShows("TimeLimit=00:20:00", text(explain(id)));

    limited.partitionQos(one -> one.maxTresPerUser(TresAmounts.of("1=1")).groupJobs(0));
    assertEquals(3, explain(id).conditions().size());
    explain(id).conditions().forEach(one -> assertShows("another partition", one.remedy()));
  }

  @Test
  void whatRunningJobsMayStillUseIsNotCalledUsed() {
    cluster.configure(config -> config.accountingStorageEnforce(0x13));
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=35")));
    used(5);
    cluster.accepted(job());
    cluster.schedule();
    assertShows("used, or booked by running jobs: 25", text(explain(cluster.accepted(job()))));
  }

  @Test
  void aBookedBudgetReturnsOnlyIfJobsEndEarly() {
    cluster.configure(config -> config.accountingStorageEnforce(0x13));
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=35")));
    used(5);
    assertStarts(cluster.accepted(job()));
    JobId id = cluster.accepted(job());
    String text = text(explain(id)).replaceAll("\\s+", " ");
    assertShows("used, or booked by running jobs: 25 CPU-minutes", text);
    assertShows("only if running jobs end before their time limits", text);

    used(16);
    assertEquals(Outlook.AS_USAGE_DECAYS, explain(id).waitingHelps());
    assertFalse(explain(id).toString().contains("only if running jobs"));
  }

  @Test
  void privateUsersHideOthersPartInALimit() {
    Association bob =
        Association.builder()
            .id(AssociationId.of(4))
            .parentId(AssociationId.of(2))
            .account("lab")
            .user("bob")
            .userId(STRANGER)
            .isDefault(true)
            .qos(List.of(QosId.of(1)))
            .build();
    limited.account(one -> one.groupJobs(1));
    associations(
        Stream.concat(
            cluster.state().accounting().associations().values().stream(), Stream.of(bob)));
    cluster.apply(submission(job().userId(STRANGER).userName("bob")));
    JobId id = cluster.accepted(job());
    cluster.schedule();
    assertShows("bob has 1 running job", text(explain(id)));

    hide(PrivateDataFlag.USERS);
    assertFalse(explain(id).toString().contains("bob"));
    assertEquals(1, explain(id).conditions().get(0).limit().used());
    assertNull(explain(id, STRANGER).conditions().get(0).limit());
    assertShows("bob has 1 running job", text(explain(id, Uid.ROOT)));
  }

  @Test
  void privateAccountsHideParentsAndTheLimitsOfOthers() {
    JobId id = cluster.accepted(job());
    associations(
        cluster.state().accounting().associations().values().stream()
            .map(one -> one.account().equals("root") ? one.toBuilder().groupJobs(0).build() : one));
    assertShows("Account root allows", text(explain(id)));

    hide(PrivateDataFlag.ACCOUNTS);
    assertShows("An account above the job's allows", text(explain(id)));
    assertFalse(explain(id).toString().contains("root"));
    assertNull(explain(id, STRANGER).conditions().get(0).limit());
  }

  @Test
  void privatePartitionsHideTheirSettings() {
    JobId id = cluster.accepted(job());
    limited.partition(one -> one.maxTimeMinutes(6));
    assertShows("00:06:00", text(explain(id)));
    hide(PrivateDataFlag.PARTITIONS);
    assertEquals(List.of("PartitionTimeLimit"), reasons(explain(id)));
    assertFalse(explain(id).toString().contains("00:06:00"));
  }

  @Test
  void privateReservationsHideThoseOfOthers() {
    reserve("secret", "n[1-2]", "root", 300);
    JobId id = cluster.accepted(job());
    assertShows("reservation secret, which begins in 5 min", text(explain(id)));
    cluster.configure(config -> config.privateData(PrivateDataFlag.RESERVATIONS.bit()));
    Explanation answer = explain(id, STRANGER);
    assertEquals(Outlook.YES, answer.waitingHelps());
    assertFalse(answer.toString().contains("secret") || answer.toString().contains("5 min"));
  }

  @Test
  void componentsAboveALimitOnJobsTogetherNeverStart() {
    JobId id = components(job(), job());
    limited.qos(one -> one.maxJobsPerUser(1));
    assertNeverStarts(id, "QOSMaxJobsPerUserLimit");
    limited.qos(one -> one.maxJobsPerUser(2));
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertStarts(id);
  }

  @Test
  void componentsThatAskForTooManyCpusTogetherNeverStart() {
    JobId id = components(job(), job());
    limited.account(one -> one.groupTres(TresAmounts.of("1=3")));
    assertNeverStarts(id, "AssocGrpCpuLimit");
    limited.account(one -> one.groupTres(TresAmounts.of("1=4")));
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertStarts(id);
  }

  @Test
  void componentsDoNotShareANode() {
    JobId id = components(job(), job());
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    assertNeverStarts(id, "AssocGrpNodeLimit");
    limited.account(one -> one.groupTres(TresAmounts.of("4=2")));
    assertEquals(Outlook.YES, explain(id).waitingHelps());
    assertStarts(id);
  }

  @Test
  void componentsThatSuitOnlyOneNodeNeverStart() {
    JobId id = components(job().requiredNodes("n2"), job().requiredNodes("n2"));
    assertNeverStarts(id, "Resources");
  }

  @Test
  void componentsThatOtherNodesMightGiveLessAreNotHopeless() {
    JobId id = components(job().shareMode(0), job().shareMode(0));
    limited.account(one -> one.groupTres(TresAmounts.of("1=6")));
    assertEquals(Outlook.WHEN_OTHERS_ACT, explain(id).waitingHelps());
  }

  @Test
  void theTextEndsWithSuggestionsAndTheirCommands() {
    JobId id = cluster.accepted(job());
    limited.partition(one -> one.maxTimeMinutes(7));
    String text = text(explain(id));
    assertShows("Does waiting help?  No.", text);
    assertFalse(text.contains("\nExpected start:"), text);
    assertTrue(
        text.endsWith(
            """

            What would start it
              Shorten the time limit to 00:07:00, if that is enough for the job. Expected start: now.
                scontrol update JobId=%s TimeLimit=00:07:00
            """
                .formatted(id)),
        text);
  }

  @Test
  void theTextOfAJobThatOnlyWaitsHasItsStartAndWhatIsSooner() {
    reserve("upkeep", "n[1-2]", "root", 480);
    String text = text(explain(cluster.accepted(job())));
    assertShows("Expected start:     Tue 2023-11-14 23:21 (in 1 h 8 min), confidence medium", text);
    assertShows("What would start it sooner\n  Shorten the time limit to 00:07:00", text);
  }

  @Test
  void componentsThatTogetherNeedMoreNodesThanExistNeverStart() {
    int nodes = cluster.state().nodes().size();
    assertNeverStarts(components(job().minNodes(nodes).minCpus(nodes), job()), "Resources");
    assertEquals(Outlook.YES, explain(components(job(), job())).waitingHelps());
  }

  private void assertNeverStarts(JobId id, String reason) {
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(Outlook.NEVER, explain(id).waitingHelps());
    assertEquals(reason, explain(id).conditions().get(0).reason());
  }

  /** A job with --mem=0 under a limit that only n2, the scheduler's last choice, is within. */
  private JobId wantsAllMemory(JobRequest.Builder request) {
    JobId id = cluster.accepted(request.maxNodes(0).memoryPerCpu(false).memoryMiB(0));
    // until it has nodes, it counts for the memory of the partition's first
    limited.partition(one -> one.members(List.of(N2, N1)));
    redefine(N1, node -> node.realMemoryMiB(64_000));
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("2=2000")));
    return id;
  }

  private void redefine(NodeName name, UnaryOperator<NodeDefinition.Builder> change) {
    Node node = cluster.state().nodes().get(name).orElseThrow();
    NodeDefinition next = change.apply(node.definition().toBuilder()).build();
    cluster.show(state -> state.with(node.toBuilder().definition(next).build()));
  }

  private void assertStarts(JobId id) {
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private static void assertShows(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private JobId inBoth(JobRequest.Builder request) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(
        config -> config.partitions(List.of(main, main.toBuilder().name(OTHER).flags(0).build())));
    return cluster.accepted(request.partitions(List.of(MAIN, OTHER)));
  }

  private void partitions(
      UnaryOperator<Partition.Builder> main, UnaryOperator<Partition.Builder> other) {
    limited.partition(one -> (one.name().equals(MAIN) ? main : other).apply(one));
  }

  private void features(String first, String second) {
    cluster.configure(config ->
        config.nodes(
            config.build().nodes().stream()
                .map(
                    one -> one.toBuilder().features(one.name().equals(N1) ? first : second).build())
                .toList()));
  }

  private void gpusOnFirstNode() {
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config ->
        config
            .parameters(List.of(Fixture.SLURMDBD, types))
            .nodes(
                config.build().nodes().stream()
                    .map(one -> one.name().equals(N1) ? one.toBuilder().gres("gpu:2").build() : one)
                    .toList()));
    GresLine gpus = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(N1, told -> told.gres(List.of(gpus)));
  }

  private void drain(NodeName node) {
    cluster.setNode(node, NodeFlag.DRAIN.bit());
  }

  /** For an hour. */
  private void reserve(String name, String nodes, String account, long inSeconds) {
    ReservationChanges changes =
        ReservationChanges.builder()
            .name(name)
            .nodes(nodes)
            .accounts(account)
            .start(cluster.now().plusSeconds(inSeconds))
            .durationMinutes(60)
            .build();
    cluster.createReservation(changes);
    assertEquals(1, cluster.state().reservations().size());
  }

  /** The owner has used one CPU for so long. */
  private void used(long minutes) {
    limited.qos(one -> one.usageFactor(1));
    double seconds = minutes * 60.0;
    Usage usage =
        UsageSums.withTres(Usage.builder().wallSeconds(seconds), Map.of(1L, seconds)).build();
    AssociationUsage own =
        AssociationUsage.builder().association(AssociationId.of(3)).usage(usage).build();
    cluster.show(state -> state.toBuilder().usages(state.usages().with(own)).build());
  }

  private void associations(Stream<Association> all) {
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).associations(all.toList()).build());
  }

  private void hide(PrivateDataFlag kind) {
    cluster.configure(config -> config.privateData(kind.bit()));
  }

  private SubmitJob submission(JobRequest.Builder request) {
    return SubmitJob.builder()
        .time(cluster.now())
        .caller(Fixture.ROOT)
        .request(request.build())
        .build();
  }

  private JobId components(JobRequest.Builder first, JobRequest.Builder second) {
    JobId leader = cluster.state().facts().nextJobId();
    cluster.apply(Fixture.together(cluster.now(), Fixture.ROOT, first, second));
    return leader;
  }

  private Explanation explain(JobId id) {
    return explain(id, OWNER);
  }

  private Explanation explain(JobId id, Uid viewer) {
    ClusterState state = cluster.state();
    Requester requester =
        new Requester(
            viewer,
            Gid.of(viewer.value()),
            viewer.equals(Uid.ROOT),
            EmulatedRelease.of(state.config()),
            0,
            cluster.now());
    Visibility visibility = new Visibility(state, requester);
    Prospects prospects =
        Forecaster.of(
                state,
                cluster.job(id),
                OptionalLong.empty(),
                cluster.now(),
                ZoneOffset.UTC,
                Explainer::waitingHelps,
                () -> true)
            .prospects(partition -> !visibility.partitionsDenied());
    assertEquals(List.of(), prospects.failures());
    return JobLifecycle.isPending(cluster.job(id))
        ? Explainer.of(state, requester, null, cluster.job(id), prospects)
        : Explainer.of(state, requester, null, cluster.job(id));
  }

  private static List<String> reasons(Explanation answer) {
    return answer.conditions().stream().map(Condition::reason).sorted().toList();
  }

  private static String text(Explanation answer) {
    return new ExplanationText(ZoneOffset.UTC, false).of(answer);
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().minCpus(2).timeLimitMinutes(10).memoryPerCpu(true);
  }
}
