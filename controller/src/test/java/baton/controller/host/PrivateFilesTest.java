package baton.controller.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.access.StoppedController;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.startup.ControllerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody but its owner reads what is in a data directory, however it came to be. */
final class PrivateFilesTest {
  /** That of the parent process: another test may have changed this one's already. */
  private static final String MASK = mask();

  @TempDir Path directory;

  private static String mask() {
    long parent = ProcessHandle.current().parent().orElseThrow().pid();
    try (Stream<String> status = Files.lines(Path.of("/proc/" + parent + "/status"))) {
      return status
          .filter(line -> line.startsWith("Umask:"))
          .map(line -> line.substring("Umask:".length()).strip())
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(
        Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS));
  }

  private static List<String> openToOthers(Path top) throws IOException {
    try (Stream<Path> all = Files.walk(top)) {
      List<String> open = new ArrayList<>();
      for (Path path : all.toList()) {
        if (!mode(path).endsWith("------")) {
          open.add(mode(path) + " " + path);
        }
      }
      return open;
    }
  }

  @Test
  void whatIsThereAlreadyIsTakenFromOthers() throws Exception {
    Path data = directory.resolve("data");
    Path script = Files.createDirectories(data.resolve("group/sm/blobs")).resolve("script");
    Files.writeString(script, "secret");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), data);
    PrivateFiles.keep(link);
    assertEquals(List.of(), openToOthers(data));
    assertEquals("rw-------", mode(script));
    assertEquals("rwx------", mode(data));
  }

  @Test
  void whatALogAndItsSnapshotsWriteIsPrivate() throws Exception {
    Path data = directory.resolve("new/data");
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(
        conf, "ClusterName=c\nSlurmctldHost=ctl\nSlurmUser=root\nNodeName=n1\nPartitionName=p\n");
    try (StoppedController stopped =
        StoppedController.open(options(conf, data), new RecordingFaultHandler())) {
      stopped.configure();
      stopped.takeSnapshot();
    }
    try (Stream<Path> all = Files.walk(data)) {
      assertTrue(all.anyMatch(path -> path.getFileName().toString().startsWith("snapshot-")));
    }
    assertEquals(List.of(), openToOthers(data));
  }

  private static ControllerOptions options(Path conf, Path data) {
    return new ControllerOptions(
        conf,
        data,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        1000,
        ReplicationSettings.ELECTION_MILLIS,
        false,
        asked -> List.of(),
        "24.11.0",
        false);
  }

  @Test
  void programsAreStartedWithTheMaskThatTheControllerWasStartedWith() throws Exception {
    PrivateFiles.keep(directory.resolve("data"));
    assertEquals("rw-------", mode(Files.createFile(directory.resolve("own"))));
    Process program = PrivateFiles.start(new ProcessBuilder("sh", "-c", "umask"));
    assertEquals(MASK, new String(program.getInputStream().readAllBytes(), UTF_8).strip());
    assertEquals("rw-------", mode(Files.createFile(directory.resolve("later"))));
  }

  @Test
  void aDirectoryOfAllUsersIsRefused() throws Exception {
    Path shared = Files.createDirectory(directory.resolve("tmp"));
    Files.setAttribute(shared, "unix:mode", 01777);
    StartRefused refused = assertThrows(StartRefused.class, () -> PrivateFiles.keep(shared));
    assertTrue(refused.getMessage().contains("is shared by all users"), refused.getMessage());
    assertEquals("rwxrwxrwx", mode(shared));
  }
}
