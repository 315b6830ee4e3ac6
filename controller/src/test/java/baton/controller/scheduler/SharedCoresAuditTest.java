package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobStart;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks each core that a start shares against OverSubscribe, without the production rules. */
final class SharedCoresAuditTest {
  private static final int CLUSTERS = 400;
  private static final int ROUNDS = 6;
  private static final int FORCE = 0x8000;
  private static final List<Integer> MODES = List.of(1, 2, FORCE | 1, FORCE | 2, FORCE | 2);

  private int borrowed;

  /** Most of its partitions oversubscribe, and a third of these clusters preempt. */
  static RandomCluster cluster(long seed) {
    Random random = new Random(~seed);
    RandomCluster cluster = new RandomCluster(seed, config -> oversubscribing(config, random));
    cluster.addOptions(job -> random.nextInt(4) == 0 ? job.shareMode(ShareMode.SHARED) : job);
    cluster.addOptions(job -> random.nextBoolean() ? job.memoryMiB(20) : job);
    return cluster;
  }

  private static ClusterConfig.Builder oversubscribing(
      ClusterConfig.Builder config, Random random) {
    List<Partition> partitions = new ArrayList<>();
    for (Partition one : config.partitions()) {
      partitions.add(
          one.toBuilder()
              .maxShare(MODES.get(random.nextInt(MODES.size())))
              .preemptMode(random.nextInt(4) == 0 ? PreemptMode.OFF.bit() : NoVal.NO_VAL16)
              .build());
    }
    if (random.nextInt(3) == 0) {
      List<Parameter> parameters = new ArrayList<>(config.parameters());
      parameters.add(
          Parameter.builder().name("PreemptType").value("preempt/partition_prio").build());
      config.preemptMode(PreemptMode.CANCEL.bit()).parameters(parameters);
    }
    return config.partitions(partitions);
  }

  @Test
  void onlyOversubscribingJobsShareCores() {
    for (long seed : new Random(1).longs(CLUSTERS).toArray()) {
      RandomCluster cluster = cluster(seed);
      Fixture fixture = cluster.fixture();
      for (int round = 0; round < ROUNDS; round++) {
        cluster.liveOn();
        List<JobId> started = fixture.schedule().starts().stream().map(JobStart::jobId).toList();
        Set<JobId> later = new HashSet<>(started);
        for (JobId id : started) {
          assertNotEquals(JobState.PENDING, fixture.job(id).state(), "seed " + seed);
          check(fixture.state(), fixture.job(id), later, "seed " + seed + ", job " + id);
          later.remove(id);
        }
      }
    }
    assertTrue(borrowed > CLUSTERS / 4, "few cores of other partitions were used: " + borrowed);
  }

  private void check(ClusterState state, Job job, Set<JobId> later, String where) {
    Partition own = state.partitions().require(job.partition());
    boolean preempts = state.config().preemptMode() != 0;
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      for (int core : share.cores().indices().toArray()) {
        int ofPartition = 1;
        for (Holding held : state.holdingsOn(share.node())) {
          if (later.contains(held.jobId()) || !held.held().cores().get(core)) {
            continue;
          }
          Partition theirs = state.partitions().require(held.partition());
          assertTrue(shares(job, own) && shares(state.jobs().require(held.jobId()), theirs), where);
          if (theirs.name().equals(own.name())) {
            assertTrue(++ofPartition <= (own.maxShare() & ~FORCE), where);
          } else {
            borrowed++;
            boolean isProtected =
                theirs.priorityTier() > own.priorityTier()
                    || theirs.preemptMode() == PreemptMode.OFF.bit();
            assertTrue(!preempts || !isProtected, where);
          }
        }
      }
    }
  }

  private static boolean shares(Job job, Partition partition) {
    int mode = job.request().shareMode();
    return switch (partition.maxShare()) {
      case 2 -> mode == ShareMode.SHARED;
      case FORCE | 1 -> mode != ShareMode.ALONE;
      case FORCE | 2 -> true;
      default -> false;
    };
  }
}
