package baton.controller.dispatch.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time limits of programs, and programs that run while the controller loses the lead. */
final class ScriptEffectsTest {
  private static final Map<String, String> PROGRAMS =
      Map.of(
          "PrologSlurmctld", "/prolog",
          "SuspendProgram", "/suspend",
          "ResumeProgram", "/resume",
          "SuspendTime", "60");

  private final Fixture cluster = Fixture.withNodes(1);
  private final List<String> begun = new ArrayList<>();
  private final List<String> killed = new ArrayList<>();
  private final Map<String, Duration> limits = new HashMap<>();
  private final List<Consumer<Boolean>> exits = new ArrayList<>();
  private Submitter submitter;

  /** A job waits for its node to boot and for PrologSlurmctld. */
  private ScriptEffects running() {
    ScriptEffects effects = owed();
    effects.work(cluster.state(), new HandTime().monotonicNanos());
    assertEquals(2, begun.size());
    return effects;
  }

  private ScriptEffects owed() {
    cluster.configure(config ->
        config.parameters(
            PROGRAMS.entrySet().stream()
                .map(set -> Parameter.builder().name(set.getKey()).value(set.getValue()).build())
                .toList()));
    cluster.show(state ->
        state.with(
            state.nodes().require(NodeName.of("n1")).toBuilder()
                .flags(NodeFlag.POWERED_DOWN.bit())
                .build()));
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    HandTime time = new HandTime();
    LocalLog log = new LocalLog(time);
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
    submitter = new Submitter(log, new WakeSignal());
    ScriptEffects effects =
        new ScriptEffects(
            log,
            submitter,
            (command, environment, limit, told) -> {
              begun.add(command.get(0));
              limits.put(command.get(0), limit);
              exits.add(told);
              return () -> killed.add(command.get(0));
            },
            time,
            new EffectGuard(quarantine, cluster::state, id -> {}),
            quarantine);
    cluster.state().effects().values().forEach(effects::see);
    assertEquals(2, effects.owed());
    return effects;
  }

  @Test
  void anotherLeaderRunsThemAgain() {
    running().clear(cluster.state());
    assertEquals(List.of("/prolog", "/resume"), killed.stream().sorted().toList());
  }

  /** The first of two prologs runs, and nothing else. */
  private ScriptEffects firstOfTwoPrologs() {
    ScriptEffects effects = owed();
    List<Parameter> two = Fixture.parameters("PrologSlurmctld=/first", "PrologSlurmctld=/second");
    cluster.configure(config -> config.parameters(two));
    leadAnew(effects);
    return effects;
  }

