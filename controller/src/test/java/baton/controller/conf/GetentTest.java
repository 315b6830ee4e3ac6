package baton.controller.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the name service says, and that it says nothing. */
final class GetentTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path directory;

  private List<List<String>> ask(String script, Duration atMost) throws Exception {
    Path program = TestProgram.write(directory.resolve("getent"), "#!/bin/sh\n" + script + "\n");
    return Getent.ask(program.toString(), "passwd", List.of("alice"), atMost).stream()
        .map(List::of)
        .toList();
  }

  @Test
  void entriesHaveColumns() throws Exception {
    assertEquals(List.of(List.of("alice", "x", "2001", "")), ask("echo alice:x:2001:", LONG));
  }

  /** Of several keys those that were found are told, with the same exit code. */
  @Test
  void whoIsNotThereIsNoFailure() throws Exception {
    assertEquals(List.of(), ask("exit 2", LONG));
    assertEquals(List.of(List.of("bob", "x", "3")), ask("echo bob:x:3; exit 2", LONG));
  }

  @Test
  void aServiceThatFailsDoesNotPassForAnEmptyOne() {
    NameServiceFailure failure =
        assertThrows(NameServiceFailure.class, () -> ask("echo alice:x:2001; exit 3", LONG));
    assertTrue(failure.getMessage().endsWith("failed with exit code 3"), failure.getMessage());
    assertThrows(
        NameServiceFailure.class,
        () -> Getent.ask(directory.resolve("none").toString(), "passwd", List.of(), LONG));
  }

  /** The output stays open as long as a child of the program has it. */
  @Test
  @Timeout(300)
  void aServiceThatHangsIsGivenUp() {
    assertThrows(
        NameServiceFailure.class, () -> ask("echo alice:x:2001; sleep 1000", Duration.ofMillis(5)));
  }

  /** With 70 users who had left, and half a second to deny each, nobody ever got an id. */
  @Test
  @Timeout(300)
  void aServiceThatIsTooSlowForManyIsAskedForEach() throws Exception {
    String script = "#!/bin/sh\n[ $# = 2 ] || sleep 1000\n[ $2 = bob ] || exit 2\necho bob:x:3\n";
    String program = TestProgram.write(directory.resolve("getent"), script).toString();

    List<String[]> found =
        Getent.askPatiently(program, "passwd", List.of("gone", "bob"), Duration.ofMillis(5), LONG);

    assertEquals(List.of(List.of("bob", "x", "3")), found.stream().map(List::of).toList());
  }

  @Test
  @Timeout(300)
  void aServiceThatSaysTooMuchIsGivenUp() {
    assertThrows(NameServiceFailure.class, () -> ask("exec cat /dev/zero", LONG));
  }

  /** A login 20008 was taken for the uid 20008, whose holder got its accounts and rights. */
  @Test
  void aNumberIsLookedUpAndNotTakenForAnId() {
    assertEquals(Map.of("0", 0L), new SystemUsers().uids(List.of("3999999998", "0")));
  }

  @Test
  void namesOfADirectoryCanBeAskedForAndOptionsCannot() {
    assertEquals(
        List.of("domain users", "AD\\alice"),
        Stream.of("domain users", "AD\\alice", "", "-s", "a\nb", "a\0b")
            .filter(Getent::isName)
            .toList());
  }
}
