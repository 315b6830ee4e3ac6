package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GeneratorTest {
  private static final Path RULES = Path.of("../bin/comparison/grammar");

  @Test
  void theSeedDecidesTheSession() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    assertEquals(session(grammar, 1, Optional.empty()), session(grammar, 1, Optional.empty()));
    assertNotEquals(session(grammar, 1, Optional.empty()), session(grammar, 2, Optional.empty()));
  }

  @Test
  void sessionsAreFullyExpandedAndSurviveTheirFile() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    for (int seed = 0; seed < 3000; seed++) {
      Session session = session(grammar, seed, Optional.empty());
      assertEquals(session, Session.parse(session.lines()));
      assertEquals(List.of(), session.lines().stream().filter(line -> line.contains("<")).toList());
    }
  }

  @Test
  void aQueryAfterAChangeNamesTheChangedJob(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("a.grammar"),
        """
        site:
          1 @any
        opening:
          1 <new> alice sbatch
        step:
          1 <new> alice sbatch -d <job>;; root squeue -j <previous>,<same>
        closing:
          1
        """);
    assertEquals(
        "root squeue -j {a},{b}",
        session(Grammar.read(folder), 1, Optional.empty()).steps().get(2).text());
  }

  @ParameterizedTest
  @CsvSource({"timers", "outages", "power"})
  void onlySeparateAreasWaitForTimers(String area) throws IOException {
    Optional<String> timers = Optional.of(area);
    Grammar separate = Grammar.forArea(RULES, timers);
    Grammar common = Grammar.forArea(RULES, Optional.empty());
    for (int seed = 0; seed < 300; seed++) {
      Session session = session(separate, seed, timers);
      assertTrue(session.letsTimersExpire());
      assertEquals(session, Session.parse(session.lines()));
      assertFalse(session(common, seed, Optional.empty()).letsTimersExpire());
    }
  }

  @Test
  void aMistypedAreaIsRefusedWithAllAreas() {
    String message =
        assertThrows(
                IllegalArgumentException.class, () -> Grammar.forArea(RULES, Optional.of("timer")))
            .getMessage();
    assertTrue(message.matches("--only takes one of .*memory, .*timers, .*"), message);
  }

  @Test
  void everySessionThatFavoursMigrationMigrates() throws IOException {
    Generator generator = new Generator(Grammar.read(RULES), 1, "24.11", Optional.of("migration"));
    for (int i = 0; i < 20; i++) {
      assertTrue(
          generator.next(30).steps().stream().anyMatch(one -> one.text().equals("event migrate")));
    }
  }

  @ParameterizedTest
  @CsvSource({"22.05,old", "23.02,old", "23.11,new", "24.05,new", "26.05,new"})
  void aLineCanNameItsFirstRelease(String release, String option, @TempDir Path folder)
      throws IOException {
    Files.writeString(
        folder.resolve("a.grammar"),
        """
        site:
          1 @any
        opening:
          1 [23.11+] alice sinfo --new
          1 [!23.11+] alice sinfo --old
        step:
          1
        closing:
          1
        """);
    Generator generator = new Generator(Grammar.read(folder), 1, release, Optional.empty());
    assertEquals(List.of(new Step("alice sinfo --" + option)), generator.next(1).steps());
  }

  @Test
  void anAreaIsFavoured() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    assertTrue(linesWithArrays(grammar, "arrays") > 3 * linesWithArrays(grammar, "memory"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          <nodse>; no rule named nodse
          [!gpu] --hold; no line sets the fact gpu
          --comment=<text; a '<' begins no symbol
          @memory [jobs] --hold; expected '  WEIGHT [FACTS] @AREAS TEXT'
          [22.50] --hold; no line sets the fact 22.50
          " [gpu]  --hold"; no line sets the fact gpu
          --hold # new; a comment needs its own line
          @memory, gpus --hold; expected '  WEIGHT [FACTS] @AREAS TEXT'
          [24.11, 26.05] --hold; "two releases never hold at once; use !RELEASE"
          awk '{print}'; a lower-case word in braces names a job
          <site>; the rule expands itself without end
          <job>; a line with <job>, <choose> or <owner> lacks [jobs]
          <site*3-1>; the range is reversed in <site*3-1>
          """)
  void aMistakeInTheGrammarNamesItsLine(String line, String message, @TempDir Path folder)
      throws IOException {
    Files.writeString(folder.resolve("a.grammar"), "site:\r\n\t1 " + line + "\r\n");
    assertEquals(
        "a.grammar:2: " + message,
        assertThrows(
                IllegalArgumentException.class,
                () -> session(Grammar.read(folder), 1, Optional.empty()))
            .getMessage());
  }

  @Test
  void aFileIsReadAsEditorsSaveItAndNamesOnlyItsOwnJobs(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("a.session");
    Files.writeString(file, "\uFEFFa = alice sbatch\r\nalice scancel {a}\r\n");
    Files.write(file, "# é".getBytes(StandardCharsets.ISO_8859_1), StandardOpenOption.APPEND);
    assertEquals(2, Session.read(file, "22.05").steps().size());

    Files.writeString(file, "a = alice sbatch\nalice scancel {b}\n");
    assertEquals(
        file + ": no earlier line submits the job in: alice scancel {b}",
        assertThrows(IllegalArgumentException.class, () -> Session.read(file, "22.05"))
            .getMessage());
  }

  @Test
  void filesOfOneNameGetSeparateResults() {
    List<String> files = List.of("a/x.session", "b/x.session", "a/x.session");
    assertEquals(
        List.of("x", "x.2", "x.3"), List.copyOf(RandomSessions.byResultName(files).keySet()));
  }

  @ParameterizedTest
  @CsvSource({"event restrat n1", "event wait soon"})
  void aMistypedEventIsRefused(String event, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("a.session"), event);
    assertEquals(
        file + ": unknown event or argument: " + event,
        assertThrows(IllegalArgumentException.class, () -> Session.read(file, "22.05"))
            .getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          event restart n9; expected a node of [n1, n2, n3] in
          event kill controller; expected a node of [n1, n2, n3] in
          event reboot controller; expected a node of [n1, n2, n3] in
          event slurmdbd start; the site has no accounting for
          event database read-only; the site has no accounting for
          """)
  void anEventNeedsItsDaemon(String event, String message, @TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("a.session"), event);
    assertEquals(
        file + ": " + message + ": " + event,
        assertThrows(IllegalArgumentException.class, () -> Session.read(file, "22.05"))
            .getMessage());
  }

  @Test
  void anEventMayNameAnAddedNode(@TempDir Path folder) throws IOException {
    List<String> lines =
        List.of(
            "nodes 4",
            "event restart n4 -b",
            "event join n0 CPUs=2",
            "event kill n0",
            "event restart controller");
    assertEquals(
        4, Session.read(Files.write(folder.resolve("a.session"), lines), "22.05").steps().size());
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "squeue -o '%i|%T;' | uniq, true",
        "sbatch --test-only programs/stay 2>&1, true",
        "sacct -S $(cat out/start), true",
        "squeue; scancel {a}, false",
        "squeue -h -o %i | xargs scancel, false",
        "cat job | sbatch, false",
        "squeue -j $(sbatch --parsable job), false",
        "squeue >>list, false",
      })
  void aLineIsAQueryOnlyIfNoPartChangesAnything(String command, boolean isQuery) {
    assertEquals(isQuery, new Step("alice " + command).isQuery());
  }

  @Test
  void generatedQueriesMayBeRepeated() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    for (int seed = 0; seed < 1000; seed++) {
      for (Step step : session(grammar, seed, Optional.empty()).steps()) {
        boolean onlyAsks =
            step.command().matches("(sq|sinfo|sacct |[^(]* show |.* --test-only ).*");
        assertTrue(!onlyAsks || step.isQuery(), step.text());
      }
    }
  }

  @Test
  void aReusedLabelIsRefused(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("a.session");
    Files.writeString(file, "a = alice sbatch\nnot 22.05: a = bob sbatch\n");

    assertEquals(1, Session.read(file, "22.05").steps().size());
    assertEquals(
        file + ": an earlier job has the same name: a = bob sbatch",
        assertThrows(IllegalArgumentException.class, () -> Session.read(file, "26.05"))
            .getMessage());
  }

  @Test
  void aMisspeltRuleOrLabelIsRefused(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("a.grammar"), "\uFEFFsites:\n  1\n");
    assertEquals(
        "a.grammar:1: no line uses the rule sites",
        assertThrows(IllegalArgumentException.class, () -> Grammar.read(folder)).getMessage());

    Path file = Files.writeString(folder.resolve("a.session"), "a = bob sbatch\nbob scancel {A}");
    assertThrows(IllegalArgumentException.class, () -> Session.read(file, "22.05"));
  }

  @Test
  void aLineMayExcludeReleases(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(folder.resolve("a.session"), "bob sinfo\nnot 22.05 24.11: bob sprio");
    assertEquals(new Step("bob sinfo"), Session.read(file, "24.11").last());
    assertEquals(new Step("bob sprio"), Session.read(file, "26.05").last());

    Files.writeString(file, "bob sinfo\nnot <25.05 26.05+: bob sprio");
    for (String release : Session.RELEASES) {
      Step last = new Step(release.startsWith("25") ? "bob sprio" : "bob sinfo");
      assertEquals(last, Session.read(file, release).last());
    }

    Files.writeString(file, "not 22.5: bob sprio");
    assertThrows(IllegalArgumentException.class, () -> Session.read(file, "22.05"));
  }

  @Test
  void alignedColumnsDoNotChangeASession() {
    Session session =
        Session.parse(
            List.of(
                "conf  AccountingStorageType=accounting_storage/slurmdbd # for sacct",
                "a  = bob   sbatch -J 'a  b'",
                "root\tsacct"));
    assertTrue(session.hasAccounting());
    assertEquals(
        List.of(new Step("a = bob sbatch -J 'a  b'"), new Step("root sacct")), session.steps());
  }

  @ParameterizedTest
  @CsvSource({"MinJobAge=9, bob sinfo", "bob sinfo, bob sinfo", "nodes 3, conf MinJobAge=9"})
  void aLineInTheWrongRuleIsRefused(String site, String opening, @TempDir Path folder)
      throws IOException {
    Files.write(
        folder.resolve("a.grammar"),
        List.of(
            "site:",
            " 1 " + site,
            "opening:",
            " 1 " + opening,
            "step:",
            " 1 @any bob sinfo",
            "closing:",
            " 1"));
    Grammar grammar = Grammar.read(folder);
    assertThrows(IllegalArgumentException.class, () -> session(grammar, 1, Optional.empty()));
  }

  /** That release's sprio refuses a list of jobs, and the two refusals would agree. */
  @Test
  void prioritiesAreComparedOn2411() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    List<String> commands =
        IntStream.range(0, 50)
            .boxed()
            .flatMap(seed -> session(grammar, seed, Optional.of("priority")).steps().stream())
            .filter(step -> step.isQuery() && step.text().contains("{JOBS}"))
            .map(Step::program)
            .toList();
    assertFalse(commands.contains("sprio"));
    assertTrue(commands.contains("programs/show-priorities"));
  }

  /** {@code --regressions} would never play a file that names no release. */
  @Test
  void everyKeptSessionNamesReleasesOnWhichItCanBeRead() throws IOException {
    String prefix = "# Releases: ";
    try (Stream<Path> files = Files.list(RULES.resolveSibling("sessions/random"))) {
      for (Path file : files.toList()) {
        List<String> releases =
            Session.readLines(file).stream()
                .filter(line -> line.startsWith(prefix))
                .flatMap(line -> Stream.of(line.substring(prefix.length()).split(" ", -1)))
                .toList();
        assertFalse(releases.isEmpty(), file + " needs a line such as '" + prefix + "22.05'");
        for (String release : releases) {
          assertTrue(Session.RELEASES.contains(release), file + " names '" + release + "'");
          assertFalse(Session.read(file, release).steps().isEmpty());
        }
      }
    }
  }

  private static long linesWithArrays(Grammar grammar, String area) {
    return IntStream.range(0, 50)
        .boxed()
        .flatMap(seed -> session(grammar, seed, Optional.of(area)).lines().stream())
        .filter(line -> line.contains("--array"))
        .count();
  }

  private static Session session(Grammar grammar, long seed, Optional<String> area) {
    return new Generator(grammar, seed, "24.11", area).next(30);
  }
}
