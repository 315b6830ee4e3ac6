package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.SignalJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node registers, and runs less than it should, or more. */
final class MissingScriptTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final long BATCH_STEP = 0xfffffffbL;

  /** BatchStartTimeout and MessageTimeout. */
  private static final int GRACE_SECONDS = 20;

  /** How long a node that was stopped has to show what it had taken before. */
  private static final int COMES_WITHIN_SECONDS = 10;

  private final Fixture cluster = Fixture.withNodes(2);

  /** A job on both nodes, whose script the first has taken. */
  private JobId launched() {
    return launched(Fixture.batch());
  }

  private JobId launched(JobRequest.Builder request) {
    JobId id = cluster.accepted(request.minNodes(2).minCpus(2));
    cluster.schedule();
    cluster.sendLaunch(id);
    Effect launch = cluster.state().effectsOf(id).get(0);
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .jobId(id)
            .effectId(launch.id())
            .node(N1)
            .build());
    assertEquals(N1, cluster.job(id).batchHost());
    return id;
  }

  private JobState state(JobId id) {
    return cluster.job(id).state();
  }

  private List<Effect> aborts() {
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.ABORT_JOB)
        .toList();
  }

  @Test
  void aScriptIsMissedByItsOwnNodeAloneAndNotAtOnce() {
    JobId id = launched();
    cluster.pass(GRACE_SECONDS);
    cluster.register(N1);
    assertEquals(JobState.RUNNING, state(id), "it may be starting");
    cluster.pass(1);
    cluster.register(N2);
    assertEquals(JobState.RUNNING, state(id), "it is not to be there");
    cluster.register(N1);
    cluster.pass(COMES_WITHIN_SECONDS);
    cluster.register(N1);
    assertEquals(JobState.PENDING, state(id));
    assertEquals(1, cluster.job(id).restartCount());
  }

  /** A node that was stopped right after it took a launch registers before the script starts. */
  @Test
  void aNodeThatMissesAScriptIsAskedAgainBeforeTheJobIsGivenUp() {
    JobId id = launched();
    cluster.pass(GRACE_SECONDS + 1);
    cluster.register(N1);
    assertEquals(JobState.RUNNING, state(id));
    assertTrue(cluster.state().nodes().require(N1).registrationOwed(), "it is asked again");
    cluster.pass(COMES_WITHIN_SECONDS - 1);
    cluster.register(N1);
    assertEquals(JobState.RUNNING, state(id));
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(BATCH_STEP).build());
    assertFalse(cluster.state().nodes().require(N1).registrationOwed(), "it is there");
    cluster.pass(COMES_WITHIN_SECONDS);
    cluster.register(N1);
    assertEquals(JobState.RUNNING, state(id), "it is missed for the first time");
  }

  @Test
  void aSlurmdThatRestartsRightAfterALaunchIsAskedUntilTheGraceTimeIsOver() {
    JobId id = launched();
    cluster.pass(2);
    Instant restart = cluster.now();
    cluster.register(N1, told -> told.slurmdStartTime(restart.minusSeconds(600)));
    assertFalse(cluster.state().nodes().require(N1).registrationOwed(), "the same slurmd");
    cluster.register(N1, told -> told.slurmdStartTime(restart));
    assertEquals(JobState.RUNNING, state(id));
    assertTrue(cluster.state().nodes().require(N1).registrationOwed());
    cluster.pass(GRACE_SECONDS);
    cluster.register(N1, told -> told.slurmdStartTime(restart));
    assertEquals(JobState.PENDING, state(id));
    assertFalse(cluster.state().nodes().require(N1).registrationOwed());
  }

  @Test
  void soIsOneThatIsSuspended() {
    JobId id = launched();
    cluster.suspend(id);
    assertEquals(JobState.SUSPENDED, state(id));
    cluster.pass(GRACE_SECONDS + 1);
    cluster.register(N1);
    cluster.pass(COMES_WITHIN_SECONDS);
    cluster.register(N1);
    assertEquals(JobState.PENDING, state(id));
  }

  @Test
  void nobodyMissesWhatWasCancelled() {
    JobId id = launched();
    cluster.apply(SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    cluster.pass(GRACE_SECONDS + 1);
    cluster.register(N1);
    assertEquals(JobState.CANCELLED, state(id));
    assertEquals(0, cluster.job(id).restartCount());
  }

  /** A prolog, for which a script may wait long, does not outlive its slurmd. */
  @Test
  void aNewSlurmdHasNoPrologThatAScriptMayWaitFor() {
    cluster.configure(config -> config.hasProlog(true));
    JobId id = launched();
    cluster.pass(GRACE_SECONDS + 1);
    cluster.register(N1, RunningStep.builder().jobId(JobId.of(77)).stepId(0).build());
    cluster.register(N1, told -> told.slurmdStartTime(cluster.now().minusSeconds(600)));
    assertEquals(JobState.RUNNING, state(id));
    cluster.register(N1, told -> told.slurmdStartTime(cluster.now()));
    assertEquals(JobState.PENDING, state(id));
  }

  /** A cloud node gets its job right after slurmd has started. */
  @Test
  void aClockThatIsAheadMakesNoSlurmdNew() {
    cluster.configure(config -> config.hasProlog(true));
    int ahead = 30;
    Instant started = cluster.now().plusSeconds(ahead);
    cluster.pass(2);
    JobId id = launched();
    cluster.pass(GRACE_SECONDS + 1);
    Instant now = cluster.now().plusSeconds(ahead);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(now));
    assertEquals(JobState.RUNNING, state(id));
    assertFalse(cluster.state().nodes().require(N1).registrationOwed());
    cluster.register(N1, told -> told.slurmdStartTime(now).madeAt(now));
    assertEquals(JobState.PENDING, state(id), "this one is new");
  }

  @Test
  void norDoesTheRoundingOfItsLead() {
    cluster.configure(config -> config.hasProlog(true));
    Instant started = cluster.now().plusSeconds(3);
    JobId id = launched();
    cluster.pass(GRACE_SECONDS + 1);
    Instant now = cluster.now().plusSeconds(2);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(now));
    assertEquals(JobState.RUNNING, state(id));
  }

  /** NTP corrects a node's clock after slurmd has started, before or after the launch. */
  @ParameterizedTest
  @ValueSource(ints = {5, 60, 250})
  void norDoesAClockThatIsSteppedBack(int ahead) {
    cluster.configure(config -> config.hasProlog(true));
    Instant started = cluster.now().plusSeconds(ahead);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(started));
    cluster.pass(2);
    JobId id = launched();
    for (int i = 0; i < 10; i++) {
      cluster.pass(30);
      cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(cluster.now()));
      assertEquals(JobState.RUNNING, state(id));
      assertFalse(cluster.state().nodes().require(N1).registrationOwed());
    }
    cluster.register(N1, told -> told.slurmdStartTime(cluster.now()).madeAt(cluster.now()));
    assertEquals(JobState.PENDING, state(id), "this one is new");
  }

  /** The new slurmd took the launch while its first registration was still on its way. */
  @ParameterizedTest
  @ValueSource(ints = {0, 60})
  void aLateFirstRegistrationMakesNoSlurmdNew(int ahead) {
    cluster.configure(config -> config.hasProlog(true));
    Instant started = cluster.now().plusSeconds(ahead);
    cluster.pass(1);
    JobId id = launched(Fixture.batch().requeue(false));
    cluster.pass(4);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(started));
    cluster.pass(30);
    cluster.register(
        N1, told -> told.slurmdStartTime(started).madeAt(cluster.now().plusSeconds(ahead)));
    assertEquals(JobState.RUNNING, state(id));
    assertFalse(cluster.state().nodes().require(N1).registrationOwed());
  }

  /** As after a takeover, where the step may precede the first registration. */
  @Test
  void aStartInTheFutureOfItsOwnClockProvesNothing() {
    cluster.configure(config -> config.hasProlog(true));
    Instant boot = cluster.now().minusSeconds(30);
    Instant started = cluster.now().plusSeconds(100);
    JobId id = launched();
    for (int i = 0; i < 2; i++) {
      cluster.pass(60);
      cluster.register(
          N1, told -> told.bootTime(boot).slurmdStartTime(started).madeAt(cluster.now()));
      assertEquals(JobState.RUNNING, state(id));
    }
  }

  /** The cluster's time then runs at half speed. It jumps when that clock is corrected. */
  @Test
  void aControllersClockThatIsSteppedBackMakesNoSlurmdNew() {
    cluster.configure(config -> config.hasProlog(true));
    Instant started = cluster.now().plusSeconds(40);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(started));
    JobId id = launched();
    cluster.pass(30);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(started.plusSeconds(60)));
    assertEquals(JobState.RUNNING, state(id), "while it is behind");
    cluster.pass(70);
    cluster.register(N1, told -> told.slurmdStartTime(started).madeAt(cluster.now()));
    assertEquals(JobState.RUNNING, state(id), "after its correction");
  }

  @ParameterizedTest
  @CsvSource({"23.02,true,", "23.11,true,n1", "24.11,true,n1", "24.11,false,n1"})
  void theRecordOfALostRunNamesItsNode(String release, boolean requeue, String failedNode) {
    cluster.accounted().configure(config -> config.release(release));
    JobId id = launched(Fixture.batch().requeue(requeue));
    for (int i = 0; i < 2; i++) {
      cluster.pass(60);
      cluster.register(N1);
    }
    Release spoken = EmulatedRelease.of(cluster.state().config());
    List<String> recorded =
        cluster.state().dbdMessages().values().stream()
            .map(one -> PersistentMessage.decode(one.message(), spoken).body())
            .filter(DbdJobComplete.class::isInstance)
            .map(end -> ((DbdJobComplete) end).failedNode())
            .toList();
    assertEquals(requeue ? JobState.PENDING : JobState.NODE_FAIL, state(id));
    assertEquals(Collections.singletonList(failedNode), recorded);
  }

  @Test
  void whatNobodyKnowsIsAbortedOnEachNodeOnce() {
    RunningStep first = RunningStep.builder().jobId(JobId.of(77)).stepId(0).build();
    RunningStep second = first.toBuilder().stepId(1).build();
    cluster.register(N1, first, second);
    cluster.register(N1, first);
    assertEquals(1, aborts().size());
    cluster.register(N2, first);
    assertEquals(List.of(List.of(N1), List.of(N2)), aborts().stream().map(Effect::nodes).toList());
  }

  @Test
  void whatAJobHasOnANodeThatItDoesNotHoldIsAborted() {
    JobId id = cluster.accepted(Fixture.batch().minCpus(4));
    JobId other = cluster.accepted(Fixture.batch().minCpus(4));
    cluster.schedule();
    assertEquals(N1, cluster.job(id).batchHost());
    assertEquals(N2, cluster.job(other).batchHost());
    cluster.register(N2, RunningStep.builder().jobId(id).stepId(0).build());
    assertEquals(List.of(N2), aborts().get(0).nodes());
    assertEquals(JobState.RUNNING, state(id));
  }
}
