package baton.shadow.takeover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Starts slurmctld so that it goes on with all that was saved, which takes its option {@code -R}.
 * Without it partitions are those of slurm.conf: what scontrol has changed of them is lost, and
 * jobs in partitions that scontrol has made fail. Source: 22.05-26.05 src/slurmctld/controller.c
 * and read_config.c.
 */
final class StartCommand {
  /** As in slurmctld's own unit of systemd. */
  private static final String VARIABLE = "SLURMCTLD_OPTIONS";

  private static final String KEEP_ALL = "-R";

  /** The command has a place for the options, or the option itself. */
  private static final Pattern TOLD =
      Pattern.compile("\\$\\{?" + VARIABLE + "\\b|(?:^|\\s)-[a-zA-Z]*R\\b");

  /** The program itself, with arguments that mean nothing to the shell. */
  private static final Pattern PROGRAM =
      Pattern.compile("\\s*((?:\\S*/s?bin/)?slurmctld)((?:\\s+[^\\s;&|<>()$`'\"\\\\]+)*)\\s*");

  /** Another unit may start a container. */
  private static final Pattern OWN_UNIT =
      Pattern.compile("\\s*systemctl\\s+(?:re)?start\\s+slurmctld(?:\\.service)?\\s*");

  /** Runs a command. */
  @FunctionalInterface
  interface Shell {
    void run(ProcessBuilder command) throws IOException, InterruptedException;
  }

  private final String command;
  private final Optional<SlurmctldUnit> unit;
  private final Shell shell;

  /**
   * @param command of the shell
   */
  StartCommand(String command, Shell shell) throws InterruptedException {
    this(command, SlurmctldUnit.of(command, "systemctl", SlurmctldUnit.DROP_INS), shell);
  }

  StartCommand(String command, Optional<SlurmctldUnit> unit, Shell shell) {
    this.command = command;
    this.unit = unit;
    this.shell = shell;
  }

  /** Whether a command is known to start slurmctld on this host, with this host's paths. */
  static boolean startsHere(String command) {
    return PROGRAM.matcher(command).matches() || OWN_UNIT.matcher(command).matches();
  }

  /** Whether slurmctld gets the option; if not, the command is run as it is. */
  boolean keepsAll() {
    return unit.isPresent() || TOLD.matcher(command).find() || PROGRAM.matcher(command).matches();
  }

  /** Runs it as it is: slurmctld goes by the partitions of slurm.conf. */
  void runPlain() throws IOException, InterruptedException {
    shell.run(new ProcessBuilder(List.of("/bin/sh", "-c", command)));
  }

  void run() throws IOException, InterruptedException {
    if (unit.isPresent()) {
      unit.get().start(KEEP_ALL, shell);
      return;
    }
    Matcher program = PROGRAM.matcher(command);
    boolean told = TOLD.matcher(command).find();
    String line =
        !told && program.matches() ? program.group(1) + " " + KEEP_ALL + program.group(2) : command;
    ProcessBuilder process = new ProcessBuilder(List.of("/bin/sh", "-c", line));
    process.environment().put(VARIABLE, KEEP_ALL);
    shell.run(process);
  }

  /** How a command of the site's own is to be written, for people. */
  static String advice() {
    return "--start 'COMMAND $" + VARIABLE + "', which stands for " + KEEP_ALL;
  }
}
