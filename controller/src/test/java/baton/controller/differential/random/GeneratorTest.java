package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    for (int seed = 0; seed < 300; seed++) {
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
          1 <new> alice sbatch -d <job>;; root squeue -j <same>
        closing:
          1
        """);
    assertEquals(
        "root squeue -j {b}",
        session(Grammar.read(folder), 1, Optional.empty()).steps().get(2).text());
  }

  @Test
  void anAreaIsFavoured() throws IOException {
    Grammar grammar = Grammar.read(RULES);
    assertTrue(linesWithArrays(grammar, "arrays") > 3 * linesWithArrays(grammar, "memory"));
  }

  @Test
  void aMistakeInTheGrammarNamesItsLine(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("a.grammar"), "site:\r\n  1 <nodse>\r\n");
    assertEquals(
        "a.grammar:2: no rule named nodse",
        assertThrows(IllegalArgumentException.class, () -> Grammar.read(folder)).getMessage());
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
