package baton.shadow.takeover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The unit that starts slurmctld. It is given an option for one start, by a drop-in that is gone
 * afterwards: the files in which a site sets options may be its own, and may set them anew.
 */
final class SlurmctldUnit {
  /** Where drop-ins are until the next boot. */
  static final Path DROP_INS = Path.of("/run/systemd/system");

  /** Drop-ins count in the order of their names. */
  private static final String DROP_IN = "zz-baton.conf";

  private static final Pattern START =
      Pattern.compile("\\s*systemctl\\s+(?:start|stop)\\s+([\\w@:.-]+?)(?:\\.service)?\\s*");
  private static final Pattern PROGRAM =
      Pattern.compile("(?m)^[ \\t]*ExecStart[ \\t]*=[ \\t]*([-@:+!]*\\S*/slurmctld(?:[ \\t].*)?)$");

  private final String systemctl;
  private final String name;
  private final String program;
  private final Path directory;

  private SlurmctldUnit(String systemctl, String name, String program, Path directory) {
    this.systemctl = systemctl;
    this.name = name;
    this.program = program;
    this.directory = directory;
  }

  /**
   * The unit that a command starts or stops, if that is all it does, the unit starts slurmctld
   * itself, and this user may change it.
   *
   * @param dropIns has a directory for each unit
   */
  static Optional<SlurmctldUnit> of(String command, String systemctl, Path dropIns)
      throws InterruptedException {
    Matcher start = START.matcher(command);
    if (!start.matches() || !Files.isWritable(dropIns)) {
      return Optional.empty();
    }
    String name = start.group(1) + ".service";
    String files = SlurmctldRelease.output(systemctl, "cat", name).replace("\\\n", " ");
    String last = null;
    for (Matcher program = PROGRAM.matcher(files); program.find(); ) {
      last = program.group(1).strip(); // a later file replaces what an earlier one says
    }
    return Optional.ofNullable(last)
        .map(program -> new SlurmctldUnit(systemctl, name, program, dropIns.resolve(name + ".d")));
  }

  /** Starts it once with this option more. */
  void start(String option, StartCommand.Shell shell) throws IOException, InterruptedException {
    run("start", "ExecStart=\nExecStart=%s %s".formatted(program, option), shell);
  }

  /**
   * Stops slurmctld alone. It leaves the programs that power nodes up and down to themselves when
   * it ends, and nobody runs them again; systemd would kill them with it.
   */
  void stop(StartCommand.Shell shell) throws IOException, InterruptedException {
    run("stop", "KillMode=process", shell);
  }

  private void run(String verb, String settings, StartCommand.Shell shell)
      throws IOException, InterruptedException {
    Path dropIn = directory.resolve(DROP_IN);
    Files.createDirectories(directory);
    try {
      Files.writeString(dropIn, "[Service]\n" + settings + "\n");
      shell.run(new ProcessBuilder(systemctl, "daemon-reload"));
      shell.run(new ProcessBuilder(systemctl, verb, name));
    } finally {
      Files.deleteIfExists(dropIn);
      shell.run(new ProcessBuilder(systemctl, "daemon-reload"));
    }
  }
}
