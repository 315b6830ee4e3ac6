package baton.agent.health;

import baton.agent.group.Roster;
import baton.agent.reconcile.Checks;
import baton.controller.machine.HardwareFacts;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineRole;
import java.util.List;

/** Compares a machine's hardware with the cluster's record. */
public final class MachineChanges {
  private MachineChanges() {}

  /** A check for each difference that an administrator must decide about. */
  public static List<MachineCheck> look(Roster roster, MachineFacts facts) {
    if (!roster.has(MachineRole.NODE) || roster.settings().source() != ConfSource.GROUP) {
      return List.of();
    }
    List<String> missing = HardwareFacts.missing(roster.own().orElseThrow(), facts);
    return missing.isEmpty()
        ? List.of()
        : List.of(
            Checks.failed(
                "hardware",
                "has " + String.join(", ", missing),
                "repair the hardware or load its driver. If it was removed permanently, run"
                    + " baton agent accept-hardware "
                    + roster.self()));
  }
}
