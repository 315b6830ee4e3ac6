package baton.shadow.compare;

import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobLifecycle;
import baton.shadow.compare.estimate.RuntimeEstimates;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What slurmctld did with a job, and what is done with it in a replay. For one thread. */
final class ReplayedJob {
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

  private Instant nextCheck = Instant.MIN;
  private Instant eligible;
  private Instant started;
  private Instant ended;
  private String nodes;

  /** The job's restart count in the run that these times are of. */
  private int learntRun;

  /** Its runs when it came into the replay; below 0 before. */
  private int runs = -1;

  private long arrival;
  private Instant could;
  private Instant wouldStart;
  private String wouldNodes;

  /** How long it runs in the replay, if that had to be guessed; null otherwise. */
  private RuntimeEstimates.Guess guessed;

  /** When it has ended in the replay, until the error of its guess is taken. */
  private Instant guessedEnd;

  /** How long it had run when the recording ended; null if its end is or will be known. */
  private Duration unfinished;

  private int unfinishedRun = -1;
  private long limitSeconds;
  private long suspendedSeconds;

  private Duration turnover = Duration.ZERO;
  private boolean counted;
  private Decisions.Member member;

  /**
   * Takes what a state of slurmctld's says; later ones may be learnt before earlier ones.
   *
   * @return how long it has run, when it is heard first that it has ended; null otherwise
   */
  Duration learn(Job job) {
    boolean ran = !job.allocation().isEmpty() && job.startTime() != null;
    if (ran && !job.startTime().equals(started)) {
      started = job.startTime();
      learntRun = job.restartCount();
      ended = null;
      nodes = nodes(job);
      eligible = eligible(job);
    }
    if (ended != null || !JobLifecycle.isFinished(job) || job.endTime() == null) {
      return null;
    }
    ended = job.endTime();
    return started == null ? null : Duration.between(started, ended);
  }

  /** Nothing is learnt of the time after that moment. */
  void recordingEndsAt(Instant end) {
    if (started != null && ended == null) {
      unfinished = Duration.between(started, end);
      unfinishedRun = learntRun;
    }
  }

  static Instant eligible(Job job) {
    return job.eligibleTime() == null ? job.submitTime() : job.eligibleTime();
  }

  private static String nodes(Job job) {
    return job.allocation().get(0).nodes().stream()
        .map(NodeAllocation::node)
        .map(NodeName::value)
        .collect(Collectors.joining(","));
  }

  /** Whether slurmctld is known to have started this run of it. */
  boolean hasStarted(Job job) {
    return started != null && learntRun == job.restartCount();
  }

  /** When slurmctld started it; null as long as it has not. */
  Instant started() {
    return started;
  }

  /** For how long it has run under slurmctld between two moments. */
  Duration ranWithin(Instant from, Instant to) {
    if (started == null) {
      return Duration.ZERO;
    }
    Instant begin = started.isAfter(from) ? started : from;
    Instant end = ended != null && ended.isBefore(to) ? ended : to;
    return end.isAfter(begin) ? Duration.between(begin, end) : Duration.ZERO;
  }

  /** The seconds that slurmctld has kept it suspended since the previous call. */
  long takeSuspendedSeconds(Job job, Instant now) {
    long before = suspendedSeconds;
    suspendedSeconds = 0;
    if (job.suspendTime() != null && job.startTime() != null) {
      Instant until = JobLifecycle.isSuspended(job) ? now : job.suspendTime();
      suspendedSeconds = ranWithin(job.startTime(), until).toSeconds() - job.beforeSuspendSeconds();
    }
    suspendedSeconds = Math.max(0, suspendedSeconds);
    return Math.max(0, suspendedSeconds - before);
  }

  /** Whether it was ever in the replay, or had its run before. */
  boolean isKnown() {
    return runs >= 0;
  }

  /** Whether it has had its run in the replay, and was not queued again since. */
  boolean isDone(Job job) {
    return isKnown() && wouldStart != null && job.restartCount() <= runs;
  }

  /** Whether slurmctld has requeued it since it came into the replay. */
  boolean isRequeued(Job job) {
    return isKnown() && job.restartCount() > runs;
  }

  /** The replay begins again. What slurmctld did with the job stays known. */
  void restart() {
    runs = -1;
    member = null;
    wouldStart = null;
    guessed = null;
    guessedEnd = null;
    turnover = Duration.ZERO;
  }

  /** It comes into the replay. */
  void comes(Job job, Instant when, long arrival) {
    this.arrival = arrival;
    runs = job.restartCount();
    if (started != null && learntRun < runs) {
      started = null;
      ended = null;
    }
    could = when;
    member = Decisions.Member.of(job);
    eligible = started == null ? eligible(job) : eligible;
    wouldStart = null;
    guessed = null;
    guessedEnd = null;
    counted = false;
  }

