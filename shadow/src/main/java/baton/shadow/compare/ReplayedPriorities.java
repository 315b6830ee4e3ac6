package baton.shadow.compare;

import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.priority.Multifactor;
import baton.controller.rules.share.ShareTree;
import baton.controller.rules.tres.JobTres;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Priorities in a replay. Fair share follows what jobs have used there: with slurmctld's factors, a
 * user who gets more in the replay would never pay for it. Usage is slurmctld's plus the difference
 * between both sides, so that it follows resets and includes the time before the replay. For one
 * thread.
 */
final class ReplayedPriorities {
  /** Billed seconds that each association has had more in the replay; negative for fewer. */
  private final Map<AssociationId, Double> surplus = new HashMap<>();

  private ClusterState cluster;
  private Instant calculatedAt;

  /** Null under priority/basic. */
  private Multifactor factors;

  /** A job has run for so many seconds in the replay, or under slurmctld if they are negative. */
  void charge(Job job, long seconds) {
    if (factors != null) {
      double factor =
          cluster
              .accounting()
              .qos()
              .get(job.qosId())
              .map(Qos::usageFactor)
              .filter(one -> one >= 0)
              .orElse(1.0);
      double billed = JobTres.held(cluster, job).billing() * factor * seconds;
      surplus.merge(job.associationId(), billed, Double::sum);
    }
  }

  /** Takes slurmctld's next state, and returns it with the replay's usage. */
  ClusterState follow(ClusterState real, Instant now) {
    if (!PriorityPlugin.isMultifactor(real.config())) {
      factors = null;
      return real;
    }
    boolean isDue =
        factors == null
            || !now.isBefore(calculatedAt.plusSeconds(real.config().priority().calcPeriodSeconds()))
            || !real.accounting().equals(cluster.accounting());
    Usages usages = isDue ? calculate(real, now) : cluster.usages();
    cluster = real.toBuilder().usages(usages).build();
    factors = Multifactor.of(cluster);
    return cluster;
  }

  private Usages calculate(ClusterState real, Instant now) {
    double halfLife = real.config().priority().halfLifeSeconds();
    if (calculatedAt != null && halfLife > 0) {
      double left = Math.pow(0.5, Duration.between(calculatedAt, now).toSeconds() / halfLife);
      surplus.replaceAll((id, billed) -> billed * left);
    }
    calculatedAt = now;
    surplus.keySet().retainAll(real.accounting().associations().keys());
    Usages usages = real.usages();
    for (Map.Entry<AssociationId, Double> one : surplus.entrySet()) {
      Usage theirs = usages.of(one.getKey());
      Usage ours =
          theirs.toBuilder()
              .billedSeconds(Math.max(0, theirs.billedSeconds() + one.getValue()))
              .build();
      usages =
          usages.with(AssociationUsage.builder().association(one.getKey()).usage(ours).build());
    }
    return ShareTree.ranked(real.toBuilder().usages(usages).build(), factor -> factor);
  }

  /** A waiting job with its priority as of the last calculation. */
  Job of(Job job) {
    if (factors == null || !Multifactor.weighs(job)) {
      return job;
    }
    Partition partition = cluster.partitions().get(job.partition()).orElse(null);
    long priority = factors.recalculated(job, factors.of(job, partition, calculatedAt));
    return priority == job.priority() ? job : job.toBuilder().priority(priority).build();
  }
}
