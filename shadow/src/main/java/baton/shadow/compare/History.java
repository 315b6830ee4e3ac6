package baton.shadow.compare;

import baton.controller.model.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What slurmctld's state was. Any thread. */
public interface History {
  /** What slurmctld saves in a file of its own. */
  enum Part {
    JOBS,
    NODES,
    PARTITIONS
  }

  /**
   * The first state that certainly has what slurmctld knew of a part at some moment. Some changes,
   * such as the cancellation of a waiting job, are saved only with the next, or after five minutes.
   *
   * @return empty until there is one
   */
  Optional<ClusterState> savedAfter(Instant moment, Part part);

  /**
   * Whether all that slurmctld knew at that moment is known here by now.
   *
   * @param accounts whether accounts and what they have used belong to it
   */
  boolean isSettled(Instant moment, boolean accounts);

  /**
   * The states between which slurmctld's own was from one moment to another, the latest last.
   *
   * @return empty if the first of them is forgotten, or was never known, or if slurmctld has not
   *     saved in time
   */
  List<ClusterState> around(Instant from, Instant to, boolean accounts);

  /** slurmctld took a job at that moment, so it saves its jobs within seconds if it can. */
  void submittedAt(Instant moment);

  /** When slurmctld has read the slurm.conf that is known here. */
  Instant configuredAt();
}
