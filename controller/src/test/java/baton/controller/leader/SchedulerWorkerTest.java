package baton.controller.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.clock.WakeSignal;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Caller;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateReservation;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.fault.Failure;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.Association;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Ownership;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When plans are made: after what matters to them, and not one after the other without a rest. */
final class SchedulerWorkerTest {
  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Quarantine quarantine = new Quarantine(faults, time::monotonicNanos);
  private Predicate<ClusterState> poison = snapshot -> false;
  private Duration planTakes = Duration.ZERO;
  private final SchedulerWorker agent =
      new SchedulerWorker(
          log,
          (snapshot, now, budget) -> {
            time.pass(planTakes);
            if (poison.test(snapshot)) {
              throw new IllegalStateException("planted");
            }
            return Scheduler.plan(snapshot, now, budget);
          },
          time,
          new WakeSignal(),
          quarantine);

  @BeforeEach
  void startCluster() {
    new OneNode(log, time, 4).join();
    log.follow(agent);
    work();
  }

  private void work() {
    while (agent.doWork() > 0) {
      // until there is nothing left to do now
    }
  }

  private JobId submit(long priority) {
    return submit(priority, 1);
  }

  private JobId submit(long priority, int cpus) {
    JobRequest request =
        JobRequest.builder()
            .name("job")
            .userId(Uid.of(2001))
            .groupId(Gid.of(2001))
            .batch(true)
            .memoryMiB(100)
            .script(BlobId.of("aa"))
            .environment(BlobId.of("bb"))
            .workDir("/tmp")
            .priorityAsked(priority)
            .minCpus(cpus)
            .build();
    Reply reply =
        log.apply(SubmitJob.builder().time(time.now()).caller(ROOT).request(request).build());
    return assertInstanceOf(Reply.JobAccepted.class, reply, reply::toString).jobId();
  }

  private Job job(JobId id) {
    return log.state().jobs().require(id);
  }

  @Test
  void aJobThatComesInHeldIsNotPlannedForUntilItIsReleased() {
    long before = agent.plans();
    JobId held = submit(0);
    work();
    assertEquals(before, agent.plans());
    JobChanges released = JobChanges.builder().priority(NoVal.INFINITE).build();
    log.apply(
        UpdateJob.builder().time(time.now()).caller(ROOT).jobId(held).changes(released).build());
    work();
    assertTrue(agent.plans() > before);
    assertTrue(job(held).priority() > 0, "it is released");
  }

  /** A salloc that gets its allocation then would not hear of it. */
  @Test
  void nothingStartsWhileTheClusterIsHandedBack() {
    own(Ownership.CLOSING);
    JobId id = submit(NoVal.NO_VAL);
    work();
    assertEquals(JobState.PENDING, job(id).state());
    own(Ownership.ACTIVE);
    work();
    assertEquals(JobState.RUNNING, job(id).state());
  }

  private void own(Ownership next) {
    log.apply(ChangeOwnership.builder().time(time.now()).ownership(next).build());
  }

  @Test
  void aLongPlanIsFollowedByALongerRest() {
    planTakes = Duration.ofMillis(100);
    submit(NoVal.NO_VAL);
    work();
    long before = agent.plans();
    submit(NoVal.NO_VAL);
    work();
    assertEquals(before, agent.plans());
    assertEquals(Duration.ofMillis(400).toNanos(), agent.restNanos());
    time.pass(Duration.ofMillis(400));
    work();
    assertTrue(agent.plans() > before);
  }

  @Test
  void freedCoresAreUsedWhileALongPlanRests() {
    JobId first = submit(NoVal.NO_VAL, 4);
    work();
    planTakes = Duration.ofSeconds(2);
    JobId second = submit(NoVal.NO_VAL, 4);
    work();
    long before = agent.plans();

    new OneNode(log, time, 8).join();
    work();

    assertEquals(JobState.RUNNING, job(first).state());
    assertEquals(JobState.RUNNING, job(second).state());
    assertEquals(before, agent.plans(), "no full plan was needed");
  }

