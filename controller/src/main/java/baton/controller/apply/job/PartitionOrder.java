package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;

/** In which order a job's partitions are named and tried where it does not matter otherwise. */
public final class PartitionOrder {
  private PartitionOrder() {}

  /**
   * Orders a pending job's partitions by tier. From 24.05 the last becomes its current partition.
   * Before, the current one moves to the front.
   */
  public static void sort(Change change, Job.Builder job) {
    if (job.request().partitions().size() < 2) {
      return;
    }
    List<PartitionName> ordered = byTier(change, job.request().partitions());
    if (Behaviour.CHANGED_PARTITIONS_ARE_ORDERED.in(EmulatedRelease.of(change.config()))) {
      job.partition(ordered.get(ordered.size() - 1));
    } else if (!wouldPassItsEqual(change, ordered, job.partition())) {
      ordered.remove(job.partition());
      ordered.add(0, job.partition());
    }
    job.request(job.request().toBuilder().partitions(ordered).build());
  }

  /**
   * Under EnforcePartLimits=ALL, a trial ends in the last partition although all of them fit.
   * slurmctld then reorders only what it shows. Here the order also decides where the job runs.
   */
  private static boolean wouldPassItsEqual(
      Change change, List<PartitionName> ordered, PartitionName current) {
    int index = ordered.indexOf(current);
    return FirstAttempt.needsAllPartitions(change.config())
        && index > 0
        && change.partition(ordered.get(index - 1)).priorityTier()
            == change.partition(current).priorityTier();
  }

  /** The order before format 5: by tier, but first the one whose nodes could run the job. */
  public static List<PartitionName> fittingFirst(Change change, JobRequest request) {
    if (request.partitions().size() < 2) {
      return request.partitions();
    }
    List<PartitionName> ordered = byTier(change, request.partitions());
    for (PartitionName name : ordered) {
      if (change.feasibility().check(request, change.partition(name)) == null) {
        ordered.remove(name);
        ordered.add(0, name);
        break;
      }
    }
    return ordered;
  }

  public static List<PartitionName> byTier(Change change, List<PartitionName> names) {
    List<PartitionName> ordered = new ArrayList<>(names);
    ordered.sort(TierOrder.names(change.state()));
    return ordered;
  }
}
