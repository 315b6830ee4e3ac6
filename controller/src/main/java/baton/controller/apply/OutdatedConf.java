package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.command.Configure;
import baton.controller.model.ClusterFacts;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.ConfStamp;
import baton.controller.model.machine.Machines;
import baton.controller.rules.partition.MissingInUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which slurm.conf a start leaves alone. slurmctld takes any, as all of its hosts share one file.
 * Here each controller has its own, and the first to lead may have an outdated copy: its jobs must
 * not pay for that. A reconfiguration takes any slurm.conf that the site writes, for somebody asked
 * for it.
 */
final class OutdatedConf {
  /** More than anybody would restore by accident. */
  private static final int MOST_REPLACED = 64;

  private OutdatedConf() {}

  /** Whether the configuration in force stays, and not the one that the command brings. */
  static boolean is(Change change, Configure command) {
    ClusterFacts facts = change.facts();
    if (!command.start()
        || facts.bootTime() == null
        || !facts.ownership().runs()
        || !change.follows(ClusterRule.STARTS_END_NO_JOBS)) {
      return false;
    }
    boolean wasReplaced =
        !command.alone()
            && command.digest() != null
            && facts.replacedConfs().contains(command.digest());
    return wasReplaced || !MissingInUse.of(change.before(), command.config()).isEmpty();
  }

  /**
   * Whether a reload brings a file that an agent wrote before the latest change. A former leader
   * can send one after a pause, and so can any controller whose agent is down. The active file may
   * be reloaded while the agents are still writing the next.
   */
  static boolean isStaleReload(Change change, Configure command) {
    Machines machines = change.before().machines();
    if (command.start()
        || machines.settings().source() != ConfSource.GROUP
        || !change.follows(ClusterRule.STALE_RELOADS_ARE_REFUSED)) {
      return false;
    }
    boolean isActive =
        command.digest() != null && command.digest().equals(change.facts().confDigest());
    boolean isStale =
        command.stamp() != null
            && !command.stamp().equals(ConfStamp.of(machines.settings(), machines.members()));
    return (isStale && !isActive) || lacksNode(change, command, machines);
  }

  /** This also covers a file without a stamp, and one that was edited by hand. */
  private static boolean lacksNode(Change change, Configure command, Machines machines) {
    Set<NodeName> defined =
        command.config().nodes().stream().map(NodeDefinition::name).collect(Collectors.toSet());
    return machines.members().stream()
        .filter(Machines::isNode)
        .filter(machine -> machine.facts() != null && !machine.facts().isEmpty())
        .map(machine -> NodeName.of(machine.name().value()))
        .anyMatch(name -> !defined.contains(name) && change.node(name) != null);
  }

  /** Notes which slurm.conf is in force from now on. */
  static void replace(Change change, String digest) {
    ClusterFacts facts = change.facts();
    String before = facts.confDigest();
    if (!change.follows(ClusterRule.STARTS_END_NO_JOBS)
        || (before != null && before.equals(digest))) {
      return;
    }
    List<String> replaced = new ArrayList<>(facts.replacedConfs());
    if (before != null) {
      replaced.add(before);
    }
    replaced.remove(digest);
    if (replaced.size() > MOST_REPLACED) {
      replaced.remove(0);
    }
    change.put(facts.toBuilder().confDigest(digest).replacedConfs(replaced));
  }

  /** The new file is recorded by a second command. If a failover loses that, the agent reloads. */
  static void forgetAgentsFile(Change change, Configure command) {
    Machines machines = change.before().machines();
    if (command.stamp() != null
        && machines.settings().source() == ConfSource.GROUP
        && !Objects.equals(command.digest(), change.before().facts().confDigest())) {
      change.put(machines.with(machines.settings().toBuilder().confInForce("").build()));
    }
  }
}
