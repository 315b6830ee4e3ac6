package baton.controller.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out whether a program that failed has never run. Its exit code does not tell: setsid, env
 * and the loader exit with the same codes as a script whose last command is missing.
 *
 * <p>It is asked only after a failure, so a wrong guess cannot stop a program that works.
 */
public final class StartObstacle {
  /** The kernel takes a carriage return for part of a name, and the rest for one argument. */
  private static final Pattern FIRST_LINE =
      Pattern.compile("#![ \t]*([^ \t\n\0]+)[ \t]*([^\n\0]*?)[ \t]*[\n\0]");

  /** glibc's loader lists the libraries of such a binary with code 0, but does not run it. */
  private static final Pattern OLD_LIBRARY = Pattern.compile(": version \\S+ not found");

  private static final int HEAD_BYTES = 4096;

  /** An interpreter may be a script too, even its own. */
  private static final int MOST_INTERPRETERS = 5;

  private final String name;
  private final Path directory;
  private final Map<String, String> environment;

  private StartObstacle(String name, ProcessBuilder program) {
    this.name = name;
    File given = program.directory();
    this.directory = (given == null ? Path.of("") : given.toPath()).toAbsolutePath();
    this.environment = program.environment();
  }

  /**
   * Says why a program cannot run on this host; empty if no cause is found.
   *
   * @param name the program's path
   * @param program has its working directory and environment
   */
  public static Optional<String> of(String name, ProcessBuilder program) {
    try {
      return new StartObstacle(name, program).inFile(Path.of(name), MOST_INTERPRETERS);
    } catch (IOException | InvalidPathException cannotTell) {
      return Optional.empty();
    }
  }

  private Optional<String> inFile(Path file, int interpretersLeft) throws IOException {
    byte[] head = head(file);
    Optional<ElfFile> binary = ElfFile.of(head);
    if (binary.isPresent()) {
      return inBinary(file, binary.get());
    }
    Matcher line = FIRST_LINE.matcher(new String(head, StandardCharsets.UTF_8) + "\n");
    if (!line.lookingAt()) {
      return Optional.empty();
    }
    if (interpretersLeft == 0) {
      return Optional.of(name + " has too many levels of interpreters");
    }
    String needed = line.group(1);
    Stream<Path> places = Stream.of(directory.resolve(needed));
    String argument = line.group(2);
    if (needed.endsWith("/env") && argument.matches("[^-=][^=]*")) {
      needed = argument;
      places =
          Stream.of(environment.getOrDefault("PATH", "/bin:/usr/bin").split(":", -1))
              .map(place -> directory.resolve(place).resolve(argument));
    }
    Optional<Path> interpreter =
        places.filter(one -> OwnSession.isProgram(one.toFile())).findFirst();
    return interpreter.isPresent()
        ? inFile(interpreter.get(), interpretersLeft - 1)
        : Optional.of(lacks(needed));
  }

  private Optional<String> inBinary(Path file, ElfFile binary) throws IOException {
    if (binary.loader() == null) {
      // A 32-bit binary may run on a related processor.
      return ElfFile.of(head(Path.of("/proc/self/exe")))
          .filter(own -> binary.has64Bits() && own.machine() != binary.machine())
          .map(own -> name + " needs another kind of processor");
    }
    Path loader = directory.resolve(binary.loader());
    if (!OwnSession.isProgram(loader.toFile())) {
      return Optional.of(lacks(binary.loader()));
    }
    // Libraries may be sought beside the binary, and not beside a link to it.
    Programs.Result listed =
        Programs.run(
            Map.of("LD_LIBRARY_PATH", environment.getOrDefault("LD_LIBRARY_PATH", "")),
            List.of(loader.toString(), "--list", file.toRealPath().toString()));
    return listed.succeeded() && !OLD_LIBRARY.matcher(listed.errors()).find()
        ? Optional.empty()
        : Optional.of(
            name + " cannot be loaded: " + listed.errors().lines().findFirst().orElse("damaged"));
  }

  private String lacks(String needed) {
    return needed.endsWith("\r")
        ? name + " has DOS line ends. Convert them with dos2unix"
        : name + " needs " + needed + ", which is not an executable file";
  }

  private static byte[] head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(HEAD_BYTES);
    }
  }
}
