package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The keys that exclude nodes from power saving. scontrol can override each of them. */
public enum SuspendExclusion {
  NODES,
  PARTITIONS,
  STATES;

  public static Optional<SuspendExclusion> ofKey(String key) {
    return Arrays.stream(values()).filter(one -> one.setting().name().equals(key)).findFirst();
  }

  public Setting<String> setting() {
    return switch (this) {
      case NODES -> PowerSettings.SUSPEND_EXC_NODES;
      case PARTITIONS -> PowerSettings.SUSPEND_EXC_PARTS;
      case STATES -> PowerSettings.SUSPEND_EXC_STATES;
    };
  }

  /** The value in force; empty for none. */
  public String in(ClusterState state) {
    return state.facts().suspendExclusions().stream()
        .filter(override -> setting().name().equals(override.name()))
        .map(override -> Objects.requireNonNullElse(override.value(), ""))
        .findFirst()
        .orElseGet(() -> setting().in(state.config()));
  }

  /** The same as Slurm packs it: null for none. */
  public String packed(ClusterState state) {
    String value = in(state);
    return value.isEmpty() ? null : value;
  }

  /** The overrides that put these values in force. A null value counts as empty. */
  public static List<Parameter> overrides(
      ClusterConfig config, Function<SuspendExclusion, String> wanted) {
    List<Parameter> overrides = new ArrayList<>();
    for (SuspendExclusion key : values()) {
      String value = Objects.requireNonNullElse(wanted.apply(key), "");
      if (!value.equals(key.setting().in(config))) {
        overrides.add(Parameter.builder().name(key.setting().name()).value(value).build());
      }
    }
    return overrides;
  }
}
