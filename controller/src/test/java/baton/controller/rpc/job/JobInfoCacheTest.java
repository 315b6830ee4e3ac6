package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.query.Requester;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Nobody gets an answer that was made for another, or for a state that has passed. */
final class JobInfoCacheTest {
  private static final int PRIVATE_JOBS = 0x1;
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final Uid ALICE = Uid.of(2001);
  private static final Uid BOB = Uid.of(2002);

  /** Of an answer: the number of jobs, its time, and when was planned. */
  private static final int HEAD_BYTES = 20;

  private static final long PLENTY = 1 << 20;

  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final Quarantine quarantine = new Quarantine(faults, System::nanoTime);
  private final JobInfoCache answers = new JobInfoCache(() -> null, PLENTY, PLENTY, quarantine);

  private static ClusterState state(ClusterConfig config, Partition partition) {
    ClusterState empty = ClusterState.empty();
    return empty.toBuilder()
        .config(config)
        .partitions(SortedTable.copyOf(Map.of(partition.name(), partition)))
        .build();
  }

  private static ClusterState open() {
    return state(ClusterConfig.builder().build(), main().build());
  }

  private static ClusterState with(Job job) {
    return open().toBuilder().jobs(of(job)).build();
  }

  private static SortedTable<JobId, Job> of(Job job) {
    return SortedTable.copyOf(Map.of(job.id(), job));
  }

  private static Partition.Builder main() {
    return Partition.builder().name(PartitionName.of("main"));
  }

  private static Job.Builder job() {
    return Job.builder()
        .id(JobId.of(5))
        .state(JobState.PENDING)
        .partition(PartitionName.of("main"))
        .request(
            JobRequest.builder()
                .userId(ALICE)
                .partitions(List.of(PartitionName.of("main")))
                .build());
  }

  private static Requester asker(Uid user, boolean operator, Instant now) {
    return new Requester(user, Gid.of(100), operator, Release.V22_05, 0, now);
  }

  private EncodedBody ask(ClusterState state, Uid user) {
    return answers.all(state, asker(user, false, NOW), bytes -> {});
  }

  private EncodedBody askLater(ClusterState state, Uid user) {
    return answers.all(state, asker(user, false, NOW.plusSeconds(1)), bytes -> {});
  }

  /** The bytes of the one job that an answer about it alone has. */
  private static Bytes bytes(JobInfoCache answers, ClusterState state, Instant now) {
    return answers.named(state, asker(ALICE, false, now), List.of(5L)).parts().get(1);
  }

  @Test
  void whereNothingIsPrivateAllGetTheSame() {
    ClusterState state = open();
    EncodedBody first = ask(state, ALICE);
    assertSame(first, ask(state, BOB));
    assertSame(first, answers.all(state, asker(BOB, false, NOW.plusSeconds(60)), bytes -> {}));
  }

  /**
   * @param waited whether the second request waited for the first
   */
  private record Overlap(EncodedBody first, EncodedBody second, boolean waited) {}

  /** Another thread asks while Alice's answer is being made. No answer is small enough to keep. */
  private Overlap overlap(ClusterState first, ClusterState second, Requester other) {
    AtomicReference<Runnable> meanwhile = new AtomicReference<>();
    JobInfoCache cache =
        new JobInfoCache(
            () -> {
              meanwhile.getAndSet(() -> {}).run();
              return null;
            },
            0,
            PLENTY,
            quarantine);
    CompletableFuture<EncodedBody> answer = new CompletableFuture<>();
    Thread thread = new Thread(() -> answer.complete(cache.all(second, other, bytes -> {})));
    AtomicBoolean waited = new AtomicBoolean();
    meanwhile.set(() -> {
      thread.start();
      while (thread.isAlive() && !waitsInCache(thread)) {
        LockSupport.parkNanos(1_000_000);
      }
      waited.set(!answer.isDone());
    });
    return new Overlap(
        cache.all(first, asker(ALICE, false, NOW), bytes -> {}), answer.join(), waited.get());
  }

