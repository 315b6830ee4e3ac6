package baton.dist;

import baton.agent.AgentOptions;
import baton.agent.AgentRefused;
import baton.agent.host.Daemon;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import baton.controller.host.StartRefused;
import baton.dist.console.ExitCode;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options and steps shared by the commands that add this machine to a cluster. */
final class AgentHost {
  private static final Duration READY_WITHIN = Duration.ofMinutes(5);
  private static final long LOOK_MILLIS = 500;
  private static final String GOOD = "good";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--endpoint",
      paramLabel = "ADDRESS",
      description = "Where other machines reach this one; default: its address on their network.")
  private String endpoint;

  /** How the agent is to work here. */
  AgentOptions options() {
    return options(spec, Optional.ofNullable(endpoint));
  }

  static AgentOptions options(CommandSpec spec, Optional<String> endpoint) {
    if (new UnixSystem().getUid() != 0) {
      throw new ParameterException(spec.commandLine(), "this command must be run as root");
    }
    String command = System.getenv("BATON_COMMAND");
    return new AgentOptions(
        ServiceConf.installedPaths(),
        List.of(command == null ? "baton" : command),
        endpoint.or(AgentHost::rememberedEndpoint),
        spec.root().version()[0].replaceFirst("^baton ", ""));
  }

  /** What makes this machine one of the cluster. */
  interface Step {
    /**
     * Does it.
     *
     * @param say takes lines that tell how far it is
     * @return the exit code
     */
    int take(Consumer<String> say)
        throws AgentRefused, StartRefused, IOException, InterruptedException;
  }

  /** Takes a step, and says why where it comes to no end. */
  int run(Step step) throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try {
      return step.take(line -> {
        out.println(line);
        out.flush();
      });
    } catch (AgentRefused refused) {
      err.println(refused.getMessage());
      return ExitCode.UNSAFE;
    } catch (StartRefused refused) {
      refused.lines().forEach(err::println);
      return ExitCode.USAGE;
    } catch (IOException e) {
      err.println(e.getMessage());
      return ExitCode.FAILED;
    } finally {
      err.flush();
    }
  }

  private static Path endpointFile() {
    return HostPaths.DEBIAN.state().resolve("endpoint");
  }

  private static Optional<String> rememberedEndpoint() {
    try {
      return Files.exists(endpointFile())
          ? Optional.of(Files.readString(endpointFile()).strip())
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** The agent that is started goes by it, too. */
  void rememberEndpoint() throws IOException {
    if (endpoint != null) {
      Files.writeString(endpointFile(), endpoint + "\n");
    }
  }

  /** Starts the agent as a service, and shows how far it is until all is well. */
  int startAgent(AgentOptions options, Consumer<String> say)
      throws IOException, InterruptedException {
    Files.deleteIfExists(AgentRunCommand.checksFile());
    Daemon agent = agent(options);
    agent.stop();
    agent.start();
    Map<String, String> told = new LinkedHashMap<>();
    long end = System.nanoTime() + READY_WITHIN.toNanos();
    while (true) {
      List<String> checks =
          Files.exists(AgentRunCommand.checksFile())
              ? Files.readAllLines(AgentRunCommand.checksFile())
              : List.of();
      boolean isWell = !checks.isEmpty();
      for (String check : checks) {
        String[] parts = check.split("\t", -1);
        isWell &= parts[0].equals(GOOD);
        if (!parts[0].equals(told.put(parts[1], parts[0]))) {
          say.accept(parts[1] + ": " + parts[0] + ": " + parts[2]);
        }
      }
      if (isWell) {
        return ExitCode.DONE;
      }
      if (System.nanoTime() - end > 0 || !agent.isRunning()) {
        say.accept(
            "the agent "
                + (agent.isRunning()
                    ? "is running, but some checks have not passed yet"
                    : "has exited")
                + ": see "
                + options.paths().log().resolve("agent.log")
                + " or journalctl -u baton-agent");
        return ExitCode.FAILED;
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** The agent of this machine. */
  static Daemon agent(AgentOptions options) {
    return SystemdUnit.isInCharge()
        ? new SystemdUnit("baton-agent")
        : new PidFileDaemon(
            "agent",
            List.of(options.baton().get(0), "agent", "run"),
            Map.of(),
            Path.of("/run/baton-agent.pid"),
            false,
            options.paths().log().resolve("agent.log"));
  }
}
