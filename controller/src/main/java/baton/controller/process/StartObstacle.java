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
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out whether a program that failed has never run. Its exit code alone does not tell: setsid,
 * env and the loader exit with the same codes as a script whose last command is missing.
 *
 * <p>Nor do its files alone, which may have changed since the start. A wrong guess repeats a
 * program that has run, so a cause counts only if it leads to that exit code.
 */
public final class StartObstacle {
  /** The kernel takes a carriage return for part of a name, and the rest for one argument. */
  private static final Pattern FIRST_LINE =
      Pattern.compile("#![ \t]*([^ \t\n\0]+)[ \t]*([^\n\0]*?)[ \t]*[\n\0]");

  /** glibc's loader lists the libraries of such a binary with code 0, but does not run it. */
  private static final Pattern OLD_LIBRARY = Pattern.compile(": version \\S+ not found");

  private static final int OLD_LIBRARY_CODE = 1;

  private static final Set<String> ENV = Set.of("/usr/bin/env", "/bin/env");

  /** The exit codes of setsid, env and the loader if a file is missing or unfit. */
  private static final Set<Integer> NOT_STARTED = Set.of(126, 127);

  /** setsid gives a foreign binary to sh, which refuses it or finds a syntax error. */
  private static final Set<Integer> NO_SCRIPT = Set.of(2, 126);

  private static final int HEAD_BYTES = 4096;

  /** An interpreter may be a script too, even its own. */
  private static final int MOST_INTERPRETERS = 5;

  private final String name;
  private final Path directory;
  private final Map<String, String> environment;
  private final int exitCode;

  private StartObstacle(String name, ProcessBuilder program, int exitCode) {
    this.name = name;
    this.exitCode = exitCode;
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
  public static Optional<String> of(String name, ProcessBuilder program, int exitCode) {
    // A bare name came from PATH. A file of that name here may be a user's, with a hostile loader.
    if (!name.startsWith("/")) {
      return Optional.empty();
    }
    try {
      return new StartObstacle(name, program, exitCode).inFile(Path.of(name), MOST_INTERPRETERS);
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
      return unstarted(" has too many levels of interpreters");
    }
    boolean viaEnv = ENV.contains(line.group(1)) && line.group(2).matches("[^-=][^=]*");
    String needed = line.group(viaEnv ? 2 : 1);
    String places =
        viaEnv && !needed.contains("/") ? environment.getOrDefault("PATH", "/bin:/usr/bin") : "";
    Optional<Path> interpreter =
        Stream.of(places.split(":", -1))
            .map(place -> directory.resolve(place).resolve(needed))
            .filter(one -> OwnSession.isProgram(one.toFile()))
            .findFirst();
    return interpreter.isPresent()
        ? inFile(interpreter.get(), interpretersLeft - 1)
        : lacks(needed);
  }

  private Optional<String> inBinary(Path file, ElfFile binary) throws IOException {
    // A 32-bit binary may run on a related processor, and any other in an emulator.
    if (binary.has64Bits()
        && ElfFile.of(head(Path.of("/proc/self/exe"))).orElse(binary).machine()
            != binary.machine()) {
      return Optional.of(name + " needs another kind of processor")
          .filter(cause -> NO_SCRIPT.contains(exitCode));
    }
    if (binary.loader() == null) {
      return Optional.empty();
    }
    Path loader = directory.resolve(binary.loader());
    if (!OwnSession.isProgram(loader.toFile())) {
      return lacks(binary.loader());
    }
    if (exitCode != OLD_LIBRARY_CODE && !NOT_STARTED.contains(exitCode)) {
      return Optional.empty();
    }
    // Libraries may be sought beside the binary, and not beside a link to it.
    Programs.Result listed =
        Programs.run(
            Map.of("LD_LIBRARY_PATH", environment.getOrDefault("LD_LIBRARY_PATH", "")),
            List.of(loader.toString(), "--list", file.toRealPath().toString()));
    String cause = " cannot be loaded: " + listed.errors().lines().findFirst().orElse("damaged");
    if (exitCode == OLD_LIBRARY_CODE && OLD_LIBRARY.matcher(listed.errors()).find()) {
      return Optional.of(name + cause);
    }
    return listed.succeeded() ? Optional.empty() : unstarted(cause);
  }

  private Optional<String> lacks(String needed) {
    return unstarted(
        needed.endsWith("\r")
            ? " has DOS line ends. Convert them with dos2unix"
            : " needs " + needed + ", which is not an executable file");
  }

  private Optional<String> unstarted(String cause) {
    return NOT_STARTED.contains(exitCode) ? Optional.of(name + cause) : Optional.empty();
  }

  private static byte[] head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(HEAD_BYTES);
    }
  }
}
