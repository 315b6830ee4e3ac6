package baton.agent.reconcile;

import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.MachineCheck;

/** How something stands, in words for people. */
public final class Checks {
  private static final int LONGEST = 300;

  private Checks() {}

  public static MachineCheck good(String name, String detail) {
    return check(name, CheckState.GOOD, detail, null);
  }

  /** It works, and will not for ever. */
  public static MachineCheck warning(String name, String detail, String advice) {
    return check(name, CheckState.WARNING, detail, advice);
  }

  public static MachineCheck failed(String name, String detail, String advice) {
    return check(name, CheckState.FAILED, detail, advice);
  }

  private static MachineCheck check(String name, CheckState state, String detail, String advice) {
    return MachineCheck.builder()
        .name(name)
        .state(state)
        .detail(bounded(detail))
        .advice(advice == null ? null : bounded(advice))
        .build();
  }

  private static String bounded(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
  }
}
