package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.ImplicitNodes;
import baton.protocol.type.NoVal;

/**
 * A partition as it is for one job: where the job's QOS or an operator lifts a limit, it is as wide
 * as the job asks for.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, node_scheduler.c.
 */
public final class JobsPartition {
  private JobsPartition() {}

  /** A partition as it is for a job; null if there is none. */
  public static Partition of(ClusterState state, Job job, Partition partition) {
    boolean anyTime = (job.liftedLimits() & LiftedLimit.TIME) != 0;
    long lifted = lifted(state, job.qosId()) | (anyTime ? QosFlag.PARTITION_TIME_LIMIT.bit() : 0);
    return of(state, lifted, job.request(), job.timeLimitMinutes(), partition);
  }

  /** The same for a job that is submitted. */
  public static Partition of(
      ClusterState state, JobRequest request, QosId qos, Partition partition) {
    return of(state, lifted(state, qos), request, request.timeLimitMinutes(), partition);
  }

  /** A job's time limit in a partition: cut to MaxTime where its --time-min allows that. */
  public static long timeLimitMinutes(Job job, Partition partition) {
    long least = job.request().timeMinMinutes();
    long limit = job.timeLimitMinutes();
    boolean shrinks =
        partition != null
            && limit != NoVal.NO_VAL
            && least > 0
            && least <= partition.maxTimeMinutes();
    return shrinks ? Math.min(limit, partition.maxTimeMinutes()) : limit;
  }

  private static long lifted(ClusterState state, QosId qos) {
    return state.accounting().qos().get(qos).map(Qos::flags).orElse(0L);
  }

  private static Partition of(
      ClusterState state, long lifted, JobRequest request, long minutes, Partition partition) {
    boolean fewer = QosFlag.PARTITION_MIN_NODES.isIn(lifted);
    boolean more = QosFlag.PARTITION_MAX_NODES.isIn(lifted);
    boolean longer = QosFlag.PARTITION_TIME_LIMIT.isIn(lifted) && minutes != NoVal.NO_VAL;
    if (partition == null || !(fewer || more || longer)) {
      return partition;
    }
    Partition.Builder own = partition.toBuilder();
    if (fewer) {
      own.minNodes(Math.min(partition.minNodes(), request.minNodes()));
    }
    if (more) {
      own.maxNodes(Math.max(partition.maxNodes(), mostNodes(state, request)));
    }
    if (longer) {
      own.maxTimeMinutes(Math.max(partition.maxTimeMinutes(), minutes));
    }
    return own.build();
  }

  /** SubmissionRule.QOS_LIFTS_NODE_LIMITS_IN_EACH_CHECK. */
  private static long mostNodes(ClusterState state, JobRequest request) {
    boolean byTasks =
        state.facts().format().atLeast(Format.V5)
            && ImplicitNodes.apply(request, EmulatedRelease.of(state.config()));
    return byTasks
        ? ImplicitNodes.limit(request)
        : Math.max(request.minNodes(), request.maxNodes());
  }
}
