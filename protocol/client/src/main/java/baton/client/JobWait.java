package baton.client;

import baton.protocol.error.SlurmError;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Follows a job until it has ended. Used once. */
final class JobWait {
  /** First what is still under way, then what went wrong, then what ended last. */
  static final Comparator<Job> MOST_TELLING =
      Comparator.comparing(Job::isFinal)
          .thenComparing(job -> job.state() == JobState.COMPLETED)
          .thenComparing(job -> job.endTime().orElse(Instant.MIN), Comparator.reverseOrder());

  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

  private static final String MISSED = " was cancelled, or forgotten before its end was seen";

  private static final System.Logger LOG = System.getLogger(Slurm.class.getName());

  private final Slurm slurm;
  private final JobId id;
  private final Duration rejectionsPassWithin;

  /** The controller forgets an array's early tasks long before the last one ends. */
  private final Map<Long, Job> seen = new HashMap<>();

  /** The tasks that are known to have waited. They have no record of their own until they start. */
  private final BitSet waited = new BitSet();

  /** The jobs that were cleaning up in the last answer, as they will be afterwards. */
  private List<Job> cleanedUp = List.of();

  /** Until then, the controller shows every run that has ended since the last answer. */
  private Deadline firstForgotten = Deadline.after(Duration.ZERO);

  /** Why the last question had no answer. */
  private Optional<UnavailableException> outage = Optional.empty();

  /** Present while each question is rejected for its credential. */
  private Optional<Deadline> rejectionIsFinal = Optional.empty();

  JobWait(Slurm slurm, JobId id, Duration rejectionsPassWithin) {
    this.slurm = slurm;
    this.id = id;
    this.rejectionsPassWithin = rejectionsPassWithin;
  }

  Optional<Job> within(Deadline deadline) throws SlurmException, InterruptedException {
    Duration pause = FIRST_PAUSE;
    Optional<Job> ended = look();
    while (ended.isEmpty() && deadline.pause(pause)) {
      Duration longer = pause.plus(pause.dividedBy(2));
      Duration longest = slurm.facts().longestPause();
      pause = longer.compareTo(longest) < 0 ? longer : longest;
      ended = look();
    }
    return ended;
  }

  TimeoutException timedOut(Duration timeout) {
    TimeoutException late =
        new TimeoutException("job " + id + " was not seen to end within " + timeout);
    outage.ifPresent(late::initCause);
    return late;
  }

  private Optional<Job> look() throws SlurmException, InterruptedException {
    Deadline nextForgotten = slurm.facts().firstForgotten();
    List<Job> known;
    try {
      known = slurm.poll(id);
    } catch (UnavailableException unanswered) {
      endure(unanswered);
      return Optional.empty();
    }
    outage = Optional.empty();
    rejectionIsFinal = Optional.empty();
    if (seen.isEmpty()) {
      waited.or(slurm.dueTasks(id));
    }
    // MinJobAge counts from a job's end, so a long cleanup is followed by no final state.
    if (!firstForgotten.hasPassed()) {
      cleanedUp.forEach(job -> seen.put(job.recordNumber(), job));
    }
    cleanedUp = known.stream().flatMap(job -> job.afterCleanup().stream()).toList();
    firstForgotten = nextForgotten;
    if (id.task().isPresent() && !known.isEmpty()) {
      // A task leaves its array's record for one of its own when it starts.
      seen.clear();
    }
    known.forEach(job -> seen.put(job.recordNumber(), job));
    known.forEach(job -> waited.or(job.taskMask()));
    if (!known.stream().allMatch(Job::isFinal)) {
      return Optional.empty();
    }
    Optional<Job> result = seen.values().stream().min(MOST_TELLING);
    if (result.filter(Job::isFinal).isEmpty()) {
      String missed = result.map(job -> job.id() + MISSED).orElse(id + " is not known");
      throw Replies.refusal(SlurmError.ESLURM_INVALID_JOB_ID, "job " + missed + ". Ask sacct.");
    }
    if (result.get().state() == JobState.COMPLETED) {
      requireEveryTask();
    }
    return result;
  }

  private void endure(UnavailableException unanswered) throws RefusedException {
    if (outage.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Still waiting for job " + id + ". " + unanswered.getMessage());
    }
    outage = Optional.of(unanswered);
    rejectionIsFinal =
        unanswered.isRejection()
            ? rejectionIsFinal.or(() -> Optional.of(Deadline.after(rejectionsPassWithin)))
            : Optional.empty();
    if (rejectionIsFinal.filter(Deadline::hasPassed).isPresent()) {
      throw Replies.refusal(
          SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR,
          "gave up on job %s after %d minutes. Has the cluster's key changed? %s"
              .formatted(id, rejectionsPassWithin.toMinutes(), unanswered.getMessage()));
    }
  }

  /** A task that failed and was forgotten looks like one that was cancelled while it waited. */
  private void requireEveryTask() throws RefusedException {
    seen.values().forEach(job -> job.id().task().ifPresent(waited::clear));
    if (!waited.isEmpty()) {
      throw Replies.refusal(
          SlurmError.ESLURM_INVALID_JOB_ID,
          "job " + id.withTask(waited.nextSetBit(0)) + MISSED + ". Ask sacct.");
    }
  }
}
