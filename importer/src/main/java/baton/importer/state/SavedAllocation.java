package baton.importer.state;

import baton.protocol.state.SavedJob;

/**
 * Whether the resources in a job's record were allocated. slurmctld also saves those that it
 * selected for a job that then could not start, because of max_powered_nodes or busy MPI ports.
 */
public final class SavedAllocation {
  private static final long BASE_STATE = 0xff;
  private static final long RUNNING = 1;
  private static final long SUSPENDED = 2;
  private static final long COMPLETING = 1L << 15;

  private SavedAllocation() {}

  /** A start names the job's nodes, and a requeue keeps them until its cleanup ends. */
  public static boolean isAbsent(SavedJob job) {
    long state = job.jobState() & BASE_STATE;
    boolean mustHold = state == RUNNING || state == SUSPENDED || (job.jobState() & COMPLETING) != 0;
    return job.nodes() == null && !mustHold;
  }
}
