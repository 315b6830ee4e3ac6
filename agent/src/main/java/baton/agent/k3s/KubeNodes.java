package baton.agent.k3s;

import baton.agent.group.Roster;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.snapshot.Digests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kubectl commands that bring Kubernetes' nodes in line with the machines. Labels hold what was
 * done, so any command may fail and another server may go on. Nodes that never were a machine's are
 * left alone. For one thread.
 */
final class KubeNodes {
  private static final String CORDONED_FOR_JOB = "1";
  private static final String CORDONED_BEFORE = "cordoned-before";

  /** Kubernetes notices within a minute that a node's old installation is gone. */
  private static final Duration NOTICED_WITHIN = Duration.ofMinutes(2);

  private static final int INSTALL_DIGITS = 16;

  private final Map<String, Long> rejoinedAtNanos = new HashMap<>();

  /** The commands for one node, in order. */
  List<String> commands(KubeNode node, Roster roster, long nowNanos) {
    Optional<Machine> machine =
        Optional.of(node.name())
            .filter(MachineName::isLegal)
            .flatMap(name -> roster.machines().get(MachineName.of(name)))
            .filter(one ->
                one.roles().has(MachineRole.K3S_SERVER) || one.roles().has(MachineRole.K3S_AGENT));
    String install = machine.map(KubeNodes::install).orElse(KubeNode.NONE);
    boolean isOther = !node.install().equals(KubeNode.NONE) && !node.install().equals(install);
    if (isOther && !node.isReady()) {
      // K3s then forgets its node password, and removes it from etcd
      rejoinedAtNanos.remove(node.name());
      return List.of("delete node " + node.name() + " --wait=false --ignore-not-found");
    }
    List<String> commands = new ArrayList<>(cordon(node, roster.jobNodes().contains(node.name())));
    if (machine.isPresent()) {
      commands.addAll(taint(node, machine.get().roles().has(MachineRole.K3S_AGENT)));
      boolean isInDoubt =
          isOther
              && nowNanos - rejoinedAtNanos.computeIfAbsent(node.name(), any -> nowNanos)
                  < NOTICED_WITHIN.toNanos();
      if (!isInDoubt && node.isReady() && !node.install().equals(install)) {
        rejoinedAtNanos.remove(node.name());
        commands.add(label(node, KubeNode.INSTALL + "=" + install));
      }
    }
    return Collections.unmodifiableList(commands);
  }

  /** A machine makes this key when it joins, and never changes it. */
  private static String install(Machine machine) {
    return Digests.sha256Hex(machine.sealing().toByteArray()).substring(0, INSTALL_DIGITS);
  }

  private static List<String> cordon(KubeNode node, boolean hasJob) {
    List<String> commands = new ArrayList<>();
    boolean isLabelled = !node.job().equals(KubeNode.NONE);
    if (hasJob && !node.isCordoned()) {
      commands.add(label(node, KubeNode.JOB + "=" + CORDONED_FOR_JOB));
      commands.add("cordon " + node.name());
    } else if (hasJob && !isLabelled) {
      commands.add(label(node, KubeNode.JOB + "=" + CORDONED_BEFORE));
    } else if (!hasJob && isLabelled) {
      if (node.job().equals(CORDONED_FOR_JOB)) {
        commands.add("uncordon " + node.name());
      }
      commands.add(label(node, KubeNode.JOB + "-"));
    }
    return commands;
  }

  /** K3s applies its option node-taint only at a node's first registration. */
  private static List<String> taint(KubeNode node, boolean runsPods) {
    if (node.pods().equals(Boolean.toString(runsPods))) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    if (node.isTainted() == runsPods) {
      commands.add(
          "taint node " + node.name() + " " + K3sConf.TAINT_KEY + (runsPods ? "-" : ":NoSchedule"));
    }
    commands.add(label(node, KubeNode.PODS + "=" + runsPods));
    return Collections.unmodifiableList(commands);
  }

  private static String label(KubeNode node, String label) {
    return "label node " + node.name() + " " + label + " --overwrite";
  }
}
