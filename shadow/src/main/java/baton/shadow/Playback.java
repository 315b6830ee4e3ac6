package baton.shadow;

import baton.controller.scheduler.Budget;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.Replay;
import baton.shadow.record.StateArchive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * What Baton's scheduler makes of the states that a shadow has recorded.
 *
 * @param states how many there are
 * @param from the time of the first; null if there is none
 * @param to that of the last
 */
public record Playback(long states, Instant from, Instant to, Decisions decisions) {

  /**
   * Plays all in a shadow's directory, as fast as it goes; the shadow may run.
   *
   * @param progress told after each state how much of the recording is left
   */
  public static Playback of(Path data, Consumer<Duration> progress) throws IOException {
    Replay replay = new Replay(Decisions.NONE);
    // first all jobs, so that it is known how long each ran
    Optional<Instant> end = StateArchive.readJobs(data, replay::learn);
    end.ifPresent(replay::recordingEndsAt);
    AtomicLong states = new AtomicLong();
    AtomicReference<Instant> from = new AtomicReference<>();
    AtomicReference<Instant> to = new AtomicReference<>();
    StateArchive.read(
        data,
        (state, at) -> {
          replay.skipGapBefore(at);
          replay.play(state, at, Budget::unlimited);
          states.incrementAndGet();
          from.compareAndSet(null, at);
          to.set(at);
          progress.accept(Duration.between(at, end.filter(at::isBefore).orElse(at)));
        });
    return new Playback(states.get(), from.get(), to.get(), replay.decisions());
  }
}
