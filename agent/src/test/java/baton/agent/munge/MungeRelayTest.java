package baton.agent.munge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.process.Programs;
import baton.protocol.auth.MungeDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real munged with different keys, and the relay before them. */
final class MungeRelayTest {
  private static final String NOBODY = "65534";

  @TempDir private Path directory;
  private MungeDaemon old;
  private MungeDaemon next;
  private Path place;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    old = MungeDaemon.start(directory.resolve("first"));
    next = MungeDaemon.start(directory.resolve("second"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createLink(directory.resolve("old"), Path.of(old.socket()));
    Files.createLink(directory.resolve("new"), Path.of(next.socket()));
    // what listens there until the relay takes its place
    place = directory.resolve("place");
    Files.createLink(place, Path.of(old.socket()));
    Thread relay = new Thread(this::serve, "relay");
    relay.setDaemon(true);
    relay.start();
    Object before = Files.getAttribute(Path.of(old.socket()), "unix:ino");
    while (before.equals(Files.getAttribute(place, "unix:ino"))) {
      Thread.sleep(5);
    }
  }

  private void serve() {
    try {
      new MungeRelay(directory).serve(place);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void stop() {
    old.close();
    next.close();
  }

  private String make(String... user) throws IOException {
    List<String> command = new java.util.ArrayList<>(List.of(user));
    command.addAll(List.of("munge", "--no-input", "--socket=" + place));
    Programs.Result made = Programs.run(Map.of(), command);
    assertTrue(made.succeeded(), made::line);
    return made.output().strip();
  }

  private String open(String credential) throws IOException {
    Path file = directory.resolve("credential");
    Files.writeString(file, credential);
    return Programs.run("unmunge", "--input=" + file, "--socket=" + place).output();
  }

  @Test
  void credentialsOfBothKeysAreGood() throws IOException, InterruptedException {
    assertTrue(open(old.munge("of the old key")).contains("Success"));
    assertTrue(open(next.munge("of the next key")).contains("Success"));
    try (MungeDaemon stranger = MungeDaemon.start(directory.resolve("third"))) {
      assertFalse(open(stranger.munge("of another cluster")).contains("Success"));
    }
  }

  @Test
  void newOnesAreMadeWithTheKeyThatIsWanted() throws IOException, InterruptedException {
    assertTrue(old.unmunge(make()).contains("Success"));
    Files.createFile(directory.resolve(MungeRelay.USE_NEW));
    assertTrue(next.unmunge(make()).contains("Success"));
    assertTrue(open(old.munge("still under way")).contains("Success"));
  }

  /** munged goes by the user who connects: the relay must not make everybody root. */
  @Test
  void usersStayWhoTheyAre() throws IOException {
    String credential = make("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups");
    List<String> said = open(credential).lines().filter(line -> line.contains("ID: ")).toList();
    assertEquals(2, said.size(), said::toString);
    assertTrue(said.stream().allMatch(line -> line.contains("(" + NOBODY + ")")), said::toString);
    assertTrue(open(make()).contains("(0)"), "and this thread is root again");
  }
}
