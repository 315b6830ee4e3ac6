package baton.controller.rules;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.rules.setting.PreemptSettings;

/** What ranks jobs for preemption. */
public enum PreemptType {
  NONE,
  PARTITION_PRIO,
  QOS;

  /** Formats before 5 cannot store a preemption, so their clusters have none. */
  public static PreemptType of(ClusterState state) {
    if (state.config().preemptMode() == 0 || !state.facts().format().atLeast(Format.V5)) {
      return NONE;
    }
    return switch (PreemptSettings.TYPE.in(state.config())) {
      case "preempt/partition_prio", "partition_prio" -> PARTITION_PRIO;
      case "preempt/qos", "qos" -> QOS;
      default -> NONE;
    };
  }
}
