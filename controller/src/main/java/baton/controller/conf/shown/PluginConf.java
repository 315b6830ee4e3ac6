package baton.controller.conf.shown;

import baton.controller.conf.text.ConfKey;
import baton.controller.conf.text.ConfNumber;
import baton.controller.conf.text.ConfValues;
import baton.controller.model.flag.Words;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfText;
import baton.protocol.conf.KeyValue;
import baton.protocol.message.ConfigKeyPair;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * cgroup.conf and mpi.conf as scontrol show config shows them. slurmd is who uses them; here they
 * are only shown.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/interfaces/cgroup.c, src/plugins/mpi/pmix.
 */
final class PluginConf {
  private enum Form {
    YES_NO,
    PERCENT,
    MEBIBYTES,
    MILLISECONDS,
    BYTES,
    TEXT
  }

  /** A key, the releases that show it, how, and the default (null: none). */
  private record Shown(String key, String releases, Form form, String absent) {}

  private static final List<Shown> CGROUP =
      List.of(
          new Shown("CgroupAutomount", "22.05-23.02", Form.YES_NO, "no"),
          new Shown("CgroupMountpoint", "22.05+", Form.TEXT, "/sys/fs/cgroup"),
          new Shown("CgroupSlice", "25.11+", Form.TEXT, null),
          new Shown("CgroupJobIdPaths", "26.05+", Form.YES_NO, "no"),
          new Shown("ConstrainCores", "22.05+", Form.YES_NO, "no"),
          new Shown("ConstrainRAMSpace", "22.05+", Form.YES_NO, "no"),
          new Shown("AllowedRAMSpace", "22.05+", Form.PERCENT, "100"),
          new Shown("MaxRAMPercent", "22.05+", Form.PERCENT, "100"),
          new Shown("MinRAMSpace", "22.05+", Form.MEBIBYTES, "30"),
          new Shown("ConstrainSwapSpace", "22.05+", Form.YES_NO, "no"),
          new Shown("ConstrainKmemSpace", "22.05-23.02", Form.YES_NO, "no"),
          new Shown("AllowedKmemSpace", "22.05-23.02", Form.BYTES, null),
          new Shown("MaxKmemPercent", "22.05-23.02", Form.PERCENT, "100"),
          new Shown("MinKmemSpace", "22.05-23.02", Form.MEBIBYTES, "30"),
          new Shown("AllowedSwapSpace", "22.05+", Form.PERCENT, "0"),
          new Shown("MaxSwapPercent", "22.05+", Form.PERCENT, "100"),
          new Shown("ConstrainDevices", "22.05+", Form.YES_NO, "no"),
          new Shown("MemorySwappiness", "22.05+", Form.TEXT, null),
          new Shown("CgroupPlugin", "22.05", Form.TEXT, null),
          new Shown("CgroupPlugin", "23.02+", Form.TEXT, "autodetect"),
          new Shown("IgnoreSystemd", "22.05+", Form.YES_NO, "no"),
          new Shown("IgnoreSystemdOnFailure", "22.05+", Form.YES_NO, "no"),
          new Shown("EnableControllers", "23.02+", Form.YES_NO, "no"),
          new Shown("EnableExtraControllers", "25.05+", Form.TEXT, null),
          new Shown("SystemdTimeout", "24.05+", Form.MILLISECONDS, "1000"));

  private static final List<Shown> PMIX =
      List.of(
          new Shown("PMIxCliTmpDirBase", "22.05+", Form.TEXT, null),
          new Shown("PMIxCollFence", "22.05+", Form.TEXT, null),
          new Shown("PMIxDebug", "22.05+", Form.TEXT, "0"),
          new Shown("PMIxDirectConn", "22.05+", Form.YES_NO, "yes"),
          new Shown("PMIxDirectConnEarly", "22.05+", Form.YES_NO, "no"),
          new Shown("PMIxDirectConnUCX", "22.05+", Form.YES_NO, "no"),
          new Shown("PMIxDirectSameArch", "22.05+", Form.YES_NO, "no"),
          new Shown("PMIxEnv", "22.05+", Form.TEXT, null),
          new Shown("PMIxFenceBarrier", "22.05+", Form.YES_NO, "no"),
          new Shown("PMIxNetDevicesUCX", "22.05+", Form.TEXT, null),
          new Shown("PMIxShareServerTopology", "25.11+", Form.YES_NO, "no"),
          new Shown("PMIxTimeout", "22.05+", Form.TEXT, "300"),
          new Shown("PMIxTlsUCX", "22.05+", Form.TEXT, null));

