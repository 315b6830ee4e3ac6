package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.apply.StateMachine;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.state.SavedJob;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A two-node victim of preempt/qos moves between slurmctld and Baton with a minute of grace. */
final class QosVictimsTest {
  private static final QosId LOW = QosId.of(7);

  private ImportedFixture fixture;
  private SavedJob saved;
  private Instant now;
  private ClusterState state;

  private void takeOver(String release, PreemptMode mode) {
    fixture = ImportedFixture.of(release);
    long savedAt = fixture.jobs().header().orElseThrow().savedAt();
    now = Instant.ofEpochSecond(savedAt);
    saved =
        fixture.saved(fixture.job("two")).toBuilder()
            .qosId(LOW.value())
            .timeLimit(600)
            .preemptTime(savedAt)
            .endTime(savedAt + 60)
            .build();
    state = fixture.state();
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    ClusterConfig config =
        state.config().toBuilder()
            .preemptMode(PreemptMode.CANCEL.bit())
            .parameters(List.of(type))
            .build();
    Qos low = Qos.builder().id(LOW).name("low").preemptMode(mode.bit()).build();
    Job victim =
        new JobImport(state.order(), new SavedGres(config), now, Map.of(LOW.value(), "low"))
            .of(saved, JobImport.Blobs.NONE);
    state =
        state.with(victim).toBuilder()
            .config(config)
            .accounting(state.accounting().with(low))
            .build();
  }

  private Job after(Command command) {
    state = StateMachine.apply(state, command).next();
    return state.jobs().require(saved.jobId());
  }

  private SavedJob handBack() {
    after(ChangeOwnership.builder().time(now).ownership(Ownership.HANDED_BACK).build());
    StateExport export = fixture.export(state);
    fixture.jobs().records().forEach(export::note);
    return export.of(saved).get(0);
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, REQUEUE, PENDING",
    "24.11, REQUEUE, PENDING",
    "24.11, SUSPEND, RUNNING",
    "26.05, CANCEL, PREEMPTED"
  })
  void theQosDecidesHowAnImportedGraceTimeEnds(String release, PreemptMode mode, JobState end) {
    takeOver(release, mode);
    assertEquals(
        JobState.RUNNING, after(TimePassed.builder().time(now.plusSeconds(59)).build()).state());
    assertEquals(end, after(TimePassed.builder().time(now.plusSeconds(60)).build()).state());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, REQUEUE, false",
    "24.11, CANCEL, true",
    "24.11, SUSPEND, false",
    "26.05, CANCEL, true"
  })
  void aVictimGoesOnUnderSlurmctld(String release, PreemptMode mode, boolean isFlagged) {
    takeOver(release, mode);
    saved = fixture.saved(fixture.job("two")); // as if Baton had preempted it
    SavedJob back = handBack();
    assertEquals(JobState.RUNNING.value(), back.jobState());
    assertEquals(LOW.value(), back.qosId());
    assertEquals(now.getEpochSecond(), back.preemptTime());
    assertEquals(now.getEpochSecond() + 60, back.endTime());
    assertEquals(isFlagged, RequestFlag.GRACE_PREEMPT.isIn(back.bitFlags()));
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void aVictimThatSlurmctldWouldRepeatIsRequeuedFirst(String release) {
    takeOver(release, PreemptMode.REQUEUE);
    saved = saved.toBuilder().bitFlags(RequestFlag.GRACE_PREEMPT.bit()).build();
    SavedJob back = handBack();
    assertEquals(JobState.PENDING.value() | JobFlag.COMPLETING.bit(), back.jobState());
    assertFalse(RequestFlag.GRACE_PREEMPT.isIn(back.bitFlags()));
  }

  @Test
  void theFlagOfAnEarlierRunDoesNotGoBack() {
    takeOver("24.11", PreemptMode.REQUEUE);
    state = state.with(fixture.job("two").toBuilder().qosId(LOW).build());
    saved = saved.toBuilder().preemptTime(0).bitFlags(RequestFlag.GRACE_PREEMPT.bit()).build();
    assertFalse(RequestFlag.GRACE_PREEMPT.isIn(handBack().bitFlags()));
  }
}
