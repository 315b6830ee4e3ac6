package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.Configure;
import baton.controller.command.SignalJob;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.slurmd.Revocations;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A launch that comes when its job was ended starts nothing on cores that others have. */
final class LateLaunchTest extends DispatcherScene {
  private static final long ALREADY_COMPLETE =
      SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.wireNumber();

  /** slurmd leaves a revocation as it is, unless the message says that the job began later. */
  @Test
  void anAbortKeepsItBackWhereAnEarlierRunWasEndedToo() {
    JobId id = startJob();
    work();
    long created =
        ((BatchJobLaunch) launches().get(0).message().body()).credential().body().creationTime();
    Revocations node = new Revocations(Duration.ofMinutes(2).toNanos());
    node.revoke(id, created - 50, created - 60, 0);
    node.beginExpiry(id, 0);
    pass(3);
    giveUp();
    KillJob abort = (KillJob) channel.last(MessageType.REQUEST_ABORT_JOB).message().body();
    node.revoke(id, abort.time(), abort.startTime(), 1);
    assertTrue(node.refuses(id, created, 1));
  }

  /** The node refuses all that is not younger than the abort, in whole seconds. */
  @Test
  void theNextRunIsNotOfTheSecondOfTheAbort() {
    runJob();
    pass(1);
    giveUp();
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    time.pass(Duration.ofMillis(100));
    work();
    register();
    time.pass(Duration.ofMillis(100));
    work();
    assertTrue(log.state().isFenced(N1));
    pass(1);
    assertFalse(log.state().isFenced(N1));
  }

  /** A second epilog might meet the next job of that user. */
  @Test
  void anAbortOfWhatWasEndedBeforeRunsNoSecondEpilog() {
    JobId id = runJob();
    pass(5);
    endScript(id);
    pass(5);
    KillJob end = (KillJob) channel.last(MessageType.REQUEST_TERMINATE_JOB).message().body();
    giveUp();
    KillJob abort = (KillJob) channel.last(MessageType.REQUEST_ABORT_JOB).message().body();
    assertFalse(end.time() < abort.startTime());
  }

  @Test
  void aJobKeepsItsCoresUntilItCannotComeAnyMoreIfItsNodeForgetsSooner() {
    forgetAfter(5);
    JobId id = startJob();
    work();
    cancel(id);
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(ALREADY_COMPLETE);
    pass(28);
    assertTrue(JobLifecycle.isCompleting(job(id)));
    assertEquals(1, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    pass(3);
    assertEquals(2, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(ALREADY_COMPLETE);
    work();
    assertFalse(JobLifecycle.isCompleting(job(id)));
  }

  /** Such a node may be stopped when the launch comes, for longer than it remembers. */
  @Test
  void soItDoesIfItsNodeWasSlowToAnswer() {
    JobId id = startJob();
    work();
    pass(5);
    cancel(id);
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(ALREADY_COMPLETE);
    pass(28);
    assertTrue(JobLifecycle.isCompleting(job(id)));
    pass(3);
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(ALREADY_COMPLETE);
    work();
    assertFalse(JobLifecycle.isCompleting(job(id)));
  }

  @Test
  void aNodeThatRemembersLongEnoughIsFreeAtOnce() {
    forgetAfter(30);
    JobId id = startJob();
    work();
    cancel(id);
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(ALREADY_COMPLETE);
    work();
    assertFalse(JobLifecycle.isCompleting(job(id)));
  }

  @Test
  void aNodeThatWasGivenUpAndForgetsSoonerHasTheLastWordWhenItCannotComeAnyMore() {
    forgetAfter(5);
    JobId id = startJob();
    work();
    giveUp();
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(1);
    register();
    pass(27);
    assertTrue(log.state().isFenced(N1));
    pass(3);
    register(scriptOf(id));
    pass(1);
    assertTrue(log.state().isFenced(N1), "it came, and was started");
    assertEquals(2, channel.all(MessageType.REQUEST_ABORT_JOB).size());
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(1);
    register();
    pass(2);
    assertFalse(log.state().isFenced(N1));
  }

  private void forgetAfter(long seconds) {
    Parameter lifetime =
        Parameter.builder().name("AuthInfo").value("cred_expire=" + seconds).build();
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(log.state().config().toBuilder().parameters(List.of(lifetime)).build())
            .build());
  }

  private void cancel(JobId id) {
    log.apply(SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).signal(9).build());
    work();
  }

  private void giveUp() {
    setNode(NodeState.DOWN.value());
    setNode(NodeFlag.RESUME.bit());
    work();
  }
}
