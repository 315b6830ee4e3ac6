package baton.agent.reconcile;

import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;

/** How far this machine is with a change of keys. */
public final class KeyStage {
  public static final KeyChange NOWHERE = KeyChange.DEFAULT;

  private KeyStage() {}

  /** Whether a step, or a later one, is asked for. */
  public static boolean isAt(KeyChange wanted, KeyStep step) {
    return wanted.step().compareTo(step) >= 0;
  }
}
