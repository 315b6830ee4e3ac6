package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.model.resource.Tres;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a partition lets a job ask for, checked in slurmctld's order: when it is submitted, and each
 * time that it is looked at.
 */
public final class PartitionLimits {

  private PartitionLimits() {}

  /**
   * Why the job is not let into the partition; null if it is.
   *
   * @param superUser whether root or SlurmUser asks
   * @param timeLimitMinutes the limit asked for; NO_VAL for none
   * @param size what its nodes have, as they are declared
   * @param withGroups whether AllowGroups is checked too
   */
  static SlurmError refusal(
      JobRequest request,
      boolean superUser,
      long timeLimitMinutes,
      Partition partition,
      Tres size,
      boolean withGroups) {
    SlurmError refusal = access(request, superUser, partition, withGroups);
    if (refusal != null) {
      return refusal;
    }
    if (!PartitionStateFlag.SCHEDULE.isIn(partition.stateUp())) {
      return null;
    }
    refusal = cpus(request, partition, size);
    refusal = refusal != null ? refusal : nodes(request, partition, size);
    return refusal != null ? refusal : time(timeLimitMinutes, partition);
  }

  /** All that {@link #refusal} may find, also in a partition that starts no jobs at present. */
  static Stream<SlurmError> refusals(
      JobRequest request,
      boolean superUser,
      long timeLimitMinutes,
      Partition partition,
      Tres size,
      boolean withGroups) {
    return Stream.of(
            access(request, superUser, partition, withGroups),
            cpus(request, partition, size),
            nodes(request, partition, size),
            time(timeLimitMinutes, partition))
        .filter(Objects::nonNull);
  }

  private static SlurmError cpus(JobRequest request, Partition partition, Tres size) {
    long most = partition.maxCpusPerNode();
    boolean tooMany =
        size.cpus() < request.minCpus()
            || (most != NoVal.INFINITE && size.nodes() < ceiling(request.minCpus(), most));
    return tooMany ? SlurmError.ESLURM_TOO_MANY_REQUESTED_CPUS : null;
  }

  private static SlurmError nodes(JobRequest request, Partition partition, Tres size) {
    boolean tooMany =
        size.nodes() < request.minNodes()
            || (request.maxNodes() != 0 && request.maxNodes() > partition.maxNodes());
    return tooMany || request.minNodes() < partition.minNodes()
        ? SlurmError.ESLURM_INVALID_NODE_COUNT
        : null;
  }

  private static SlurmError time(long timeLimitMinutes, Partition partition) {
    boolean tooLong =
        timeLimitMinutes != NoVal.NO_VAL && timeLimitMinutes > partition.maxTimeMinutes();
    return tooLong ? SlurmError.ESLURM_INVALID_TIME_LIMIT : null;
  }

  /** No number of nodes will do where each may give nothing. */
  private static long ceiling(long cpus, long ofNode) {
    return ofNode == 0 ? (cpus == 0 ? 0 : Long.MAX_VALUE) : (cpus + ofNode - 1) / ofNode;
  }

  /** What a job waits for that is refused so. */
  static JobReason reason(SlurmError refusal) {
    return switch (refusal) {
      case ESLURM_INVALID_TIME_LIMIT -> JobReason.PARTITION_TIME_LIMIT;
      case ESLURM_INVALID_NODE_COUNT -> JobReason.PARTITION_NODE_LIMIT;
      default -> JobReason.PARTITION_CONFIG;
    };
  }

  /** Why nothing starts in the partition; null if jobs do. */
  public static JobReason downReason(Partition partition) {
    if (partition.stateUp() == PartitionStateFlag.SUBMIT.bit()) {
      return JobReason.PARTITION_DOWN;
    }
    return partition.stateUp() == 0 ? JobReason.PARTITION_INACTIVE : null;
  }

  private static SlurmError access(
      JobRequest request, boolean superUser, Partition partition, boolean withGroups) {
    if (PartitionFlag.REQUIRES_RESERVATION.isIn(partition.flags())
        && request.reservation() == null) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (PartitionFlag.ROOT_ONLY.isIn(partition.flags()) && !superUser) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (PartitionFlag.NO_ROOT.isIn(partition.flags()) && request.userId().value() == 0) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (withGroups && isOutsideAllowGroups(request, partition)) {
      return SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP;
    }
    return submitsFrom(partition, request.submitHost()) ? null : SlurmError.ESLURM_ACCESS_DENIED;
  }

  /** True if the owner is in none of the groups that the partition is for. */
  public static boolean isOutsideAllowGroups(JobRequest request, Partition partition) {
    return partition != null
        && request.userId().value() != 0
        && !isFor(partition, request.userId(), request.groupId());
  }

  /**
   * True if AllowGroups lets a user in. A name service that does not list all its users hides those
   * who are members by their primary group, so the group that he works under counts too.
   */
  public static boolean isFor(Partition partition, Uid user, Gid group) {
    return partition.allowGroups() == null
        || partition.allowUids().stream().anyMatch(uid -> uid == user.value())
        || partition.allowGids().stream().anyMatch(gid -> gid == group.value());
  }

  /** True if job_submit plugins take the partition as open to a job that {@code caller} sends. */
  public static boolean mayUse(Partition partition, Uid caller, Uid owner, Gid group) {
    if (owner.equals(Uid.ROOT)) {
      return !PartitionFlag.NO_ROOT.isIn(partition.flags());
    }
    return (caller.equals(Uid.ROOT) || !PartitionFlag.ROOT_ONLY.isIn(partition.flags()))
        && isFor(partition, owner, group);
  }

  /** What slurmctld says from 23.02 of a job whose owner is in none of the groups; else null. */
  public static String allowGroupsText(JobRequest request, Partition partition) {
    return isOutsideAllowGroups(request, partition)
        ? "uid %d not in group permitted to use this partition (%s). groups allowed: %s"
            .formatted(request.userId().value(), partition.name().value(), partition.allowGroups())
        : null;
  }

  /** True if the partition has all nodes that a job names. */
  static boolean hasAll(ClusterState state, Partition partition, String named) {
    if (named == null) {
      return true;
    }
    try {
      return HostList.parse(named).hosts().stream()
          .map(NodeName::of)
          .allMatch(node -> state.has(partition.name(), node));
    } catch (HostListException notHosts) {
      return false;
    }
  }

  /** AllocNodes. */
  private static boolean submitsFrom(Partition partition, String host) {
    if (partition.allocNodes() == null) {
      return true;
    }
    try {
      return host != null && HostList.parse(partition.allocNodes()).contains(host);
    } catch (HostListException notHosts) {
      return false;
    }
  }
}
