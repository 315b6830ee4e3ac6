package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.CreateStep;
import baton.controller.command.PrologCompleted;
import baton.controller.model.EffectKind;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.PrologFlag;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node tells of its reboot only after it has taken a job. */
final class LateBootTest {
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final NodeName N2 = NodeName.of("n2");

  private final Fixture cluster = Fixture.withNodes(2);
  private Instant boot;
  private long skewSeconds;

  @BeforeEach
  void configure() {
    cluster.configure(config -> config.returnToService(1));
    cluster.pass(60);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -200, 200})
  void anOlderScriptIsRequeuedOnce(long skew) {
    skewSeconds = skew;
    JobId older = launched(started(onN2()));
    reboot();
    JobId newer = launched(started(onN2()));
    register(newer);
    while (cluster.state().nodes().require(N2).registrationOwed()) {
      cluster.pass(10);
      register(newer);
    }
    register(newer);
    assertEquals(JobState.PENDING, cluster.job(older).state());
    assertEquals(1, cluster.job(older).restartCount());
    assertUnharmed(newer);
  }

  @Test
  void anOlderJobThatHasLostTasksIsRequeuedOnce() {
    JobId older = withStepOnBothNodes(true);
    reboot();
    JobId newer = launched(started(onN2()));
    register(newer);
    register(newer);
    assertEquals(JobState.PENDING, cluster.job(older).state());
    assertEquals(1, cluster.job(older).restartCount());
    assertUnharmed(newer);
  }

  @Test
  void anOlderJobThatMayNotBeRequeuedRunsOn() {
    JobId older = withStepOnBothNodes(false);
    reboot();
    register(launched(started(onN2())));
    assertUnharmed(older);
  }

  /** The registration may have been made before the launch, and then shows no script. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaunchThatWaitedForTheBootSurvives(boolean isShown) {
    JobId id = started(onN2());
    reboot();
    launched(id);
    register(isShown ? new JobId[] {id} : new JobId[0]);
    assertUnharmed(id);
  }

  @Test
  void suchALaunchHasLostNoContainer() {
    cluster.configure(
        config -> config.prologFlags(PrologFlag.ALLOC.bit() | PrologFlag.CONTAIN.bit()));
    JobId id = started(onN2());
    reboot();
    cluster.takePrologOrder(id);
    cluster.apply(PrologCompleted.builder().time(cluster.now()).jobId(id).node(N2).build());
    launched(id);
    register();
    assertUnharmed(id);
  }

  private void assertUnharmed(JobId id) {
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertTrue(cluster.state().nodes().require(N2).baseState() != NodeState.DOWN);
  }

  private static JobRequest.Builder onN2() {
    return Fixture.batch().requiredNodes("n2");
  }

  private JobId withStepOnBothNodes(boolean requeue) {
    JobId id = launched(started(Fixture.batch().minNodes(2).minCpus(2).requeue(requeue)));
    StepRequest step =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(2)
            .taskDistribution(1)
            .cpuCount(2)
            .taskCount(2)
            .build();
    CreateStep.Builder create = CreateStep.builder().caller(Fixture.ALICE).jobId(id).request(step);
    assertInstanceOf(
        Reply.StepCreated.class, cluster.apply(create.time(cluster.now()).build()).reply());
    return id;
  }

  private JobId started(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private JobId launched(JobId id) {
    cluster.sendLaunch(id);
    cluster.state().effectsOf(id).stream()
        .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
        .map(launch -> BatchLaunchAnswered.builder().time(cluster.now()).effectId(launch.id()))
        .forEach(answer -> cluster.apply(answer.build()));
    return id;
  }

  private void reboot() {
    cluster.pass(30);
    boot = cluster.now();
    cluster.pass(30);
  }

  private void register(JobId... scripts) {
    List<RunningStep> alive =
        List.of(scripts).stream()
            .map(id -> RunningStep.builder().jobId(id).stepId(BATCH_STEP).build())
            .toList();
    cluster.register(
        N2,
        said ->
            said.bootTime(boot)
                .slurmdStartTime(boot.plusSeconds(20 + skewSeconds))
                .madeAt(cluster.now().plusSeconds(skewSeconds))
                .runningSteps(alive));
  }
}