  private final List<Shown> keys;
  private final Map<String, String> values = new HashMap<>();

  private PluginConf(List<Shown> keys, String content) {
    this.keys = keys;
    for (ConfLine line : ConfText.statements(Path.of("plugin.conf"), content)) {
      KeyValue pair = KeyValue.scan(line.text(), 0);
      if (pair != null) {
        values.put(pair.lowerKey(), pair.value());
      }
    }
  }

  /** Reads the content of cgroup.conf; null: there is none. */
  static PluginConf cgroup(String content) {
    PluginConf conf = new PluginConf(CGROUP, content == null ? "" : content);
    if (yes("IgnoreSystemd", conf.values.getOrDefault("ignoresystemd", "no"))) {
      conf.values.put("ignoresystemdonfailure", "yes");
    }
    return conf;
  }

  /** Reads the content of mpi.conf; null: there is none. */
  static PluginConf mpi(String content) {
    return new PluginConf(PMIX, content == null ? "" : content);
  }

  /** Whether slurmctld shows mpi.conf: if it finds the one plugin that has settings. */
  static boolean showsMpi(String pluginDir) {
    for (String directory : pluginDir.split(":", -1)) {
      try (DirectoryStream<Path> found =
          Files.newDirectoryStream(Path.of(directory), "mpi_pmix*.so")) {
        if (found.iterator().hasNext()) {
          return true;
        }
      } catch (IOException | DirectoryIteratorException | InvalidPathException none) {
        // a directory that cannot be read has no plugins
      }
    }
    return false;
  }

  /** Whether slurmctld shows cgroup.conf: if a plugin has to do with cgroups. */
  static boolean showsCgroup(ConfValues values, Release release) {
    for (String key : List.of("JobAcctGatherType", "ProctrackType", "TaskPlugin")) {
      if (Words.contains(values.text(key, release), "cgroup")) {
        return true;
      }
    }
    return false;
  }

  List<ConfigKeyPair> pairs(Release release) {
    List<ConfigKeyPair> pairs = new ArrayList<>();
    for (Shown shown : keys) {
      if (ConfKey.releasesIn(shown.releases()).contains(release)) {
        pairs.add(ConfigKeyPair.builder().name(shown.key()).value(value(shown, release)).build());
      }
    }
    pairs.sort(Comparator.comparing(ConfigKeyPair::name));
    return pairs;
  }

  private String value(Shown shown, Release release) {
    boolean newer = Behaviour.PLUGIN_KEYS_SAY_NULL.in(release);
    String value = values.getOrDefault(shown.key().toLowerCase(Locale.ROOT), shown.absent());
    if (value == null) {
      return newer ? "(null)" : null;
    }
    return switch (shown.form()) {
      case YES_NO -> yes(shown.key(), value) ? "yes" : "no";
      case PERCENT -> decimal(value) + "%";
      case MEBIBYTES -> value + (newer ? "MB" : " MB");
      case MILLISECONDS -> value + " ms";
      case BYTES -> value + " Bytes";
      case TEXT -> value;
    };
  }

  private static boolean yes(String key, String value) {
    ConfNumber.Parsed parsed = ConfNumber.parse(ConfKey.Type.BOOLEAN, key, value);
    return parsed.value() != null && parsed.value() != 0;
  }

  private static String decimal(String value) {
    try {
      return String.format(Locale.ROOT, "%.1f", Double.parseDouble(value));
    } catch (NumberFormatException e) {
      return value;
    }
  }
}
