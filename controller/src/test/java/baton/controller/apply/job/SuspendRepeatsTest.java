package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuspendRepeatsTest {
  private static final List<Long> ORDERS = List.of(0L, 15L, 75L, 135L, 195L, 255L, 315L);

  private final Fixture cluster = Fixture.withNodes(1);
  private final JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(600));

  @BeforeEach
  void startAndSuspend() {
    cluster.schedule();
    order(false);
  }

  private void order(boolean resume) {
    cluster.setSuspended(id, !resume);
  }

  private Effect effect(EffectKind kind) {
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  private void launch() {
    cluster.sendLaunch(id);
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .effectId(effect(EffectKind.LAUNCH_BATCH).id())
            .jobId(id)
            .node(cluster.job(id).batchHost())
            .build());
  }

  /** Lets ten minutes pass, and returns when orders were given, in seconds from now. */
  private List<Long> orders(EffectKind kind) {
    Instant start = cluster.now();
    Set<Long> seconds = new TreeSet<>();
    for (int i = 0; i < 120; i++) {
      cluster.pass(5);
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
      seconds.add(Math.max(0, Duration.between(start, effect(kind).madeAt()).toSeconds()));
    }
    return List.copyOf(seconds);
  }

  @Test
  void manualOrdersAreRepeated() {
    launch();
    assertEquals(ORDERS, orders(EffectKind.SUSPEND_JOB));
    order(true);
    assertEquals(ORDERS, orders(EffectKind.RESUME_JOB));
  }

  @Test
  void suspensionIsRepeatedAfterALateLaunch() {
    assertEquals(11, orders(EffectKind.SUSPEND_JOB).size());
    launch();
    assertEquals(ORDERS, orders(EffectKind.SUSPEND_JOB));
  }

  @Test
  void repeatsGoOnInAGraceTimeAndDoNotEndIt() {
    Parameter type =
        Parameter.builder().name("PreemptType").value("preempt/partition_prio").build();
    cluster.configure(
        config -> config.preemptMode(PreemptMode.CANCEL.bit()).parameters(List.of(type)));
    launch();
    order(true);
    Instant preempted = cluster.now();
    cluster.show(state -> state.with(cluster.job(id).toBuilder().preemptTime(preempted).build()));
    assertEquals(ORDERS, orders(EffectKind.RESUME_JOB));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(preempted, cluster.job(id).preemptTime());
  }
}