  @Test
  void freedNodesEndLongPlansForThirtySecondsAtMost() {
    JobId first = submit(NoVal.NO_VAL, 4);
    work();
    planTakes = Duration.ofSeconds(2);
    JobId second = submit(NoVal.NO_VAL, 4);
    submit(NoVal.NO_VAL, 4);
    long before = agent.plans();

    endDuringAPlan(first);
    assertEquals(JobState.RUNNING, job(second).state());
    assertEquals(before, agent.plans());

    time.pass(Duration.ofSeconds(30));
    endDuringAPlan(second);
    assertEquals(before + 1, agent.plans());
  }

  @Test
  void anOutdatedPlanThatMustFinishSkipsTheRestOfItsBackfill() {
    JobId first = submit(NoVal.NO_VAL, 4);
    work();
    planTakes = Duration.ofSeconds(6);
    JobId second = submit(NoVal.NO_VAL, 4);
    JobId third = submit(NoVal.NO_VAL, 4);
    JobId fourth = submit(NoVal.NO_VAL, 4);
    List.of(second, third, fourth).forEach(id -> limit(id, 10));
    endDuringAPlan(first);
    time.pass(Duration.ofSeconds(30));

    endDuringAPlan(second);

    assertEquals(JobState.RUNNING, job(third).state());
    assertEquals(JobReason.PRIORITY, job(fourth).reason());
    assertNull(job(fourth).expectedStart());
    pass(30);
    assertNotNull(job(fourth).expectedStart());
  }

  @Test
  void aPlanThatBeganWithinTheThirtySecondsIsDroppedNotCutShort() {
    JobId first = submit(NoVal.NO_VAL, 4);
    work();
    planTakes = Duration.ofSeconds(2);
    JobId second = submit(NoVal.NO_VAL, 4);
    submit(NoVal.NO_VAL, 4);
    long before = agent.plans();
    endDuringAPlan(first);
    time.pass(Duration.ofSeconds(29));
    endDuringAPlan(second);
    assertEquals(before, agent.plans());
  }

  private void endDuringAPlan(JobId id) {
    agent.doWork();
    log.apply(SignalJob.builder().time(time.now()).caller(ROOT).jobId(id).signal(9).build());
    log.apply(EpilogCompleted.builder().time(time.now()).jobId(id).node(OneNode.N1).build());
    work();
  }

  @Test
  void noArrivalPassesAJobThatCameToTheFrontDuringALongRest() {
    planTakes = Duration.ofSeconds(2);
    submit(NoVal.NO_VAL);
    work();
    submit(NoVal.NO_VAL, 4);
    work();
    JobId late = submit(NoVal.NO_VAL);
    work();
    assertEquals(JobState.PENDING, job(late).state());
  }

  @Test
  void aStreamOfSubmissionsDoesNotPutOffQuickPlans() {
    JobId held = submit(0);
    planTakes = Duration.ofSeconds(2);
    submit(NoVal.NO_VAL);
    work();
    JobChanges released = JobChanges.builder().priority(NoVal.INFINITE).build();
    log.apply(
        UpdateJob.builder().time(time.now()).caller(ROOT).jobId(held).changes(released).build());
    for (int i = 0; i < 3; i++) {
      submit(NoVal.NO_VAL);
      agent.doWork();
    }
    assertEquals(JobState.RUNNING, job(held).state());
  }

  @Test
  void aFullPlanFollowsQuickOnesWithinThirtySeconds() {
    planTakes = Duration.ofSeconds(20);
    submit(NoVal.NO_VAL, 4);
    work();
    JobId waiting = submit(NoVal.NO_VAL, 4);
    pass(29);
    assertEquals(JobReason.NONE, job(waiting).reason());
    pass(1);
    assertEquals(JobReason.RESOURCES, job(waiting).reason());
  }

