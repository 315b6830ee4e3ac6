package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Jobs of one QOS and one node preempt each other by the priorities that partitions give them. */
class PreemptionWithinQosTest {
  private final Fixture cluster = new LimitedCluster().cluster;

  @Test
  void aJobTakesTheRoomThatItsBestPartitionHasCleared() {
    configure(
        partition("low", 1, 1, "n1"), partition("mid", 1, 5, "n1"), partition("top", 1, 10, "n1"));
    JobId first = submit("mid");
    submit("mid");
    submit("mid");
    JobId preemptor = submit("low", "top");
    settle();
    assertEquals(List.of(first), requeued());
    assertRuns(preemptor, "top");
  }

  /** Each would preempt with the priority of top, and then run with that of low. */
  @Test
  void twinsDoNotRequeueEachOtherForEver() {
    configure(partition("low", 2, 1, "n1"), partition("top", 1, 10, "n1"));
    JobId first = submit("low", "top");
    submit("low", "top");
    settle();
    assertEquals(List.of(), requeued());
    assertRuns(first, "low");
  }

  @Test
  void aHigherTierOnOtherNodesDoesNotWeakenAJob() {
    configure(
        partition("low", 2, 1, "n2"), partition("mid", 1, 5, "n1"), partition("top", 1, 10, "n1"));
    submit("low");
    JobId victim = submit("mid");
    JobId preemptor = submit("low", "top");
    settle();
    assertEquals(List.of(victim), requeued());
    assertRuns(preemptor, "top");
  }

  @Test
  void aJobStillPrefersItsHigherTier() {
    configure(partition("low", 2, 1, "n2"), partition("top", 1, 10, "n1"));
    assertRuns(submit("top", "low"), "low");
  }

  @Test
  void waitingTwinsKeepTheirOrderInTheHigherTier() {
    configure(partition("low", 2, 1, "n2"), partition("top", 1, 10, "n1"));
    submit("top");
    JobId older = accepted("top", "low");
    accepted("top", "low");
    cluster.schedule();
    assertRuns(older, "low");
  }

