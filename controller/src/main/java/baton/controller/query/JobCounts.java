package baton.controller.query;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.priority.Multifactor;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Jobs that have not ended, counted for associations with all above, and for QOS. For one answer.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
final class JobCounts {
  /** How many there are, and how many of them gather age. */
  record Count(long submitted, long accruing) {
    private static final Count NONE = new Count(0, 0);

    private Count plus(Count other) {
      return new Count(submitted + other.submitted, accruing + other.accruing);
    }
  }

  /**
   * The jobs of one QOS. Users and accounts stand in the order of their first jobs, and stay with a
   * count of 0 while the controller remembers a job of theirs.
   */
  static final class OfQos {
    private final Map<Uid, Count> users = new LinkedHashMap<>();
    private final Map<String, Count> accounts = new LinkedHashMap<>();
    private Count all = Count.NONE;

    private void add(Uid user, String account, Count count) {
      all = all.plus(count);
      users.merge(user, count, Count::plus);
      accounts.merge(account, count, Count::plus);
    }

    Count all() {
      return all;
    }

    Map<Uid, Count> users() {
      return users;
    }

    Map<String, Count> accounts() {
      return accounts;
    }
  }

  private final Map<AssociationId, Count> associations = new HashMap<>();
  private final Map<QosId, OfQos> qos = new HashMap<>();

  private JobCounts() {}

  /** As if there were no job. */
  static JobCounts none() {
    return new JobCounts();
  }

  static JobCounts of(ClusterState state, Instant now) {
    Accounting accounting = state.accounting();
    Map<PartitionName, QosId> limited = new HashMap<>();
    for (Partition one : state.partitions().values()) {
      accounting.qos(one.qos()).ifPresent(its -> limited.put(one.name(), its.id()));
    }
    JobCounts counts = new JobCounts();
    for (Job job : state.jobs().values()) {
      boolean accrues =
          JobLifecycle.isPending(job)
              && !Multifactor.accruesAlways(state.config())
              && JobTimes.accruing(state.config(), job, now) != null;
      counts.add(accounting, job, accrues, limited);
    }
    return counts;
  }

  private void add(
      Accounting accounting, Job job, boolean accrues, Map<PartitionName, QosId> limited) {
    Association own = accounting.associations().get(job.associationId()).orElse(null);
    if (own == null) {
      return;
    }
    long tasks = JobLifecycle.isFinished(job) ? 0 : JobArrays.jobCount(job);
    Count count = new Count(tasks, accrues ? tasks : 0);
    for (Association one = own; one != null; one = accounting.above(one)) {
      associations.merge(one.id(), count, Count::plus);
    }
    Uid user = job.request().userId();
    of(job.qosId()).add(user, own.account(), count);
    // it counts once for the QOS of each partition where it may run, and ages in its own alone
    Set<QosId> counted = new HashSet<>(Set.of(job.qosId()));
    for (PartitionName partition : CountedFor.of(job).partitions()) {
      QosId other = limited.get(partition);
      if (other != null && counted.add(other)) {
        of(other).add(user, own.account(), new Count(tasks, 0));
      }
    }
  }

  Count of(AssociationId id) {
    return associations.getOrDefault(id, Count.NONE);
  }

  OfQos of(QosId id) {
    return qos.computeIfAbsent(id, any -> new OfQos());
  }
}
