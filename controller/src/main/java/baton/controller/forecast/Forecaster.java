package baton.controller.forecast;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.UpdateJob;
import baton.controller.fault.Failures;
import baton.controller.forecast.Suggestion.Kind;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Privilege;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Answers when a waiting job starts, and what would start it sooner. A pure function of a state, so
 * any controller may call it, on any thread that can spare a second.
 */
public final class Forecaster {
  private static final String TASK = "forecasting job";

  /** See {@link Work}. */
  private static final long WORK_UNITS = 1_500_000;

  /** A smaller gain is not worth a change. */
  private static final Duration LEAST_GAIN = Duration.ofMinutes(2);

  /** A start that moves by more when jobs end a few seconds off is {@link Certainty#OPEN}. */
  private static final Duration MOST_SHIFT = Duration.ofSeconds(45);

  /** Changes that a {@link Verdict} judges for one answer. Each costs a few node searches. */
  private static final int MOST_VERDICTS = 16;

  /** A change that helps, and the state after it. */
  private record Found(Suggestion suggestion, ClusterState changed) {}

  private final ClusterState state;
  private final Job job;
  private final Target target;
  private final Instant now;
  private final ZoneId zone;
  private final Work work;
  private final Failures failures = new Failures();
  private final Verdict verdict;

  /** Above 0 only for a job that waits in vain, in a queue too long to be played. */
  private int verdictsLeft;

  Forecaster(
      ClusterState state,
      Job job,
      OptionalLong task,
      Instant now,
      ZoneId zone,
      Work work,
      Verdict verdict) {
    this.state = state;
    this.job = job;
    this.target = new Target(job, task);
    this.now = now.truncatedTo(ChronoUnit.SECONDS);
    this.zone = zone;
    this.work = work;
    this.verdict = verdict;
  }

  /**
   * For one answer. That is {@link Certainty#UNKNOWN} for a job that does not wait, and while
   * slurmctld has the cluster.
   *
   * @param job a record of {@code state}
   * @param task one of the tasks that an array's record stands for; empty for all of them
   * @param zone in which reservations repeat
   * @param inTime false once the time is up; see {@link Work}
   */
  public static Forecaster of(
      ClusterState state,
      Job job,
      OptionalLong task,
      Instant now,
      ZoneId zone,
      Verdict verdict,
      BooleanSupplier inTime) {
    return new Forecaster(state, job, task, now, zone, new Work(WORK_UNITS, inTime), verdict);
  }

  /**
   * The forecast, and the changes that help.
   *
   * @param visible the partitions that the viewer may see
   */
  public Prospects prospects(Predicate<Partition> visible) {
    return answer(plain -> suggestions(plain, visible));
  }

  /** The forecast alone, for a viewer who cannot change the job. */
  public Prospects withoutSuggestions() {
    return answer(plain -> List.of());
  }

  private Prospects answer(Function<Forecast, List<Suggestion>> changes) {
    Forecast plain = Forecast.UNKNOWN;
    List<Suggestion> suggestions = List.of();
    try {
      if (JobLifecycle.isPending(job) && state.facts().ownership().runs()) {
        plain = crossChecked(rehearse(state, Timing.EXACT, Instant.MAX), state);
        suggestions = changes.apply(plain);
        if (plain.certainty() == Certainty.UNKNOWN && verdict.waitingHelps(state, job, now)) {
          plain = Forecast.at(withOtherTiming(), null);
        }
      }
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add(TASK, job.id(), job, cause);
    }
    return new Prospects(plain, suggestions, failures.take());
  }

  private List<Suggestion> suggestions(Forecast plain, Predicate<Partition> visible) {
    boolean inVain =
        plain.certainty() == Certainty.BEYOND_BOUND && !verdict.waitingHelps(state, job, now);
    if (!inVain && now.equals(plain.computedUntil()) && Rehearsal.hasLongQueue(state)) {
      // the present alone was too much work, and each change would get a smaller share
      return List.of();
    }
    verdictsLeft = inVain ? MOST_VERDICTS : 0;
    Instant latest = inVain ? Instant.MAX : latestUseful(plain);
    List<Found> helpful = new ArrayList<>();
    Candidates candidates = new Candidates(state, job, visible);
    for (Kind kind : Kind.values()) {
      best(candidates.of(kind), latest).ifPresent(helpful::add);
    }
    // last, so that a short bound costs certainty and not suggestions
    List<Suggestion> suggestions = new ArrayList<>();
    for (Found found : helpful) {
      Suggestion one = found.suggestion();
      Forecast checked = crossChecked(one.forecast(), found.changed());
      suggestions.add(
          new Suggestion(one.kind(), one.value(), one.command(), one.cutLimit(), checked));
    }
    suggestions.sort(
        Comparator.comparing(
            one -> one.forecast().start(), Comparator.nullsLast(Comparator.naturalOrder())));
    return Collections.unmodifiableList(suggestions);
  }

  /** For a job that seems to be merely waiting, and yet does not start if jobs use their limits. */
  private Certainty withOtherTiming() {
    // first, as it can change the verdict and the others may use up the work
    boolean waitsAtBest =
        new Rehearsal(state, target, now, zone, work.share(state), Timing.AT_ONCE).leavesWaiting();
    if (startsSecondsApart()) {
      return Certainty.MAY_NOT_START;
    }
    return waitsAtBest ? Certainty.NO_START : Certainty.UNKNOWN;
  }