  @Test
  void heterogeneousTwinsKeepTheirOrder() {
    configure(partition("top", 2, 10, "n1,n2"), partition("low", 1, 1, "n1,n2"));
    List<JobId> jobs = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      jobs.add(cluster.acceptedTogether(job("low", "top"), job("low", "top")));
    }
    asIfTriedLast("low", 100);
    cluster.schedule();
    assertRuns(jobs.getFirst(), "top");
  }

  @Test
  void aHigherTierThatIsDownDoesNotWeakenAJob() {
    Partition down =
        partition("low", 2, 1, "n1").toBuilder().stateUp(PartitionStateFlag.SUBMIT.bit()).build();
    configure(down, partition("mid", 1, 5, "n1"), partition("top", 1, 10, "n1"));
    submit("mid");
    JobId preemptor = submit("low", "top");
    settle();
    assertRuns(preemptor, "top");
  }

  @Test
  void aReclaimedLicenseGoesToThePreemptor() {
    configure(
        partition("a", 2, 1, "n2"), partition("b", 2, 1, "n2"), partition("top", 1, 10, "n1"));
    JobId first = cluster.accepted(job("a", "b").licenses("a"));
    cluster.accepted(job("a", "b").licenses("a"));
    cluster.schedule();
    JobId preemptor = cluster.accepted(job("top").licenses("a"));
    settle();
    assertEquals(List.of(first), requeued());
    assertRuns(preemptor, "top");
  }

  /** Its turn names only its first partition. */
  @Test
  void aHeterogeneousJobDoesNotTakeTheRoomInItsLaterPartition() {
    configure(
        partition("busy", 2, 1, "n2"),
        partition("owner", 2, 10, "n2"),
        partition("low", 1, 1, "n1"),
        partition("top", 1, 10, "n1"));
    submit("owner");
    JobId victim = submit("low");
    cluster.acceptedTogether(half("busy", "low"), half("busy", "low"));
    JobId preemptor = submit("top");
    settle();
    assertEquals(List.of(victim), requeued());
    assertRuns(preemptor, "top");
  }

  @Test
  void aHigherTierCountsIfOnlyTheMinimumTimeFitsIt() {
    configure(
        partition("low", 2, 1, "n1").toBuilder().maxTimeMinutes(40).build(),
        partition("top", 1, 10, "n1").toBuilder().maxTimeMinutes(40).build());
    JobId id = cluster.accepted(job("low", "top").timeMinMinutes(30));
    Partition top = cluster.state().partitions().require(PartitionName.of("top"));
    assertEquals(100, PreemptionPolicy.of(cluster.state()).comparedPriority(cluster.job(id), top));
  }

  @Test
  void aComponentsPriorityInALowerTierDoesNotShieldIt() {
    configure(
        partition("low", 2, 1, "n1"), partition("mid", 1, 5, "n1"), partition("top", 1, 10, "n1"));
    cluster.acceptedTogether(half("low", "top"), half("low", "top"));
    asIfTriedLast("top", 1000);
    JobId preemptor = accepted("mid");
    ClusterState state = cluster.state();
    List<JobQueue.Entry> queue =
        JobQueue.of(state, state.jobs().values(), cluster.now(), new Failures());
    assertEquals(preemptor, queue.getFirst().job().id());
  }

  @Test
  void aPreemptorOnOtherNodesReordersNobody() {
    configure(
        partition("a", 2, 5, "n2"), partition("b", 2, 4, "n2"), partition("top", 1, 10, "n1"));
    submit("top");
    accepted("top");
    JobId older = accepted("a");
    submit("a", "b");
    assertRuns(older, "a");
  }

  static LongStream seeds() {
    return LongStream.range(0, 40);
  }

  /** No job ends and no priority changes, so a preemption after so long is part of a loop. */
  @ParameterizedTest
  @MethodSource("seeds")
  void randomQueuesComeToRest(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<String> names = new ArrayList<>(List.of("a", "b", "c", "d"));
    List<String> nodes = List.of("n1", "n1", "n1,n2");
    configure(
        names.stream()
            .map(name ->
                partition(
                    name,
                    1 + random.nextInt(3),
                    1 + random.nextInt(9),
                    nodes.get(random.nextInt(3))))
            .toArray(Partition[]::new));
    for (int job = 0; job < 3; job++) {
      Collections.shuffle(names, random);
      submit(names.subList(0, 2 + random.nextInt(3)).toArray(String[]::new));
    }
    settle();
    settle();
    long before = restarts();
    settle();
    assertEquals(before, restarts());
  }

  private long restarts() {
    return cluster.state().jobs().values().stream().mapToLong(Job::restartCount).sum();
  }

  private static Partition partition(String name, int tier, int factor, String nodes) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(Stream.of(nodes.split(",")).map(NodeName::of).toList())
        .priorityTier(tier)
        .priorityJobFactor(factor)
        .build();
  }

  private void configure(Partition... partitions) {
    List<Parameter> parameters = new ArrayList<>(List.of(Fixture.SLURMDBD));
    parameters.addAll(
        Fixture.parameters(
            Stream.of(
                "PreemptType=preempt/qos", "PreemptParameters=reclaim_licenses", "Licenses=a:1")));
    cluster.configure(config ->
        config
            .release("26.05")
            .partitions(List.of(partitions))
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightPartition(1000).build())
            .preemptMode(PreemptFlag.WITHIN.bit() | PreemptMode.REQUEUE.bit())
            .parameters(parameters));
  }

  private static JobRequest.Builder job(String... partitions) {
    List<PartitionName> names = Stream.of(partitions).map(PartitionName::of).toList();
    return TieredCluster.job(partitions[0], 4).partitions(names);
  }

  private static JobRequest.Builder half(String... partitions) {
    return job(partitions).minCpus(2).taskCount(2).memoryMiB(1);
  }

  /** Gives all jobs what a plan stores for those that wait. */
  private void asIfTriedLast(String partition, long priority) {
    for (Job job : List.copyOf(cluster.state().jobs().values())) {
      Job tried = job.toBuilder().partition(PartitionName.of(partition)).priority(priority).build();
      cluster.show(state -> state.with(tried));
    }
  }

  private JobId accepted(String... partitions) {
    return cluster.accepted(job(partitions));
  }

  private JobId submit(String... partitions) {
    JobId id = accepted(partitions);
    cluster.schedule();
    return id;
  }

  private void settle() {
    for (int minute = 0; minute < 10; minute++) {
      TieredCluster.passMinute(cluster);
    }
  }

  private List<JobId> requeued() {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.restartCount() > 0)
        .map(Job::id)
        .toList();
  }

  private void assertRuns(JobId id, String partition) {
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(PartitionName.of(partition), cluster.job(id).partition());
  }
}
