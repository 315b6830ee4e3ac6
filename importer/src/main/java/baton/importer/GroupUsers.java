package baton.importer;

import baton.controller.conf.GroupMembers;
import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.SystemGroups;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Whom the groups of partitions and reservations let in. Who is in one this host alone knows, and a
 * directory may take minutes to tell: each list of groups is looked up once. For one thread.
 */
final class GroupUsers {
  private final Map<String, List<Long>> found;

  /** Whether the name service has failed: each further question would wait as long. */
  private boolean isSilent;

  /**
   * @param known the members of lists of groups that were looked up a moment ago
   */
  GroupUsers(Map<String, List<Long>> known) {
    this.found = new HashMap<>(known);
  }

  /** Looks up all groups of a state; tells the members of each list, none where that failed. */
  Map<String, List<Long>> ahead(ClusterState state) {
    ofPartitions(state);
    ofReservations(state);
    return Map.copyOf(found);
  }

  /**
   * Those in slurm.conf's own groups were looked up with it; scontrol may have named others. The
   * leader looks up the ids of those.
   */
  List<Partition> ofPartitions(ClusterState state) {
    Map<PartitionName, Partition> configured = new HashMap<>();
    state.config().partitions().forEach(one -> configured.put(one.name(), one));
    return state.partitions().values().stream()
        .map(one -> {
          Partition known = configured.get(one.name());
          String groups = known == null ? null : known.allowGroups();
          return Objects.equals(one.allowGroups(), groups)
              ? one
              : one.toBuilder()
                  .allowUids(allowed(one.allowGroups(), state.config()))
                  .allowGids(Longs.EMPTY)
                  .build();
        })
        .toList();
  }

  List<Reservation> ofReservations(ClusterState state) {
    ClusterConfig config = state.config();
    List<Reservation> all = new ArrayList<>();
    for (Reservation one : state.reservations().values()) {
      Longs ids =
          GroupMembers.ofReservation(
              members(one.groups()), config.slurmUserUid(), EmulatedRelease.of(config));
      all.add(one.toBuilder().memberIds(ids).build());
    }
    return all;
  }

  /** None where the name service does not answer: the leader asks again ({@code GroupWatch}). */
  private List<Long> members(String groups) {
    return groups == null ? List.of() : found.computeIfAbsent(groups, this::lookUp);
  }

  private List<Long> lookUp(String groups) {
    try {
      return isSilent ? List.of() : new SystemGroups().members(List.of(groups.split(",", -1)));
    } catch (NameServiceFailure silent) {
      isSilent = true;
      return List.of();
    }
  }

  private Longs allowed(String groups, ClusterConfig config) {
    List<Long> members = members(groups);
    return members.isEmpty()
        ? Longs.EMPTY
        : GroupMembers.ofPartition(members, config.slurmUserUid());
  }
}
