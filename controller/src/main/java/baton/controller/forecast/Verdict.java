package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import java.time.Instant;

/** Judges a waiting job without a look at the queue, and so at any length of it. */
@FunctionalInterface
public interface Verdict {
  /** False if somebody must act, or usage decay, before the job can start. */
  boolean waitingHelps(ClusterState state, Job job, Instant now);
}
