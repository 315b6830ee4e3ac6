package baton.controller.dispatch.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.command.ImportState;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodesSilent;
import baton.controller.command.RestoreCluster;
import baton.controller.command.TimePassed;
import baton.controller.conf.value.HealthCheck;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.JobText;
import baton.controller.leader.JobStream;
import baton.controller.model.Allocation;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.PingSlurmdResponse;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who asks nodes for a sign of life, and when. */
final class NodeWatchTest {
  private static final NodeName N1 = NodeName.of("n1");

  private static final BlobId SCRIPT = BlobId.of("aa");

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final RecordedChannel channel = new RecordedChannel();
  private final Set<RecordedChannel.Sent> answered = new HashSet<>();
  private boolean dnsIsDown;
  private HealthCheck healthCheck = new HealthCheck(null, Duration.ZERO, Set.of());
  private final NodeWatch watch =
      new NodeWatch(
          log,
          channel,
          new NodeTargets(new LookupCache<>(this::resolve, time, Runnable::run)),
          () -> healthCheck,
          time,
          new WakeSignal(),
          new Quarantine(new RecordingFaultHandler(), time::monotonicNanos));

  @BeforeEach
  void startCluster() {
    NodeDefinition node =
        NodeDefinition.builder().name(N1).address("127.0.0.1").port(6818).cpus(4).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .clusterName("test")
            .release("22.05")
            .slurmdTimeoutSeconds(300)
            .nodes(List.of(node))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).start(true).build());
  }

  @Test
  void theLeaderAsksWhoHasNotRegistered() {
    pass(2);
    assertEquals(1, asked());
  }

  /** It would be set down, and its jobs queued again, because munged is away here. */
  @Test
  void aNodeThatCouldNotBeAskedIsNotSilent() {
    pass(2);
    channel
        .last(MessageType.REQUEST_NODE_REGISTRATION_STATUS)
        .fail(SendFailure.Reason.NO_CREDENTIAL);
    pass(4);
    assertEquals(0, log.state().nodes().require(N1).flags() & NodeFlag.NO_RESPOND.bit());
    assertEquals(2, asked());
    channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).fail(SendFailure.Reason.TIMEOUT);
    pass(2);
    assertEquals(
        NodeFlag.NO_RESPOND.bit(),
        log.state().nodes().require(N1).flags() & NodeFlag.NO_RESPOND.bit());
  }

  @Test
  void aNodeThatRejectsCredentialsGetsNoJobsButGoesDownOnlyOnceItIsSilent() {
    passAndAnswer(
        600, sent -> sent.answer(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber()));
    assertTrue(NodeLifecycle.has(log.state().nodes().require(N1), NodeFlag.NO_RESPOND));
    assertFalse(NodeLifecycle.isDown(log.state().nodes().require(N1)));
    passAndAnswer(310, sent -> sent.fail(SendFailure.Reason.TIMEOUT));
    assertTrue(NodeLifecycle.isDown(log.state().nodes().require(N1)));
  }

  @Test
  void aNodeWhoseAddressWentToAnotherGetsNoJobsButStaysUp() {
    log.apply(
        NodeRegistered.builder()
            .time(time.now())
            .registration(
                NodeRegistration.builder()
                    .node(N1)
                    .protocolVersion(Release.V26_05.protocolVersion())
                    .cpus(4)
                    .sockets(4)
                    .coresPerSocket(4)
                    .threadsPerCore(1)
                    .realMemoryMiB(1000)
                    .build())
            .build());
    passAndAnswer(600, sent -> answerAs("n1", sent));
    assertTrue(NodeLifecycle.isAvailable(log.state().nodes().require(N1)));
    passAndAnswer(410, sent -> answerAs("n2", sent));
    // long enough for a request to register, whose answer has no name
    for (int i = 0; i < 2500; i++) {
      assertTrue(NodeLifecycle.has(log.state().nodes().require(N1), NodeFlag.NO_RESPOND));
      assertFalse(NodeLifecycle.isDown(log.state().nodes().require(N1)));
      passAndAnswer(1, sent -> answerAs("n2", sent));
    }
    passAndAnswer(60, sent -> answerAs("n1", sent));
    assertTrue(NodeLifecycle.isAvailable(log.state().nodes().require(N1)));
  }

  private static void answerAs(String name, RecordedChannel.Sent sent) {
    if (sent.message().type() != MessageType.REQUEST_PING) {
      sent.answer(0);
      return;
    }
    PingSlurmdResponse body = PingSlurmdResponse.builder().nodeName(name).build();
    sent.told()
        .accept(
            sent.node(),
            new Replied(Release.V26_05, MessageType.RESPONSE_PING_SLURMD, body, Optional.empty()));
  }

  @Test
  void rejectionsAreLoggedAboutAsOftenAsPings() {
    for (int i = 0; i < 300; i++) {
      watch.ask(N1);
      passAndAnswer(
          2, sent -> sent.answer(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber()));
    }
    long logged = log.commands().stream().filter(NodesSilent.class::isInstance).count();
    assertTrue(logged >= 6 && logged <= 9, logged + " in ten minutes");
  }

  /** After a takeover it has not registered, and it cannot while it rejects. */
  @Test
  void aRejectionConfirmsTheGuessAtTheRelease() {
    passAndAnswer(
        100, sent -> sent.answer(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber()));
    assertEquals(
        List.of(Release.V22_05),
        answered.stream().map(sent -> sent.node().release()).distinct().toList());
  }

  private void passAndAnswer(int seconds, Consumer<RecordedChannel.Sent> answer) {
    for (int i = 0; i < seconds; i++) {
      for (MessageType type :
          List.of(MessageType.REQUEST_NODE_REGISTRATION_STATUS, MessageType.REQUEST_PING)) {
        channel.all(type).stream().filter(answered::add).forEach(answer);
      }
      pass(1);
      log.apply(TimePassed.builder().time(time.now()).build());
    }
  }

  @Test
  void aWrongGuessAtTheReleaseDoesNotSilenceANodeThatHasRegistered() {
    pass(2);
    channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).fail(SendFailure.Reason.TIMEOUT);
    pass(4);
    assertEquals(2, asked());
    NodeRegistration said =
        NodeRegistration.builder()
            .node(N1)
            .protocolVersion(Release.V22_05.protocolVersion())
            .cpus(4)
            .sockets(1)
            .coresPerSocket(4)
            .threadsPerCore(1)
            .realMemoryMiB(1000)
            .build();
    // It arrived before the second request was sent, and is committed only now.
    log.apply(NodeRegistered.builder().time(time.now().minusSeconds(4)).registration(said).build());
    channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).fail(SendFailure.Reason.TIMEOUT);
    pass(2);
    assertEquals(0, log.state().nodes().require(N1).flags() & NodeFlag.NO_RESPOND.bit());
  }

  @Test
  void aDownNodeIsAskedOnlyIfItsRegistrationWasInvalid() {
    Node down =
        log.state().nodes().require(N1).toBuilder()
            .baseState(NodeState.DOWN)
            .registrationOwed(true)
            .build();
    log.show(state -> state.with(down));
    pass(10);
    assertEquals(0, asked());
    log.show(
        state -> state.with(down.toBuilder().flags(NodeFlag.INVALID_REGISTRATION.bit()).build()));
    pass(10);
    assertEquals(1, asked());
  }

  @Test
  void aResumedNodeIsAskedAtOnceHoweverLongItWasSilent() {
    for (int i = 0; i < 5; i++) {
      for (int before = asked(); asked() == before; ) {
        pass(1);
      }
      channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).fail(SendFailure.Reason.TIMEOUT);
    }
    Node silent = log.state().nodes().require(N1).toBuilder().registrationOwed(true).build();
    log.show(state -> state.with(silent.toBuilder().baseState(NodeState.DOWN).build()));
    pass(2);
    assertEquals(5, asked());
    log.show(state -> state.with(silent.toBuilder().baseState(NodeState.IDLE).build()));
    pass(2);
    assertEquals(6, asked());
    channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).fail(SendFailure.Reason.TIMEOUT);
    pass(10);
    assertEquals(6, asked());
  }

  @Test
  void whoFollowsAsksNobodyOfItself() {
    log.lead(false);
    pass(600);
    assertEquals(0, asked());
  }

  /**
   * A node told a follower that a launch failed: once the present one must be seen, it is asked.
   */
  @Test
  void whoFollowsAsksOnceWhatItWasToldToAskLater() {
    log.lead(false);
    watch.askLater(N1, Duration.ofSeconds(20));
    pass(19);
    assertEquals(0, asked());
    pass(2);
    assertEquals(1, asked());
    pass(60);
    assertEquals(1, asked());
  }

  /** slurmctld gives out no devices of nodes that have not registered with it. */
  @Test
  void nodesWithDevicesAreSentToSlurmctldWhenItHasTheClusterAgain() {
    NodeDefinition node = log.state().nodes().require(N1).definition();
    ClusterConfig config =
        log.state().config().toBuilder()
            .nodes(List.of(node.toBuilder().gres("gpu:2").build()))
            .parameters(List.of(Parameter.builder().name("GresTypes").value("gpu").build()))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    pass(1);
    int before = asked();
    for (Ownership next : List.of(Ownership.CLOSING, Ownership.HANDED_BACK, Ownership.STANDBY)) {
      assertEquals(before, asked());
      log.apply(ChangeOwnership.builder().time(time.now()).ownership(next).build());
      log.lead(false);
      pass(1);
    }
    assertEquals(before + 1, asked());
    pass(60);
    assertEquals(before + 1, asked());
  }

  /**
   * slurmd deletes the script of a slurmstepd that does not listen yet, when it looks for steps to
   * register them.
   */
  @Test
  void aNodeIsNotAskedWhileAScriptMayBeStarting() {
    OneNode cluster = new OneNode(log, time, 4);
    cluster.join();
    pass(10);
    int before = asked();
    log.put(SCRIPT, JobText.ofScript("#!/bin/sh\n"));
    log.apply(JobStream.submission(SCRIPT, time.now()).build());
    log.apply(Scheduler.plan(log.state(), time.now(), () -> true).toCommand(time.now()));
    assertEquals(1, log.state().holdingsOn(OneNode.N1).size());
    watch.ask(OneNode.N1);
    pass(4);
    assertEquals(before, asked());
    pass(6);
    assertEquals(before + 1, asked(), "it is asked after that");
  }

  /** It has waited for PrologSlurmctld, or for another component's nodes. */
  @Test
  void norWhileOneMayBeStartingLongAfterItsJob() {
    new OneNode(log, time, 4).join();
    log.put(SCRIPT, JobText.ofScript("#!/bin/sh\n"));
    log.apply(JobStream.submission(SCRIPT, time.now()).build());
    log.apply(Scheduler.plan(log.state(), time.now(), () -> true).toCommand(time.now()));
    pass(30);
    Job job = log.state().jobs().values().iterator().next();
    Job launched = job.toBuilder().launchTime(time.now()).build();
    log.show(state -> state.with(launched));
    int before = asked();
    watch.ask(N1);
    pass(4);
    assertEquals(before, asked());
    pass(6);
    assertEquals(before + 1, asked());
  }

  /** The script is sent only after that registration, so each would wait for the other. */
  @Test
  void aRestartedJobPostponesARegistrationOnlyOnceItsScriptMayBeSent() {
    new OneNode(log, time, 4).join();
    pass(10);
    log.put(SCRIPT, JobText.ofScript("#!/bin/sh\n"));
    log.apply(JobStream.submission(SCRIPT, time.now()).build());
    log.apply(Scheduler.plan(log.state(), time.now(), () -> true).toCommand(time.now()));
    Job job = log.state().jobs().values().iterator().next();
    Job.Builder restarted = job.toBuilder().restartCount(1);
    int before = asked();

    log.show(state -> state.with(restarted.launchState(LaunchState.SENDING).build()));
    watch.ask(N1);
    pass(1);
    assertEquals(before, asked());

    log.show(state -> state.with(restarted.launchState(LaunchState.OWED).build()));
    watch.ask(N1);
    pass(1);
    assertEquals(before + 1, asked());
  }

  /** Its slurmd registers once, and that was with the slurmctld that has died. */
  @Test
  void aNodeThatWasComingUpWhenSlurmctldDiedIsAsked() {
    Node node = log.state().nodes().require(N1);
    log.show(state -> state.with(node.toBuilder().flags(NodeFlag.POWERING_UP.bit()).build()));
    pass(10);
    assertEquals(0, asked());
    ClusterFacts facts = log.state().facts().toBuilder().unsavedAt(time.now()).build();
    log.show(state -> state.with(facts));
    pass(1);
    assertEquals(1, asked());
  }

  @Test
  void aNodeThatSlurmctldSavedAsPoweredDownIsAskedIfItHasAJob() {
    Node off =
        log.state().nodes().require(N1).toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).build();
    ClusterFacts facts = log.state().facts().toBuilder().unsavedAt(time.now()).build();
    log.show(state -> state.with(off).with(facts));
    NodeAllocation share = NodeAllocation.builder().node(N1).build();
    Job job =
        Job.builder()
            .id(JobId.of(7))
            .state(JobState.RUNNING)
            .startTime(time.now().minusSeconds(60))
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    pass(10);
    assertEquals(0, asked());
    log.show(state -> state.with(off).with(facts).with(job));
    pass(1);
    assertEquals(1, asked());
  }

  /** A cloud node that is off has no address. */
  @Test
  void aNodeSavedAsPoweredDownThatDoesNotResolveKeepsNoJobCompleting() {
    dnsIsDown = true;
    List<Parameter> saving =
        Fixture.parameters("SuspendProgram=/off", "ResumeProgram=/on", "SuspendTime=60");
    ClusterConfig config = log.state().config().toBuilder().parameters(saving).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    Node off =
        log.state().nodes().require(N1).toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).build();
    NodeAllocation share = NodeAllocation.builder().node(N1).build();
    Job job =
        Job.builder()
            .id(JobId.of(7))
            .state(JobState.COMPLETE)
            .stateFlags(JobFlag.COMPLETING.bit())
            .submitTime(time.now())
            .startTime(time.now())
            .endTime(time.now())
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .completingNodes(List.of(N1))
            .build();
    log.apply(
        ImportState.builder()
            .time(time.now())
            .nodes(List.of(off))
            .jobs(List.of(job))
            .last(true)
            .unsaved(true)
            .build());
    pass(400);
    assertEquals(0, log.state().jobs().require(job.id()).stateFlags());
  }

  @Test
  void aNodeThatWasPoweredDownInTheBackupIsAsked() {
    Node node = log.state().nodes().require(N1);
    log.show(state -> state.with(node.toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).build()));
    pass(10);
    assertEquals(0, asked());
    log.apply(RestoreCluster.builder().time(time.now()).build());
    pass(1);
    assertEquals(1, asked());
  }

  /** Its node registers at once, when the script may still be starting. */
  @Test
  void aScriptThatSlurmctldMayNotHaveSentIsLookedForAfterAWhile() {
    OneNode cluster = new OneNode(log, time, 4);
    cluster.join();
    Job job = Job.builder().id(JobId.of(7)).batchHost(OneNode.N1).unseen(true).build();
    log.show(state -> state.with(job));
    pass(10);
    int before = asked();
    pass(20);
    assertEquals(before + 1, asked());
  }

  @Test
  void aNewLeaderLeavesADownNodeAloneIfItsAnswerWouldNotReturnIt() {
    setDown();
    pass(90);
    assertEquals(0, channel.all(MessageType.REQUEST_NODE_REGISTRATION_STATUS).size());
    assertEquals(0, channel.all(MessageType.REQUEST_PING).size());
    pass(20);
    assertEquals(1, channel.all(MessageType.REQUEST_PING).size());
  }

  @Test
  void aNewLeaderPingsADownNodeAtOnceIfAnyAnswerReturnsIt() {
    returnNodesOnAnyAnswer();
    setDown();
    passAndAnswer(2, sent -> sent.answer(0));
    assertEquals(1, channel.all(MessageType.REQUEST_PING).size());
    passAndAnswer(90, sent -> sent.answer(0));
    assertEquals(1, channel.all(MessageType.REQUEST_PING).size());
  }

  @Test
  void aNodeThatGoesDownUnderALeaderWaitsForItsPingOrTheNextLeader() {
    returnNodesOnAnyAnswer();
    passAndAnswer(3, sent -> sent.answer(0));
    setDown();
    pass(30);
    assertEquals(0, channel.all(MessageType.REQUEST_PING).size());
    log.lead(false);
    pass(1);
    log.lead(true);
    pass(2);
    assertEquals(1, channel.all(MessageType.REQUEST_PING).size());
  }

  private void returnNodesOnAnyAnswer() {
    ClusterConfig config = log.state().config().toBuilder().returnToService(2).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
  }

  private void setDown() {
    Node node = log.state().nodes().require(N1);
    log.show(state -> state.with(node.toBuilder().baseState(NodeState.DOWN).build()));
  }

  /** It would be set down, and its jobs would run twice. */
  @Test
  void aNodeThatWasTakenOverIsNotSilentWhileItsNameDoesNotResolve() {
    int version = Release.V23_02.protocolVersion();
    log.show(state ->
        state.with(state.nodes().require(N1).toBuilder().importedProtocolVersion(version).build()));
    dnsIsDown = true;
    pass(20);
    assertEquals(0, log.state().nodes().require(N1).flags() & NodeFlag.NO_RESPOND.bit());
    dnsIsDown = false;
    pass(40);
    assertEquals(
        Release.V23_02,
        channel.last(MessageType.REQUEST_NODE_REGISTRATION_STATUS).node().release(),
        "a failed look-up is no reason to try another release");
  }

  @Test
  void aNodeThatWasNeverHeardAndDoesNotResolveIsSilent() {
    dnsIsDown = true;
    pass(3);
    assertEquals(
        NodeFlag.NO_RESPOND.bit(),
        log.state().nodes().require(N1).flags() & NodeFlag.NO_RESPOND.bit());
  }

  @Test
  void aNewLeaderHasTheAddressesFromBeforeAnOutage() {
    log.lead(false);
    pass(2);
    dnsIsDown = true;
    pass(600);
    log.lead(true);
    pass(2);
    assertEquals(1, asked());
  }

  private InetAddress resolve(String host) throws UnknownHostException {
    if (dnsIsDown) {
      throw new UnknownHostException(host);
    }
    return InetAddress.getByName(host);
  }

  private int asked() {
    return channel.all(MessageType.REQUEST_NODE_REGISTRATION_STATUS).size();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      var _ = watch.doWork();
    }
  }

  @Test
  void aNodeWithoutAnAddressKeepsNoOtherFromBeingAsked() {
    Node odd = Node.builder().name(NodeName.of("a")).build();
    log.show(state -> state.with(odd));
    pass(2);
    assertEquals(1, asked());
  }

  /** With this word, slurmd does not run the program at its start. */
  @Test
  void rebootOnlyChecksTheHealthOnceAfterAReboot() {
    healthCheck = new HealthCheck("/check", Duration.ZERO, Set.of(HealthCheck.Word.REBOOT_ONLY));
    Node up =
        log.state().nodes().require(N1).toBuilder()
            .baseState(NodeState.IDLE)
            .registration(List.of(NodeRegistration.builder().node(N1).build()))
            .build();
    for (long flags : List.of(0L, NodeFlag.REBOOT_ISSUED.bit(), NodeFlag.NO_RESPOND.bit())) {
      log.show(state -> state.with(up.toBuilder().flags(flags).build()));
      pass(3);
    }
    assertEquals(0, channel.all(MessageType.REQUEST_HEALTH_CHECK).size());
    log.show(state -> state.with(up.toBuilder().flags(0).build()));
    pass(10);
    assertEquals(1, channel.all(MessageType.REQUEST_HEALTH_CHECK).size());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05,IDLE,IDLE,false,true",
    "22.05,IDLE,DOWN,false,false",
    "23.02,NONDRAINED_IDLE,DOWN,false,false",
    "22.05,ANY,DOWN,false,true",
    "22.05,ANY,FUTURE,false,false",
    "23.02,ANY,IDLE,true,true",
    "23.11,ANY,IDLE,true,false"
  })
  void healthChecksPassOverSomeNodes(
      String release, HealthCheck.Word word, NodeState base, boolean invalid, boolean checked) {
    ClusterConfig config = log.state().config().toBuilder().release(release).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    Node node =
        log.state().nodes().require(N1).toBuilder()
            .baseState(base)
            .flags(invalid ? NodeFlag.INVALID_REGISTRATION.bit() : 0)
            .registration(List.of(NodeRegistration.builder().node(N1).build()))
            .build();
    log.show(state -> state.with(node));
    healthCheck = new HealthCheck("/check", Duration.ofSeconds(1), Set.of(word));
    pass(3);
    assertEquals(checked, !channel.all(MessageType.REQUEST_HEALTH_CHECK).isEmpty());
  }

  @Test
  void aRebootingNodeIsAskedOnlyIfItsOrderMayBeLost() {
    Node rebooting =
        log.state().nodes().require(N1).toBuilder()
            .baseState(NodeState.DOWN)
            .flags(NodeFlag.REBOOT_ISSUED.bit())
            .build();
    log.show(state -> state.with(rebooting));
    pass(10);
    assertEquals(0, asked());
    log.show(state -> state.with(rebooting.toBuilder().rebootInDoubt(true).build()));
    pass(10);
    assertEquals(1, asked());
  }
}
