package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.model.ClusterConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each honoured setting has a reader in some module. Showing or storing it does not count. */
final class SettingReadersTest {
  private static final Path CONTROLLER = Path.of("../controller/src/main");
  private static final String CATALOGS = "/rules/setting/";

  @Test
  void eachHonouredKeyIsParsed() throws IOException {
    String keys =
        Files.readString(
            CONTROLLER.resolve("resources/baton/controller/conf/text/slurm-conf-keys.tsv"));
    String code = sources(path -> path.contains("/controller/") && !path.contains("/conf/shown/"));
    assertAllIn(
        find("(?m)^\\w+\t(\\w+)\t.*\thonoured", keys.toLowerCase(Locale.ROOT)),
        find("\"(\\w+)\"", code.toLowerCase(Locale.ROOT)));
  }

  @Test
  void eachDeclaredSettingIsRead() throws IOException {
    List<String> declared = new ArrayList<>();
    for (Path file : SourceFiles.below(CONTROLLER.resolve("java/baton/controller" + CATALOGS))) {
      String catalog = file.getFileName().toString().replace(".java", ".");
      find("static final Setting<\\S+> (\\w+)", Files.readString(file))
          .forEach(name -> declared.add(catalog + name));
    }
    assertAllIn(
        declared,
        find("\\b([A-Z]\\w+\\s*\\.[A-Z0-9_]+)\\b", sources(path -> !path.contains(CATALOGS))));
  }

  @Test
  void eachFieldOfTheReplicatedConfigurationIsRead() throws IOException {
    // Only stored formats need these. srun reads KillOnBadExit, and each
    // partition has the other two.
    Set<String> storedOnly = Set.of("killOnBadExit", "disableRootJobs", "defaultMaxTimeMinutes");
    assertAllIn(
        Stream.of(ClusterConfig.class.getDeclaredFields())
            .filter(field -> !Modifier.isStatic(field.getModifiers()))
            .map(Field::getName)
            .filter(name -> !storedOnly.contains(name))
            .toList(),
        find("\\.(\\w+)\\(\\)", sources(path -> !path.contains("/conf/"))));
  }

  private static void assertAllIn(List<String> expected, List<String> found) {
    assertFalse(expected.isEmpty());
    Set<String> known = new HashSet<>(found);
    assertEquals(List.of(), expected.stream().filter(name -> !known.contains(name)).toList());
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1).replaceAll("\\s", ""))
        .toList();
  }

  private static String sources(Predicate<String> wanted) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String module : List.of("controller", "importer", "shadow")) {
      for (Path file : SourceFiles.below(Path.of("..", module, "src/main/java"))) {
        if (wanted.test(file.toString())) {
          all.append(Files.readString(file));
        }
      }
    }
    return all.toString();
  }
}
