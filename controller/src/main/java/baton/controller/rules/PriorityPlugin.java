package baton.controller.rules;

import baton.controller.model.ClusterConfig;

/** The PriorityType of slurm.conf. */
public final class PriorityPlugin {
  private PriorityPlugin() {}

  /** True for priority/multifactor, the only plugin that counts usage. */
  public static boolean isMultifactor(ClusterConfig config) {
    return config.priorityType().endsWith("multifactor");
  }
}
