package baton.controller.rpc.job;

import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Cancellations that were refused because a node may have meant an earlier start of the job. slurmd
 * asks once for each start; scancel asks again every few seconds, and so shows that it is a person.
 * Thread-safe.
 */
final class RefusedKills {
  /** scancel waits five seconds, and a second more each time. */
  private static final Duration SOONEST = Duration.ofSeconds(4);

  private static final Duration LATEST = Duration.ofSeconds(30);

  /** No more starts of one job are taken to be late at the same time. */
  private static final int MOST_STARTS = 3;

  private static final int MOST_JOBS = 10_000;

  private record Refusals(int count, Instant last) {}

  private final Map<JobId, Refusals> refused = new LinkedHashMap<>();

  synchronized void add(JobId job, Instant now) {
    Refusals before = refused.remove(job);
    boolean goesOn = before != null && now.isBefore(before.last().plus(LATEST));
    int count = goesOn ? before.count() + (isAgain(before, now) ? 1 : 0) : 1;
    refused.put(job, new Refusals(count, now));
    if (refused.size() > MOST_JOBS) {
      refused.remove(refused.keySet().iterator().next());
    }
  }

  /** True if it is asked for more often than the job's earlier starts could explain. */
  synchronized boolean isInsistedOn(Job job, Instant now) {
    Refusals before = refused.get(job.id());
    int endedStarts = job.restartCount() + (JobLifecycle.isFinished(job) ? 1 : 0);
    return before != null
        && isAgain(before, now)
        && before.count() >= Math.min(endedStarts, MOST_STARTS);
  }

  private static boolean isAgain(Refusals before, Instant now) {
    return now.isAfter(before.last().plus(SOONEST)) && now.isBefore(before.last().plus(LATEST));
  }
}
