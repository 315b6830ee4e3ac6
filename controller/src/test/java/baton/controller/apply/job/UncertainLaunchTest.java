package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Command;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A launch that was sent, perhaps, and of which no sign has come. */
final class UncertainLaunchTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final long EXTERN_STEP = 0xfffffffcL;

  private final Fixture cluster = Fixture.withNodes(1);

  private JobId owed(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private JobId sent(JobRequest.Builder request) {
    JobId id = owed(request);
    cluster.sendLaunch(id);
    return id;
  }

  private Effect only() {
    List<Effect> owed = List.copyOf(cluster.state().effects().values());
    assertEquals(1, owed.size());
    return owed.get(0);
  }

  private void register(Instant madeAt, JobId id, long stepId) {
    RunningStep step = RunningStep.builder().jobId(id).stepId(stepId).build();
    cluster.register(N1, told -> told.madeAt(madeAt).runningSteps(List.of(step)));
  }

  @Test
  void oneThatWasNeverSentCanBeSentByTheNextLeader() {
    JobId id = owed(Fixture.batch());
    cluster.loseLaunch(id);
    assertEquals(JobState.RUNNING, cluster.job(id).state(), "an unsent launch is never fenced");
    assertEquals(EffectKind.LAUNCH_BATCH, only().kind());
  }

  @Test
  void itIsFencedAndTheJobQueuedAgain() {
    JobId id = sent(Fixture.batch());
    cluster.loseLaunch(id);
    Job fenced = cluster.job(id);
    assertEquals(JobState.PENDING, fenced.state());
    assertEquals(1, fenced.restartCount());
    assertEquals(EffectKind.TERMINATE_JOB, only().kind());
    assertTrue(cluster.schedule().starts().isEmpty(), "not before the node answered the fence");
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    cluster.pass(25);
    assertTrue(cluster.schedule().starts().isEmpty(), "not while the kill may come once more");
    cluster.pass(6);
    assertEquals(1, cluster.schedule().starts().size());
  }

  /** The node keeps the revocation of what ran for as long as a credential lives. */
  @Test
  void whenItsScriptDidRunTheNextRunWaitsAsAfterAnyOther() {
    JobId id = sent(Fixture.batch());
    cluster.loseLaunch(id);
    cluster.end(id, 9);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(cluster.now().plusSeconds(121), cluster.job(id).request().beginTime());
  }

  /** A kill that was given up may come late, and would end the next run. */
  @Test
  void withAShortCredExpireTheNextRunWaitsForLateMessagesStill() {
    Parameter lifetime = Parameter.builder().name("AuthInfo").value("cred_expire=5").build();
    cluster.configure(config -> config.parameters(List.of(lifetime)));
    JobId id = sent(Fixture.batch());
    cluster.loseLaunch(id);
    cluster.end(id, 9);
    assertEquals(cluster.now().plusSeconds(31), cluster.job(id).request().beginTime());
  }

  @Test
  void whenItsScriptDidRunAJobThatMayNotBeRequeuedHasFailed() {
    JobId id = sent(Fixture.batch().requeue(false));
    cluster.loseLaunch(id);
    cluster.end(id, 9);
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
    assertTrue(cluster.schedule().starts().isEmpty());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same slurmd, false, -100, 0, false",
    "the same slurmd with a fast clock, false, -100, 600, false",
    "a new slurmd, false, 20, 0, true",
    "a new slurmd with a slow clock, false, 20, -600, true",
    "a job that may run again, true, 20, 0, false"
  })
  void aScriptThatMayHaveDiedWithItsNodeIsNotRepeatedAgainstItsUsersWill(
      String kind, boolean requeue, long slurmdStart, long skew, boolean held) {
    JobId id = sent(Fixture.batch().requeue(requeue));
    registerAfter(slurmdStart, skew);
    cluster.loseLaunch(id);
    Job job = cluster.job(id);
    assertEquals(JobState.PENDING, job.state());
    assertEquals(held, DoubtfulHolds.isOn(job));
    assertEquals(held ? DoubtfulHolds.INTERRUPTED : null, job.stateDescription());
    assertEquals(EffectKind.TERMINATE_JOB, only().kind());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an unanswered launch, false, false, PENDING, true",
    "a script that was seen, false, true, NODE_FAIL, false",
    "a job that may run again, true, false, PENDING, false"
  })
  void aSilentNodeEndsNoJobThatMayNeverHaveRun(
      String kind, boolean requeue, boolean seen, JobState state, boolean held) {
    JobId id = sent(Fixture.batch().requeue(requeue));
    if (seen) {
      register(cluster.now(), id, BATCH_STEP);
    }
    cluster.pass(400);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
    cluster.pass(150);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(state, cluster.job(id).state());
    assertEquals(held, DoubtfulHolds.isOn(cluster.job(id)));
    assertEquals(EffectKind.ABORT_JOB, only().kind());
  }

  @Test
  void onceItsScriptHasBeenSeenItsLossIsANodeFailure() {
    JobId id = sent(Fixture.batch().requeue(false));
    registerAfter(20, 0);
    register(cluster.now(), id, BATCH_STEP);
    registerAfter(20, 0);
    assertEquals(JobState.NODE_FAIL, cluster.job(id).state());
  }

  /** The node registers half a minute from now. Its slurmd started so many seconds from now. */
  private void registerAfter(long slurmdStart, long skew) {
    Instant ofNode = cluster.now().plusSeconds(skew);
    cluster.pass(30);
    cluster.register(
        N1,
        told ->
            told.slurmdStartTime(ofNode.plusSeconds(slurmdStart)).madeAt(ofNode.plusSeconds(30)));
  }

  /** While a plan was made, the job's last run may have been ended on the node. */
  @Test
  void theLaunchOfASlowPlanIsYoungerThanWhatCameMeanwhile() {
    JobId id = cluster.accepted(Fixture.batch());
    Instant begun = cluster.now();
    Command plan = Scheduler.plan(cluster.state(), begun, Budget.unlimited()).toCommand(begun);
    cluster.pass(3);
    cluster.accepted(Fixture.batch());
    cluster.apply(plan);
    assertEquals(begun.plusSeconds(3), cluster.job(id).launchTime());
  }

  @Test
  void aScriptThatIsSeenAliveSettlesIt() {
    JobId id = sent(Fixture.batch());
    register(cluster.now().minusSeconds(1), id, BATCH_STEP);
    assertEquals(LaunchState.SENDING, cluster.job(id).launchState(), "that was there before");
    register(cluster.now(), id, EXTERN_STEP);
    assertEquals(LaunchState.SENDING, cluster.job(id).launchState(), "that is not its script");
    register(cluster.now(), id, BATCH_STEP);
    assertEquals(LaunchState.ACCEPTED, cluster.job(id).launchState());
    assertTrue(cluster.state().effects().isEmpty());
  }
}