  /** The JVM's own locks, as for loading a class, do not count. */
  private static boolean waitsInCache(Thread thread) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId(), 1);
    return LockSupport.getBlocker(thread) != null
        || (info != null
            && info.getThreadState() == Thread.State.BLOCKED
            && info.getStackTrace()[0].getClassName().endsWith("Cache"));
  }

  @Test
  void anAnswerThatIsBeingMadeIsSharedEvenIfItCannotBeKept() {
    ClusterState state = open();
    Overlap both = overlap(state, state, asker(BOB, false, NOW));
    assertSame(both.first(), both.second());
  }

  @Test
  void anAnswerDoesNotWaitForADifferentOne() {
    ClusterState state = open();
    assertFalse(overlap(state, open(), asker(BOB, false, NOW)).waited());
    assertFalse(overlap(state, state, asker(BOB, true, NOW)).waited());
    ClusterState secret =
        state(ClusterConfig.builder().privateData(PRIVATE_JOBS).build(), main().build());
    assertFalse(overlap(secret, secret, asker(BOB, false, NOW)).waited());
  }

  @Test
  void aUserWhoLeavesAnMcsGroupNoLongerSeesItsJobs() {
    ClusterConfig config =
        Fixture.withMcs(ClusterConfig.builder(), "mcs/group", "privatedata:lab")
            .privateData(PRIVATE_JOBS)
            .build();
    Job labelled = job().request(job().request().toBuilder().mcsLabel("lab").build()).build();
    ClusterState state = state(config, main().build()).with(labelled);
    Requester member =
        new Requester(BOB, Gid.of(100), false, Release.V22_05, 0, NOW, Set.of("lab"));
    assertTrue(answers.all(state, member, bytes -> {}).bytes() > HEAD_BYTES);
    assertEquals(HEAD_BYTES, ask(state, BOB).bytes());
  }

  @Test
  void anOperatorGetsHisOwn() {
    ClusterState state = open();
    EncodedBody users = ask(state, ALICE);
    EncodedBody operators = answers.all(state, asker(Uid.ROOT, true, NOW), bytes -> {});
    assertNotSame(users, operators);
    assertSame(users, ask(state, ALICE));
    assertSame(operators, answers.all(state, asker(BOB, true, NOW), bytes -> {}));
  }

  @Test
  void privateJobsAreNotShared() {
    ClusterConfig config = ClusterConfig.builder().privateData(PRIVATE_JOBS).build();
    ClusterState state = state(config, main().build());
    EncodedBody first = ask(state, ALICE);
    assertNotSame(first, ask(state, BOB));
    assertSame(first, ask(state, ALICE));
  }

  @Test
  void aPartitionOfSomeGroupsMakesAnswersPersonal() {
    Partition ofAlice = main().allowGroups("alice").build();
    ClusterState state = state(ClusterConfig.builder().build(), ofAlice);
    assertNotSame(ask(state, ALICE), ask(state, BOB));
  }

  @Test
  void aJobIsShownAnewWhenTheLastOfItsPartitionsChanges() {
    Partition.Builder other = Partition.builder().name(PartitionName.of("other"));
    List<PartitionName> both = List.of(PartitionName.of("main"), PartitionName.of("other"));
    Job job =
        job()
            .priority(1)
            .request(JobRequest.builder().userId(ALICE).partitions(both).build())
            .build();
    ClusterState state = with(job).with(other.build());
    Bytes first = bytes(answers, state, NOW);
    assertSame(first, bytes(answers, state, NOW));
    assertNotSame(first, bytes(answers, state.with(other.defaultMemoryMiB(50).build()), NOW));
  }

  @Test
  void anotherStateIsAnswered() {
    assertNotSame(ask(open(), ALICE), ask(open(), ALICE));
  }

  @Test
  void aStartThatMovesOnIsGoodForItsSecond() {
    ClusterState state = with(job().expectedStart(NOW).build());
    EncodedBody first = ask(state, ALICE);
    assertSame(first, ask(state, BOB));
    assertNotSame(first, askLater(state, ALICE));
  }

  @Test
  void aChangeOfThisSecondIsToldAgainInTheNext() {
    ClusterFacts facts = ClusterFacts.builder().jobsChanged(NOW).build();
    ClusterState state = open().toBuilder().facts(facts).build();
    EncodedBody first = ask(state, ALICE);
    assertSame(first, ask(state, BOB));
    assertNotSame(first, askLater(state, ALICE));
  }

  @Test
  void noMoreIsKeptThanTheBound() {
    ClusterState state = open();
    JobInfoCache none = new JobInfoCache(() -> null, HEAD_BYTES - 1, PLENTY, quarantine);
    EncodedBody tooLong = none.all(state, asker(ALICE, false, NOW), bytes -> {});
    assertEquals(HEAD_BYTES, tooLong.bytes());
    assertNotSame(tooLong, none.all(state, asker(ALICE, false, NOW), bytes -> {}));

    JobInfoCache one = new JobInfoCache(() -> null, 2 * HEAD_BYTES - 1, PLENTY, quarantine);
    EncodedBody fits = one.all(state, asker(ALICE, false, NOW), bytes -> {});
    EncodedBody beyond = one.all(state, asker(ALICE, true, NOW), bytes -> {});
    assertSame(fits, one.all(state, asker(ALICE, false, NOW), bytes -> {}));
    assertNotSame(beyond, one.all(state, asker(ALICE, true, NOW), bytes -> {}));
  }

  @Test
  void aJobIsEncodedOnceUntilItChanges() {
    Job job = job().build();
    ClusterState state = with(job);
    Bytes first = bytes(answers, state, NOW);
    ClusterState next = state.toBuilder().facts(ClusterFacts.builder().now(NOW).build()).build();
    assertSame(first, bytes(answers, next, NOW.plusSeconds(60)));
    Job changed = job.toBuilder().priority(7).build();
    assertNotSame(first, bytes(answers, next.toBuilder().jobs(of(changed)).build(), NOW));
  }

  @Test
  void jobsBeyondTheBoundAreDropped() {
    ClusterState state = with(job().build());
    int length = bytes(answers, state, NOW).length();
    JobInfoCache none = new JobInfoCache(() -> null, PLENTY, length - 1, quarantine);
    assertNotSame(bytes(none, state, NOW), bytes(none, state, NOW));
  }

  @Test
  void aJobOfWhomNoMoreCanBeToldIsThereAllTheSame() {
    // no release has room for such a number
    Job odd = job().id(JobId.of(6)).priority(1L << 40).build();
    ClusterState state = with(job().build()).with(odd);
    EncodedBody all = ask(state, ALICE);
    assertEquals(2, all.parts().get(0).asByteBuffer().getInt(), "both are counted");
    assertTrue(faults.reportedFaults().get(0).startsWith("showing job 6 failed"));
  }

  @Test
  void jobsThatAreThereStayWhereNoMoreFit() {
    ClusterState state = with(job().build()).with(job().id(JobId.of(6)).build());
    int length = bytes(answers, state, NOW).length();
    JobInfoCache one = new JobInfoCache(() -> null, PLENTY, length, quarantine);
    Bytes first = bytes(one, state, NOW);
    Requester requester = asker(ALICE, false, NOW);
    Bytes second = one.named(state, requester, List.of(6L)).parts().get(1);
    assertNotSame(second, one.named(state, requester, List.of(6L)).parts().get(1));
    assertSame(first, bytes(one, state, NOW));
  }

  @Test
  void twoReleasesThatAskInTurnsDoNotThrowEachOtherAway() {
    ClusterState state = with(job().build()).with(job().id(JobId.of(6)).build());
    int length = bytes(answers, state, NOW).length();
    JobInfoCache three = new JobInfoCache(() -> null, PLENTY, 3L * length, quarantine);
    Requester requester = asker(ALICE, false, NOW);
    Requester newer = new Requester(ALICE, Gid.of(100), false, Release.V22_05, 1, NOW);
    List<Long> both = List.of(5L, 6L);
    EncodedBody first = three.named(state, requester, both);
    EncodedBody other = three.named(state, newer, both);
    for (int i = 0; i < 2; i++) {
      EncodedBody again = three.named(state, requester, both);
      assertSame(first.parts().get(1), again.parts().get(1));
      assertSame(first.parts().get(2), again.parts().get(2));
      assertSame(other.parts().get(1), three.named(state, newer, both).parts().get(1));
    }
  }

  @Test
  void whatAnotherReleaseAskedForLongAgoMakesRoom() {
    ClusterState state = with(job().build());
    int length = bytes(answers, state, NOW).length();
    JobInfoCache one = new JobInfoCache(() -> null, PLENTY, 2L * length - 1, quarantine);
    Requester newer = new Requester(ALICE, Gid.of(100), false, Release.V22_05, 1, NOW);
    Bytes old = one.named(state, newer, List.of(5L)).parts().get(1);
    assertNotSame(bytes(one, state, NOW), bytes(one, state, NOW), "it may be asked for again");
    Bytes kept = bytes(one, state, NOW);
    assertSame(kept, bytes(one, state, NOW));
    assertNotSame(old, one.named(state, newer, List.of(5L)).parts().get(1));
  }

  @Test
  void theGroupThatSomebodyWorksUnderShowsHimItsPartition() {
    Partition physics = main().allowGroups("phys").allowGids(Longs.of(100)).build();
    ClusterState state =
        state(ClusterConfig.builder().build(), physics).toBuilder().jobs(of(job().build())).build();
    Requester outside = new Requester(ALICE, Gid.of(101), false, Release.V22_05, 0, NOW);
    assertTrue(ask(state, ALICE).bytes() > answers.all(state, outside, bytes -> {}).bytes());
  }
}
