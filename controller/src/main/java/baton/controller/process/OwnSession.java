package baton.controller.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives a program its own process group, as slurmctld does. Java cannot, and a script that cleans
 * up with {@code kill 0} would stop the controller.
 */
public final class OwnSession {
  /** The kernel takes a carriage return for part of the name. */
  private static final Pattern INTERPRETER = Pattern.compile("#![ \t]*([^ \t\n]+)");

  /** The kernel looks no further for the interpreter. */
  private static final int FIRST_LINE_BYTES = 256;

  private OwnSession() {}

  /**
   * A program that cannot start must fail to start. Under setsid it would only exit with an error,
   * like one that has run.
   */
  public static ProcessBuilder of(ProcessBuilder program) throws IOException {
    String path = program.command().get(0);
    if (!isProgram(path)) {
      return program;
    }
    requireInterpreter(Path.of(path), program.directory());
    List<String> command = new ArrayList<>(program.command());
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(OwnSession::isProgram)
        .findFirst()
        .ifPresent(setsid -> command.add(0, setsid));
    return program.command(command);
  }

  /** A relative interpreter is sought in the program's working directory; null for ours. */
  private static void requireInterpreter(Path program, File directory) throws IOException {
    if (!Files.isReadable(program)) {
      return; // a binary needs only the right to execute
    }
    Matcher line;
    try (InputStream in = Files.newInputStream(program)) {
      line =
          INTERPRETER.matcher(new String(in.readNBytes(FIRST_LINE_BYTES), StandardCharsets.UTF_8));
    }
    if (!line.lookingAt()) {
      return;
    }
    String name = line.group(1);
    File interpreter = name.startsWith("/") ? new File(name) : new File(directory, name);
    if (!isProgram(interpreter.getAbsolutePath())) {
      throw new IOException(
          name.endsWith("\r")
              ? program + " has DOS line ends. Convert them with dos2unix"
              : program + " needs " + name + ", which is not an executable file");
    }
  }

  private static boolean isProgram(String path) {
    File file = new File(path);
    return file.isAbsolute() && file.isFile() && file.canExecute();
  }
}
