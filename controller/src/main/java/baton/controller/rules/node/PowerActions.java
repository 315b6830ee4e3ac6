package baton.controller.rules.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Format;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.PowerAction;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses what runs for a power change or a reboot: the PowerAction that scontrol requested, or
 * else the action or path in a key such as SuspendProgram. {@code requested} is null if scontrol
 * named none.
 *
 * <p>Source of the behaviour: 26.05 src/common/power_action.c, src/slurmctld/power_save.c.
 */
public final class PowerActions {
  private PowerActions() {}

  private static Optional<PowerAction> named(ClusterState state, String name) {
    return state.facts().format().atLeast(Format.V5)
        ? PowerSettings.POWER_ACTIONS.in(state.config()).stream()
            .filter(action -> action.name().equalsIgnoreCase(name))
            .findFirst()
        : Optional.empty();
  }

  /** Empty if the key holds a path, or the action does not exist. */
  public static Optional<PowerAction> find(
      ClusterState state, Setting<String> key, String requested) {
    return named(state, requested == null ? key.in(state.config()) : requested);
  }

  /** Whether there is a suitable program. A node that is off cannot run one. */
  public static boolean canRun(ClusterState state, Setting<String> key, String requested) {
    return find(state, key, requested)
        .map(action -> action.onController() || !key.equals(PowerSettings.RESUME_PROGRAM))
        .orElse(requested == null && key.in(state.config()).startsWith("/"));
  }

  /**
   * The effect that reboots a node.
   *
   * @param features those to activate; null for none
   */
  public static Effect.Builder reboot(
      ClusterState state, NodeName node, String requested, String features) {
    if (rebootsFromController(state, requested)) {
      return effect(
          PowerSettings.REBOOT_PROGRAM,
          requested,
          features == null ? List.of(node.value()) : List.of(node.value(), features));
    }
    return Effect.builder()
        .kind(EffectKind.REBOOT)
        .jobId(JobId.of(0))
        .nodes(List.of(node))
        .text(features)
        .arguments(Stream.ofNullable(requested).toList());
  }

  private static boolean rebootsFromController(ClusterState state, String requested) {
    return find(state, PowerSettings.REBOOT_PROGRAM, requested)
        .map(PowerAction::onController)
        .orElse(SlurmctldParameters.REBOOT_FROM_CONTROLLER.in(state.config()));
  }

  /** A run on the controller. Its text is {@code KEY} or {@code KEY=ACTION}. */
  public static Effect.Builder effect(
      Setting<String> key, String requested, List<String> arguments) {
    return Effect.builder()
        .kind(EffectKind.RUN_POWER_PROGRAM)
        .jobId(JobId.of(0))
        .text(requested == null ? key.name() : key.name() + "=" + requested)
        .arguments(arguments)
        .environment(List.of("SLURM_CONF="));
  }

  /** The action that scontrol requested for a run on the controller. */
  public static Optional<String> requested(Effect effect) {
    return Stream.of(effect.text().split("=", 2)).skip(1).findFirst();
  }

  /** Whether the effect reboots a node from the controller. Its first argument is that node. */
  public static boolean isReboot(Effect effect) {
    return effect.kind() == EffectKind.RUN_POWER_PROGRAM
        && effect.text().startsWith(PowerSettings.REBOOT_PROGRAM.name());
  }

  /**
   * The path and first arguments for an effect; empty if slurm.conf no longer has them for the
   * controller.
   */
  public static List<String> command(ClusterState state, Effect effect) {
    String[] text = effect.text().split("=", 2);
    boolean requested = text.length > 1;
    String program = requested ? text[1] : PowerSettings.program(state.config(), text[0]);
    Optional<PowerAction> action = named(state, program);
    if (requested || action.isPresent()) {
      return action.filter(PowerAction::onController).map(PowerAction::command).orElse(List.of());
    }
    // After a reconfiguration, RebootProgram may be one that reboots its own host.
    if (program.isEmpty() || (isReboot(effect) && !rebootsFromController(state, null))) {
      return List.of();
    }
    return Behaviour.POWER_PROGRAMS_TAKE_ARGUMENTS.in(EmulatedRelease.of(state.config()))
        ? List.of(program.trim().split(" +", -1))
        : List.of(program);
  }
}
