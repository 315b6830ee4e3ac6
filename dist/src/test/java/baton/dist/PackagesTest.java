package baton.dist;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** This module sees all others: how their classes are divided into packages. */
class PackagesTest {
  private static final Path TOP = Path.of("").toAbsolutePath().getParent();
  private static final int MOST_CLASSES = 30;
  private static final int MOST_LINES = 350;

  /** Each package counts, not only those directly below a module's. */
  @Test
  void noPackagesNeedEachOther() {
    slices()
        .matching("baton.(**)")
        .should()
        .beFreeOfCycles()
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("baton"));
  }

  @Test
  void aPackageCanBeLookedThrough() throws IOException {
    Map<String, Long> sizes =
        SourceFiles.below(TOP).stream()
            .map(file -> TOP.relativize(file).toString())
            .filter(file -> file.contains("src/main/java/") && file.endsWith(".java"))
            .filter(file -> !file.endsWith("package-info.java"))
            .collect(
                Collectors.groupingBy(
                    file -> file.substring(0, file.lastIndexOf('/')),
                    TreeMap::new,
                    Collectors.counting()));
    assertFalse(sizes.isEmpty(), "no sources below " + TOP);
    sizes.values().removeIf(size -> size <= MOST_CLASSES);
    assertEquals(Map.of(), sizes, "packages of more than " + MOST_CLASSES + " classes");
  }

  /**
   * A controller must start while the name service is away, and on a host that it does not know.
   */
  @Test
  void nobodyLooksUpTheNameOfItsOwnHost() throws IOException {
    List<Path> looking = new ArrayList<>();
    for (Path file : SourceFiles.below(TOP)) {
      if (file.toString().contains("src/main/java/")
          && Files.readString(file).contains("getLocalHost(")) {
        looking.add(TOP.relativize(file));
      }
    }
    assertEquals(List.of(), looking, "OwnHost tells the name");
  }

  /** Where the rules of commands stand, which grow with all that Slurm can do. */
  @Test
  void aFileOfRulesCanBeReadAtOnce() throws IOException {
    Map<String, Integer> lengths = new TreeMap<>();
    try (Stream<Path> files =
        Files.walk(TOP.resolve("controller/src/main/java/baton/controller/apply"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        lengths.put(file.getFileName().toString(), Files.readAllLines(file).size());
      }
    }
    assertFalse(lengths.isEmpty(), "no rules below " + TOP);
    lengths.values().removeIf(length -> length < MOST_LINES);
    assertEquals(Map.of(), lengths, "files of " + MOST_LINES + " lines and more");
  }
}
