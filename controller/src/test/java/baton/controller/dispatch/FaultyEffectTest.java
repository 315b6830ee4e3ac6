package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.WakeSignal;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.LaunchesSending;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EffectId;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An effect that makes the code throw holds up no other, is not lost, and is not paid twice. */
final class FaultyEffectTest extends DispatcherScene {
  private static final Uid ODD = Uid.of(666);
  private static final String ODD_MAIL = "nobody";
  private static final int ODD_PORT = 666;
  private boolean fails = true;
  private RuntimeException lookUpFailure = new IllegalStateException("planted");

  private void toClient(
      String host,
      int port,
      Release release,
      Message message,
      Uid reader,
      boolean replyExpected,
      Consumer<SendOutcome> told) {
    if (fails && port == ODD_PORT) {
      throw new IllegalStateException("planted");
    }
    clients.send(host, port, release, message, reader, replyExpected, told);
  }

  /** Who is not asked for in these tests: each says itself what is to be named. */
  @Override
  public void noFaults() {}

  @BeforeEach
  void startWithABug() {
    log.forgetFollowers();
    dispatcher =
        new Dispatcher(
            new WorkerContext(log, time, quarantine),
            new NodeAccess(
                channel,
                new NodeTargets(new LookupCache<>(InetAddress::getByName, time, Runnable::run)),
                job -> {
                  if (fails && job.userId().equals(ODD)) {
                    throw lookUpFailure;
                  }
                  return Identity.builder()
                      .userId(job.userId())
                      .groupId(job.groupId())
                      .groupIds(Longs.of(1))
                      .build();
                }),
            this::toClient,
            (command, environment, limit, told) -> {
              if (fails && command.contains(ODD_MAIL)) {
                throw new IllegalStateException("planted");
              }
              scripts.add(command);
              told.accept(true);
              return () -> {};
            },
            new WakeSignal(),
            asked::add);
    log.follow(dispatcher);
  }

  private JobId start(Uid user, int mailType) {
    return start(user, request -> request.mailType(mailType).mailUser("somebody"));
  }

  private JobId start(Uid user, UnaryOperator<JobRequest.Builder> more) {
    JobRequest.Builder request =
        JobRequest.builder()
            .name("job")
            .userId(user)
            .groupId(Gid.of(2001))
            .batch(true)
            .memoryMiB(100)
            .script(SCRIPT)
            .environment(ENVIRONMENT)
            .workDir("/tmp");
    JobRequest whole = more.apply(request).build();
    log.apply(SubmitJob.builder().time(time.now()).caller(ROOT).request(whole).build());
    plan();
    List<JobId> all = List.copyOf(log.state().jobs().keys());
    return all.getLast();
  }

  private List<JobId> launched() {
    return launches().stream()
        .map(sent -> ((BatchJobLaunch) sent.message().body()).jobId())
        .toList();
  }

  @Test
  void aLaunchThatCannotBeMadeHoldsUpNoOther() {
    JobId odd = start(ODD, 0);
    JobId other = start(Uid.of(2001), 0);
    work();
    assertEquals(List.of(other), launched());
    pass(5);
    assertEquals(1, faults.reportedFaults().size(), "named once");
    assertTrue(faults.reportedFaults().get(0).contains("launching job " + odd));
    fails = false;
    pass(10);
    assertEquals(List.of(other, odd), launched());
  }

  /** slurmd fails a script whose prolog does not come within twice MessageTimeout. */
  @Test
  void aPrologThatWaitsForTheNameServiceDoesNotFallBehindItsScript() {
    nameServiceIsDown(0x1);
    JobId odd = start(ODD, 0);
    work();
    pass(33);
    assertEquals(List.of(), channel.all(MessageType.REQUEST_LAUNCH_PROLOG));
    fails = false;
    pass(10);
    assertEquals(List.of(odd), launched());
    assertEquals(1, channel.all(MessageType.REQUEST_LAUNCH_PROLOG).size());
  }

  /** With DeferBatch no script gives up, and the prolog's credential would expire. */
  @Test
  void aPrologDoesNotWaitUntilItsCredentialHasExpired() {
    nameServiceIsDown(0x21);
    start(ODD, 0);
    work();
    pass(70);
    assertEquals(List.of(), channel.all(MessageType.REQUEST_LAUNCH_PROLOG));
    pass(25);
    assertEquals(1, channel.all(MessageType.REQUEST_LAUNCH_PROLOG).size());
  }

  private void nameServiceIsDown(int prologFlags) {
    lookUpFailure = new NameServiceFailure("down");
    ClusterConfig config = log.state().config().toBuilder().prologFlags(prologFlags).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
  }

  @Test
  void aJobThatCannotBeLaunchedForAMinuteGivesItsNodesBack() {
    JobId odd = start(ODD, 0);
    pass(90);
    assertEquals(JobState.PENDING, job(odd).state());
    assertEquals(List.of(), launched());
  }

