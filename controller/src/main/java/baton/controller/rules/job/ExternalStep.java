package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;

/** The step that holds what comes to a job's nodes from outside, such as by ssh. */
public final class ExternalStep {
  /** PrologFlags=Contain. */
  private static final int CONTAIN = 0x4;

  private ExternalStep() {}

  /** True if each job has one. */
  public static boolean isMade(ClusterConfig config) {
    return (config.prologFlags() & CONTAIN) != 0;
  }
}
