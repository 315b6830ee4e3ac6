package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarningSignalTest {
  private static final int SIGUSR1 = 10;
  private static final int SIGCONT = 18;

  private final Fixture cluster = Fixture.withNodes(1);

  private JobId started(int warnSeconds) {
    JobId id =
        cluster.accepted(
            Fixture.batch().timeLimitMinutes(2).warnSignal(SIGUSR1).warnTimeSeconds(warnSeconds));
    cluster.schedule();
    return id;
  }

  private List<Integer> signalsAfter(long seconds, JobId id) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    return cluster.state().effectsOf(id).stream()
        .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
        .map(Effect::signal)
        .toList();
  }

  @Test
  void aJobIsContinuedAndWarnedOnce() {
    JobId id = started(30);
    assertEquals(List.of(), signalsAfter(89, id));
    assertEquals(List.of(SIGCONT, SIGUSR1), signalsAfter(1, id));
    assertEquals(List.of(SIGCONT, SIGUSR1), signalsAfter(1, id));
  }

  @Test
  void aNewJobHasTimeToSetItsTrap() {
    JobId id = started(600);
    assertEquals(List.of(), signalsAfter(14, id));
    assertEquals(List.of(SIGCONT, SIGUSR1), signalsAfter(1, id));
  }

  @Test
  void thatTimeBeginsAfterPrologSlurmctld() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId id = started(600);
    assertEquals(List.of(), signalsAfter(20, id));
    Effect running = cluster.state().effectsOf(id).get(0);
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(running.id()).build());
    assertEquals(List.of(), signalsAfter(14, id));
    assertEquals(List.of(SIGCONT, SIGUSR1), signalsAfter(1, id));
  }

  @Test
  void aWarningOfSigcontComesOnce() {
    JobId id =
        cluster.accepted(
            Fixture.batch().timeLimitMinutes(2).warnSignal(SIGCONT).warnTimeSeconds(30));
    cluster.schedule();
    assertEquals(List.of(SIGCONT), signalsAfter(90, id));
  }

  @Test
  void aSignalWithoutATimeDoesNotCutTheOverTimeLimitShort() {
    cluster.configure(config -> config.overTimeLimitMinutes(10));
    JobId id = started(0);
    assertEquals(List.of(), signalsAfter(180, id));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }
}
