package baton.agent.group;

import baton.controller.model.collection.SortedTable;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * All machines as this one knows them.
 *
 * @param knows up to which change
 * @param isWhole false while more is to be told
 * @param leader the id of the controller that leads
 * @param silent machines that do not report to the group either
 * @param changesK3s whether it is this machine's turn to run another version of K3s
 * @param jobNodes machines that run jobs, and so no pods, for where K3s' server is
 */
public record Roster(
    MachineName self,
    MachineSettings settings,
    SortedTable<MachineName, Machine> machines,
    long knows,
    boolean isWhole,
    String leader,
    List<String> silent,
    boolean changesK3s,
    List<String> jobNodes) {

  /** What a machine knows that was told nothing yet. */
  public static Roster of(MachineName self) {
    return new Roster(
        self,
        MachineSettings.DEFAULT,
        SortedTable.empty(),
        0,
        false,
        "",
        List.of(),
        false,
        List.of());
  }

  /** With what was told since. Who counts otherwise than the group begins anew. */
  public Roster with(MachineOrders orders) {
    SortedTable<MachineName, Machine> next = machines;
    long seen = knows;
    for (Machine machine : orders.machines()) {
      next =
          Machines.isMember(machine)
              ? next.with(machine.name(), machine)
              : next.without(machine.name());
      seen = Math.max(seen, machine.changed());
    }
    if (!orders.more() && next.size() != orders.members()) {
      return of(self);
    }
    return new Roster(
        self,
        orders.settings(),
        next,
        orders.more() ? seen : orders.settings().version(),
        !orders.more(),
        orders.leader(),
        orders.silent(),
        orders.changesK3s(),
        orders.jobNodes());
  }

  /** Who leads is known only while a controller answers. */
  public Roster withoutLeader() {
    return new Roster(self, settings, machines, knows, isWhole, "", silent, changesK3s, jobNodes);
  }

  /** This machine; empty until it was told of itself. */
  public Optional<Machine> own() {
    return machines.get(self);
  }

  public boolean has(MachineRole role) {
    return own().filter(machine -> machine.roles().has(role)).isPresent();
  }

  /** Those with a role, in the order of their numbers. */
  public List<Machine> with(MachineRole role) {
    return machines.values().stream()
        .filter(machine -> machine.roles().has(role))
        .sorted(Comparator.comparingLong(Machine::host))
        .toList();
  }
}
