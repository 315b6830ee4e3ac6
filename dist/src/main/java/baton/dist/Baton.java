package baton.dist;

import baton.controller.replication.group.FailureText;
import baton.dist.console.ExitCode;
import baton.dist.console.Version;
import baton.dist.explain.ExplainCommand;
import baton.dist.top.TopCommand;
import baton.dist.watch.WatchCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code baton} command. */
@Command(
    name = "baton",
    mixinStandardHelpOptions = true,
    description = "A controller that takes a running Slurm cluster over from slurmctld.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 3 differences found,"
          + " 4 refused as unsafe.",
      "Environment: BATON_CONF, BATON_JAVA_OPTS, SLURM_CONF, MUNGE_SOCKET."
    })
public final class Baton implements Runnable {
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  static {
    COMMANDS.put("controller", ControllerCommand.class);
    COMMANDS.put("cluster", ClusterCommand.class);
    COMMANDS.put("agent", AgentCommand.class);
    COMMANDS.put("status", StatusCommand.class);
    COMMANDS.put("token", TokenCommand.class);
    COMMANDS.put("watch", WatchCommand.class);
    COMMANDS.put("explain", ExplainCommand.class);
    COMMANDS.put("preflight", PreflightCommand.class);
    COMMANDS.put("takeover", TakeoverCommand.class);
    COMMANDS.put("handback", HandbackCommand.class);
    COMMANDS.put("import", ImportCommand.class);
    COMMANDS.put("export", ExportCommand.class);
    COMMANDS.put("backup", BackupCommand.class);
    COMMANDS.put("restore", RestoreCommand.class);
    COMMANDS.put("shadow", ShadowCommand.class);
    COMMANDS.put("top", TopCommand.class);
  }

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
  }

  /**
   * The command line, ready to execute. Of the commands it knows the one that the arguments begin
   * with, or all if they begin otherwise: to look at all takes longer than most need for their
   * work, and a cluster waits for a controller that starts.
   */
  public static CommandLine commandLine(String... arguments) {
    CommandLine commandLine = new CommandLine(new Baton());
    Class<?> named = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
    if (named != null) {
      commandLine.addSubcommand(arguments[0], named);
    } else {
      COMMANDS.forEach(commandLine::addSubcommand);
      commandLine.addSubcommand(new GenerateCompletion()).addSubcommand(new HelpCommand());
    }
    setVersion(commandLine);
    commandLine.setOut(withErrorsOf(System.out, commandLine.getOut()));
    commandLine.registerConverter(LocalDate.class, Baton::date);
    return commandLine.setParameterExceptionHandler((wrong, all) -> sayWhatIsWrong(wrong));
  }

  /** A PrintStream keeps its errors to itself, so picocli's writer never sees a closed pipe. */
  private static PrintWriter withErrorsOf(PrintStream stream, PrintWriter writer) {
    return new PrintWriter(writer, true) {
      @Override
      public boolean checkError() {
        return super.checkError() || stream.checkError();
      }
    };
  }

  /** Each command has --version, and its manual names the version. */
  private static void setVersion(CommandLine command) {
    command.getCommandSpec().version("baton " + Version.NUMBER);
    command.getSubcommands().values().forEach(Baton::setVersion);
  }

  private static LocalDate date(String text) {
    try {
      return LocalDate.parse(text);
    } catch (DateTimeParseException e) {
      throw new CommandLine.TypeConversionException("'" + text + "' is not a date: use YYYY-MM-DD");
    }
  }

  /** The one line that matters, and not all that the command could be told. */
  private static int sayWhatIsWrong(CommandLine.ParameterException wrong) {
    PrintWriter err = wrong.getCommandLine().getErr();
    err.println(wrong.getMessage());
    CommandLine.UnmatchedArgumentException.printSuggestions(wrong, err);
    err.println("See: " + wrong.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return ExitCode.USAGE;
  }

  /** As {@code --version}, which not everybody tries first. */
  @Command(
      name = "version",
      mixinStandardHelpOptions = true,
      description = "Prints the version of Baton.")
  int version() {
    spec.commandLine().printVersionHelp(spec.commandLine().getOut());
    return ExitCode.DONE;
  }

  public static void main(String[] arguments) {
    CommandLine commandLine = commandLine(arguments);
    Optional<String> named =
        Optional.ofNullable(System.getenv("BATON_CONF"))
            .or(() -> ServiceConf.toCheck(List.of(arguments)));
    try {
      ServiceConf.apply(commandLine, named);
    } catch (IOException e) {
      System.err.println(FailureText.of(e));
      if (named.isPresent()) {
        System.exit(ExitCode.USAGE);
      }
    }
    System.exit(commandLine.execute(arguments));
  }
}
