package baton.agent.reconcile;

import baton.agent.group.Roster;
import baton.controller.model.machine.MachineCheck;
import java.io.IOException;
import java.util.List;

/**
 * Keeps one part of the machine in the desired state. One thread calls it repeatedly to inspect
 * that part, fix differences and report the result.
 */
public interface Reconciler extends AutoCloseable {
  /**
   * Does what is to be done now.
   *
   * @return how it stands
   * @throws IOException when it could not be done; it is tried again in the next round
   */
  List<MachineCheck> keep(Roster roster) throws IOException;

  /** What it keeps, for people. */
  String name();

  @Override
  default void close() {}

  /** As {@link #keep}, with a failure as a check. */
  default List<MachineCheck> attempt(Roster roster) {
    try {
      return keep(roster);
    } catch (IOException | RuntimeException e) {
      String why = e.getMessage() == null ? e.toString() : e.getMessage();
      return List.of(Checks.failed(name(), why, "the agent retries automatically"));
    }
  }
}
