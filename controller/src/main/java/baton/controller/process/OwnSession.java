package baton.controller.process;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a program its own process group, as slurmctld does. Java cannot, and a script that cleans
 * up with {@code kill 0} would stop the controller.
 */
public final class OwnSession {
  private OwnSession() {}

  /** A program that cannot start stays as it is, so that the failure names it. */
  public static ProcessBuilder of(ProcessBuilder program) {
    String setsid =
        Stream.of("/usr/bin/setsid", "/bin/setsid")
            .filter(OwnSession::isProgram)
            .findFirst()
            .orElse(null);
    if (setsid == null || !isProgram(program.command().get(0))) {
      return program;
    }
    List<String> command = new ArrayList<>(program.command());
    command.add(0, setsid);
    return program.command(command);
  }

  private static boolean isProgram(String path) {
    File file = new File(path);
    return file.isAbsolute() && file.isFile() && file.canExecute();
  }
}
