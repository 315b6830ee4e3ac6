package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Random jobs run to their limits under a {@link RandomPolicy}, which must harm none of them. */
final class HarmTest {
  /** Faults are rare, so one would fail the build of an unrelated change. Vary it to search. */
  private static final String SEED = "1";

  private static final int ROUNDS = 6;
  private static final int ARRIVAL_SECONDS = 90;

  /** Far more than all jobs need, one after another. */
  private static final Duration MONTH = Duration.ofDays(30);

  @Property(tries = 40, seed = SEED, shrinking = ShrinkingMode.OFF)
  void noJobIsPreemptedInVain(@ForAll long seed) {
    TimedCluster.run(submitJobs(seed, ROUNDS), Duration.ofMinutes(22), new VainPreemptions());
  }

  /** Otherwise a job stays suspended or configuring, or jobs preempt each other for ever. */
  @Property(tries = 20, seed = SEED, shrinking = ShrinkingMode.OFF)
  void everyJobThatStartsEnds(@ForAll long seed) {
    Fixture fixture = submitJobs(seed, ROUNDS / 2);
    TimedCluster.run(fixture, MONTH, new VainPreemptions());
    assertEquals(
        List.of(),
        fixture.state().jobs().values().stream()
            .filter(job -> JobLifecycle.isActive(job) || JobLifecycle.isCompleting(job))
            .map(Job::id)
            .toList());
  }

  /** The jobs become eligible in pairs, from the end of the queue, so that many must preempt. */
  private static Fixture submitJobs(long seed, int rounds) {
    RandomPolicy policy = new RandomPolicy(seed);
    RandomCluster random = new RandomCluster(seed, policy::configure);
    for (int round = 0; round < rounds; round++) {
      random.liveOn();
    }
    Fixture fixture = random.fixture();
    policy.assignQos(fixture);
    List<JobId> queue =
        JobQueue.of(fixture.state(), fixture.state().pendingJobs(), fixture.now(), new Failures())
            .stream()
            .map(turn -> turn.job().id())
            .distinct()
            .toList();
    for (int i = 0; i < queue.size(); i++) {
      Job job = fixture.job(queue.get(queue.size() - 1 - i));
      Instant begin = fixture.now().plusSeconds((long) ARRIVAL_SECONDS * (i / 2));
      JobRequest later = job.request().toBuilder().beginTime(begin).build();
      fixture.show(state -> state.with(job.toBuilder().request(later).build()));
    }
    return fixture;
  }
}
