package baton.controller.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log says why a program cannot run, and blames nothing for one that can. */
final class StartObstacleTest {
  @TempDir Path directory;

  @Test
  void aScriptNeedsItsInterpreter() throws IOException {
    assertEquals(lacks("/no/such/shell"), obstacleOf("#! /no/such/shell -e\n"));
    assertEquals(lacks("bin/sh"), obstacleOf("#!bin/sh"));
    assertEquals(lacks("no-such-shell"), obstacleOf("#!/usr/bin/env no-such-shell \n"));
    assertEquals(" has too many levels of interpreters", obstacleOf("#!prolog\n"));
  }

  @Test
  void dosLineEndsAreNamed() throws IOException {
    String advice = " has DOS line ends. Convert them with dos2unix";
    assertEquals(advice, obstacleOf("#!/bin/sh\r\ntrue\r\n"));
    assertEquals(advice, obstacleOf("#!/usr/bin/env sh\r\ntrue\r\n"));
  }

  @Test
  void aScriptThatCanRunHasNone() throws IOException {
    Files.createSymbolicLink(directory.resolve("shell"), Path.of("/bin/sh"));
    for (String line :
        new String[] {
          "",
          "exit 1",
          "#!",
          "#!shell",
          "#!/bin/sh\0x",
          "#!/usr/bin/env -S sh -e",
          "#!/usr/bin/env ./shell"
        }) {
      assertEquals("", obstacleOf(line + "\n"), line);
    }
  }

  @Test
  void aBinaryOf32BitsNeedsItsLoader() throws IOException {
    byte[] binary = header(1);
    ByteBuffer fields = ByteBuffer.wrap(binary).order(ByteOrder.LITTLE_ENDIAN);
    fields.putInt(28, 52).putChar(42, (char) 32).putChar(44, (char) 1);
    fields.putInt(52, 3).putInt(56, 100).putInt(68, 7);
    fields.put(100, "/no/ld".getBytes(StandardCharsets.UTF_8));
    assertEquals(lacks("/no/ld"), obstacleOf(binary));
    for (int size = 0; size < 107; size++) {
      assertEquals("", obstacleOf(Arrays.copyOf(binary, size)));
    }
  }

  @Test
  void aStaticBinaryNeedsItsProcessor() throws IOException {
    byte[] binary = header(2);
    assertEquals(" needs another kind of processor", obstacleOf(binary));
    System.arraycopy(Files.readAllBytes(Path.of("/bin/true")), 18, binary, 18, 2);
    assertEquals("", obstacleOf(binary));
  }

  @Test
  void aRelativeNameIsNotSoughtInTheWorkingDirectory() throws IOException {
    Path planted = Files.writeString(directory.resolve("setpriv"), "#!/no/such/shell\n");
    String name = Path.of("").toAbsolutePath().relativize(planted).toString();
    assertEquals(Optional.empty(), StartObstacle.of(name, new ProcessBuilder(name), 127));
  }

  private static byte[] header(int width) {
    return Arrays.copyOf(new byte[] {0x7f, 'E', 'L', 'F', (byte) width, 1}, 128);
  }

  private static String lacks(String needed) {
    return " needs " + needed + ", which is not an executable file";
  }

  private String obstacleOf(String script) throws IOException {
    return obstacleOf(script.getBytes(StandardCharsets.UTF_8));
  }

  private String obstacleOf(byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("prolog"), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    return StartObstacle.of(
            file.toString(), new ProcessBuilder().directory(directory.toFile()), 126)
        .map(text -> text.replace(file.toString(), ""))
        .orElse("");
  }
}
