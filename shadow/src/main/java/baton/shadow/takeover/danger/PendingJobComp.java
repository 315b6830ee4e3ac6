package baton.shadow.takeover.danger;

import baton.controller.access.ClusterAccess;
import baton.controller.model.ClusterState;
import baton.controller.model.JobCompRecord;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import java.io.IOException;
import java.time.Duration;

/**
 * Job completion records that the leader has still to deliver. slurmctld can be given only those
 * for Elasticsearch, so a handback loses all others.
 */
public final class PendingJobComp {
  /** Longer than the leader's pause between two attempts. */
  public static final Duration PATIENCE = Duration.ofSeconds(35);

  /** Clients wait meanwhile. */
  private static final Duration WHILE_CLOSED = Duration.ofSeconds(3);

  private final ClusterAccess controllers;
  private final Duration patience;

  /**
   * @param patience how long to wait for the next record
   */
  public PendingJobComp(ClusterAccess controllers, Duration patience) {
    this.controllers = controllers;
    this.patience = patience;
  }

  /** How many records a handback of this state would lose. */
  public static long in(ClusterState state) {
    return waiting(state, state.facts().lastJobCompRecord());
  }

  /**
   * Waits for the records that the state has, for as long as the leader makes progress.
   *
   * @param force whether to wait for {@code patience} in all
   * @return the latest state. If those records are delivered it lacks newer ones, which will be.
   */
  public ClusterState settled(ClusterState state, boolean force)
      throws IOException, InterruptedException {
    JobCompId last = state.facts().lastJobCompRecord();
    long left = in(state);
    ClusterState latest = state;
    long since = System.nanoTime();
    while (left > 0 && System.nanoTime() - since < patience.toNanos()) {
      latest = controllers.laterState(since, patience);
      long before = left;
      left = waiting(latest, last);
      if (left < before && !force) {
        since = System.nanoTime();
      }
    }
    return left == 0 && cannotBeHandedBack(latest)
        ? latest.toBuilder().jobCompRecords(SortedTable.empty()).build()
        : latest;
  }

  /** Waits for the jobs that ended just before the ports were closed. */
  public void awaitLast(ClusterState earlier) throws IOException, InterruptedException {
    long since = System.nanoTime();
    if (!cannotBeHandedBack(earlier)) {
      return;
    }
    ClusterState latest = controllers.state();
    while (!latest.jobCompRecords().isEmpty()
        && System.nanoTime() - since < WHILE_CLOSED.toNanos()) {
      latest = controllers.laterState(since, WHILE_CLOSED);
    }
  }

  private static long waiting(ClusterState state, JobCompId last) {
    return cannotBeHandedBack(state)
        ? state.jobCompRecords().values().stream()
            .map(JobCompRecord::id)
            .filter(id -> id.compareTo(last) <= 0)
            .count()
        : 0;
  }

  private static boolean cannotBeHandedBack(ClusterState state) {
    return JobCompSettings.TYPE
        .in(state.config())
        .filter(type -> type != JobCompType.ELASTICSEARCH)
        .isPresent();
  }
}
