package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.partition.JobsPartition;
import baton.protocol.type.NoVal;
import java.time.Instant;

/**
 * The time limit of a job that has none: what the limits of its QOS and association leave it.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
public final class WallLimits {
  private long ofJob = NoVal.NO_VAL;
  private long ofGroup = NoVal.NO_VAL;

  private WallLimits() {}

  /**
   * Minutes; NO_VAL where no limit says anything.
   *
   * @param own the only one of the job's partitions that counted before format 5
   */
  public static long tightest(
      ClusterState state,
      JobRequest request,
      PartitionName own,
      AssociationId association,
      QosId qos) {
    long minutes = tightest(state, own, association, qos);
    if (state.facts().format().atLeast(Format.V5)) {
      for (PartitionName other : request.partitions()) {
        minutes = Math.min(minutes, tightest(state, other, association, qos));
      }
      if (minutes == 0) {
        // With a time limit of 0, the job would pass the limit, start and time out at once.
        return NoVal.NO_VAL;
      }
      // it waits as one that asked for so much, and is not ended before its --time-min
      minutes = Math.max(minutes, request.timeMinMinutes());
    }
    return minutes;
  }

  /**
   * Gives a job without a time limit what limits leave it, as at its submission. Where no partition
   * allows that much, it keeps none and gets MaxTime.
   */
  public static void give(ClusterState state, Job.Builder next, Instant now) {
    Job job = next.build();
    if (job.timeLimitMinutes() != NoVal.NO_VAL) {
      return;
    }
    long minutes = left(state, job, now);
    if (minutes != NoVal.NO_VAL) {
      derive(next, minutes);
    }
  }

  /**
   * Minutes that limits leave a job; NO_VAL if they say nothing, or no partition allows so much.
   */
  public static long left(ClusterState state, Job job, Instant now) {
    return ifAllowed(state, job, ofAllLimits(state, job, now));
  }

  /**
   * As {@link #left}, after a change of limits. If they still give the job the time that it has, it
   * keeps that even above MaxTime: an unrelated change must not start it.
   */
  public static long renewed(ClusterState state, Job job, Instant now) {
    long minutes = ofAllLimits(state, job, now);
    return minutes == job.timeLimitMinutes() ? minutes : ifAllowed(state, job, minutes);
  }

  private static long ofAllLimits(ClusterState state, Job job, Instant now) {
    return Math.min(
        tightest(state, job.request(), job.partition(), job.associationId(), job.qosId()),
        MinuteLimits.given(state, job.request(), CountedFor.of(job), now));
  }

  private static long ifAllowed(ClusterState state, Job job, long minutes) {
    JobRequest limited = job.request().toBuilder().timeLimitMinutes(minutes).build();
    boolean isAllowed =
        limited.partitions().stream()
            .flatMap(name -> state.partitions().get(name).stream())
            .map(partition -> JobsPartition.of(state, limited, job.qosId(), partition))
            .anyMatch(partition -> minutes <= partition.maxTimeMinutes());
    return isAllowed ? minutes : NoVal.NO_VAL;
  }

  /** A job with another of its QOS. If it named no time, it takes no more than that one allows. */
  public static Job under(ClusterState state, Job job, QosId qos, PartitionName where) {
    if (qos.equals(job.qosId())) {
      return job;
    }
    Job.Builder next = job.toBuilder().qosId(qos);
    long minutes = tightest(state, job.request(), where, job.associationId(), qos);
    boolean isCut =
        job.timeLimitMinutes() == NoVal.NO_VAL
            ? state
                .partitions()
                .get(where)
                .filter(partition -> minutes < LimitedJob.minutes(job, partition))
                .isPresent()
            : job.timeLimitFollows() && minutes < job.timeLimitMinutes();
    if (isCut && minutes != NoVal.NO_VAL) {
      derive(next, minutes);
    }
    return next.build();
  }

  private static void derive(Job.Builder job, long minutes) {
    job.request(job.request().toBuilder().timeLimitMinutes(minutes).build())
        .timeLimitMinutes(minutes)
        .timeLimitFollows(true);
  }

  private static long tightest(
      ClusterState state, PartitionName partition, AssociationId association, QosId qos) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return NoVal.NO_VAL;
    }
    WallLimits limits = new WallLimits();
    for (Qos one : QosOrder.of(state, partition, qos)) {
      limits.add(one.maxWallMinutesPerJob(), one.groupWallMinutes());
    }
    Association own = state.accounting().associations().get(association).orElse(null);
    for (Association one = own; one != null; one = state.accounting().above(one)) {
      limits.add(
          one.id().equals(association) ? one.maxWallMinutesPerJob() : NoVal.NO_VAL,
          one.groupWallMinutes());
    }
    return Math.min(limits.ofJob, limits.ofGroup);
  }

  private void add(long perJob, long perGroup) {
    if (ofJob == NoVal.NO_VAL && QosOrder.isSet(perJob)) {
      ofJob = perJob;
    }
    if (ofGroup == NoVal.NO_VAL && QosOrder.isSet(perGroup)) {
      ofGroup = perGroup;
    }
  }
}
