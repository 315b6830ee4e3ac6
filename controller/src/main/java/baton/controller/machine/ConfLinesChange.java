package baton.controller.machine;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.UnknownWork;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds changes of the site's slurm.conf lines that the agents cannot apply safely. Pure. */
final class ConfLinesChange {
  /** Controllers read these only at startup. Each has its value in a generated file. */
  private static final Map<String, String> CONTROLLER_KEYS =
      Map.of("SlurmctldPort", "6817", "SlurmUser", "slurm");

  /** Running jobs depend on these. */
  private static final Map<String, String> NODE_KEYS =
      Map.of(
          "SlurmdPort",
          "6818",
          "Port",
          "6818",
          "SlurmdSpoolDir",
          "/var/lib/slurm/slurmd",
          "SlurmdUser",
          "root",
          "ProctrackType",
          "proctrack/cgroup",
          "SwitchType",
          "switch/none",
          "SelectType",
          "select/cons_tres",
          "JobContainerType",
          "job_container/none",
          "NamespaceType",
          "namespace/none");

  private final String before;
  private final String after;

  /** {@code before} is the active slurm.conf, since the agents may have rejected the last lines. */
  ConfLinesChange(String before, String after) {
    this.before = withoutComments(before);
    this.after = withoutComments(after);
  }

  /** No controller would start with other credentials, so nobody could undo the change. */
  static boolean keepsMunge(String lines) {
    return Stream.of("AuthType", "CredType")
        .flatMap(key -> values(withoutComments(lines), key, "munge").stream())
        .allMatch(value -> value.endsWith("munge"));
  }

  /** Why the change needs --force; empty if it is safe. */
  Optional<String> refusal(ClusterState state) {
    Map<String, String> controllerKeys = new HashMap<>(CONTROLLER_KEYS);
    controllerKeys.put(
        "ClusterName", Objects.toString(state.machines().settings().clusterName(), ""));
    String atStartup = changed(controllerKeys);
    if (!atStartup.isEmpty()) {
      return Optional.of(
          "a reload cannot change "
              + atStartup
              + ". Wait until no jobs run, use --force, then restart every controller");
    }
    String onNodes = changed(NODE_KEYS);
    List<Job> queue =
        state.jobs().values().stream().filter(job -> !JobLifecycle.isCompleted(job)).toList();
    boolean jobsRun =
        !queue.stream().allMatch(JobLifecycle::isPending)
            || state.nodes().values().stream()
                .anyMatch(node -> UnknownWork.mayRunOn(state.facts(), node));
    if (!onNodes.isEmpty() && jobsRun) {
      return Optional.of(
          "running jobs depend on "
              + onNodes
              + ". Set the partitions DOWN and wait until no jobs run, or use --force");
    }
    Set<String> removed = partitions(before);
    removed.removeAll(partitions(after));
    return queue.stream()
        .map(job -> job.partition().value())
        .filter(removed::contains)
        .findFirst()
        .map(name ->
            "partition "
                + name
                + " still has jobs. Keep a PartitionName line for it, or use --force");
  }

  private String changed(Map<String, String> defaults) {
    return defaults.keySet().stream()
        .filter(key ->
            !values(before, key, defaults.get(key)).equals(values(after, key, defaults.get(key))))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static Set<String> partitions(String lines) {
    return values(lines, "PartitionName", "main");
  }

  private static Set<String> values(String lines, String key, String otherwise) {
    Set<String> values =
        Pattern.compile("(?i)(?<!\\S)" + key + "\\h*=\\h*\"?([^\\s\"]*)")
            .matcher(lines)
            .results()
            .map(match -> match.group(1))
            .collect(Collectors.toCollection(HashSet::new));
    if (values.isEmpty()) {
      values.add(otherwise);
    }
    return values;
  }

  private static String withoutComments(String lines) {
    return lines == null ? "" : lines.replaceAll("#.*", "");
  }
}
