package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.clock.Doorbell;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.debt.DebtGuard;
import baton.controller.dispatch.script.ScriptDebts;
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
                ScriptDebts debts = debts(state, time);
                for (int i = 1; i <= size; i++) {
                  debts.see(Effect.builder().id(EffectId.of(i)).kind(EffectKind.SEND_MAIL).build());
                }
                for (int i = 1; i <= size; i++) {
                  debts.forget(EffectId.of(i));
                }
              };
            }));
  }

  private static ScriptDebts debts(ClusterState state, HandTime time) {
    LocalLog log = new LocalLog(time);
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
    return new ScriptDebts(
        log,
        new Submitter(log, new Doorbell()),
        (command, environment, limit, told) -> () -> {},
        time,
        new DebtGuard(quarantine, () -> state, id -> {}),
        quarantine);
  }
}
