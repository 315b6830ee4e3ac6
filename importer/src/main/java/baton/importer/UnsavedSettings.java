package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.rules.fit.MemoryLimits;
import baton.importer.map.PartitionFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What scontrol has changed of partitions, and part_state has no place for. slurmctld starts with
 * the values of slurm.conf.
 */
final class UnsavedSettings {
  private static final List<Function<Partition, String>> SETTINGS =
      List.of(
          one -> memory("Def", one.defaultMemoryPerCpu(), one.defaultMemoryMiB()),
          one -> memory("Max", one.maxMemoryPerCpu(), one.maxMemoryMiB()),
          one -> "TRESBillingWeights=" + Objects.requireNonNullElse(one.billingWeights(), ""),
          one -> "JobDefaults=" + Objects.requireNonNullElse(one.jobDefaults(), ""));

  private UnsavedSettings() {}

  /** A line for each partition that has some, or was deleted. */
  static List<String> of(ClusterState state) {
    List<String> lines = new ArrayList<>();
    for (Partition now : state.partitions().values()) {
      Partition configured = PartitionFacts.configured(state.config(), now.name());
      List<String> changed =
          SETTINGS.stream()
              .filter(
                  setting -> !words(setting.apply(now)).equals(words(setting.apply(configured))))
              .map(setting -> setting.apply(now))
              .toList();
      if (!changed.isEmpty()) {
        lines.add(
            "partition %s has %s, which slurmctld does not save: unless slurm.conf says so, set it again with scontrol update; jobs start without it until then"
                .formatted(now.name(), String.join(" ", changed)));
      }
    }
    for (Partition configured : state.config().partitions()) {
      if (state.partitions().get(configured.name()).isEmpty()) {
        lines.add(
            "partition %s was deleted, but slurmctld will restore it: take it out of slurm.conf, or delete it again"
                .formatted(configured.name()));
      }
    }
    return lines;
  }

  private static String memory(String kind, boolean perCpu, long mebibytes) {
    if (MemoryLimits.isUnlimited(mebibytes)) {
      return kind + "MemPerNode=UNLIMITED";
    }
    return kind + (perCpu ? "MemPerCPU=" : "MemPerNode=") + mebibytes;
  }

  /** slurmctld tells lists in its own order and case. */
  private static List<String> words(String setting) {
    return Stream.of(setting.toLowerCase(Locale.ROOT).replaceFirst("=", ",").split(",", -1))
        .filter(word -> !word.isEmpty())
        .sorted()
        .toList();
  }
}
