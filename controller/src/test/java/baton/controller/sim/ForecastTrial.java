package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.explain.Explainer;
import baton.controller.explain.Outlook;
import baton.controller.forecast.Certainty;
import baton.controller.forecast.Forecast;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Prospects;
import baton.controller.forecast.Suggestion;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Holds what is said about the waiting jobs of a {@link BusyCluster} against what its workers,
 * timers and nodes then do. Each suggestion is followed in a life of its own.
 */
final class ForecastTrial {
  /** What the manual promises for medium confidence. */
  private static final Duration TOLERANCE = Duration.ofMinutes(1);

  private static final Duration NEXT_CYCLE_TOLERANCE = Duration.ofSeconds(3);

  final Map<String, Integer> counts = new TreeMap<>();

  /** What must never happen. */
  final List<String> falsehoods = new ArrayList<>();

  /** Starts at another time than was said with medium confidence, and starts not foreseen. */
  final List<String> misses = new ArrayList<>();

  private final UnaryOperator<ClusterState> view;

  /**
   * @param view what the answers are computed from; a planted fault distorts it
   */
  ForecastTrial(UnaryOperator<ClusterState> view) {
    this.view = view;
  }

  int count(String what) {
    return counts.getOrDefault(what, 0);
  }

  void judge(long seed) {
    BusyCluster cluster = new BusyCluster(seed);
    ClusterState state = view.apply(cluster.state());
    Instant now = cluster.now();
    cluster.runDry();
    for (Job job : state.pendingJobs()) {
      String who = "seed " + seed + ", job " + job.id();
      Prospects prospects =
          Forecaster.of(
                  state,
                  job,
                  OptionalLong.empty(),
                  now,
                  ZoneOffset.UTC,
                  Explainer::waitingHelps,
                  () -> true)
              .prospects(
                  partition -> !partition.name().value().equals(BusyCluster.HIDDEN_PARTITION));
      prospects.failures().forEach(failure -> falsehoods.add(who + ": " + failure));
      note("waiting");
      Optional<Instant> start = cluster.startOf(job);
      if (prospects.forecast().start() != null) {
        note("forecasts");
        compare(who, prospects.forecast(), start);
      } else if (prospects.forecast().certainty() == Certainty.NO_START) {
        note("no start even at best");
        start.ifPresent(time -> falsehoods.add(who + " is said not to start, and does at " + time));
      } else if (prospects.forecast().certainty() == Certainty.UNKNOWN) {
        note("no start");
        start.ifPresent(time -> misses.add(who + " has no forecast, and starts at " + time));
      } else if (prospects.forecast().certainty() == Certainty.MAY_NOT_START) {
        note(start.isPresent() ? "may not start, and starts" : "may not start, and does not");
      }
      if (Explainer.outlook(state, job, now) == Outlook.NEVER) {
        note("hopeless");
        if (start.isPresent() || prospects.forecast().start() != null) {
          falsehoods.add(who + " is called hopeless: " + prospects.forecast() + ", " + start);
        }
      }
      prospects.suggestions().forEach(one -> follow(seed, job, one));
    }
  }

  private void follow(long seed, Job job, Suggestion suggestion) {
    String who = "seed " + seed + ", " + suggestion.command();
    note("suggestions");
    BusyCluster cluster = new BusyCluster(seed);
    Reply reply = cluster.ask(typed(suggestion.command(), job, cluster));
    boolean accepted =
        reply instanceof Reply.ByTask tasks
            ? tasks.outcomes().stream().allMatch(one -> one.error() == null)
            : reply.equals(Reply.ACCEPTED);
    if (!accepted || suggestion.command().contains(BusyCluster.HIDDEN_PARTITION)) {
      falsehoods.add(who + " must not be suggested: " + reply);
    } else if (suggestion.forecast().start() != null) {
      compare(who, suggestion.forecast(), cluster.awaitStart(job, Duration.ofHours(1)));
    }
  }

  /** Reads the line as the shell and scontrol would. */
  private static UpdateJob typed(String line, Job job, BusyCluster cluster) {
    String[] words = line.replace("'", "").split(" ", -1);
    JobChanges.Builder changes = JobChanges.builder();
    if (words[1].equals("release")) {
      changes.priority(NoVal.INFINITE);
    } else {
      String[] setting = words[3].split("=", 2);
      String[] parts = setting[1].split("[:-]", -1);
      switch (setting[0]) {
        case "TimeLimit" ->
            changes.timeLimitMinutes(60 * Long.parseLong(parts[0]) + Long.parseLong(parts[1]));
        case "NumNodes" ->
            changes.minNodes(Long.parseLong(parts[0])).maxNodes(Long.parseLong(parts[1]));
        case "Partition" -> changes.partitions(setting[1]);
        case "QOS" -> changes.qos(setting[1]);
        case "Dependency" -> changes.dependency(setting[1]);
        default -> throw new IllegalArgumentException(line);
      }
    }
    String[] id = words[2].replace("JobId=", "").replaceAll("[\\[\\]]", "").split("_", 2);
    return UpdateJob.builder()
        .time(cluster.now())
        .caller(BusyCluster.caller(job.request()))
        .jobId(JobId.of(Long.parseLong(id[0])))
        .arrayTasks(id.length == 1 ? null : id[1])
        .changes(changes.build())
        .build();
  }

  private void compare(String who, Forecast forecast, Optional<Instant> start) {
    boolean sure = forecast.certainty() == Certainty.NEXT_CYCLE;
    boolean open = forecast.certainty() == Certainty.OPEN;
    note(sure ? "high" : open ? "low" : "medium");
    Optional<Duration> error = start.map(real -> Duration.between(forecast.start(), real));
    Duration tolerance = sure ? NEXT_CYCLE_TOLERANCE : TOLERANCE;
    if (error.filter(one -> one.abs().compareTo(tolerance) <= 0).isEmpty()) {
      String late = error.map(one -> one.toSeconds() + " s late").orElse("never");
      if (open && start.isPresent()) {
        note("low and off");
      } else {
        (sure ? falsehoods : misses).add(who + ": " + forecast + ", but starts " + late);
      }
    }
  }

  private void note(String what) {
    counts.merge(what, 1, Integer::sum);
  }
}
