package baton.controller.scheduler.queue;

import baton.controller.command.JobWait;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeAllocation;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.EligibleTime;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What a plan tells of jobs that wait, where that differs from what the state says already. */
public final class PendingReport {
  /** An expected start that moved by less is not worth telling. */
  private static final Duration SAME_START = Duration.ofSeconds(60);

  private final ClusterState snapshot;
  private final Instant now;
  private final Map<JobId, JobWait> told = new LinkedHashMap<>();

  public PendingReport(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
  }

  /** The first of them, which are then forgotten. */
  public List<JobWait> take(int most) {
    List<JobWait> taken = new ArrayList<>();
    Iterator<JobWait> next = told.values().iterator();
    while (next.hasNext() && taken.size() < most) {
      taken.add(next.next());
      next.remove();
    }
    return taken;
  }

  public boolean isEmpty() {
    return told.isEmpty();
  }

  /** Withdraws the expected start of a job that keeps its reason. */
  public void withdrawStart(Job job) {
    if (!told.containsKey(job.id())) {
      put(job, job.reason(), job.stateDescription());
    }
  }

  /** A job that waits without an expectation. */
  public void put(Job job, JobReason reason, String text) {
    put(job, reason, text, null, null, null);
  }

  /**
   * A job that waits; this replaces what was told of it before.
   *
   * @param start when it is expected to start, or null
   * @param nodes where, or null
   * @param partition which of its partitions was tried last; null to keep the one told before
   */
  public void put(
      Job job,
      JobReason reason,
      String text,
      Instant start,
      String nodes,
      PartitionName partition) {
    JobWait before = partition == null ? told.get(job.id()) : null;
    PartitionName tried = before == null ? partition : before.partition();
    boolean same =
        job.reason() == reason
            && Objects.equals(job.stateDescription(), text)
            && Objects.equals(job.expectedNodes(), nodes)
            && (tried == null || tried.equals(job.partition()))
            && isNear(job.expectedStart(), start);
    // only a report makes a job eligible, and its reason may outlast its reservation's start
    if (same && !becomesEligible(job)) {
      told.remove(job.id());
      return;
    }
    told.put(
        job.id(),
        JobWait.builder()
            .jobId(job.id())
            .version(job.version())
            .reason(reason)
            .stateDescription(text)
            .expectedStart(start)
            .expectedNodes(nodes)
            .partition(tried)
            .build());
  }

  /** True if the job's reservation has begun with nodes, but no plan has made it eligible. */
  private boolean becomesEligible(Job job) {
    return job.eligibleTime() == null
        && job.priority() != 0
        && job.dependencySatisfied()
        && !EligibleTime.isDeferredBy(job.reason())
        && !EligibleTime.isRevokedBy(job.reason())
        && !Reservations.namesOf(job.request()).isEmpty()
        && Reservations.areUsable(snapshot.reservations(), job.request(), now);
  }

  private static boolean isNear(Instant before, Instant after) {
    if (before == null || after == null) {
      return before == null && after == null;
    }
    return Duration.between(before, after).abs().compareTo(SAME_START) < 0;
  }

  public static String nodes(Allocation allocation) {
    List<String> names = new ArrayList<>();
    for (NodeAllocation share : allocation.nodes()) {
      names.add(share.node().value());
    }
    return HostList.of(names).ranged();
  }
}
