package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.dispatch.script.ScriptEffects;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import java.util.List;

/** Programs that the leader runs, of which many may be owed at once. */
final class OwedPrograms {
  private OwedPrograms() {}

  static List<Event> events() {
    return List.of(
        Event.ofAll(
            "many mails are owed at once",
            size -> {
              ClusterState state = Fixture.withNodes(1).state();
              return () -> {
                HandTime time = new HandTime();
                ScriptEffects effects = effects(state, time);
                for (int i = 1; i <= size; i++) {
                  effects.see(
                      Effect.builder().id(EffectId.of(i)).kind(EffectKind.SEND_MAIL).build());
                }
                for (int i = 1; i <= size; i++) {
                  effects.forget(EffectId.of(i));
                }
              };
            }));
  }

  private static ScriptEffects effects(ClusterState state, HandTime time) {
    LocalLog log = new LocalLog(time);
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
    return new ScriptEffects(
        log,
        new Submitter(log, new WakeSignal()),
        (command, environment, limit, told) -> () -> {},
        time,
        new EffectGuard(quarantine, () -> state, id -> {}),
        quarantine);
  }
}
