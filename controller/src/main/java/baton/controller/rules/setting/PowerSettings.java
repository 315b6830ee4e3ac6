package baton.controller.rules.setting;

import baton.controller.model.ClusterConfig;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.stream.Stream;

/** Keys for power saving. Numbers are declared with default and maximum. */
public final class PowerSettings {
  private static final long MAX = 999_999_999;

  public static final Setting<String> SUSPEND_PROGRAM = Setting.text("SuspendProgram");
  public static final Setting<String> RESUME_PROGRAM = Setting.text("ResumeProgram");
  public static final Setting<String> RESUME_FAIL_PROGRAM = Setting.text("ResumeFailProgram");
  public static final Setting<String> REBOOT_PROGRAM = Setting.text("RebootProgram");
  public static final Setting<List<PowerAction>> POWER_ACTIONS =
      Setting.lines("PowerAction").map(PowerAction::parse);
  public static final Setting<Long> SUSPEND_TIME_SECONDS =
      Setting.number("SuspendTime", NoVal.INFINITE, MAX);
  public static final Setting<Long> SUSPEND_TIMEOUT_SECONDS =
      Setting.number("SuspendTimeout", 30, MAX);
  public static final Setting<Long> RESUME_TIMEOUT_SECONDS =
      Setting.number("ResumeTimeout", 60, MAX);
  public static final Setting<Boolean> RESUME_TIMEOUT_IS_INFINITE =
      Setting.bool("ResumeTimeout", "INFINITE", "65535");

  // Nodes per minute
  public static final Setting<Long> SUSPEND_RATE = Setting.number("SuspendRate", 60, MAX);
  public static final Setting<Long> RESUME_RATE = Setting.number("ResumeRate", 300, MAX);
  public static final Setting<Long> RESUME_RATE_BEFORE_V5 = Setting.number("ResumeRate", 60, MAX);

  // These stay text, since slurmctld's state files hold them as typed
  public static final Setting<String> SUSPEND_EXC_NODES = Setting.text("SuspendExcNodes");
  public static final Setting<String> SUSPEND_EXC_PARTS = Setting.text("SuspendExcParts");
  public static final Setting<String> SUSPEND_EXC_STATES = Setting.text("SuspendExcStates");

  private PowerSettings() {}

  /** The path of the program with that key, as an effect names it; empty if it is not set. */
  public static String program(ClusterConfig config, String key) {
    return Stream.of(SUSPEND_PROGRAM, RESUME_PROGRAM, RESUME_FAIL_PROGRAM, REBOOT_PROGRAM)
        .filter(program -> program.name().equals(key))
        .map(program -> program.in(config))
        .findFirst()
        .orElse("");
  }
}
