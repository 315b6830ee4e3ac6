package baton.controller.rules.placement;

/** A node that a placement may take. */
public interface Candidate {
  /** Its place in the cluster's node order. */
  int index();

  /** The CPUs that it offers. */
  int cpus();

  /** Lighter nodes are taken first. */
  long weight();
}
