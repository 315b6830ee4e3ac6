package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.change.Reply;
import baton.controller.clock.WakeSignal;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Caller;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateNodes;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.JobText;
import baton.controller.journal.WorkerContext;
import baton.controller.model.BlobId;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.Identity;
import baton.protocol.message.MessageType;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A dispatcher on a log without disk, with one node that the test plays. */
public abstract class DispatcherScene {
  public static final NodeName N1 = OneNode.N1;
  public static final BlobId SCRIPT = BlobId.of("aa");
  public static final BlobId ENVIRONMENT = BlobId.of("bb");
  public static final Caller ALICE = Caller.builder().uid(Uid.of(2001)).gid(Gid.of(2001)).build();
  public static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  public final HandTime time = new HandTime();
  public final LocalLog log = new LocalLog(time);
  private final OneNode node = new OneNode(log, time, 4);
  public final RecordedClients clients = new RecordedClients();
  public final RecordedChannel channel = new RecordedChannel();
  public final RecordingFaultHandler faults = new RecordingFaultHandler();
  public final Quarantine quarantine = new Quarantine(faults, time::monotonicNanos);
  public final List<NodeName> asked = new ArrayList<>();
  public final List<List<String>> scripts = new ArrayList<>();
  public Dispatcher dispatcher;

  @BeforeEach
  public void startCluster() {
    log.put(SCRIPT, JobText.ofScript("#!/bin/sh\nhostname\n"));
    log.put(ENVIRONMENT, JobText.ofEnvironment(List.of("A=1", "B=")));
    node.join();
    lead();
  }

  @AfterEach
  public void noFaults() {
    faults.assertNone();
  }

  /** A controller starts, with nothing but the state. */
  public void lead() {
    log.forgetFollowers();
    dispatcher =
        new Dispatcher(
            new WorkerContext(log, time, quarantine),
            new NodeAccess(
                channel,
                new NodeTargets(new LookupCache<>(InetAddress::getByName, time, Runnable::run)),
                job ->
                    Identity.builder()
                        .userId(job.userId())
                        .groupId(job.groupId())
                        .groupIds(Longs.of(2001))
                        .build()),
            clients,
            (command, environment, limit, told) -> {
              scripts.add(command);
              told.accept(true);
              return () -> {};
            },
            new WakeSignal(),
            asked::add);
    log.follow(dispatcher);
  }

  public void register(RunningStep... alive) {
    register(time.now(), alive);
  }

  public void register(Instant madeAt, RunningStep... alive) {
    node.register(madeAt, alive);
  }

  public void work() {
    while (dispatcher.doWork() > 0) {
      // until there is nothing left to do now
    }
  }

  public void pass(long seconds) {
    for (long i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      work();
    }
  }

  public void plan() {
    log.apply(Scheduler.plan(log.state(), time.now(), Budget.unlimited()).toCommand(time.now()));
  }

  /** A job that has its node, and whose launch is owed. */
  public JobId startJob() {
    return startJob(true);
  }

  public JobId startJob(boolean mayRequeue) {
    JobRequest request =
        JobRequest.builder()
            .name("job")
            .userId(Uid.of(2001))
            .groupId(Gid.of(2001))
            .batch(true)
            .requeue(mayRequeue)
            .memoryMiB(100)
            .script(SCRIPT)
            .environment(ENVIRONMENT)
            .workDir("/tmp")
            .build();
    Reply reply =
        log.apply(SubmitJob.builder().time(time.now()).caller(ALICE).request(request).build());
    JobId id = ((Reply.JobAccepted) reply).jobId();
    plan();
    assertEquals(JobState.RUNNING, job(id).state());
    return id;
  }

  /** A job whose launch its node has taken. */
  public JobId runJob() {
    JobId id = startJob();
    work();
    launches().get(0).answer(0);
    work();
    return id;
  }

  /** What a node registers with while it has the job's script. */
  public static RunningStep scriptOf(JobId id) {
    return RunningStep.builder().jobId(id).stepId(Credentials.BATCH_STEP).build();
  }

  public void endScript(JobId id) {
    log.apply(
        BatchScriptCompleted.builder().time(time.now()).jobId(id).node(N1).caller(ROOT).build());
  }

  public void endEpilog(JobId id) {
    log.apply(EpilogCompleted.builder().time(time.now()).jobId(id).node(N1).build());
  }

  /** As by hand. */
  public void setNode(long state) {
    log.apply(
        UpdateNodes.builder()
            .time(time.now())
            .caller(ROOT)
            .nodes(List.of(N1))
            .state(state)
            .reason("by hand")
            .build());
  }

  public Job job(JobId id) {
    return log.state().jobs().require(id);
  }

  public List<RecordedChannel.Sent> launches() {
    return channel.all(MessageType.REQUEST_BATCH_JOB_LAUNCH);
  }
}
