package baton.controller.conf.text;

import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.type.Release;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A key that slurm.conf, or a file that it includes, sets, and where. Immutable.
 *
 * @param section the kind of line
 * @param key as Slurm spells it
 * @param value as in the file, without quotes
 * @param file where it stands
 * @param line from 1
 */
public record PlacedSetting(ConfSection section, String key, String value, Path file, int line) {

  /**
   * All keys that are set and known, each as often as it counts, by file and line; the file itself
   * comes first. What is wrong in the files is left to the configuration's own reader. Blocks.
   *
   * @param release the one that reads it
   */
  public static List<PlacedSetting> of(Path slurmConf, Release release) {
    ConfTable table = table(slurmConf, release);
    Set<PlacedSetting> all = new LinkedHashSet<>();
    for (ConfAssignment last : table.settings().values()) {
      List<ConfAssignment> list = table.list(last.name());
      add(all, ConfSection.TOP, list.isEmpty() ? List.of(last) : list);
    }
    for (ConfSection section : ConfSection.values()) {
      for (ConfEntry entry : table.entries(section)) {
        add(
            all,
            section,
            List.of(new ConfAssignment(section.firstKey(), entry.name(), entry.line())));
        add(all, section, entry.own().values());
        add(all, section, entry.defaults().values());
      }
    }
    List<PlacedSetting> sorted = new ArrayList<>(all);
    sorted.sort(
        Comparator.comparing((PlacedSetting setting) -> !setting.file().equals(slurmConf))
            .thenComparing(PlacedSetting::file)
            .thenComparingInt(PlacedSetting::line)
            .thenComparing(PlacedSetting::key));
    return sorted;
  }

  /** All keys that no release knows, each where it stands first. Blocks. */
  public static List<PlacedSetting> unknown(Path slurmConf, Release release) {
    return table(slurmConf, release).unknown();
  }

  private static ConfTable table(Path slurmConf, Release release) {
    ConfProblems problems = new ConfProblems();
    ConfTable table = new ConfTable(problems);
    new ConfReader(problems, table, release).read(slurmConf);
    return table;
  }

  private static void add(
      Set<PlacedSetting> all, ConfSection section, Collection<ConfAssignment> more) {
    for (ConfAssignment setting : more) {
      all.add(
          new PlacedSetting(
              section,
              setting.name(),
              setting.value(),
              setting.line().file(),
              setting.line().number()));
    }
  }

  /** As {@code /etc/slurm/slurm.conf:12: Licenses=matlab:10}. */
  @Override
  public String toString() {
    return file + ":" + line + ": " + key + "=" + value;
  }
}
