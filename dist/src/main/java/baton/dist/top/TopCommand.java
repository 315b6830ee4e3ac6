package baton.dist.top;

import baton.controller.web.cluster.ClusterSummary;
import baton.dist.client.ApiFailure;
import baton.dist.client.ClientOptions;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the queue, the nodes and why jobs wait, live in the terminal.",
      "Keys: j and k or the arrows move, Enter opens, q goes back or quits, Tab switches between"
          + " queue and nodes, m shows only your jobs. c, h and r cancel, hold and release a job"
          + " after a question."
    },
    footer = {
      "",
      "Examples:",
      "  baton top --mine",
      "  baton top --url https://ctl1:6820",
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, or no terminal."
    })
public final class TopCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ClientOptions options;

  @Option(names = "--mine", description = "Start with only your own jobs.")
  private boolean mine;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "The time between refreshes; default: ${DEFAULT-VALUE}.")
  private int intervalSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (intervalSeconds < 1) {
      throw new ParameterException(spec.commandLine(), "--interval must be at least 1");
    }
    PrintWriter err = spec.commandLine().getErr();
    Optional<FullScreen> terminal = FullScreen.find();
    if (terminal.isEmpty()) {
      err.println("baton top needs a terminal, with TERM set. Over SSH, use ssh -t.");
      err.println("In scripts and pipes, use squeue or baton watch.");
      return ExitCode.USAGE;
    }
    try (FullScreen screen = terminal.get()) {
      TopApi api = new TopApi(options.client());
      // Before the screen is taken, so that an error stays readable.
      ClusterSummary cluster = api.cluster();
      new TopSession(screen, api, Duration.ofSeconds(intervalSeconds))
          .run(TopModel.of(screen.viewport(), cluster, new View.Queue(mine)));
      return ExitCode.DONE;
    } catch (ApiFailure failure) {
      err.println(failure.getMessage());
      return failure.exitCode();
    }
  }
}
