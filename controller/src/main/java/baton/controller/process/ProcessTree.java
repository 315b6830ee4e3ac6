package baton.controller.process;

import java.util.List;

/** A process and all that it has started. */
public final class ProcessTree {
  private ProcessTree() {}

  /**
   * Kills the parent first: a script that outlived its program would go on with its next command.
   * The streams of the process stay open.
   */
  public static void kill(Process parent) {
    // One that has ended has no children, and the search reads every process of the host.
    if (parent.isAlive()) {
      List<ProcessHandle> descendants = parent.descendants().toList();
      parent.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