  @Test
  void aKillThatCannotBeMadeIsMadeOnceTheBugIsGone() {
    fails = false;
    JobId odd = start(ODD, 0);
    JobId other = start(Uid.of(2001), 0);
    work();
    launches().forEach(sent -> sent.answer(0));
    work();
    fails = true;
    for (JobId job : List.of(odd, other)) {
      log.apply(SignalJob.builder().time(time.now()).caller(ROOT).jobId(job).signal(9).build());
    }
    pass(3);
    assertEquals(List.of(other), killed());
    fails = false;
    pass(10);
    assertEquals(List.of(other, odd), killed().subList(0, 2));
  }

  private List<JobId> killed() {
    return channel.all(MessageType.REQUEST_TERMINATE_JOB).stream()
        .map(sent -> ((KillJob) sent.message().body()).stepId().jobId())
        .toList();
  }

  @Test
  void aMarkThatCannotBeCommittedKeepsOneLaunchBackAndNoOther() {
    JobId odd = start(Uid.of(2001), 0);
    JobId other = start(Uid.of(2001), 0);
    log.fail(command -> marks(command, odd));
    pass(30);
    assertEquals(List.of(other), launched());
    assertTrue(log.failed().size() < 12, "not again and again: " + log.failed().size());
    log.fail(command -> false);
    pass(60);
    assertEquals(List.of(other, odd), launched());
  }

  private boolean marks(Command command, JobId job) {
    return command instanceof LaunchesSending sending
        && sending.effects().stream()
            .anyMatch(id -> log.state().effects().require(id).jobId().equals(job));
  }

  @Test
  void whatTheChannelThrowsIsTakenForAMessageThatMayHaveArrived() {
    JobId job = start(Uid.of(2001), 0);
    channel.onSend(() -> {
      throw new IllegalStateException("planted");
    });
    work();
    channel.onSend(() -> {});
    pass(20);
    assertEquals(List.of(job), launched(), "it is not sent again");
    assertEquals(0, dispatcher.underWay());
  }

  @Test
  void whoLeadsNoMoreHasNothingUnderWay() {
    start(Uid.of(2001), 0);
    work();
    assertEquals(1, dispatcher.underWay());
    log.lead(false);
    launches().get(0).fail(SendFailure.Reason.TIMEOUT);
    work();
    assertEquals(0, dispatcher.underWay());
    assertEquals(0, dispatcher.owed());
  }

  @Test
  void theEndOfAProgramIsToldOnce() {
    start(Uid.of(2001), 1);
    pass(10);
    assertEquals(1, scripts.size());
    assertEquals(1, log.commands().stream().filter(ScriptEnded.class::isInstance).count());
    assertEquals(0, log.state().effects().values().stream().filter(this::isMail).count());
  }

  @Test
  void aProgramThatCannotBeRunKeepsNoOtherFromRunning() {
    start(Uid.of(2001), request -> request.mailType(1).mailUser(ODD_MAIL));
    start(Uid.of(2001), 1);
    pass(10);
    assertEquals(1, scripts.size());
    assertEquals(1, faults.reportedFaults().size(), "named once");
    fails = false;
    pass(60);
    assertEquals(2, scripts.size(), "it runs once the bug is gone");
  }

  @Test
  void aClientThatCannotBeToldKeepsNoOtherFromBeingTold() {
    for (int port : List.of(ODD_PORT, 667)) {
      JobId job =
          start(
              Uid.of(2001),
              request ->
                  request
                      .batch(false)
                      .responseHost("login")
                      .otherPort(port)
                      .submitProtocolVersion(Release.V22_05.protocolVersion()));
      log.apply(SignalJob.builder().time(time.now()).caller(ROOT).jobId(job).signal(9).build());
    }
    pass(3);
    List<Integer> told =
        clients.all(MessageType.SRUN_JOB_COMPLETE).stream().map(sent -> sent.port()).toList();
    assertEquals(List.of(667), told);
    assertEquals(1, faults.reportedFaults().size(), "named once");
  }

  /** The reply names it: without its mark it would be sent again by the next leader. */
  @Test
  void aLaunchThatACommandForManyLeavesOutIsNotSent() {
    JobId odd = start(Uid.of(2001), 0);
    JobId other = start(Uid.of(2001), 0);
    log.passOver(command -> marksOf(command, odd));
    pass(30);
    assertEquals(List.of(other), launched());
    log.passOver(command -> List.of());
    pass(60);
    assertEquals(List.of(other, odd), launched());
  }

  private List<EffectId> marksOf(Command command, JobId job) {
    return command instanceof LaunchesSending sending
        ? sending.effects().stream()
            .filter(id -> log.state().effects().require(id).jobId().equals(job))
            .toList()
        : List.of();
  }

  private boolean isMail(baton.controller.model.Effect effect) {
    return effect.kind() == baton.controller.model.EffectKind.SEND_MAIL;
  }
}
