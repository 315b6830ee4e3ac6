package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.partition.DefaultPartition;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Which partitions a job is for. */
public final class PartitionChoice {

  private PartitionChoice() {}

  /**
   * The partitions of a request.
   *
   * @param names those that take submissions; empty when refused
   * @param refusal why there are none
   * @param text what the client is told besides, or null
   */
  public record Choice(List<PartitionName> names, SlurmError refusal, String text) {}

  /** The partitions asked for, or that of the reservation, or the default one. */
  public static Choice partitions(Change change, JobRequest request) {
    PartitionName reserved =
        Reservations.find(change.reservations(), request.reservation())
            .map(Reservation::partition)
            .orElse(null);
    boolean open = request.partitions().isEmpty() && reserved != null;
    return partitions(change, open ? List.of(reserved) : request.partitions());
  }

  /** The partitions asked for, or the default one. */
  public static Choice partitions(Change change, List<PartitionName> asked) {
    List<PartitionName> names =
        change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION)
            ? asked.stream().distinct().toList()
            : asked;
    if (asked.isEmpty()) {
      PartitionName usual = defaultPartition(change);
      if (usual == null) {
        return new Choice(List.of(), SlurmError.ESLURM_DEFAULT_PARTITION_NOT_SET, null);
      }
      names = List.of(usual);
    }
    List<PartitionName> open = new ArrayList<>();
    for (PartitionName name : names) {
      Partition partition = change.partition(name);
      if (partition == null) {
        String text = "invalid partition specified: " + name.value();
        return new Choice(List.of(), SlurmError.ESLURM_INVALID_PARTITION_NAME, text);
      }
      if (PartitionStateFlag.SUBMIT.isIn(partition.stateUp())) {
        open.add(name);
      } else if (change.follows(ClusterRule.ALTERNATE_PARTITIONS_TAKE_JOBS)) {
        alternate(change, partition)
            .filter(other -> !open.contains(other) && !asked.contains(other))
            .ifPresent(open::add);
      }
    }
    return open.isEmpty()
        ? new Choice(List.of(), SlurmError.ESLURM_PARTITION_NOT_AVAIL, null)
        : new Choice(open, null, null);
  }

  /** True if a client names several partitions, even if only one of them takes jobs. */
  public static boolean isList(List<PartitionName> asked) {
    return asked.stream().distinct().count() > 1;
  }

  /** The order in which partitions check a job, which decides the error. */
  static List<PartitionName> asChecked(Change change, List<PartitionName> names) {
    boolean byTier =
        names.size() > 1
            && change.follows(SubmissionRule.CHECKS_KEEP_SLURMS_ORDER)
            && Behaviour.PARTITIONS_ADMIT_BY_TIER.in(EmulatedRelease.of(change.config()));
    return byTier ? PartitionOrder.byTier(change, names) : names;
  }

  /** The first in the chain of its alternates that takes submissions. */
  private static Optional<PartitionName> alternate(Change change, Partition closed) {
    Set<PartitionName> seen = new HashSet<>();
    Partition next = closed;
    while (next != null && seen.add(next.name())) {
      if (PartitionStateFlag.SUBMIT.isIn(next.stateUp())) {
        return Optional.of(next.name());
      }
      next = next.alternate() == null ? null : change.partition(PartitionName.of(next.alternate()));
    }
    return Optional.empty();
  }

  /** The default partition's name; null if there is none. */
  public static PartitionName defaultPartition(Change change) {
    Partition usual = DefaultPartition.among(change.partitions());
    return usual == null ? null : usual.name();
  }
}
