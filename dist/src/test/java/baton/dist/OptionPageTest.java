package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.conf.text.PlacedSetting;
import baton.controller.rules.setting.Setting;
import baton.protocol.type.Release;
import baton.shadow.preflight.SettingsCheck;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** docs/reference/scheduler-parameters.md agrees with the declared settings and with preflight. */
final class OptionPageTest {
  private static final String HONOURED = "Honoured";
  private static final String MISSING = "Not implemented";

  /** Read only to migrate jobs or to replay old logs. */
  private static final Set<String> ONLY_CONSULTED = Set.of("enable_stepmgr", "kill_invalid_depend");

  /** Not needed, but a sign of a host that is unfit for a controller. */
  private static final String WARNED_ANYWAY = "no_backup_scheduling";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"SchedulerParameters", "SlurmctldParameters"})
  void exactlyTheDeclaredOptionsAreListedAsHonoured(String key)
      throws IOException, ReflectiveOperationException {
    Map<String, String> sections = sectionsOfOptions(key);
    for (String option : declared(key)) {
      if (!ONLY_CONSULTED.contains(option)) {
        assertEquals(HONOURED, sections.remove(option), option);
      }
    }
    sections.values().removeIf(section -> !section.equals(HONOURED));
    assertEquals(Set.of(), sections.keySet(), "listed as honoured, but not declared");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SchedulerParameters", "SlurmctldParameters"})
  void preflightWarnsOfExactlyTheMissingOptions(String key) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    for (Map.Entry<String, String> option : sectionsOfOptions(key).entrySet()) {
      Files.writeString(conf, key + "=first," + option.getKey() + "=1,last\n");
      boolean warns =
          !new SettingsCheck(PlacedSetting.of(conf, Release.V26_05)).differences().isEmpty();
      assertEquals(
          option.getValue().equals(MISSING) || option.getKey().equals(WARNED_ANYWAY),
          warns,
          option.toString());
    }
  }

  /** The options in the first column of a key's tables, each with its table's heading. */
  private static Map<String, String> sectionsOfOptions(String key) throws IOException {
    String page = Files.readString(Path.of("../docs/reference/scheduler-parameters.md"));
    Map<String, String> sections = new TreeMap<>();
    String section = null;
    for (String line :
        page.split("\n## " + key + "\n", 2)[1].split("\n## ", 2)[0].lines().toList()) {
      if (line.startsWith("### ")) {
        section = line.substring("### ".length());
      } else if (line.startsWith("|")) {
        Matcher option = Pattern.compile("`(\\w+)").matcher(line.split("\\|", 3)[1]);
        while (option.find()) {
          assertNull(sections.put(option.group(1), section), option.group(1) + " is listed twice");
        }
      }
    }
    return sections;
  }

  private static Set<String> declared(String key) throws IOException, ReflectiveOperationException {
    String catalogs = Setting.class.getPackageName();
    Set<String> options = new TreeSet<>();
    for (Path file :
        SourceFiles.below(Path.of("../controller/src/main/java", catalogs.replace('.', '/')))) {
      String name = file.getFileName().toString().replace(".java", "");
      if (name.equals("package-info")) {
        continue;
      }
      for (Field field : Class.forName(catalogs + "." + name).getFields()) {
        if (field.get(null) instanceof Setting<?> setting && setting.key().equals(key)) {
          options.add(setting.name().split("=", 2)[0]);
        }
      }
    }
    return options;
  }
}
