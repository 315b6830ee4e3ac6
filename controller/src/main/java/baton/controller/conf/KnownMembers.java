package baton.controller.conf;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Members of AllowGroups are a fact of a host and not of slurm.conf. Where the name service did not
 * answer when slurm.conf was read, a partition has groups and nobody in them, not even root.
 */
public final class KnownMembers {
  /** Of all partitions together: 8 MiB in a command of 16. */
  private static final int MOST_MEMBERS = 2 << 20;

  private KnownMembers() {}

  /** Whether nobody could be asked yet who is in a partition's groups. */
  public static boolean areUnknown(Partition partition) {
    return partition.allowGroups() != null && partition.allowUids().isEmpty();
  }

  /** The same of a reservation. */
  public static boolean areUnknown(Reservation reservation) {
    return reservation.groups() != null && reservation.memberIds().isEmpty();
  }

  /** The configuration with the members that the cluster knew until now where it has none. */
  public static ClusterConfig complete(ClusterConfig config, ClusterState state) {
    if (config.partitions().stream().noneMatch(KnownMembers::areUnknown)) {
      return config;
    }
    return config.toBuilder()
        .partitions(
            config.partitions().stream()
                .map(one -> areUnknown(one) ? complete(one, state) : one)
                .toList())
        .build();
  }

  private static Partition complete(Partition partition, ClusterState state) {
    return state.partitions().values().stream()
        .filter(one -> Objects.equals(one.allowGroups(), partition.allowGroups()))
        .findFirst()
        .map(one ->
            partition.toBuilder().allowUids(one.allowUids()).allowGids(one.allowGids()).build())
        .orElse(partition);
  }

  /** A configuration goes in one command: partitions beyond its size get their members later. */
  public static ClusterConfig fitted(ClusterConfig config) {
    List<Partition> partitions = new ArrayList<>();
    int room = MOST_MEMBERS;
    for (Partition one : config.partitions()) {
      boolean fits = one.allowUids().size() <= room;
      room -= fits ? one.allowUids().size() : 0;
      partitions.add(fits ? one : one.toBuilder().allowUids(Longs.EMPTY).build());
    }
    return config.toBuilder().partitions(List.copyOf(partitions)).build();
  }

  /** Whether two configurations say the same, whoever is in their groups. */
  public static boolean areSame(ClusterConfig one, ClusterConfig other) {
    return one.equals(other) || without(one).equals(without(other));
  }

  private static ClusterConfig without(ClusterConfig config) {
    return config.toBuilder()
        .partitions(
            config.partitions().stream()
                .map(one -> one.toBuilder().allowUids(Longs.EMPTY).allowGids(Longs.EMPTY).build())
                .toList())
        .build();
  }
}
