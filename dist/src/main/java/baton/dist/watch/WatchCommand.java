package baton.dist.watch;

import baton.controller.http.HttpAnswer;
import baton.controller.rules.job.JobSelector;
import baton.dist.client.ApiClient;
import baton.dist.client.ApiFailure;
import baton.dist.client.ClientOptions;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton watch}. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    description = {
      "Shows jobs and nodes as they change, or waits for jobs to end.",
      "Prints the current state first. Follows the cluster through failovers."
    },
    footer = {
      "",
      "Examples:",
      "  baton watch --me                  your jobs",
      "  baton watch --wait 812 813_4      until both have ended",
      "  baton watch --once --json 812     how it ended, also hours later",
      "  baton watch --kind node --state down,drain",
      "",
      "Exit codes with --wait: 0 all jobs completed, 3 a job ended otherwise, 1 the result is"
          + " unknown."
    })
public final class WatchCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions controllers;

  @Parameters(
      paramLabel = "JOB",
      split = ",",
      description = "A job, array or heterogeneous job (7), a task (7_3) or a component (7+1).")
  private List<String> jobs = new ArrayList<>();

  @Option(names = "--me", description = "Only your jobs.")
  private boolean me;

  @Option(
      names = {"-u", "--user"},
      paramLabel = "USER",
      split = ",",
      description = "Only the jobs of these users.")
  private List<String> users = new ArrayList<>();

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description = "Only jobs of this name. Repeat it for several.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "NAME",
      split = ",",
      description = "Only these partitions.")
  private List<String> partitions = new ArrayList<>();

  @Option(
      names = {"-t", "--state"},
      paramLabel = "STATE",
      split = ",",
      description = "Only what is in these states, or leaves them.")
  private List<String> states = new ArrayList<>();

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      split = ",",
      defaultValue = "job",
      description = "job, node, or both; default: job.")
  private List<String> kinds;

  @Option(names = "--ended", description = "Also list jobs that squeue has forgotten.")
  private boolean ended;

  @Option(names = "--once", description = "Print the current state and exit.")
  private boolean once;

  @Option(names = "--wait", description = "Exit when the named jobs have ended.")
  private boolean waits;

  @Option(names = "--json", description = "Print one line of JSON for each event.")
  private boolean json;

  @Override
  public Integer call() {
    List<JobSelector> named = named();
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    EventLines lines =
        new EventLines(out, json, spec.commandLine().getColorScheme().ansi(), Instant::now);
    Watch watch = new Watch(named, once ? Watch.Until.SYNCED : until(), lines, err, Instant.now());
    try {
      follow(controllers.client(), watch);
      return watch.exitCode();
    } catch (IOException failure) {
      err.println(failure.getMessage());
      return failure instanceof ApiFailure api ? api.exitCode() : ExitCode.FAILED;
    }
  }

  private Watch.Until until() {
    return waits ? Watch.Until.ENDED : Watch.Until.INTERRUPTED;
  }

  private List<JobSelector> named() {
    boolean filtered =
        me || !users.isEmpty() || !names.isEmpty() || !partitions.isEmpty() || !states.isEmpty();
    if (waits && (jobs.isEmpty() || filtered || once || !kinds.contains("job"))) {
      throw usage("--wait takes job ids and no other filter, as in: baton watch --wait 812");
    }
    return jobs.stream()
        .map(id ->
            JobSelector.parse(id)
                .orElseThrow(() -> usage("'" + id + "' is not a job id. Write 7, 7_3 or 7+1")))
        .toList();
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private void follow(ApiClient client, Watch watch) throws IOException {
    boolean withEnded = ended;
    while (true) {
      try {
        client.stream(target(withEnded), watch);
        return;
      } catch (ApiFailure failure) {
        if (failure.status().orElse(0) != HttpAnswer.GONE) {
          throw failure;
        }
        // Jobs may have ended and been forgotten meanwhile. A new snapshot has them among the rest.
        if (!withEnded && jobs.isEmpty()) {
          watch.skipOlderEnds();
        }
        withEnded = true;
      }
    }
  }

  private String target(boolean withEnded) {
    StringJoiner query = new StringJoiner("&", "/events?", "");
    add(query, "kind", kinds);
    add(query, "id", jobs);
    add(query, "user", users);
    add(query, "mine", me ? List.of("true") : List.of());
    add(query, "partition", partitions);
    add(query, "state", states);
    names.forEach(name -> add(query, "name", List.of(name)));
    add(query, "ended", withEnded ? List.of("true") : List.of());
    return query.toString();
  }

  private static void add(StringJoiner query, String parameter, List<String> values) {
    if (!values.isEmpty()) {
      query.add(
          parameter + "=" + String.join(",", values.stream().map(ApiClient::encode).toList()));
    }
  }
}
