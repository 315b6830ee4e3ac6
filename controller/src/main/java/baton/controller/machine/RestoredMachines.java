package baton.controller.machine;

import baton.controller.apply.health.Draining;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.SiteFiles;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.TemporaryDrain;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The machines for a restored state, from what a surviving one knows of them. */
public final class RestoredMachines {
  /** Other agents may know of later changes than this one, and ask only for what is later still. */
  private static final long VERSIONS_SKIPPED = 1L << 32;

  private RestoredMachines() {}

  /**
   * Keeps jobs off nodes whose slurm.conf lacks the restored controller. A job that started there
   * could never report its end, and would be requeued.
   */
  public static Optional<UpdateNodes> drainUntilInformed(ClusterState state, Instant now) {
    List<NodeName> nodes =
        state.nodes().values().stream()
            .filter(node -> MachineReconciler.mayDrain(node) && !isKeptDown(node))
            .map(Node::name)
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            UpdateNodes.builder()
                .time(now)
                .caller(MachineReconciler.ROOT)
                .nodes(nodes)
                .state(NodeFlag.DRAIN.bit())
                .reason(TemporaryDrain.RESTORE.reason())
                .build());
  }

  /** A node that was only silent returns to service with one answered ping. */
  private static boolean isKeptDown(Node node) {
    return NodeLifecycle.isDown(node) && !Draining.NOT_RESPONDING.equals(node.reason());
  }

  /** slurmd sends a registration only to the controllers of its own slurm.conf. */
  static boolean hasFoundController(Node node) {
    return MachineReconciler.mayResume(node, TemporaryDrain.RESTORE)
        && node.registration().stream()
            .anyMatch(said -> said.madeAt() != null && !said.madeAt().isBefore(node.reasonTime()));
  }

  /** How often the cluster was restored between that version of its machines and these settings. */
  public static long restoresSince(long version, MachineSettings settings) {
    return settings.version() / VERSIONS_SKIPPED - version / VERSIONS_SKIPPED;
  }

  /**
   * Adds the backup's own slurm.conf lines and files to the settings of a cluster that was created
   * again without any. Its jobs need their partitions and accounting.
   */
  public static MachineSettings withSiteLines(
      MachineSettings known, Collection<Machine> members, Machines backup) {
    if (hasSurvivor(members, backup)) {
      return known;
    }
    boolean hasLines = known.slurmConf() != null && !known.slurmConf().isBlank();
    return known.toBuilder()
        .slurmConf(hasLines ? known.slurmConf() : backup.settings().slurmConf())
        .siteFiles(SiteFiles.with(backup.settings().siteFiles(), known.siteFiles()))
        .build();
  }

  /** Whether a cluster that was created again generates the slurm.conf that the site maintained. */
  public static boolean replacesSiteConf(
      MachineSettings known, Collection<Machine> members, Machines backup) {
    return known.source() == ConfSource.GROUP
        && !backup.members().isEmpty()
        && backup.settings().source() != ConfSource.GROUP
        && !hasSurvivor(members, backup);
  }

  private static boolean hasSurvivor(Collection<Machine> members, Machines backup) {
    return members.stream()
        .anyMatch(one ->
            backup
                .get(one.name())
                .filter(old -> Objects.equals(old.sealing(), one.sealing()))
                .isPresent());
  }

  /**
   * Makes them.
   *
   * @param mungeKeys the key in use, and the next one if a rotation has got that far
   * @param authority the key of the new group's authority
   */
  public static Machines of(
      MachineSettings known,
      Collection<Machine> members,
      List<Bytes> mungeKeys,
      PrivateKey authority)
      throws IOException {
    SecretVault vault = new SecretVault(() -> Optional.of(authority), Optional::empty);
    List<GroupSecret> secrets = new ArrayList<>();
    for (Bytes key : mungeKeys) {
      secrets.add(
          vault.lock(Secrets.MUNGE_KEY, known.mungeKeys().generation() + secrets.size(), key));
    }
    KeyStep step = mungeKeys.size() > 1 ? known.mungeKeys().step() : KeyStep.SETTLED;
    MachineSettings settings =
        known.toBuilder()
            .version(known.version() + VERSIONS_SKIPPED)
            .confInForce(null)
            .mungeKeys(known.mungeKeys().toBuilder().step(step).build())
            .secrets(secrets)
            .build();
    Machines machines = new Machines(settings, SortedTable.empty());
    for (Machine member : members) {
      machines = machines.with(member);
    }
    return machines;
  }
}
