package baton.controller.explain;

import baton.controller.forecast.Certainty;
import baton.controller.forecast.Forecast;
import baton.controller.forecast.Suggestion;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.query.Visibility;
import baton.controller.rules.job.JobArrays;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Puts a forecast and its suggestions into the words of an explanation. */
public final class ForecastWords {
  private ForecastWords() {}

  public static Explanation.ExpectedStart of(
      Forecast forecast, ClusterState state, Visibility visibility, Instant now) {
    return switch (forecast.certainty()) {
      case NEXT_CYCLE -> expected(forecast, "high", "The scheduler starts it in its next cycle.");
      case IF_LIMITS_ARE_USED ->
          expected(
              forecast,
              "medium",
              "This holds if jobs run to their time limits. Jobs that end early usually bring it forward; new jobs of higher priority delay it.");
      case OPEN ->
          expected(
              forecast,
              "low",
              "Even if jobs run to their time limits, a few seconds or a node that returns may change which job starts first.");
      case BACKFILL_PLAN ->
          expected(
              forecast,
              "low",
              "This is the backfill scheduler's plan, which does not foresee limits that lift or dependencies that end.");
      case DEPENDS_ON_UNLIMITED_JOB -> {
        String other =
            Optional.ofNullable(forecast.unlimitedJob())
                .flatMap(state.jobs()::get)
                .filter(visibility::shows)
                .map(ForecastWords::jobOrArray)
                .orElse("another job");
        yield expected(
            forecast, "none", "It must wait for " + other + ", which has no time limit.");
      }
      case BEYOND_BOUND -> {
        Instant until = forecast.computedUntil();
        yield expected(
            forecast,
            "none",
            until == null || !until.isAfter(now)
                ? "The queue is too long to compute its start."
                : "It is not expected within "
                    + Words.span(Duration.between(now, until))
                    + ". The queue is too long to look further.");
      }
      case MAY_NOT_START ->
          expected(
              forecast,
              "none",
              "It may or may not start: that depends on the very second at which other jobs end.");
      case NO_START, UNKNOWN ->
          expected(forecast, "none", "No start can be foreseen from the passing of time alone.");
    };
  }

  public static Explanation.Suggestion of(Suggestion change) {
    String text =
        switch (change.kind()) {
          case RELEASE -> "Release the job.";
          case DROP_DEAD_DEPENDENCY -> "Drop the dependency that cannot be met.";
          case SHORTER_TIME_LIMIT ->
              "Shorten the time limit to " + change.value() + ", if that is enough for the job.";
          case FEWER_NODES -> "Ask for fewer nodes: " + change.value() + ".";
          case OTHER_PARTITION -> "Use partition " + change.value() + ".";
          case OTHER_QOS -> "Use QOS " + change.value() + ".";
        };
    String cut =
        change.cutLimit() == null ? "" : " That cuts its time limit to " + change.cutLimit() + ".";
    String doubt = change.forecast().certainty() == Certainty.OPEN ? " The gain is not sure." : "";
    return new Explanation.Suggestion(
        text + cut + doubt, change.command(), seconds(change.forecast()));
  }

  /** The record with an array's id is that of its last task, which need not be in the way. */
  private static String jobOrArray(Job job) {
    return JobArrays.isPart(job) ? "a task of array " + job.arrayJobId() : "job " + Words.id(job);
  }

  private static Explanation.ExpectedStart expected(
      Forecast forecast, String confidence, String text) {
    return new Explanation.ExpectedStart(seconds(forecast), confidence, text);
  }

  private static Long seconds(Forecast forecast) {
    return forecast.start() == null ? null : forecast.start().getEpochSecond();
  }
}
