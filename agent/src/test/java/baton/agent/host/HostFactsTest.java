package baton.agent.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostFactsTest {
  @Test
  void onlyFactsComeIntoSlurmConf() {
    assertEquals(
        "CPUs=2 Boards=1 SocketsPerBoard=1 CoresPerSocket=2 ThreadsPerCore=1 RealMemory=24105",
        HostFacts.factsIn(
            "NodeName=n1 CPUs=2 Boards=1 SocketsPerBoard=1 CoresPerSocket=2 ThreadsPerCore=1"
                + " RealMemory=24105\nUpTime=0-14:12:55\nslurmd: warning: State=DOWN\n"));
  }

  @Test
  void gpusAreTheDriversDevices(@TempDir Path devices) throws IOException {
    assertEquals(Optional.empty(), HostFacts.gpus(devices));
    Files.createFile(devices.resolve("nvidiactl"));
    Files.createFile(devices.resolve("nvidia0"));
    assertEquals(
        Optional.of("Name=gpu Count=1 File=" + devices + "/nvidia0"), HostFacts.gpus(devices));
    Files.createFile(devices.resolve("nvidia1"));
    assertEquals(
        Optional.of("Name=gpu Count=2 File=" + devices + "/nvidia[0-1]"), HostFacts.gpus(devices));
    Files.createFile(devices.resolve("nvidia3"));
    assertEquals(
        Optional.of("Name=gpu Count=3 File=" + devices + "/nvidia[0,1,3]"),
        HostFacts.gpus(devices));
  }

  @Test
  void aFileIsWrittenWhenItIsOtherwise(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("conf");
    assertTrue(HostFile.write(file, "a", HostFile.SECRET));
    assertFalse(HostFile.write(file, "a", HostFile.SECRET));
    assertTrue(HostFile.write(file, "b", HostFile.SECRET));
    assertEquals("b", Files.readString(file));
    assertEquals(
        HostFile.SECRET, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void aProgramsWordsComeBack() throws IOException {
    assertEquals("a b\n", Programs.require("echo", "a b"));
    assertEquals(3, Programs.run("sh", "-c", "exit 3").exitCode());
  }

  @Test
  void aProgramsOutputNeedsNoDisk() throws IOException {
    String streams = Programs.require("readlink", "/proc/self/fd/1", "/proc/self/fd/2");
    assertEquals(2, streams.lines().filter(line -> line.startsWith("pipe:")).count(), streams);
  }

  @Test
  void inputAndOutputMayExceedAPipe() throws IOException {
    String text = "0123456789\n".repeat(50_000);
    assertEquals(text, Programs.requireWithInput(text, "cat", "/dev/stdin"));
  }

  @Test
  void damagedBytesInAFileDoNotThrow(@TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("state"), new byte[] {'a', '\n', (byte) 0xff});
    assertEquals("a", HostFile.readLines(file).get(0));
  }
}