  @Test
  void aJobThatComesInWhileItRestsStartsAtOnceOnWhatNobodyWanted() {
    planTakes = Duration.ofMillis(100);
    submit(NoVal.NO_VAL);
    work();
    long before = agent.plans();
    JobId late = submit(NoVal.NO_VAL);
    work();
    assertEquals(before, agent.plans());
    assertEquals(JobState.RUNNING, job(late).state());
  }

  /** The last plan has counted the old time limit against limits such as GrpTRESRunMins. */
  @Test
  void aJobWaitsForTheNextPlanIfAnotherWasGivenMoreTime() {
    planTakes = Duration.ofMillis(100);
    JobId first = submit(NoVal.NO_VAL);
    work();
    limit(first, 10);
    pass(2);
    submit(NoVal.NO_VAL);
    work();
    limit(first, 20);
    JobId late = submit(NoVal.NO_VAL);
    work();
    assertEquals(JobState.PENDING, job(late).state());
    pass(1);
    assertEquals(JobState.RUNNING, job(late).state());
  }

  /** The last plan and the one under way each gave out what the limit allows. */
  @Test
  void jobsThatComeInDuringAPlanKeepToLimits() {
    ClusterConfig limited =
        log.state().config().toBuilder()
            .accountingStorageEnforce(0x3)
            .parameters(List.of(Fixture.SLURMDBD))
            .build();
    log.apply(Configure.builder().time(time.now()).config(limited).build());
    Association alice =
        Association.builder()
            .id(AssociationId.of(2))
            .account("lab")
            .user("alice")
            .userId(Uid.of(2001))
            .isDefault(true)
            .maxJobs(2)
            .build();
    log.apply(AccountingChanged.builder().time(time.now()).associations(List.of(alice)).build());
    pass(2);
    planTakes = Duration.ofMillis(100);
    submit(NoVal.NO_VAL, 2);
    submit(NoVal.NO_VAL, 2);
    agent.doWork();

    submit(NoVal.NO_VAL);
    submit(NoVal.NO_VAL);
    pass(2);

    assertEquals(2, log.state().jobs().values().stream().filter(JobLifecycle::isRunning).count());
  }

  /** A job that waited for them started with the next ping of a node, over a minute later. */
  @Test
  void licencesFromSlurmdbdCallForAPlan() {
    pass(2);
    long before = agent.plans();
    RemoteLicense more = RemoteLicense.builder().name("matlab@server").build();

    log.apply(
        AccountingChanged.builder()
            .time(time.now())
            .licensesTold(true)
            .licenses(List.of(more))
            .build());
    pass(2);

    assertEquals(before + 1, agent.plans());
  }

