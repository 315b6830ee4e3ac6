package baton.controller.model.machine;

import baton.controller.model.collection.SortedTable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The machines that run an agent, and what holds for all of them. Immutable.
 *
 * @param byName each machine, also those that were invited or removed
 */
public record Machines(MachineSettings settings, SortedTable<MachineName, Machine> byName) {
  public static final Machines NONE = new Machines(MachineSettings.DEFAULT, SortedTable.empty());

  /** These with one more, or with another in its place; that counts as a change. */
  public Machines with(Machine machine) {
    long version = settings.version() + 1;
    return new Machines(
        settings.toBuilder().version(version).build(),
        byName.with(machine.name(), machine.toBuilder().changed(version).build()));
  }

  /** These with other settings; that counts as a change. */
  public Machines with(MachineSettings next) {
    return new Machines(next.toBuilder().version(settings.version() + 1).build(), byName);
  }

  /** The machine of a name; empty if there is none, or no more, and for a null name. */
  public Optional<Machine> get(MachineName name) {
    return name == null ? Optional.empty() : byName.get(name).filter(machine -> !machine.removed());
  }

  /** Those that have joined and were not removed. */
  public List<Machine> members() {
    return byName.values().stream().filter(Machines::isMember).toList();
  }

  public static boolean isMember(Machine machine) {
    return !machine.removed() && machine.identity() != null;
  }

  public static boolean isNode(Machine machine) {
    return isMember(machine) && machine.roles().has(MachineRole.NODE);
  }

  public static boolean isController(Machine machine) {
    return isMember(machine) && machine.roles().has(MachineRole.CONTROLLER);
  }

  /** What has changed since a version, in the order in which it did. */
  public List<Machine> since(long version) {
    return byName.values().stream()
        .filter(machine -> machine.changed() > version)
        .sorted(Comparator.comparingLong(Machine::changed))
        .toList();
  }
}
