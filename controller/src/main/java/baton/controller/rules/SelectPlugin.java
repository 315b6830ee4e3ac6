package baton.controller.rules;

import baton.controller.model.ClusterConfig;

/** The select plugin that SelectType names. */
public final class SelectPlugin {
  private static final long CONS_RES = 101;
  private static final long LINEAR = 102;
  private static final long CONS_TRES = 109;

  private SelectPlugin() {}

  public static boolean isLinear(ClusterConfig config) {
    return "select/linear".equals(config.selectType());
  }

  /**
   * The number by which releases up to 24.11 name it in messages. slurmd 22.05 loads only the
   * configured plugin, and cannot read a message that names another.
   */
  public static long idOf(ClusterConfig config) {
    if ("select/cons_res".equals(config.selectType())) {
      return CONS_RES;
    }
    return isLinear(config) ? LINEAR : CONS_TRES;
  }
}
