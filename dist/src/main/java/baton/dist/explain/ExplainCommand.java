package baton.dist.explain;

import baton.controller.explain.Explanation;
import baton.controller.explain.ExplanationText;
import baton.controller.explain.JobFinder;
import baton.controller.explain.Outlook;
import baton.dist.client.ApiClient;
import baton.dist.client.ApiFailure;
import baton.dist.client.ClientOptions;
import baton.dist.console.ExitCode;
import baton.protocol.type.Bytes;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton explain}. */
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    description = {
      "Says why a job waits, when it will start, and what would start it sooner.",
      "It changes nothing, and works wherever squeue does."
    },
    footer = {
      "",
      "Examples:",
      "  baton explain 4711",
      "  baton explain 4711_3 --json",
      "",
      "Exit codes: 0 explained, 1 no such job or no answer, 2 wrong usage, 3 the job will not start unless it is released or changed."
    })
public final class ExplainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ClientOptions controllers;

  @Parameters(
      paramLabel = "JOB",
      description = "A job or array (7), a task (7_3), or a component (7+1).")
  private String job;

  @Option(names = "--json", description = "Print the answer as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    if (JobFinder.parse(job).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "JOB must be an id such as 7, 7_3 or 7+1. `squeue --me` lists yours.");
    }
    try {
      Bytes answer = controllers.client().explanation(job);
      Explanation explanation = ApiClient.parse(answer, Explanation.class);
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(new String(answer.toByteArray(), StandardCharsets.UTF_8));
      } else {
        out.print(new ExplanationText(ZoneId.systemDefault(), Ansi.AUTO.enabled()).of(explanation));
      }
      out.flush();
      return explanation.waitingHelps() == Outlook.NEVER ? ExitCode.DIFFERENT : ExitCode.DONE;
    } catch (ApiFailure failure) {
      spec.commandLine().getErr().println(failure.getMessage());
      spec.commandLine().getErr().flush();
      return failure.exitCode();
    }
  }
}
