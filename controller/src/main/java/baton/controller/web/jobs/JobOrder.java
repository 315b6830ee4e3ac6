package baton.controller.web.jobs;

import baton.controller.http.HttpAnswer;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.job.RunTime;
import baton.controller.web.ApiError;
import baton.protocol.type.WireTimes;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** The order of a list of jobs: the parameter {@code sort}. Equal jobs stay in the order of ids. */
record JobOrder(Key key, boolean descending) {
  static final JobOrder DEFAULT = new JobOrder(Key.QUEUE, false);

  /** Priorities and epoch seconds fit below this bit. */
  private static final int PHASE_SHIFT = 40;

  enum Key {
    /** Running jobs, the newest first; pending ones by priority; ended ones, the latest first. */
    QUEUE,
    ID,
    NAME,
    USER,
    PARTITION,
    STATE,
    PRIORITY,
    NODES,
    SUBMIT_TIME,
    ELAPSED_SECONDS;

    String parameter() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Computing each key once keeps the comparisons within a few cache lines. */
  private record Keyed(String text, long number, Job job) {}

  static JobOrder parse(String sort) {
    boolean descending = sort.startsWith("-");
    for (Key key : Key.values()) {
      if (key.parameter().equals(sort.substring(descending ? 1 : 0))) {
        return new JobOrder(key, descending);
      }
    }
    String keys = Arrays.stream(Key.values()).map(Key::parameter).collect(Collectors.joining(", "));
    throw new ApiError(
        HttpAnswer.BAD_REQUEST, "Sort by one of " + keys + ". A leading - reverses the order.");
  }

  /**
   * @param now epoch seconds
   */
  List<Job> sorted(Collection<Job> jobs, long now) {
    Comparator<Keyed> ascending =
        (one, other) -> {
          int byText = one.text().compareTo(other.text());
          return byText != 0 ? byText : Long.compare(one.number(), other.number());
        };
    return jobs.stream()
        .map(job ->
            new Keyed(
                Objects.requireNonNullElse(text(job), "").toLowerCase(Locale.ROOT),
                number(job, now),
                job))
        .sorted(descending ? ascending.reversed() : ascending)
        .map(Keyed::job)
        .toList();
  }

  private String text(Job job) {
    return switch (key) {
      case NAME -> job.request().name();
      case USER -> JobWords.user(job);
      case PARTITION -> job.partition() == null ? null : job.partition().value();
      case STATE -> JobWords.state(job);
      default -> null;
    };
  }

  private long number(Job job, long now) {
    return switch (key) {
      case QUEUE, NAME, USER, PARTITION, STATE -> place(job);
      case ID ->
          JobArrays.isPart(job)
              ? (job.arrayJobId().value() << Integer.SIZE) + job.arrayTaskId()
              : job.id().value() << Integer.SIZE;
      case PRIORITY -> job.priority();
      case NODES -> nodes(job);
      case SUBMIT_TIME -> WireTimes.seconds(job.submitTime());
      case ELAPSED_SECONDS -> RunTime.seconds(job, now);
    };
  }

  private static long place(Job job) {
    if (JobLifecycle.isActive(job) || JobLifecycle.isCompleting(job)) {
      return -WireTimes.seconds(job.startTime());
    }
    return JobLifecycle.isPending(job)
        ? (1L << PHASE_SHIFT) - job.priority()
        : (2L << PHASE_SHIFT) - WireTimes.seconds(job.endTime());
  }

  private static long nodes(Job job) {
    return job.allocation().isEmpty()
        ? Math.max(job.trialNodes(), job.request().minNodes())
        : job.allocation().get(0).nodes().size();
  }
}
