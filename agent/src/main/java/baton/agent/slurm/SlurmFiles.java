package baton.agent.slurm;

import baton.agent.group.Roster;
import baton.controller.machine.HardwareFacts;
import baton.controller.model.machine.ConfStamp;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MeshRange;
import baton.controller.model.machine.SiteFile;
import baton.controller.model.machine.SiteFiles;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * slurm.conf and the files beside it, from what the group knows of the machines: the same text on
 * each of them. Pure.
 */
public final class SlurmFiles {
  /** How each file that the agent writes begins. */
  public static final String HEAD =
      ConfStamp.GENERATED
          + ", which writes it anew when machines change."
          + " Lines of your own: baton agent set --conf-lines FILE.\n";

  /** Begins a line of slurm.conf. slurmd reads helpers.conf when it loads its plugins. */
  static final String HELPERS_DIGEST = "# helpers.conf: ";

  /** What holds where the site says nothing else. */
  private static final Map<String, String> DEFAULTS = defaults();

  private static final Pattern PARAMETERS_WITHOUT_MARGIN =
      Pattern.compile("(?im)^\\h*SlurmctldParameters\\h*=\\h*\"?(?=\\w)(?!.*node_reg_mem_percent)");

  /** This plug-in refuses CR_Core. */
  private static final Pattern LINEAR = Pattern.compile("(?im)^\\h*SelectType\\h*=\\h*\\S*linear");

  private SlurmFiles() {}

