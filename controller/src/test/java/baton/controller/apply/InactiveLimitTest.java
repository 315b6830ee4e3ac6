package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which allocations end because their client is silent. With 60 s, that takes 91 s. */
final class InactiveLimitTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private void limit(int seconds) {
    cluster.configure(config -> config.inactiveLimitSeconds(seconds).messageTimeoutSeconds(10));
  }

  private JobId allocated() {
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .batch(false)
                .script(null)
                .timeLimitMinutes(60)
                .otherPort(5000)
                .responseHost("login"));
    cluster.schedule();
    return id;
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void assertEndsAfterAWholeLimit(JobId id) {
    pass(90);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    pass(1);
    assertEquals(JobReason.INACTIVE_LIMIT, cluster.job(id).reason());
  }

  @Test
  void from2605TheLimitCountsFromTheFirstPingThatIsMissed() {
    cluster.configure(config -> config.release("26.05"));
    limit(60);
    JobId id = allocated();
    pass(20);
    assertEndsAfterAWholeLimit(id);
  }

  @Test
  void aNewStepIsASignOfLife() {
    limit(60);
    JobId id = allocated();
    pass(80);
    StepRequest request =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .memory(10)
            .taskDistribution(2)
            .build();
    CreateStep.Builder step = CreateStep.builder().time(cluster.now()).caller(Fixture.ALICE);
    assertInstanceOf(
        Reply.StepCreated.class, cluster.apply(step.jobId(id).request(request).build()).reply());
    assertEndsAfterAWholeLimit(id);
  }

  @Test
  void aNewLimitCountsFromTheReconfiguration() {
    JobId id = allocated();
    pass(600);
    limit(60);
    assertEndsAfterAWholeLimit(id);
  }

  @Test
  void theLimitCountsOnlyOnceTheNodesAreReady() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    limit(60);
    JobId id = allocated();
    pass(600);
    Effect running =
        cluster.state().effectsOf(id).stream()
            .filter(effect -> effect.kind() == EffectKind.RUN_PROLOG)
            .findFirst()
            .orElseThrow();
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(running.id()).build());
    assertEndsAfterAWholeLimit(id);
  }
}