  private void limit(JobId id, long minutes) {
    JobChanges changes = JobChanges.builder().timeLimitMinutes(minutes).build();
    log.apply(UpdateJob.builder().time(time.now()).caller(ROOT).jobId(id).changes(changes).build());
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      work();
    }
  }

  @Test
  void aJobWithWhichNoPlanCanBeMadeHoldsUpNoOther() {
    poison = snapshot -> snapshot.jobs().get(JobId.of(1)).filter(this::isPending).isPresent();
    JobId odd = submit(NoVal.NO_VAL);
    JobId other = submit(NoVal.NO_VAL);
    pass(2);
    assertEquals(JobState.RUNNING, job(other).state());
    assertEquals(JobState.PENDING, job(odd).state());
    assertEquals(List.of("planning with job 1"), named());
    poison = snapshot -> false;
    pass(70);
    assertEquals(JobState.RUNNING, job(odd).state(), "it is tried again though nothing happens");
  }

  private boolean isPending(Job job) {
    return job.state() == JobState.PENDING;
  }

  private List<String> named() {
    return faults.reportedFaults().stream()
        .map(said -> said.substring(0, said.indexOf(" failed")))
        .toList();
  }

  @Test
  void aReservationWithWhichNoPlanCanBeMadeIsNamedAndItsNodesAreNobodys() {
    ReservationName name = ReservationName.of("odd");
    Reservation odd = Reservation.builder().name(name).nodes(List.of(OneNode.N1)).build();
    log.show(state -> state.with(odd));
    poison = snapshot -> snapshot.reservations().get(name).isPresent();
    JobId job = submit(NoVal.NO_VAL);
    pass(3);
    assertEquals(List.of("planning with reservation odd"), named());
    assertEquals(JobState.PENDING, job(job).state());
    log.show(state -> state);
    pass(70);
    assertEquals(JobState.RUNNING, job(job).state(), "it is gone, and so is the trouble");
  }

  @Test
  void whereNoPlanCanBeMadeAtAllItIsTriedEverMoreRarely() {
    poison = snapshot -> true;
    JobId job = submit(NoVal.NO_VAL);
    pass(30);
    assertEquals(List.of("planning the queue"), named());
    poison = snapshot -> false;
    pass(40);
    assertEquals(JobState.RUNNING, job(job).state());
  }

  @Test
  void aStartThatCannotBeCommittedHoldsUpNoOther() {
    log.fail(command ->
        command instanceof ApplyPlan plan
            && plan.starts().stream().anyMatch(start -> start.jobId().equals(JobId.of(1))));
    JobId odd = submit(NoVal.NO_VAL);
    JobId other = submit(NoVal.NO_VAL);
    pass(30);
    assertEquals(JobState.RUNNING, job(other).state());
    assertEquals(JobState.PENDING, job(odd).state());
    assertEquals(List.of("planning with job 1"), named());
    assertTrue(log.failed().size() < 20, "not again and again: " + log.failed().size());
  }

  @Test
  void aJobWhoseTurnThrowsIsPassedOver() {
    JobId odd = submit(0);
    JobId other = submit(0);
    ClusterState both = log.state();
    JobRequest request = job(odd).request().toBuilder().excludedNodes("n[1").build();
    ClusterState state =
        both.with(job(odd).toBuilder().priority(9).request(request).build())
            .with(job(other).toBuilder().priority(8).build());
    Plan plan = Scheduler.plan(state, time.now(), Budget.unlimited());
    assertEquals(List.of(other), plan.starts().stream().map(JobStart::jobId).toList());
    assertEquals(List.of(odd), plan.failures().stream().map(Failure::subject).toList());
  }

  @Test
  void noJobRunsIntoAReservationThatIsAboutToRepeat() {
    ReservationChanges daily =
        ReservationChanges.builder()
            .name("daily")
            .users("bob")
            .nodes("n1")
            .start(time.now())
            .durationMinutes(1)
            .flags(ReservationFlag.DAILY.bit())
            .build();
    log.apply(
        UpdateReservation.builder()
            .time(time.now())
            .caller(ROOT)
            .create(true)
            .changes(daily)
            .build());
    time.pass(Duration.ofMinutes(1));
    JobId unlimited = submit(NoVal.NO_VAL);
    work();
    assertEquals(JobState.PENDING, job(unlimited).state());

    SubmitJob salloc =
        SubmitJob.builder()
            .time(time.now())
            .caller(ROOT)
            .request(job(unlimited).request().toBuilder().batch(false).build())
            .build();
    assertEquals(List.of(), StartNow.with(log.state().without(unlimited), salloc).starts());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "reduce_completing_frag"})
  void nothingStartsForCompleteWaitWhileAJobIsCompleting(String options) {
    ClusterConfig config =
        log.state().config().toBuilder()
            .completeWaitSeconds(30)
            .schedulerParameters(options)
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    JobId first = submit(NoVal.NO_VAL);
    work();
    log.apply(
        BatchScriptCompleted.builder()
            .time(time.now())
            .caller(ROOT)
            .jobId(first)
            .node(job(first).batchHost())
            .build());
    JobId second = submit(NoVal.NO_VAL);

    time.pass(Duration.ofSeconds(30));
    work();
    assertEquals(JobState.PENDING, job(second).state());

    time.pass(Duration.ofSeconds(1));
    work();
    assertEquals(JobState.RUNNING, job(second).state());
  }
}
