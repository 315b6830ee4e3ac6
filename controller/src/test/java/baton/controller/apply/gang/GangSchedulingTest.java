package baton.controller.apply.gang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.Ledger;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ApplyPlan;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobStart;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Format;
import baton.controller.model.GangRole;
import baton.controller.model.GresLine;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Resources;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.gang.Granularity;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GangSchedulingTest {
  private static final int SLICE = 30;

  private Format format = Format.newest();
  private Fixture cluster;
  private final List<JobId> jobs = new ArrayList<>();

  /** Partitions low and peer have tier 1, and high has tier 2. All are FORCE:rows. */
  private void site(int nodes, int rows, PreemptMode mode, Parameter... more) {
    cluster = Fixture.withNodes(nodes, format);
    jobs.clear();
    Partition.Builder base =
        cluster.state().config().partitions().get(0).toBuilder()
            .flags(0)
            .maxShare(OverSubscribeFlag.FORCE.bit() | rows);
    List<Partition> partitions =
        List.of(
            base.name(PartitionName.of("low")).priorityTier(1).build(),
            base.name(PartitionName.of("peer")).build(),
            base.name(PartitionName.of("high")).priorityTier(2).build());
    List<Parameter> parameters = new ArrayList<>(List.of(more));
    parameters.add(parameter("PreemptType", "preempt/partition_prio"));
    int bits = PreemptFlag.GANG.bit() | mode.bit();
    cluster.configure(c -> c.partitions(partitions).preemptMode(bits).parameters(parameters));
  }

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  private static JobRequest.Builder request(String partition, int cpus) {
    return Fixture.batch()
        .partitions(List.of(PartitionName.of(partition)))
        .minCpus(cpus)
        .taskCount(cpus)
        .timeLimitMinutes(600);
  }

  private JobId submit(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    jobs.add(id);
    cluster.schedule();
    return id;
  }

  private JobId submit(String partition, int cpus) {
    return submit(request(partition, cpus));
  }

  private void pass(int seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void byHand(JobId id, boolean resume) {
    cluster.setSuspended(id, !resume);
  }

  private void cancel(JobId id) {
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).signal(9).build());
  }

  private void cleanUp(JobId id) {
    for (NodeName node : cluster.job(id).completingNodes()) {
      cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    }
  }

  /** The first letter of each job's state. */
  private String states() {
    return jobs.stream()
        .map(id -> cluster.job(id).state().name().substring(0, 1))
        .collect(Collectors.joining());
  }

  private List<Effect> effects(JobId id, EffectKind kind) {
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.jobId().equals(id) && effect.kind() == kind)
        .toList();
  }

  @Test
  void noJobYieldsToOneWhoseNodeTimesOutInTheSameCommand() {
    site(2, 2, PreemptMode.SUSPEND);
    cluster.configure(config -> config.slurmdTimeoutSeconds(SLICE));
    submit(request("low", 4).requiredNodes("n1"));
    submit("low", 8);
    pass(SLICE);
    assertEquals("RS", states());
    cluster.pass(5);
    NodeSilence silence =
        NodeSilence.builder().node(NodeName.of("n2")).askedTime(cluster.now()).build();
    cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(List.of(silence)).build());

    pass(SLICE);

    assertEquals("RP", states());
  }

  @Test
  void aTakeoverBeginsASliceInWhichACompletingJobKeepsItsCores() {
    site(1, 2, PreemptMode.SUSPEND);
    JobId ending = submit("low", 4);
    submit("low", 4);
    cancel(ending);
    cluster.show(state ->
        state.with(
            state.facts().toBuilder().ownership(Ownership.HANDED_BACK).sliceStart(null).build()));
    cluster.apply(
        ChangeOwnership.builder().time(cluster.now()).ownership(Ownership.ACTIVE).build());

    pass(1);
    assertEquals("CS", states());
    cleanUp(ending);
    assertEquals("CR", states());
  }

  private static JobRequest.Builder exclusive(String partition) {
    return request(partition, 1).shareMode(ShareMode.ALONE);
  }

  @Test
  void aHigherTierSuspendsAnExclusiveJobThatIsForcedToShare() {
    site(1, 2, PreemptMode.SUSPEND);
    submit(exclusive("low"));
    submit("high", 1);
    assertEquals("SR", states());
  }

  @Test
  void anExclusiveJobThatIsForcedToShareSuspendsALowerTier() {
    site(1, 2, PreemptMode.SUSPEND);
    submit("low", 1);
    submit(exclusive("high"));
    assertEquals("SR", states());
  }

  @Test
  void anExclusiveJobThatIsForcedToShareTakesTurnsWithAnOrdinaryOne() {
    site(1, 2, PreemptMode.SUSPEND);
    submit(exclusive("low"));
    submit("low", 4);
    submit(exclusive("low"));
    pass(SLICE);
    assertEquals("RSP", states());
    pass(SLICE);
    assertEquals("SRP", states());
  }

  @Test
  void severalJobsShareTheCoresOfAnExclusiveJobThatIsForcedToShare() {
    site(1, 2, PreemptMode.SUSPEND);
    submit(exclusive("low"));
    submit("low", 1);
    submit(exclusive("low"));
    assertEquals("RSP", states());
    cancel(jobs.remove(2));
    submit("low", 3);
    submit("low", 1);
    pass(SLICE);
    assertEquals("RSSP", states());
    pass(SLICE);
    assertEquals("SRRP", states());
  }

  @Test
  void aJobWithAnMcsLabelGetsNoCoresOfASharingJobWithoutOne() {
    for (String partition : List.of("low", "high")) {
      siteWithLabels(2);
      submit(exclusive("low"));
      submit(request(partition, 1).mcsLabel("secret"));
      assertEquals("RP", states(), partition);
      submit(request(partition, 1).timeLimitMinutes(1));
      assertFalse(states().endsWith("P"), "a job without a label still gets them");
    }
  }

  @Test
  void norOfOneThatStartsInTheSamePlan() {
    siteWithLabels(2);
    jobs.add(cluster.accepted(request("low", 4)));
    submit(request("low", 1).mcsLabel("secret"));
    assertEquals("RP", states());
  }

  @Test
  void aJobWithAnMcsLabelSuspendsOneThatHasItsNodeAlone() {
    siteWithLabels(1);
    submit(exclusive("low"));
    submit(request("high", 1).mcsLabel("secret"));
    assertEquals("SR", states());
  }

  private void siteWithLabels(int rows) {
    site(1, rows, PreemptMode.SUSPEND, parameter("MCSParameters", "ondemand,select"));
    cluster.configure(config -> config.mcsPlugin("mcs/label").schedulerType("sched/backfill"));
  }

  @Test
  void anOutdatedPlanStartsNoJobOnTheCoresOfACompletingOne() {
    for (JobRequest.Builder next : List.of(exclusive("low"), request("low", 4))) {
      site(1, 2, PreemptMode.SUSPEND);
      JobId first = submit(exclusive("low"));
      jobs.add(cluster.accepted(next));
      Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
      assertEquals(1, plan.starts().size());
      cancel(first);

      cluster.apply(plan.toCommand(cluster.now()));

      assertEquals("CP", states());
      cleanUp(first);
      cluster.schedule();
      assertEquals("CR", states());
    }
  }

  @Test
  void jobsTakeTurnsAndSuspendedTimeDoesNotCount() {
    site(1, 3, PreemptMode.CANCEL);
    IntStream.range(0, 4).forEach(i -> submit("low", 4));
    Instant end = cluster.job(jobs.get(0)).endTime();
    for (String expected : List.of("RSSP", "SRSP", "SSRP", "RSSP")) {
      pass(SLICE);
      cluster.schedule();
      assertEquals(expected, states());
    }
    assertEquals(end.plusSeconds(2 * SLICE), cluster.job(jobs.get(0)).endTime());
  }

  @Test
  void jobsOfOnePlanTakeTurnsInTheOrderOfTheirStarts() {
    site(1, 2, PreemptMode.SUSPEND);
    // the last task keeps the array's id, which is the lowest
    JobId last = submit(request("low", 4).arrayIndexes("1-2"));
    assertEquals(2, cluster.state().jobs().values().size());
    assertEquals("S", states());
    pass(SLICE);
    pass(SLICE);
    assertEquals(GangRole.ACTIVE, cluster.job(last).gangRole());
  }

  @Test
  void higherTierSuspendsOnlyTheJobsOnItsCores() {
    site(1, 1, PreemptMode.SUSPEND);
    submit("low", 2);
    submit("low", 2);
    JobId high = submit("high", 2);
    pass(SLICE);
    pass(SLICE);
    assertEquals("SRR", states());
    cancel(high);
    assertEquals("SRC", states());
    cleanUp(high);
    assertEquals("RRC", states());
  }

  @Test
  void hangingEpilogDelaysTheVictimByOneSlice() {
    site(1, 1, PreemptMode.SUSPEND);
    submit("low", 4);
    cancel(submit("high", 4));
    pass(SLICE);
    assertEquals("RC", states());
  }

  @Test
  void adoptingFormat5StartsTheRotationAndEndsNoJob() {
    format = Format.V4;
    site(1, 2, PreemptMode.CANCEL);
    JobId first = submit(request("low", 4));
    JobId second = submit(request("low", 4));
    submit(request("high", 4));
    assertEquals(List.of(first, second), runningJobs());
    cluster.apply(AdoptFormat.builder().time(cluster.now()).format(Format.V5).build());
    assertEquals(List.of(first), runningJobs());
    pass(SLICE);
    pass(SLICE);
    assertEquals(List.of(second), runningJobs());
    assertTrue(JobLifecycle.isSuspended(cluster.job(first)));
  }

  private List<JobId> runningJobs() {
    return jobs.stream().filter(id -> JobLifecycle.isRunning(cluster.job(id))).toList();
  }

  @Test
  void memoryNeverOverlaps() {
    site(1, 2, PreemptMode.SUSPEND);
    submit(request("low", 4).memoryMiB(950));
    submit("high", 4);
    assertEquals("RP", states());
  }

  @Test
  void victimIsRequeuedWhileItsPreemptorStarts() {
    site(1, 1, PreemptMode.REQUEUE);
    JobId low = submit("low", 4);
    submit("high", 4);
    assertEquals("PR", states());
    assertEquals(1, effects(low, EffectKind.KILL_PREEMPTED).size());
  }

  @Test
  void victimGetsNoUserSignal() {
    site(1, 1, PreemptMode.CANCEL, parameter("PreemptParameters", "send_user_signal"));
    JobId low = submit(request("low", 4).warnSignal(10).warnTimeSeconds(30));
    submit("high", 4);
    assertEquals(1, effects(low, EffectKind.KILL_PREEMPTED).size());
    assertEquals(List.of(), effects(low, EffectKind.SIGNAL_JOB));
  }

  @Test
  void guardRefusesFullRowsEqualTiersAndHigherTiers() {
    for (String holder : List.of("low", "peer", "high")) {
      site(1, 1, PreemptMode.SUSPEND);
      Job first = cluster.job(submit(holder, 4));
      Job second = cluster.job(submit("low", 4));
      JobStart start =
          JobStart.builder()
              .jobId(second.id())
              .version(second.version())
              .partition(second.partition())
              .allocation(first.allocation().get(0))
              .build();
      cluster.apply(ApplyPlan.builder().time(cluster.now()).starts(List.of(start)).build());
      assertEquals("RP", states(), holder);
    }
  }

  @Test
  void switchingGangOffResumesAllButManualSuspensions() {
    site(1, 2, PreemptMode.SUSPEND);
    byHand(submit("low", 4), false);
    submit("low", 4);
    submit("low", 4);
    assertEquals("SRS", states());
    cluster.configure(config -> config.preemptMode(0));
    assertEquals("SRR", states());
    cluster.configure(config -> config.preemptMode(PreemptFlag.GANG.bit()));
    assertEquals("SRS", states());
  }

  @Test
  void switchingGangOffKeepsTheManualSuspensionOfAWaitingJob() {
    site(1, 2, PreemptMode.SUSPEND);
    submit("low", 4);
    JobId waiting = submit("low", 4);
    byHand(waiting, false);
    cluster.configure(config -> config.preemptMode(0));
    assertEquals("RS", states());
    byHand(waiting, true);
    assertEquals("RR", states());
  }

  @Test
  void waitingJobThatIsSuspendedByHandGetsNoTurn() {
    site(1, 2, PreemptMode.SUSPEND);
    JobId first = submit("low", 4);
    JobId second = submit("low", 4);
    byHand(second, false);
    cluster.end(first, 0);
    pass(SLICE);
    assertEquals("CS", states());
    byHand(second, true);
    assertEquals("CR", states());
  }

  @Test
  void lostLaunchOfASuspendedJobRequeuesIt() {
    site(1, 2, PreemptMode.SUSPEND);
    submit("low", 4);
    JobId id = submit("low", 4);
    cluster.sendLaunch(id);
    cluster.loseLaunch(id);
    assertEquals("RP", states());
  }

  @Test
  void configuringJobIsSuspendedWithItsLaunch() {
    site(1, 2, PreemptMode.SUSPEND, parameter("PrologSlurmctld", "/bin/true"));
    submit("low", 4);
    JobId id = submit("low", 4);
    assertEquals("RR", states());
    endProlog(id);
    assertEquals("RS", states());
    assertEquals(1, effects(id, EffectKind.LAUNCH_BATCH).size());
  }

  private void endProlog(JobId id) {
    EffectId prolog = effects(id, EffectKind.RUN_PROLOG).get(0).id();
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(prolog).build());
  }

  @Test
  void jobThatStartsSuspendedGetsItsBatchRecord() {
    site(1, 2, PreemptMode.SUSPEND, Fixture.SLURMDBD);
    submit("low", 4);
    cluster.accepted(request("low", 4));
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_STEP_START, MessageType.DBD_JOB_SUSPEND),
        recordsOf(cluster::schedule));
  }

  @Test
  void jobThatIsSuspendedWithItsLaunchGetsItsBatchRecord() {
    site(1, 2, PreemptMode.SUSPEND, parameter("PrologSlurmctld", "/bin/true"), Fixture.SLURMDBD);
    submit("low", 4);
    JobId id = submit("low", 4);
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_STEP_START, MessageType.DBD_JOB_SUSPEND),
        recordsOf(() -> endProlog(id)));
  }

  @Test
  void jobThatIsLaunchedWithItsResumeGetsItsBatchRecord() {
    site(1, 2, PreemptMode.SUSPEND, parameter("PrologSlurmctld", "/bin/true"), Fixture.SLURMDBD);
    JobId id = submit("low", 4);
    byHand(id, false);
    endProlog(id);
    assertEquals(
        List.of(MessageType.DBD_JOB_SUSPEND, MessageType.DBD_JOB_START, MessageType.DBD_STEP_START),
        recordsOf(() -> byHand(id, true)));
  }

  @Test
  void scriptThatOutrunsItsSuspensionEndsOutsideThePause() {
    site(1, 2, PreemptMode.SUSPEND, Fixture.SLURMDBD);
    submit("low", 4);
    JobId id = submit("low", 4);
    assertEquals(
        List.of(
            MessageType.DBD_JOB_SUSPEND,
            MessageType.DBD_STEP_COMPLETE,
            MessageType.DBD_JOB_SUSPEND,
            MessageType.DBD_JOB_SUSPEND,
            MessageType.DBD_JOB_COMPLETE),
        recordsOf(() -> cluster.end(id, 0)));
  }

  private List<MessageType> recordsOf(Runnable action) {
    Ledger ledger = new Ledger();
    ledger.check(cluster.state());
    ledger.told();
    action.run();
    ledger.check(cluster.state());
    return ledger.told().stream().map(Message::type).toList();
  }

  private void linearSite(int nodes, int rows, Parameter... more) {
    site(nodes, rows, PreemptMode.SUSPEND, more);
    cluster.configure(c -> c.selectType("select/linear").selectTypeParameters(0));
  }

  private void change(String name, UnaryOperator<Partition.Builder> how) {
    List<Partition> partitions =
        cluster.state().config().partitions().stream()
            .map(one -> one.name().value().equals(name) ? how.apply(one.toBuilder()).build() : one)
            .toList();
    cluster.configure(c -> c.partitions(partitions));
  }

  private static JobRequest.Builder onNodes(String partition, int count) {
    return request(partition, count).minNodes(count).maxNodes(count);
  }

  @Test
  void linearSuspendsAJobWithGpusButLeavesItThose() {
    linearSite(1, 1, parameter("GresTypes", "gpu"));
    NodeDefinition node = cluster.state().config().nodes().get(0).toBuilder().gres("gpu:2").build();
    cluster.configure(c -> c.nodes(List.of(node)));
    GresLine two = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(node.name(), told -> told.gres(List.of(two)));
    submit(request("low", 1).tresPerNode("gres:gpu:1"));
    JobId both = submit(request("high", 1).tresPerNode("gres:gpu:2"));
    assertEquals("RP", states());
    cancel(both);
    submit(request("high", 1).tresPerNode("gres:gpu:1"));
    assertEquals("SCR", states());
  }

  @Test
  void linearSuspendsInAndForExclusivePartitions() {
    for (String name : List.of("low", "high")) {
      linearSite(1, 1);
      change(name, partition -> partition.maxShare(0));
      submit("low", 1);
      submit("high", 1);
      submit("high", 1);
      assertEquals("SRP", states(), name);
    }
  }

  @Test
  void linearSuspendsNobodyInPlaceOfAnIdleNode() {
    linearSite(3, 1);
    submit("low", 1);
    submit("low", 1);
    submit(onNodes("high", 2));
    assertEquals("SRR", states());
  }

  @Test
  void linearSuspendsTheSmallerJob() {
    linearSite(3, 1);
    submit(onNodes("low", 2));
    submit("low", 1);
    submit("high", 1);
    assertEquals("RSR", states());
  }

  @Test
  void linearSparesTheSmallerJobIfTheLargerMustYield() {
    linearSite(3, 1);
    submit("low", 1);
    submit(onNodes("low", 2));
    submit(onNodes("high", 2));
    assertEquals("RSR", states());
  }

  @Test
  void linearSharesWithAHigherTierUpToTheCount() {
    linearSite(1, 2);
    submit("high", 1);
    submit("low", 1);
    submit("low", 1);
    assertEquals("RSP", states());
  }

  @Test
  void linearSharesAcrossTiersWithoutAPreemptType() {
    linearSite(1, 2);
    cluster.configure(c -> c.parameters(List.of()).preemptMode(PreemptFlag.GANG.bit()));
    submit("low", 1);
    submit("high", 1);
    submit("high", 1);
    assertEquals("SRP", states());
  }

  /** The first start takes the last row of n1. The job there is then a victim, and the last one. */
  @Test
  void linearSeesTheRowsThatTheSamePlanHasTaken() {
    linearSite(2, 2);
    submit(request("low", 1).requiredNodes("n2"));
    submit(request("low", 1).requiredNodes("n2"));
    submit("low", 1);
    jobs.add(cluster.accepted(request("high", 1)));
    submit("high", 1);
    assertEquals("SSSRR", states());
  }

  @Test
  void linearRanksItsVictimsOncePerPlan() {
    int nodes = 500;
    linearSite(nodes, 1);
    IntStream.range(0, nodes).forEach(any -> cluster.accepted(request("low", 1)));
    cluster.schedule();
    IntStream.range(0, nodes).forEach(any -> cluster.accepted(request("high", 1)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    long bytes = (threads.getCurrentThreadAllocatedBytes() - before) / nodes;
    assertEquals(nodes, plan.starts().size());
    assertTrue(bytes < 500_000, bytes + " bytes for each start");
  }

  @Test
  void changingSelectTypeEndsNoJob() {
    site(1, 1, PreemptMode.CANCEL);
    submit("low", 2);
    JobId high = submit("high", 2);
    assertEquals("RR", states());
    cluster.configure(c ->
        c.selectType("select/linear").selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
    pass(SLICE);
    assertEquals("SR", states());
    cancel(high);
    cleanUp(high);
    assertEquals("RC", states());
  }

  @Test
  void resumeIsRepeatedUntilNoOlderOrderCanArrive() {
    site(1, 1, PreemptMode.SUSPEND);
    JobId low = submit("low", 4);
    cluster.end(submit("high", 4), 0);
    Instant resumed = cluster.now();
    Set<Long> seconds = new TreeSet<>();
    for (int i = 0; i < 400; i++) {
      pass(5);
      List<Effect> orders = effects(low, EffectKind.RESUME_JOB);
      assertEquals(1, orders.size());
      seconds.add(Duration.between(resumed, orders.get(0).madeAt()).toSeconds());
    }
    assertEquals(Set.of(0L, 15L, 75L, 135L, 195L, 255L, 315L), seconds);
  }

  /** The repeat of an earlier order could overtake them. */
  @Test
  void manualOrdersAreRepeatedToo() {
    site(1, 1, PreemptMode.SUSPEND);
    JobId id = submit("low", 4);
    byHand(id, false);
    assertRepeated(id, EffectKind.SUSPEND_JOB);
    byHand(id, true);
    assertRepeated(id, EffectKind.RESUME_JOB);
  }

  @Test
  void ordersAreRepeatedInAGraceTimeWithoutEndingIt() {
    site(1, 2, PreemptMode.CANCEL);
    List<Partition> partitions =
        cluster.state().config().partitions().stream()
            .map(partition -> partition.toBuilder().graceTimeSeconds(600).build())
            .toList();
    cluster.configure(config -> config.partitions(partitions));
    JobId first = submit("low", 4);
    JobId victim = submit(request("low", 4).memoryMiB(500));
    cluster.end(first, 0);
    submit(request("high", 4).memoryMiB(950));
    assertEquals(cluster.now(), cluster.job(victim).preemptTime());
    assertRepeated(victim, EffectKind.RESUME_JOB);
    assertEquals("CRP", states());
  }

  private void assertRepeated(JobId id, EffectKind kind) {
    pass(15);
    assertEquals(List.of(cluster.now()), effects(id, kind).stream().map(Effect::madeAt).toList());
  }

  @Test
  void reservationsCountTheLimitOnceForEachRow() {
    site(1, 3, PreemptMode.SUSPEND);
    Partition low = cluster.state().partitions().require(PartitionName.of("low"));
    Instant now = cluster.now();
    assertEquals(
        now.plusSeconds(180), Gang.latestEnd(cluster.state(), low, now, now.plusSeconds(60)));
    assertEquals(Instant.MAX, Gang.latestEnd(cluster.state(), low, now, Instant.MAX));
  }

  @Test
  void granularityDecidesWhatConflicts() {
    NodeDefinition node = NodeDefinition.builder().cpus(4).sockets(2).coresPerSocket(2).build();
    assertFalse(Granularity.CORE.conflicts(node, cores(0), cores(1)));
    assertTrue(Granularity.SOCKET.conflicts(node, cores(0), cores(1)));
    assertFalse(Granularity.SOCKET.conflicts(node, cores(0), cores(2)));
    assertTrue(Granularity.NODE.conflicts(node, cores(0), cores(2)));
    assertFalse(Granularity.CPU.conflicts(node, cores(0, 1), cores(0, 1)));
    assertTrue(Granularity.CPU.conflicts(node, cores(0, 1), cores(0, 1, 2)));
  }

  private static Resources cores(int... numbers) {
    return new Resources(BitString.ofIndices(4, numbers), numbers.length, 0);
  }

  @Test
  void randomHistoriesRunOneJobPerCoreAndStarveNone() {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      site(3, 1 + seed % 3, PreemptMode.SUSPEND);
      cluster.configure(config -> config.minJobAgeSeconds(0));
      submit("low", 5);
      for (int step = 0; step < 50; step++) {
        JobId id = jobs.get(random.nextInt(jobs.size()));
        switch (random.nextInt(6)) {
          case 0 -> cancel(id);
          case 1 -> jobs.forEach(this::cleanUp);
          case 2 -> pass(SLICE);
          case 3 -> {
            byHand(id, false);
            cluster.schedule();
            byHand(id, true);
          }
          default -> submit(random.nextInt(4) == 0 ? "high" : "low", 1 + random.nextInt(7));
        }
        assertOneJobPerCore(seed);
      }
      jobs.stream()
          .filter(id -> cluster.job(id).partition().value().equals("high"))
          .forEach(this::cancel);
      Set<JobId> starved = new HashSet<>(jobs);
      for (int slice = 0; slice <= jobs.size(); slice++) {
        pass(SLICE);
        assertOneJobPerCore(seed);
        starved.removeIf(id -> !JobLifecycle.isSuspended(cluster.job(id)));
      }
      assertEquals(Set.of(), starved, "seed " + seed);
    }
  }

  private void assertOneJobPerCore(int seed) {
    for (NodeName node : cluster.state().nodes().keys()) {
      Resources busy = Resources.NONE;
      for (Holding held : cluster.state().holdingsOn(node)) {
        if (JobLifecycle.isRunning(cluster.job(held.jobId()))) {
          assertFalse(busy.overlaps(held.held()), "seed " + seed);
          busy = busy.plus(held.held());
        }
      }
    }
  }
}
