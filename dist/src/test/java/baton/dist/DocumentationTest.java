package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What pages, sources and scripts name in this repository is there. */
final class DocumentationTest {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]+)(#[^)]*)?\\)");
  private static final Pattern PAGE = Pattern.compile("`([\\w./-]+\\.md)`");
  private static final Pattern FILE =
      Pattern.compile(
          "(?<![\\w./$~-])((?:\\.ci|agent|bin|controller|dist|docs|importer|protocol|shadow)/[\\w./*-]*)");
  private static final Pattern DOCUMENT = Pattern.compile("(?<![\\w./])(docs/[\\w./-]*)");
  private static final Pattern DECISION = Pattern.compile("ADR (\\d{4})");
  private static final Pattern GENERATED =
      Pattern.compile("reference/(protocol/|commands|goldens|rpc-coverage|slurm-conf-keys)");
  private static final Pattern STEP = Pattern.compile("(?m)^\\d\\. `(\\w+)`");
  private static final Pattern CODE =
      Pattern.compile(
          "\\b(baton\\.(?:agent|protocol|controller|importer|shadow|dist)(?:\\.[a-z]+)*(?:\\.[A-Z]\\w+)?)\\b");

  /** What stands for many names, such as RELEASE and record-*.sh: looked up as far as before it. */
  private static final Pattern PLACEHOLDER = Pattern.compile("/[^/]*(\\*|[A-Z]{4,}(?!\\w)).*");

  @Test
  void pagesNameWhatIsThere() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      Path folder = page.getParent();
      missing(missing, page, text, LINK, name -> isWeb(name) || isThere(folder, name));
      missing(missing, page, text, PAGE, name -> isThere(folder, name) || isThere(TOP, name));
      missing(missing, page, text, FILE, name -> isThere(TOP, name));
      missing(missing, page, text, DECISION, DocumentationTest::isDecision);
      missing(missing, page, text, CODE, DocumentationTest::isCode);
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void sourcesAndScriptsNamePagesThatAreThere() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path file : sources()) {
      String text = Files.readString(file);
      missing(missing, file, text, DOCUMENT, name -> isThere(TOP, name) || isBegun(name));
      missing(missing, file, text, DECISION, DocumentationTest::isDecision);
    }
    assertEquals(List.of(), missing);
  }

  /** Who looks for something begins with the README of its folder. */
  @Test
  void foldersListTheirPages() throws IOException {
    List<String> unlisted = new ArrayList<>();
    for (Path page : pages()) {
      Path index = page.resolveSibling("README.md");
      boolean isIndexed =
          Files.exists(index) && !page.startsWith(TOP.resolve("docs/reference/protocol"));
      if (isIndexed && !page.equals(index)) {
        String name = "(" + page.getFileName() + ")";
        if (!Files.readString(index).contains(name)) {
          unlisted.add(TOP.relativize(page).toString());
        }
      }
    }
    assertEquals(List.of(), unlisted);
  }

  /** Tables, code and generated pages keep their lines. */
  @Test
  void proseIsWrappedAt100Columns() throws IOException {
    List<String> tooLong = new ArrayList<>();
    for (Path page : pages()) {
      if (!GENERATED.matcher(page.toString()).find()) {
        Files.readString(page)
            .replaceAll("(?s)```.*?```", "")
            .lines()
            .filter(line -> line.length() > 100 && !line.matches("( {4}| *[|#]).*"))
            .forEach(line -> tooLong.add(TOP.relativize(page) + ": " + line));
      }
    }
    assertEquals(List.of(), tooLong);
  }

  /** The walks through the code go from one file to the next, and are short. */
  @Test
  void aNewcomerFindsTheWay() throws IOException {
    Set<String> files = new HashSet<>();
    sources().forEach(file -> files.add(file.getFileName().toString()));
    String page = Files.readString(TOP.resolve("docs/engineer/architecture.md"));
    String section = page.split("\n## A newcomer's walk\n", 2)[1].split("\n## ", 2)[0];
    List<String> walks = List.of(section.split("\n### ")).subList(1, 4);
    for (String walk : walks) {
      List<String> steps = STEP.matcher(walk).results().map(match -> match.group(1)).toList();
      assertTrue(steps.size() > 2 && steps.size() < 10, walk);
      steps.forEach(step -> assertTrue(files.contains(step + ".java"), step));
    }
  }

  /** An example with slurmdbd's port fails on each host that runs both. */
  @Test
  void noExampleGivesAControllerThePortOfSlurmdbd() throws IOException {
    for (Path page : files(TOP.resolve("docs/admin"), ".md")) {
      assertFalse(Files.readString(page).contains(":6819"), page.toString());
    }
  }

  @Test
  void theReadmeBeginsWithCommandsThatNeedNoCluster() throws IOException {
    assertEquals(
        List.of("bin/demo", "bin/test"),
        commands("README.md").limit(2).map(words -> words.get(0)).toList());
  }

  /** MigrationIT begins there too, without images. */
  @Test
  void theTrialBeginsWithUp() throws IOException {
    assertEquals("up", commands("migration-env/README.md").findFirst().orElseThrow().get(3));
  }

  private static Stream<List<String>> commands(String page) throws IOException {
    return Files.readAllLines(TOP.resolve(page)).stream()
        .filter(line -> line.startsWith("    "))
        .map(line -> List.of(line.strip().split(" +", -1)));
  }

  private static void missing(
      List<String> missing, Path file, String text, Pattern names, Predicate<String> isThere) {
    names
        .matcher(text)
        .results()
        .map((MatchResult match) -> match.group(1))
        .distinct()
        .filter(isThere.negate())
        .forEach(name -> missing.add(TOP.relativize(file) + ": " + name));
  }

  private static boolean isWeb(String link) {
    return link.contains("://");
  }

  private static boolean isThere(Path folder, String name) {
    String path = PLACEHOLDER.matcher(name).replaceFirst("").replaceFirst("[.-]+$", "");
    return path.contains("/target") || Files.exists(folder.resolve(path));
  }

  /** Comments may leave the ending out, and cite a decision by its number: docs/adr/0030. */
  private static boolean isBegun(String name) {
    Path path = TOP.resolve(name.replaceFirst("[.]$", ""));
    return startsSomething(path.getParent(), path.getFileName().toString());
  }

  private static boolean isDecision(String number) {
    return startsSomething(TOP.resolve("docs/adr"), number + "-");
  }

  private static boolean startsSomething(Path folder, String start) {
    String[] names = folder.toFile().list((parent, name) -> name.startsWith(start));
    return names != null && names.length > 0;
  }

  /** A package or class, of the code or of its tests. */
  private static boolean isCode(String name) {
    String path = name.replace('.', '/');
    return Stream.of(
            "protocol/generator",
            "protocol/codec",
            "protocol/client",
            "controller",
            "importer",
            "shadow",
            "agent",
            "dist")
        .flatMap(
            module -> Stream.of("classes", "test-classes").map(kind -> module + "/target/" + kind))
        .map(classes -> TOP.resolve(classes).resolve(path))
        .anyMatch(there -> Files.exists(there) || Files.exists(Path.of(there + ".class")));
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = files(TOP.resolve("docs"), ".md");
    assertTrue(pages.size() > 50, "the pages are found");
    Stream.of("README.md", "CONTRIBUTING.md", "CHANGELOG.md").map(TOP::resolve).forEach(pages::add);
    return pages;
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = files(TOP.resolve("bin"), "");
    for (String module : List.of("protocol", "controller", "importer", "shadow", "dist")) {
      sources.addAll(files(TOP.resolve(module), ".java"));
    }
    return sources;
  }

  private static List<Path> files(Path folder, String ending) throws IOException {
    List<Path> files = new ArrayList<>(SourceFiles.below(folder));
    files.removeIf(file -> !file.toString().endsWith(ending));
    return files;
  }
}
