package baton.shadow;

import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import baton.controller.scheduler.Budget;
import baton.protocol.type.Release;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.DifferenceGroups;
import baton.shadow.compare.Replay;
import baton.shadow.compare.SameState;
import baton.shadow.record.StateArchive;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Baton's scheduler decide about each saved state, and about all of them as one history. A
 * fault of its own is a difference like others. For one thread, but for {@link #decisions}.
 */
final class Planning {
  private static final Logger LOG = LoggerFactory.getLogger(Planning.class);

  /** As long as a controller's plan may take. */
  private static final long LONGEST_NANOS = Duration.ofSeconds(2).toNanos();

  /** States wait so long to be played: until then many of their jobs have come to their end. */
  private static final Duration LATER = Duration.ofMinutes(1);

  private static final int MOST_WAITING = 240;

  private final Deque<Seen> waiting = new ArrayDeque<>();
  private final DifferenceGroups findings;
  private final Release release;
  private final TimeSource time;
  private Replay replay;
  private SameState decided = new SameState();
  private Optional<StateArchive> chronicle;
  private volatile Decisions decisions;

  private record Seen(ClusterState state, Instant at) {}

  /**
   * @param chronicle keeps each state, if they are to be played again
   */
  Planning(
      Replay replay,
      DifferenceGroups findings,
      Release release,
      TimeSource time,
      Optional<StateArchive> chronicle) {
    this.chronicle = chronicle;
    this.replay = replay;
    this.findings = findings;
    this.release = release;
    this.time = time;
    this.decisions = replay.decisions();
  }

  /** Takes notice of what became of jobs, as soon as it is known. */
  void learn(ClusterState state) {
    replay.learn(state.jobs().values());
  }

  /** slurmctld has started then, or read its configuration again. */
  void restartedAt(Instant when) {
    decided.restartedAt(when);
  }

  /**
   * Takes the next state, of which it is certain that it was so.
   *
   * @param jobsAreFresh whether slurmctld has just saved its jobs
   */
  void observe(ClusterState state, Instant at, boolean jobsAreFresh) {
    try {
      decided.look(state, at, jobsAreFresh, budget());
      findings.add(decided, release, at);
    } catch (RuntimeException fault) {
      failed(fault, at);
      decided = new SameState();
    }
    // jobs that an old file lacks would come late to the replay, and seem to wait longer there
    if (jobsAreFresh) {
      record(state, at);
      waiting.add(new Seen(state, at));
    }
  }

  /** Plays what has waited for long enough. */
  void goOn() {
    playUntil(time.now().minus(LATER));
  }

  /** Plays the rest: nothing more will be known of it. */
  void finish() {
    playUntil(Instant.MAX);
  }

  private void playUntil(Instant due) {
    while (!waiting.isEmpty()
        && (waiting.size() > MOST_WAITING || waiting.peek().at().isBefore(due))) {
      Seen next = waiting.remove();
      try {
        replay.skipGapBefore(next.at());
        replay.play(next.state(), next.at(), this::budget);
        decisions = replay.decisions();
      } catch (RuntimeException fault) {
        failed(fault, next.at());
        replay = new Replay(decisions);
      }
    }
  }

  private Budget budget() {
    long began = time.monotonicNanos();
    return () -> time.monotonicNanos() - began < LONGEST_NANOS;
  }

  private void failed(RuntimeException fault, Instant at) {
    LOG.error("Baton's scheduler failed; the comparison restarts with the next state", fault);
    findings.addFault(DifferenceGroup.PLAN, fault, release, at);
  }

  private void record(ClusterState state, Instant at) {
    if (chronicle.isPresent()) {
      try {
        chronicle.get().add(state, at);
      } catch (IOException e) {
        LOG.error("state recording has stopped: {}", e.toString());
        chronicle = Optional.empty();
      }
    }
  }

  /** What was found until now; any thread. */
  Decisions decisions() {
    return decisions;
  }
}
