package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.partition.JobsPartition;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;

/** Checks the time and nodes of a new job against the most that any of its partitions allows. */
final class WidestLimits {
  private static final int SECONDS_PER_MINUTE = 60;

  private WidestLimits() {}

  /** Returns why the job is refused; null if it is not. */
  static SlurmError refusal(
      Change change, JobRequest request, QosId qos, List<PartitionName> names) {
    long most = 0;
    long mostNodes = 1;
    long leastNodes = Long.MAX_VALUE;
    for (PartitionName name : names) {
      Partition partition = JobsPartition.of(change.state(), request, qos, change.partition(name));
      most = Math.max(most, partition.maxTimeMinutes());
      mostNodes = Math.max(mostNodes, partition.maxNodes());
      leastNodes = Math.min(leastNodes, partition.minNodes());
    }
    // a partition that is down has checked none of these
    boolean enforced =
        change.config().enforcePartLimits() != 0
            && change.follows(SubmissionRule.DOWN_PARTITIONS_ENFORCE_LIMITS);
    boolean tooFew = request.maxNodes() != 0 && request.maxNodes() < leastNodes;
    if (enforced && (tooFew || request.minNodes() > mostNodes)) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    boolean unlimited = request.timeLimitMinutes() == NoVal.NO_VAL;
    if (enforced
        && !unlimited
        && request.timeMinMinutes() == 0
        && request.timeLimitMinutes() > most) {
      return SlurmError.ESLURM_INVALID_TIME_LIMIT;
    }
    if (unlimited && change.partition(names.get(0)).defaultTimeMinutes() == 0) {
      return SlurmError.ESLURM_INVALID_TIME_LIMIT;
    }
    boolean tooLong =
        request.timeMinMinutes() > most
            || (!unlimited && request.timeMinMinutes() > request.timeLimitMinutes());
    if (tooLong
        && !(change.follows(SubmissionRule.QOS_MAY_LIFT_TIME_MIN) && liftsTime(change, qos))) {
      return SlurmError.ESLURM_INVALID_TIME_MIN_LIMIT;
    }
    return request.deadline() == null ? null : deadline(change, request);
  }

  /** Repeats the checks for a job that gets the DefaultTime of its first partition. */
  static SlurmError ofDefaultTime(
      Change change, JobRequest request, QosId qos, List<PartitionName> names) {
    long minutes = change.partition(names.get(0)).defaultTimeMinutes();
    if (request.timeLimitMinutes() != NoVal.NO_VAL
        || minutes == NoVal.NO_VAL
        || !change.follows(SubmissionRule.DEFAULT_TIMES_ARE_CHECKED)) {
      return null;
    }
    return refusal(change, request.toBuilder().timeLimitMinutes(minutes).build(), qos, names);
  }

  private static boolean liftsTime(Change change, QosId qos) {
    long flags = change.state().accounting().qos().get(qos).map(Qos::flags).orElse(0L);
    return QosFlag.PARTITION_TIME_LIMIT.isIn(flags);
  }

  /** The least time that a job asked for must fit between its earliest start and its deadline. */
  private static SlurmError deadline(Change change, JobRequest request) {
    Instant now = change.now();
    boolean heedsBegin =
        change.follows(SubmissionRule.DEFAULT_TIMES_ARE_CHECKED)
            && Behaviour.TIME_LIMITS_MEET_DEADLINES.in(EmulatedRelease.of(change.config()));
    Instant start = heedsBegin ? earliest(request, now) : now;
    long least = request.timeMinMinutes();
    if (request.deadline().isBefore(start)) {
      return SlurmError.ESLURM_INVALID_TIME_LIMIT;
    }
    if (least != 0 && request.deadline().isBefore(start.plusSeconds(least * SECONDS_PER_MINUTE))) {
      return SlurmError.ESLURM_INVALID_TIME_MIN_LIMIT;
    }
    long limit = request.timeLimitMinutes();
    boolean judged = least == 0 && limit != NoVal.NO_VAL;
    return judged
            && Behaviour.TIME_LIMITS_MEET_DEADLINES.in(EmulatedRelease.of(change.config()))
            && request
                .deadline()
                .isBefore(earliest(request, now).plusSeconds(limit * SECONDS_PER_MINUTE))
        ? SlurmError.ESLURM_INVALID_TIME_LIMIT
        : null;
  }

  private static Instant earliest(JobRequest request, Instant now) {
    return Instants.later(now, request.beginTime());
  }
}