  /** Seconds decide whether a reservation is still there, or an awaited job escapes preemption. */
  private boolean startsSecondsApart() {
    return Timing.OTHERS.stream()
        .map(timing -> rehearse(state, timing, Instant.MAX).certainty())
        .anyMatch(one -> one == Certainty.IF_LIMITS_ARE_USED || one == Certainty.OPEN);
  }

  private Forecast rehearse(ClusterState from, Timing timing, Instant latest) {
    return new Rehearsal(from, target, now, zone, work.share(state), timing).until(latest);
  }

  /** Takes certainty from a start that does not survive jobs that end a little early or late. */
  private Forecast crossChecked(Forecast exact, ClusterState from) {
    if (exact.certainty() != Certainty.IF_LIMITS_ARE_USED) {
      return exact;
    }
    for (Timing timing : Timing.OTHERS) {
      Forecast other = rehearse(from, timing, exact.start().plus(MOST_SHIFT));
      if (other.certainty() != Certainty.IF_LIMITS_ARE_USED
          || Duration.between(exact.start(), other.start()).abs().compareTo(MOST_SHIFT) > 0) {
        return Forecast.at(Certainty.OPEN, exact.start());
      }
    }
    return exact;
  }

  /** The last start that is known to be better than the plain forecast. */
  private Instant latestUseful(Forecast plain) {
    if (plain.start() != null) {
      return plain.start().minus(LEAST_GAIN);
    }
    return plain.hitBound() ? plain.computedUntil() : Instant.MAX;
  }

  /** Of limits and sizes the mildest that helps; of partitions and QOS the earliest. */
  private Optional<Found> best(List<Candidate> candidates, Instant latestUseful) {
    Found best = null;
    Instant latest = latestUseful;
    for (Candidate candidate : candidates) {
      if (latest.isBefore(now)) {
        break;
      }
      Found found = attempt(candidate, latest).orElse(null);
      if (found != null) {
        best = found;
        if (candidate.kind() != Kind.OTHER_PARTITION && candidate.kind() != Kind.OTHER_QOS) {
          break;
        }
        latest = latestUseful(found.suggestion().forecast());
      }
    }
    return Optional.ofNullable(best);
  }

  private Optional<Found> attempt(Candidate candidate, Instant latest) {
    UpdateJob update =
        target.update().time(now).caller(owner()).changes(candidate.changes()).build();
    Outcome outcome = StateMachine.apply(state, update);
    work.changed(outcome.delta().jobs().size());
    if (!isAccepted(outcome.reply())) {
      return Optional.empty();
    }
    Forecast forecast = rehearse(outcome.next(), Timing.EXACT, latest);
    boolean helps =
        switch (forecast.certainty()) {
          case NEXT_CYCLE, IF_LIMITS_ARE_USED, OPEN -> true;
          // nothing else can start a job that is stuck, so its time need not be known
          default -> forecast.certainty() != Certainty.UNKNOWN && isFreedIn(outcome.next());
        };
    return helps
        ? Optional.of(
            new Found(
                new Suggestion(
                    candidate.kind(),
                    candidate.value(),
                    candidate.command(target),
                    cutLimit(candidate, outcome.next()),
                    forecast),
                outcome.next()))
        : Optional.empty();
  }

  /** A job that named no time limit takes that of its new partition or QOS, and is ended by it. */
  private String cutLimit(Candidate candidate, ClusterState changed) {
    if (candidate.kind() == Kind.SHORTER_TIME_LIMIT) {
      return null;
    }
    long before = longestMinutes(state, job);
    return target
        .waiting(changed)
        .map(one -> longestMinutes(changed, one))
        .filter(after -> after > 0 && after < before)
        .map(LimitText::of)
        .orElse(null);
  }

  private static long longestMinutes(ClusterState state, Job job) {
    return JobQueue.byTier(state, job).stream()
        .mapToLong(partition -> RequestShape.time(job, partition).toMinutes())
        .max()
        .orElse(0);
  }

  /** True if waiting could not help the job, and can after the change. */
  private boolean isFreedIn(ClusterState changed) {
    Optional<Job> waiting = target.waiting(changed);
    if (Dependencies.isHeldOrHopeless(job)) {
      return waiting.filter(Dependencies::isHeldOrHopeless).isEmpty();
    }
    if (verdictsLeft == 0) {
      return false;
    }
    verdictsLeft--;
    return waiting.filter(one -> verdict.waitingHelps(changed, one, now)).isPresent();
  }

  private Caller owner() {
    Access access = Access.of(state, job.request().userId());
    return Caller.builder()
        .uid(job.request().userId())
        .gid(job.request().groupId())
        .operator(access.isAtLeast(Privilege.OPERATOR))
        .superUser(access.isAtLeast(Privilege.ADMINISTRATOR))
        .build();
  }

  /** An update that stands but makes scontrol print an error does not count. */
  private static boolean isAccepted(Reply reply) {
    return reply instanceof Reply.ByTask tasks
        ? tasks.outcomes().stream().allMatch(one -> one.error() == null)
        : reply.equals(Reply.ACCEPTED);
  }
}