  private static Map<String, String> defaults() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("AuthType", "auth/munge");
    all.put("SlurmUser", "slurm");
    all.put("StateSaveLocation", "/var/lib/slurm/slurmctld");
    all.put("SlurmdSpoolDir", "/var/lib/slurm/slurmd");
    all.put("SlurmctldPidFile", "/run/slurmctld.pid");
    all.put("SlurmdPidFile", "/run/slurmd.pid");
    all.put("SlurmctldLogFile", "/var/log/slurm/slurmctld.log");
    all.put("SlurmdLogFile", "/var/log/slurm/slurmd.log");
    all.put("ProctrackType", "proctrack/cgroup");
    all.put("TaskPlugin", "task/affinity,task/cgroup");
    all.put("SelectType", "select/cons_tres");
    all.put("SelectTypeParameters", "CR_Core");
    all.put("ReturnToService", "2"); // with 1, a node stays down after a reboot
    all.put("MpiDefault", "pmi2");
    return all;
  }

  /**
   * The files by name.
   *
   * @throws IllegalStateException with a sentence, while there is nothing to write: a slurm.conf
   *     without a controller would be worse than the old one
   */
  public static Map<String, String> of(Roster roster) {
    Map<String, String> files = new LinkedHashMap<>();
    files.put("gres.conf", gres(roster));
    files.put("cgroup.conf", HEAD + "ConstrainCores=yes\nConstrainRAMSpace=yes\n");
    for (SiteFile file : roster.settings().siteFiles()) {
      if (SiteFiles.NAMES.contains(file.name())) {
        String advice = "# To change this file: baton agent set-file " + file.name() + " FILE.\n";
        files.put(
            file.name(),
            HEAD + advice + SiteFiles.unpack(file.packed()).orElseThrow().replace("\r\n", "\n"));
      }
    }
    // a digest of slurm.conf stands for all: controllers compare it
    String others = Integer.toHexString(files.hashCode());
    if (files.containsKey(SiteFiles.HELPERS)) {
      others +=
          "\n" + HELPERS_DIGEST + Integer.toHexString(files.get(SiteFiles.HELPERS).hashCode());
    }
    String stamp = ConfStamp.line(roster.settings(), roster.machines().values());
    files.put("slurm.conf", slurm(roster) + "# beside it: " + others + "\n" + stamp);
    return files;
  }

  private static String slurm(Roster roster) {
    MachineSettings settings = roster.settings();
    List<Machine> controllers = roster.with(MachineRole.CONTROLLER);
    List<Machine> nodes =
        roster.with(MachineRole.NODE).stream()
            .filter(node -> node.facts() != null && !node.facts().isEmpty())
            .toList();
    if (controllers.isEmpty()) {
      throw new IllegalStateException("no machine has the role controller");
    }
    String site = site(settings);
    StringBuilder text = new StringBuilder(HEAD);
    line(text, site, "ClusterName", settings.clusterName());
    for (Machine controller : controllers) {
      text.append("SlurmctldHost=").append(controller.name());
      text.append('(').append(MeshRange.address(settings, controller)).append(")\n");
    }
    Map<String, String> defaults = new LinkedHashMap<>(DEFAULTS);
    if (settings.allocatesMemory()
        && !says(site, "SelectType")
        && !says(site, "SelectTypeParameters")) {
      defaults.put("SelectTypeParameters", "CR_Core_Memory");
      if (!says(site, "DefMemPerNode") && !says(site, "DefMemPerGPU")) {
        nodes.stream()
            .mapToLong(HardwareFacts::memoryPerCpuMiB)
            .min()
            .ifPresent(least -> defaults.put("DefMemPerCPU", Long.toString(least)));
      }
    }
    if (LINEAR.matcher(site).find()) {
      defaults.remove("SelectTypeParameters");
    }
    if (!settings.allocatesMemory()) {
      // jobs of an older cluster may ask for all of RealMemory, so it stays as it is
      String margin = "node_reg_mem_percent=" + HardwareFacts.USABLE_MEMORY_PERCENT;
      defaults.put("SlurmctldParameters", margin);
      site = PARAMETERS_WITHOUT_MARGIN.matcher(site).replaceAll("$0" + margin + ",");
    }
    for (Map.Entry<String, String> entry : defaults.entrySet()) {
      line(text, site, entry.getKey(), entry.getValue());
    }
    if (nodes.stream().anyMatch(node -> node.gres() != null)) {
      line(text, site, "GresTypes", "gpu");
    }
    if (!site.isBlank()) {
      text.append("\n# Of the site.\n").append(site.strip()).append('\n');
    }
    text.append('\n');
    for (Machine node : nodes) {
      text.append("NodeName=").append(node.name());
      text.append(" NodeAddr=").append(MeshRange.address(settings, node));
      text.append(' ')
          .append(settings.allocatesMemory() ? HardwareFacts.configured(node) : node.facts());
      if (node.gres() != null) {
        text.append(" Gres=gpu:").append(count(node.gres()));
      }
      text.append('\n');
    }
    if (!says(site, "PartitionName") && !nodes.isEmpty()) {
      text.append("PartitionName=main Nodes=ALL Default=YES MaxTime=INFINITE State=UP\n");
    }
    return text.toString();
  }

  /** A slurm.conf with the SlurmctldHost lines of another. */
  static String withControllersOf(String other, String conf) {
    Pattern controllers = Pattern.compile("(?m)(^SlurmctldHost=.*\\n)+");
    String lines = controllers.matcher(other).results().findFirst().orElseThrow().group();
    return controllers.matcher(conf).replaceFirst(lines);
  }

  /** Whether a machine runs jobs, or the site's own lines name nodes. */
  static boolean hasNodes(Roster roster) {
    return !roster.with(MachineRole.NODE).isEmpty() || says(site(roster.settings()), "NodeName");
  }

  private static String site(MachineSettings settings) {
    return settings.slurmConf() == null ? "" : settings.slurmConf().replace("\r\n", "\n");
  }

  private static void line(StringBuilder text, String site, String key, String value) {
    if (!says(site, key)) {
      text.append(key).append('=').append(value).append('\n');
    }
  }

  /** Whether the site's own lines set something; Slurm does not tell its keys' case apart. */
  private static boolean says(String site, String key) {
    return site.lines()
        .map(line -> line.strip().toLowerCase(Locale.ROOT))
        .anyMatch(line -> line.matches(key.toLowerCase(Locale.ROOT) + "\\s*=.*"));
  }

  private static String count(String gres) {
    return gres.replaceFirst(".*Count=([0-9]+).*", "$1");
  }

  private static String gres(Roster roster) {
    StringBuilder text = new StringBuilder(HEAD);
    for (Machine node : roster.with(MachineRole.NODE)) {
      if (node.gres() != null) {
        text.append("NodeName=").append(node.name()).append(' ').append(node.gres()).append('\n');
      }
    }
    return text.toString();
  }

  /**
   * The lines of /etc/hosts that let machines find each other by name.
   *
   * @param endpoints the controllers, as HOST:PORT. They listen outside the mesh, so their names
   *     must keep their addresses.
   */
  public static String hosts(Roster roster, List<String> endpoints) {
    TreeSet<String> lines = new TreeSet<>();
    for (Machine machine : roster.machines().values()) {
      String prefix = machine.name() + ":";
      if (endpoints.stream()
          .noneMatch(one -> one.regionMatches(true, 0, prefix, 0, prefix.length()))) {
        lines.add(MeshRange.address(roster.settings(), machine) + " " + machine.name());
      }
    }
    return String.join("\n", lines) + "\n";
  }
}
