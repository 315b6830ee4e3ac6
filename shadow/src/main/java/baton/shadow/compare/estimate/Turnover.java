package baton.shadow.compare.estimate;

import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How long the cluster takes from the end of a job to the start of one that waited for its node:
 * the epilog, the clean-up, slurmctld's next look. A replay without that time would have more to
 * give than the cluster has, whatever its scheduler decides. For one thread.
 */
public final class Turnover {
  /** Fewer say nothing. */
  private static final int LEAST_STARTS = 20;

  /** A job that starts later after an end has waited for something else. */
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private static final int TENTHS = 10;

  private final Map<NodeName, Instant> lastEnds = new HashMap<>();

  /** How many starts came so many seconds after an end. */
  private final Map<Long, Long> gaps = new TreeMap<>();

  private long starts;
  private long owedTenths;

  /** Takes the jobs that slurmctld has run to their end, and has started, since the last call. */
  public void learn(List<Job> ended, List<Job> started) {
    Deque<Job> ends =
        new ArrayDeque<>(ended.stream().sorted(Comparator.comparing(Job::endTime)).toList());
    for (Job job : started.stream().sorted(Comparator.comparing(Job::startTime)).toList()) {
      while (!ends.isEmpty() && !ends.peek().endTime().isAfter(job.startTime())) {
        end(ends.remove());
      }
      start(job);
    }
    ends.forEach(this::end);
  }

  private void end(Job job) {
    job.allocation().get(0).nodes().forEach(share -> lastEnds.put(share.node(), job.endTime()));
  }

  private void start(Job job) {
    Instant eligible = job.eligibleTime() == null ? job.submitTime() : job.eligibleTime();
    Instant freed = eligible;
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      Instant end = lastEnds.getOrDefault(share.node(), eligible);
      freed = end.isAfter(freed) ? end : freed;
    }
    Duration gap = Duration.between(freed, job.startTime());
    if (freed.isAfter(eligible) && !gap.isNegative() && gap.compareTo(LONGEST) <= 0) {
      gaps.merge(gap.toSeconds(), 1L, Long::sum);
      starts++;
    }
  }

  /** The time for one more job. Times are whole seconds, so fractions are carried to the next. */
  public Duration next() {
    owedTenths += medianTenths();
    long seconds = owedTenths / TENTHS;
    owedTenths %= TENTHS;
    return Duration.ofSeconds(seconds);
  }

  /** A gap of n seconds stands for any from n - 0.5 to n + 0.5. */
  private long medianTenths() {
    if (starts < LEAST_STARTS) {
      return 0;
    }
    double left = starts / 2.0;
    for (Map.Entry<Long, Long> gap : gaps.entrySet()) {
      if (left <= gap.getValue()) {
        return (long) (TENTHS * (gap.getKey() - 0.5 + left / gap.getValue()));
      }
      left -= gap.getValue();
    }
    throw new IllegalStateException("fewer gaps than starts");
  }
}
