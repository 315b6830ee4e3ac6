package baton.controller.dispatch.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.clock.WakeSignal;
import baton.controller.command.Caller;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.StepCompleted;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.dispatch.RecordedClients;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EffectKind;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.rpc.job.StartNow;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Allocations that a new leader finds, some of whose clients are there no more. */
class LostClientsTest {
  private static final Uid ALICE = Uid.of(2001);

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Quarantine quarantine =
      new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
  private final RecordedClients clients = new RecordedClients();
  private final Set<RecordedClients.Sent> answered = new HashSet<>();
  private int port = 40_000;

  @BeforeEach
  void startCluster() {
    new OneNode(log, time, 8).join();
  }

  @Test
  void oneThatIsGoneGivesItsAllocationBack() {
    JobId gone = allocate("srun hostname");
    JobId there = allocate("salloc");
    lead(Set.of(port));
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(JobState.RUNNING, state(there));
  }

  @Test
  void aLeaderLooksAgainWhenItHasLostAFollower() {
    ClientWatch watch = new ClientWatch(log, clients, time, new WakeSignal(), quarantine);
    pass(watch, 1, Set.of());
    JobId gone = allocate("srun hostname");
    final JobId there = allocate("salloc");
    pass(watch, 60, Set.of(port));
    assertEquals(JobState.RUNNING, state(gone));
    for (int loss = 0; loss < 12; loss++) {
      log.loseFollower();
      pass(watch, 5, Set.of(port));
    }
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(JobState.RUNNING, state(there));
  }

  @Test
  void aHostThatAnsweredAnEarlierSearchMayBeBehindAFirewallNow() {
    JobId job = allocate("salloc");
    ClientWatch watch = new ClientWatch(log, clients, time, new WakeSignal(), quarantine);
    pass(watch, 60, Set.of(port));
    log.loseFollower();
    pass(watch, 120, Set.of());
    assertEquals(JobState.RUNNING, state(job));
  }

  @Test
  void aRefusalIsNotBelievedWhereNobodyWasReached() {
    JobId job = allocate("srun hostname");
    lead(Set.of());
    assertEquals(JobState.RUNNING, state(job));
  }

  @Test
  void aPortThatAnotherClientHasNowIsLeftInPeace() {
    JobId gone = allocate("srun hostname");
    port--;
    JobId heir = allocate("salloc");
    allocate("salloc");
    lead(Set.of(port - 1, port));
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(JobState.RUNNING, state(heir));
    assertEquals(2, clients.all(MessageType.SRUN_PING).size());
  }

  /** Its srun heard that the controller died, and gave up; the job was in the log. */
  @Test
  void oneThatWaitedWhenTheLeaderDiedIsLookedForOnceItStarts() {
    JobId there = allocate("salloc");
    JobId gone = submit("srun hostname");
    ClientWatch watch = new ClientWatch(log, clients, time, new WakeSignal(), quarantine);
    pass(watch, 10, Set.of(port - 1));
    assertEquals(1, clients.all(MessageType.SRUN_PING).size());
    log.apply(Scheduler.plan(log.state(), time.now(), Budget.unlimited()).toCommand(time.now()));
    assertEquals(JobState.RUNNING, state(gone));
    pass(watch, 60, Set.of(port - 1));
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(JobState.RUNNING, state(there));
  }

  /**
   * The srun of a step answers a ping too: it was taken for the client that had the port before.
   */
  @Test
  void whatAnswersForAStepSaysNothingOfAnAllocation() {
    JobId gone = allocate("srun hostname");
    final int closed = port;
    Step step = begin(allocate("salloc"), closed);
    JobId there = allocate("salloc");
    ClientWatch watch = new ClientWatch(log, clients, time, new WakeSignal(), quarantine);
    pass(watch, 20, Set.of(closed, port));
    end(step);
    pass(watch, 60, Set.of(port));
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(JobState.RUNNING, state(there));
  }

  @Test
  void anAllocationMayBeMeantToHaveNoClient() {
    JobId job = allocate("salloc -N1 --no-shell");
    JobId unknown = allocate(null);
    allocate("salloc");
    lead(Set.of(port));
    assertEquals(JobState.RUNNING, state(job));
    assertEquals(JobState.RUNNING, state(unknown));
  }

  @Test
  void aShellMayOutliveItsSallocAndGoOnMakingSteps() {
    JobId unused = allocate("salloc -N1");
    JobId used = allocate("salloc -N1");
    end(begin(used, 5000));
    assertEquals(0, log.state().stepsOf(used).size());
    allocate("salloc");
    lead(Set.of(port));
    assertEquals(JobState.COMPLETE, state(unused));
    assertEquals(JobState.RUNNING, state(used));
  }

  @Test
  void aLowerInactiveLimitDoesNotWaitForTheOldRound() {
    allocate("salloc");
    setInactiveLimit(3600);
    ClientWatch watch = new ClientWatch(log, clients, time, new WakeSignal(), quarantine);
    pass(watch, 60, Set.of(port));
    int pings = clients.all(MessageType.SRUN_PING).size();
    setInactiveLimit(60);
    pass(watch, 30, Set.of(port));
    assertTrue(clients.all(MessageType.SRUN_PING).size() > pings);
  }

  /** Its shell has outlived salloc, and could make no step while there was no leader. */
  @Test
  void aNewLeaderGivesAllClientsAWholeInactiveLimit() {
    setInactiveLimit(120);
    JobId job = allocate("salloc");
    time.pass(Duration.ofMinutes(10));
    lead(Set.of());
    log.apply(TimePassed.builder().time(time.now()).build());
    assertEquals(JobState.RUNNING, state(job));
  }

