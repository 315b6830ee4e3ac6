package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What slurm.conf makes of partitions, and what it leaves as scontrol has made it.
 *
 * <p>A start keeps what was changed by hand, as slurmctld does with {@code -R} and where its backup
 * takes over; only what slurm.conf says otherwise since then counts. A reconfiguration takes
 * slurm.conf's partitions, but for what ReconfigFlags keeps. slurmctld then kills the jobs of a
 * partition that slurm.conf does not have: here one that was made by hand stays while it is in use.
 */
final class ConfiguredPartitions {
  private static final String ALL = "ALL";

  private ConfiguredPartitions() {}

  /**
   * Puts them in force.
   *
   * @param before the configuration until now
   */
  static void configure(Change change, Configure command, ClusterConfig before) {
    boolean keepAll = change.facts().keepsPartitions() || keeps(command, Settings.KEEP_PART_INFO);
    boolean keepState = keepAll || keeps(command, Settings.KEEP_PART_STATE);
    boolean byHand = change.follows(ClusterRule.PARTITIONS_BY_HAND_OUTLIVE_STARTS);
    Map<PartitionName, Partition> was = byHand ? byName(before) : Map.of();
    Map<PartitionName, Partition> defined = byName(command.config());
    for (Partition partition : command.config().partitions()) {
      Partition known = change.partition(partition.name());
      Partition began =
          Configuration.keepsManualChanges(command) ? was.get(partition.name()) : null;
      if (known == null) {
        change.put(partition);
      } else if (!keepAll && began != null && settings(began).equals(settings(partition))) {
        change.put(kept(known, began, partition));
      } else if (!keepAll) {
        int state = keepState ? known.stateUp() : partition.stateUp();
        change.put(partition.toBuilder().stateUp(state).build());
      }
    }
    if (!keepAll) {
      Set<PartitionName> used = byHand && !command.start() ? inUse(change) : Set.of();
      for (Partition partition : List.copyOf(change.partitions().values())) {
        PartitionName name = partition.name();
        boolean made = byHand && !was.containsKey(name);
        boolean stays = made && (Configuration.keepsManualChanges(command) || used.contains(name));
        if (!defined.containsKey(name) && !stays) {
          change.removePartition(name);
        }
      }
    }
    if (byHand) {
      List.copyOf(change.partitions().values()).forEach(one -> follow(change, one));
      haveOneDefault(change, command.config());
    }
  }

  /** Leaves nothing but what slurm.conf says: another's partitions are about to be taken over. */
  static void reset(Change change) {
    List.copyOf(change.partitions().keys()).forEach(change::removePartition);
    change.config().partitions().forEach(change::put);
  }

  private static boolean keeps(Configure command, Setting<Boolean> flag) {
    return !command.start() && flag.in(command.config());
  }

  private static Map<PartitionName, Partition> byName(ClusterConfig config) {
    Map<PartitionName, Partition> partitions = new HashMap<>();
    config.partitions().forEach(one -> partitions.put(one.name(), one));
    return partitions;
  }

  /** What slurm.conf says of a partition itself, not of nodes and groups elsewhere. */
  private static Partition settings(Partition partition) {
    return partition.toBuilder()
        .nodes(null)
        .nodeSets(null)
        .members(List.of())
        .allowUids(Longs.EMPTY)
        .allowGids(Longs.EMPTY)
        .build();
  }

  /** As somebody has left it, with the nodes and users that slurm.conf has changed since. */
  private static Partition kept(Partition known, Partition began, Partition now) {
    Partition.Builder next = known.toBuilder();
    if (!now.members().equals(began.members())) {
      next.nodes(now.nodes()).nodeSets(now.nodeSets()).members(now.members());
    }
    if (Objects.equals(known.allowGroups(), now.allowGroups())) {
      next.allowUids(now.allowUids()).allowGids(now.allowGids());
    }
    return next.build();
  }

  /** Partitions that a job which has not ended, or a reservation, needs. */
  static Set<PartitionName> inUse(Change change) {
    Set<PartitionName> used = new HashSet<>();
    for (Job job : change.jobs().values()) {
      if (!JobLifecycle.isCompleted(job)) {
        used.add(job.partition());
        used.addAll(job.request().partitions());
      }
    }
    change.reservations().values().forEach(one -> used.add(one.partition()));
    return used;
  }

  /** Nodes may have come and gone since somebody named them. */
  static void follow(Change change, Partition partition) {
    List<NodeName> now =
        ALL.equalsIgnoreCase(partition.nodeSets())
            ? change.order().names()
            : partition.members().stream()
                .filter(node -> change.order().indexOf(node) >= 0)
                .toList();
    if (!now.equals(partition.members())) {
      change.put(DynamicNodes.with(partition, now));
    }
  }

  /** Where slurm.conf names another default than somebody did by hand, that counts. */
  private static void haveOneDefault(Change change, ClusterConfig config) {
    List<Partition> defaults = new ArrayList<>();
    change.partitions().values().stream().filter(one -> isDefault(one)).forEach(defaults::add);
    if (defaults.size() < 2) {
      return;
    }
    PartitionName chosen =
        config.partitions().stream()
            .filter(ConfiguredPartitions::isDefault)
            .map(Partition::name)
            .findFirst()
            .orElse(defaults.get(0).name());
    for (Partition one : defaults) {
      if (!Objects.equals(one.name(), chosen)) {
        change.put(one.toBuilder().flags(one.flags() & ~PartitionFlag.DEFAULT.bit()).build());
      }
    }
  }

  private static boolean isDefault(Partition partition) {
    return PartitionFlag.DEFAULT.isIn(partition.flags());
  }
}
