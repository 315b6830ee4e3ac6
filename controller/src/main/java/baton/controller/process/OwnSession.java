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

  /**
   * A missing program still fails to start. With any other {@link StartObstacle} it exits with an
   * error, like one that has run.
   */
  public static ProcessBuilder of(ProcessBuilder program) {
    if (!isProgram(new File(program.command().get(0)))) {
      return program;
    }
    List<String> command = new ArrayList<>(program.command());
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(setsid -> isProgram(new File(setsid)))
        .findFirst()
        .ifPresent(setsid -> command.add(0, setsid));
    return program.command(command);
  }

  static boolean isProgram(File file) {
    return file.isAbsolute() && file.isFile() && file.canExecute();
  }
}
