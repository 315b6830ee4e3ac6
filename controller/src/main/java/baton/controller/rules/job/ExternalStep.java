package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.flag.PrologFlag;

/** The step that holds what comes to a job's nodes from outside, such as by ssh. */
public final class ExternalStep {

  private ExternalStep() {}

  /** True if each job has one. */
  public static boolean isMade(ClusterConfig config) {
    return PrologFlag.CONTAIN.isIn(config.prologFlags());
  }
}