  /** It ran when the replay began, or had ended: there is nothing to compare. */
  void wasThere(Job job, Instant when) {
    runs = job.restartCount();
    wouldStart = job.startTime() == null ? when : job.startTime();
    counted = true;
  }

  /**
   * It starts in the replay. If slurmctld is known to have started it, its end will be known in
   * time, unless the recording ends first. If not, a guess holds until its real length is known.
   *
   * @param turnover how long its nodes stay taken after its end
   */
  void starts(Job job, Instant when, RuntimeEstimates lengths, Duration turnover) {
    this.turnover = turnover;
    guessed = started == null || runs == unfinishedRun ? lengths.guess(job) : null;
    limitSeconds = RuntimeEstimates.limit(job);
    wouldStart = when;
    wouldNodes = nodes(job);
    member = Decisions.Member.of(job);
  }

  /** Its number among the jobs that came into the replay. */
  long arrival() {
    return arrival;
  }

  Duration turnover() {
    return turnover;
  }

  /** When its nodes are free in the replay; null as long as that is not known. */
  Instant wouldLeave() {
    Instant end = wouldEnd();
    return end == null ? null : end.plus(turnover);
  }

  private Instant wouldEnd() {
    if (started != null && ended != null) {
      return wouldStart.plus(Duration.between(started, ended));
    }
    if (runs == unfinishedRun && guessed != null) {
      // a second more: it was still running in the last state
      return wouldStart.plus(Collections.max(List.of(unfinished.plusSeconds(1), guessed.length())));
    }
    List<Instant> bounds = new ArrayList<>();
    if (guessed != null) {
      bounds.add(wouldStart.plus(guessed.length()));
    } else if (started == null && limitSeconds > 0) {
      bounds.add(wouldStart.plusSeconds(limitSeconds));
    }
    if (ended != null) {
      bounds.add(ended.isAfter(wouldStart) ? ended : wouldStart); // cancelled while it waited
    }
    return bounds.isEmpty() ? null : Collections.min(bounds);
  }

  /** Its nodes are free in the replay. */
  void leaves(Instant when) {
    guessedEnd = guessed == null ? null : when.minus(turnover);
  }

  /** Once it has ended on both sides, tells how far its guess was off. */
  void settleGuess(Job job, RuntimeEstimates lengths) {
    if (guessedEnd != null && started != null && ended != null) {
      Duration due = Duration.between(started, ended).plus(guessed.compensation());
      lengths.owe(job, due.minus(Duration.between(wouldStart, guessedEnd)));
      guessedEnd = null;
    }
  }

  /** Whether it may still run, or have its turn, after slurmctld has forgotten it. */
  boolean isLate(boolean runs) {
    return ended != null && (runs || started != null);
  }

  /** Whether it is time to check again that it can still start; that then counts as done. */
  boolean isToCheck(Instant now) {
    if (now.isBefore(nextCheck)) {
      return false;
    }
    nextCheck = now.plus(CHECK_INTERVAL);
    return true;
  }

  /** Its waits are not compared. */
  void leaveOut() {
    counted = true;
  }

  /** Both starts, once there are both; null before, and after it was told. */
  Decisions.Decision decision(Job job) {
    if (counted || started == null || wouldStart == null || learntRun != runs) {
      return null;
    }
    counted = true;
    return new Decisions.Decision(
        ArrayTasks.name(job),
        member.partition(),
        member.user(),
        waitsSince(started, wouldStart),
        started,
        nodes,
        wouldStart,
        wouldNodes);
  }

  /** Adds its waits until then, if only one side has started it. */
  void addIfUnmatched(Instant now, Map<Decisions.Member, Totals> totals) {
    boolean ran = started != null && !started.isAfter(now);
    if (counted || member == null || ran == (wouldStart != null) || learntRun > runs) {
      return;
    }
    Instant theirs = ran ? started : ended != null && ended.isBefore(now) ? ended : now;
    Instant ours = wouldStart == null ? now : wouldStart;
    Instant since = waitsSince(theirs, ours);
    totals.merge(
        member,
        Totals.ofUnmatched(
            Duration.between(since, theirs).toSeconds(), Duration.between(since, ours).toSeconds()),
        Totals::plus);
  }

  private Instant waitsSince(Instant theirs, Instant ours) {
    Instant since = eligible.isAfter(could) ? eligible : could;
    return Collections.min(List.of(since, theirs, ours));
  }
}