  @Test
  void anAllocationEndsIfItsGrantNeverReachesTheHost() {
    JobId job = queueAndStart();
    failGrant(job, Reason.UNREACHABLE);
    assertEquals(JobState.FAILED, state(job));
  }

  @Test
  void anAllocationThatIsUsedWithoutItsGrantGoesOn() {
    JobId job = queueAndStart();
    begin(job, 5000);
    failGrant(job, Reason.UNREACHABLE);
    assertEquals(JobState.RUNNING, state(job));
  }

  @Test
  void aFaultOfTheSenderEndsNoAllocation() {
    JobId job = queueAndStart();
    failGrant(job, Reason.NO_SOCKET);
    assertEquals(JobState.RUNNING, state(job));
  }

  private JobId queueAndStart() {
    SubmitJob asked = request("salloc");
    JobRequest listening = asked.request().toBuilder().responsePort(39_000).build();
    Reply reply = log.apply(asked.toBuilder().request(listening).build());
    JobId job = assertInstanceOf(Reply.JobAccepted.class, reply, reply::toString).jobId();
    log.apply(Scheduler.plan(log.state(), time.now(), Budget.unlimited()).toCommand(time.now()));
    return job;
  }

  private void failGrant(JobId job, Reason reason) {
    Submitter submitter = new Submitter(log, new WakeSignal());
    EffectGuard guard = new EffectGuard(quarantine, log::state, _ -> {});
    ClientEffects effects = new ClientEffects(log, submitter, clients, time, guard, quarantine);
    log.state().effectsOf(job).stream()
        .filter(effect -> effect.kind() == EffectKind.GRANT_ALLOCATION)
        .forEach(effect -> effects.see(log.state(), effect, true, time.monotonicNanos()));
    for (int second = 0; second < 60; second++) {
      effects.work(log.state(), time.monotonicNanos());
      clients.all(MessageType.RESPONSE_RESOURCE_ALLOCATION).stream()
          .filter(answered::add)
          .forEach(sent -> sent.fail(reason));
      submitter.takeUp();
      time.pass(Duration.ofSeconds(1));
    }
  }

  private void setInactiveLimit(int seconds) {
    ClusterConfig config = log.state().config().toBuilder().inactiveLimitSeconds(seconds).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
  }

  private Step begin(JobId job, int srunPort) {
    StepRequest request =
        StepRequest.builder()
            .userId(ALICE)
            .minNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .memory(10)
            .taskDistribution(2)
            .srunPid(700)
            .host("10.0.0.1")
            .port(srunPort)
            .build();
    Caller alice = Caller.builder().uid(ALICE).gid(Gid.of(2001)).build();
    Reply reply =
        log.apply(
            CreateStep.builder()
                .time(time.now())
                .caller(alice)
                .jobId(job)
                .request(request)
                .build());
    return assertInstanceOf(Reply.StepCreated.class, reply, reply::toString).step();
  }

  private void end(Step step) {
    log.apply(
        StepCompleted.builder().time(time.now()).jobId(step.jobId()).stepId(step.stepId()).build());
  }

  private JobId allocate(String line) {
    Reply reply = log.apply(StartNow.with(log.state(), request(line)));
    return assertInstanceOf(Reply.JobStarted.class, reply, reply::toString).job().id();
  }

  /** As {@link #allocate}, and it has to wait. */
  private JobId submit(String line) {
    Reply reply = log.apply(request(line));
    return assertInstanceOf(Reply.JobAccepted.class, reply, reply::toString).jobId();
  }

  private SubmitJob request(String line) {
    port++;
    JobRequest request =
        JobRequest.builder()
            .userId(ALICE)
            .groupId(Gid.of(2001))
            .name("interactive")
            .workDir("/home/alice")
            .memoryMiB(10)
            .submitLine(line)
            .responseHost("10.0.0.1")
            .otherPort(port)
            .submitProtocolVersion(Release.V22_05.protocolVersion())
            .build();
    return SubmitJob.builder()
        .time(time.now())
        .caller(Caller.builder().uid(ALICE).gid(Gid.of(2001)).build())
        .request(request)
        .build();
  }

  @Test
  void aClientThatCannotBeAskedKeepsNoOtherFromBeingFound() {
    allocate("srun hostname");
    int odd = port;
    JobId gone = allocate("srun hostname");
    allocate("salloc");
    RecordingFaultHandler faults = new RecordingFaultHandler();
    ClientChannel channel =
        (host, to, release, message, reader, replyExpected, told) -> {
          if (to == odd) {
            throw new IllegalStateException("planted");
          }
          clients.send(host, to, release, message, reader, replyExpected, told);
        };
    Quarantine named = new Quarantine(faults, time::monotonicNanos);
    pass(new ClientWatch(log, channel, time, new WakeSignal(), named), 60, Set.of(port));
    assertEquals(JobState.COMPLETE, state(gone));
    assertEquals(1, faults.reportedFaults().size(), faults.reportedFaults()::toString);
  }

  /** A controller takes over, and works for a minute; who is there answers on its port. */
  private void lead(Set<Integer> open) {
    pass(new ClientWatch(log, clients, time, new WakeSignal(), quarantine), 60, open);
  }

  private void pass(ClientWatch watch, int seconds, Set<Integer> open) {
    for (int second = 0; second < seconds; second++) {
      time.pass(Duration.ofSeconds(1));
      while (watch.doWork() > 0) {
        answer(open);
      }
    }
  }

  private void answer(Set<Integer> open) {
    for (RecordedClients.Sent sent : clients.all(MessageType.SRUN_PING)) {
      if (!answered.add(sent)) {
        continue;
      }
      if (open.contains(sent.port())) {
        sent.take();
      } else {
        sent.fail(Reason.REFUSED);
      }
    }
  }

  private JobState state(JobId id) {
    return log.state().jobs().get(id).orElseThrow().state();
  }
}