  private void leadAnew(ScriptEffects effects) {
    effects.clear(cluster.state());
    cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.RUN_PROLOG)
        .forEach(effects::see);
    work(effects);
  }

  private void work(ScriptEffects effects) {
    submitter.takeUp();
    effects.work(cluster.state(), new HandTime().monotonicNanos());
  }

  @Test
  void aPrologThatWasKilledWithTheLeadDoesNotFailItsRepeat() {
    ScriptEffects effects = firstOfTwoPrologs();
    leadAnew(effects);
    exits.get(0).accept(false);
    exits.get(1).accept(true);
    work(effects);
    assertEquals(List.of("/first", "/first", "/second"), begun);
  }

  /** The dispatcher takes up results before it checks that it still leads. */
  @Test
  void aFormerLeaderStartsNoFurtherProgram() {
    ScriptEffects effects = firstOfTwoPrologs();
    exits.get(0).accept(true);
    submitter.takeUp();
    effects.clear(cluster.state());
    assertEquals(List.of("/first"), begun);
  }

  /** slurmctld runs PrologSlurmctld again, and waits for nodes that are being powered up. */
  @Test
  void whatPowersNodesEndsByItselfAfterAHandback() {
    running().clear(handedBack());
    assertEquals(List.of("/prolog"), killed);
  }

  private ClusterState handedBack() {
    ClusterState state = cluster.state();
    return state.with(state.facts().toBuilder().ownership(Ownership.HANDED_BACK).build());
  }

  /** Others were running, as many as may at a time. */
  @Test
  void whatPowersNodesIsBegunAtTheLatestWithAHandback() {
    owed().clear(handedBack());
    assertEquals(List.of("/resume"), begun);
    assertEquals(List.of(), killed);
  }

  @ParameterizedTest
  @CsvSource({
    "RUN_PROLOG, PrologEpilogTimeout=60, PT60S",
    "RUN_PROLOG, PrologEpilogTimeout=0,",
    "RUN_PROLOG, PrologEpilogTimeout=65535,",
    "RUN_PROLOG, EpilogTimeout=60,",
    "RUN_PROLOG, PrologEpilogTimeout=60 PrologTimeout=600, PT600S",
    "RUN_PROLOG, PrologEpilogTimeout=60 PrologTimeout=0,",
    "RUN_EPILOG, PrologEpilogTimeout=60 PrologTimeout=600, PT60S",
    "RUN_EPILOG, EpilogTimeout=30, PT30S",
    "RUN_RESERVATION_SCRIPT, ResvProlog=/it PrologTimeout=5 EpilogTimeout=9, PT5S",
    "RUN_RESERVATION_SCRIPT, ResvEpilog=/it PrologTimeout=9 EpilogTimeout=5, PT5S",
    "RUN_RESERVATION_SCRIPT, ResvProlog=/it ResvEpilog=/it PrologTimeout=5 EpilogTimeout=9, PT9S",
    "RUN_RESERVATION_SCRIPT, ResvProlog=/it ResvEpilog=/it PrologTimeout=5,"
  })
  void aScriptHasTheTimeoutOfItsKindAndZeroIsNone(EffectKind kind, String keys, Duration limit) {
    ScriptEffects effects = running();
    List<Parameter> settings =
        Fixture.parameters((keys + " PrologSlurmctld=/it EpilogSlurmctld=/it").split(" ", -1));
    cluster.configure(config -> config.parameters(settings));
    Effect script =
        Effect.builder().id(EffectId.of(99)).kind(kind).jobId(JobId.of(0)).text("/it").build();
    effects.see(script);
    effects.work(cluster.state().with(script), new HandTime().monotonicNanos());
    assertEquals("/it", begun.get(2));
    assertEquals(limit, limits.get("/it"));
  }

  @Test
  void triggersThatHangDelayNoProlog() {
    ScriptEffects effects = owed();
    long now = new HandTime().monotonicNanos();
    ClusterState state = cluster.state();
    state.effects().keys().forEach(effects::forget);
    for (int id = 100; id < 200; id++) {
      Effect trigger = trigger(id);
      state = state.with(trigger);
      effects.see(trigger);
    }
    effects.work(state, now);
    cluster.state().effects().values().forEach(effects::see);
    effects.work(state, now);
    assertEquals(64, Collections.frequency(begun, "/tell"));
    assertEquals(1, Collections.frequency(begun, "/prolog"));
  }

  private static Effect trigger(int id) {
    return Effect.builder()
        .id(EffectId.of(id))
        .kind(EffectKind.RUN_TRIGGER)
        .jobId(JobId.of(0))
        .text("/tell")
        .build();
  }

  @Test
  void theProgramsOfTriggersOutliveAHandback() {
    ScriptEffects effects = owed();
    effects.see(trigger(98));
    effects.work(cluster.state().with(trigger(98)), new HandTime().monotonicNanos());
    effects.clear(handedBack().with(trigger(98)).with(trigger(99)));
    assertEquals(2, Collections.frequency(begun, "/tell"));
    assertEquals(List.of("/prolog"), killed);
  }

  @Test
  void aReservationScriptOutlivesAHandback() {
    ScriptEffects effects = owed();
    Effect script =
        Effect.builder()
            .id(EffectId.of(99))
            .kind(EffectKind.RUN_RESERVATION_SCRIPT)
            .jobId(JobId.of(0))
            .text("/reserve")
            .build();
    effects.clear(handedBack().with(script));
    assertEquals(List.of("/resume", "/reserve"), begun);
    assertEquals(List.of(), killed);
  }
}
