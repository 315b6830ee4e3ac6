package baton.shadow.compare.estimate;

import baton.controller.model.Job;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * How long a job runs that slurmctld has not run yet: as long as its user's other jobs with the
 * same time limit. Lengths are not in proportion to limits. Backfill picks the jobs with short
 * limits, so a guess in proportion would let a replay finish more jobs than the cluster can.
 *
 * <p>What a guess has run too long or too short is made up for by the next ones of that kind, so
 * that the replay has as much work as the cluster. For one thread.
 */
public final class RuntimeEstimates {
  private static final long MINUTE = 60;
  private static final int MOST_KINDS = 100_000;

  private final Sum all = new Sum();
  private final Map<Kind, Sum> kinds = new HashMap<>();

  /**
   * @param user null for all users
   * @param limitSeconds 0 for jobs without a limit
   */
  private record Kind(Uid user, long limitSeconds) {}

  /**
   * A length for one job.
   *
   * @param compensation the part of it that makes up for earlier guesses; may be negative
   */
  public record Guess(Duration length, Duration compensation) {}

  private static final class Sum {
    private long jobs;
    private long seconds;

    /** What jobs of this kind have run less in the replay than under slurmctld. */
    private long owedSeconds;

    void add(Duration length) {
      jobs++;
      seconds += length.toSeconds();
    }

    long mean() {
      return Math.round((double) seconds / jobs);
    }
  }

  /** A job has ended. */
  public void add(Job job, Duration length) {
    all.add(length);
    add(new Kind(null, limit(job)), length);
    add(new Kind(job.request().userId(), limit(job)), length);
  }

  private void add(Kind kind, Duration length) {
    if (kinds.size() < MOST_KINDS || kinds.containsKey(kind)) {
      kinds.computeIfAbsent(kind, any -> new Sum()).add(length);
    }
  }

  /** How long a job will run, as far as others tell; null if none has ended yet. */
  Duration expected(Job job) {
    if (all.jobs == 0) {
      return null;
    }
    long limit = limit(job);
    Sum alike = kinds.getOrDefault(new Kind(null, limit), all);
    long mean = kinds.getOrDefault(new Kind(job.request().userId(), limit), alike).mean();
    return Duration.ofSeconds(limit == 0 ? mean : Math.min(mean, limit));
  }

  /** The length for a job that starts in the replay; null if no job has ended yet. */
  public Guess guess(Job job) {
    Duration expected = expected(job);
    if (expected == null) {
      return null;
    }
    Sum own = own(job);
    long most = limit(job) == 0 ? Long.MAX_VALUE : limit(job);
    Duration length =
        Duration.ofSeconds(Math.max(0, Math.min(most, expected.toSeconds() + own.owedSeconds)));
    Duration compensation = length.minus(expected);
    own.owedSeconds -= compensation.toSeconds();
    return new Guess(length, compensation);
  }

  /** A job with a guessed length has run so much less in the replay; negative for more. */
  public void owe(Job job, Duration shortfall) {
    own(job).owedSeconds += shortfall.toSeconds();
  }

  private Sum own(Job job) {
    return kinds.getOrDefault(new Kind(job.request().userId(), limit(job)), all);
  }

  /** A job's time limit in seconds; 0 for none. */
  public static long limit(Job job) {
    long minutes = job.timeLimitMinutes();
    return minutes >= NoVal.NO_VAL ? 0 : minutes * MINUTE;
  }
}
