package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each job needs all cores of a node. A plus is --oversubscribe, and an E is --exclusive. */
final class CoresOfOtherPartitionsTest {
  private TieredCluster site;
  private Fixture cluster;

  private void configure(int nodes, int preemptMode) {
    site = new TieredCluster(nodes);
    cluster = site.cluster;
    List<Partition> partitions =
        List.of(
            partition("main", 3, 0x8002).build(),
            partition("peer", 3, 0x8002).build(),
            partition("one", 3, 0x8001).build(),
            partition("yes", 3, 2).build(),
            partition("plain", 3, 1).build(),
            partition("off", 3, 0x8002).preemptMode(PreemptMode.OFF.bit()).build(),
            partition("bottom", 1, 0x8001).build(),
            partition("low", 2, 0x8001).build(),
            partition("high", 4, 0x8001).build());
    cluster.configure(config -> config.preemptMode(preemptMode).partitions(partitions));
  }

  private Partition.Builder partition(String name, int tier, int maxShare) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(cluster.state().order().names())
        .priorityTier(tier)
        .maxShare(maxShare);
  }

  private static JobRequest.Builder request(String where) {
    int mode = where.endsWith("+") ? ShareMode.SHARED : ShareMode.UNSET;
    return job(where.replaceAll("[+E]", ""), 4)
        .memoryMiB(10)
        .shareMode(where.endsWith("E") ? ShareMode.ALONE : mode);
  }

  private void assertLastIs(JobState expected, String jobs) {
    String[] all = jobs.split(" ", -1);
    for (int i = 0; i < all.length; i++) {
      JobId id = site.planned(request(all[i]));
      assertEquals(i < all.length - 1 ? JobState.RUNNING : expected, cluster.job(id).state());
    }
    assertEquals(List.of(), site.victims());
  }

  @ParameterizedTest
  @CsvSource({
    "main peer main peer one yes+ low high, RUNNING",
    "main peer main main, PENDING",
    "main one one, PENDING",
    "high off low, RUNNING",
    "mainE one peerE, RUNNING",
    "oneE main, PENDING",
    "main oneE, PENDING",
    "main yes, PENDING",
    "yes main, PENDING",
    "main plain+, PENDING",
    "plain+ main, PENDING"
  })
  void eachPartitionHasItsOwnRows(String jobs, JobState expected) {
    configure(1, 0);
    assertLastIs(expected, jobs);
  }

  @ParameterizedTest
  @CsvSource({
    "26.05, low main one high, RUNNING",
    "26.05, main low, PENDING",
    "26.05, main off off, RUNNING",
    "22.05, main off off, PENDING",
    "26.05, off high, PENDING"
  })
  void preemptionByTierProtectsHigherTiersAndModeOff(String release, String jobs, JobState state) {
    configure(1, PreemptMode.CANCEL.bit());
    cluster.configure(config -> config.release(release));
    assertLastIs(state, jobs);
  }

  /** Tiers and the partitions' PreemptMode protect nobody here. */
  @ParameterizedTest
  @CsvSource({"high, low, 0", "off, main, 0", "one, one, 1", "plain, main, 1", "main, plain, 1"})
  void preemptionByQosEndsOnlyAJobThatCannotShare(String first, String second, int victims) {
    configure(1, PreemptMode.CANCEL.bit());
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    cluster.configure(config -> config.parameters(List.of(type)));
    Qos normal = Qos.builder().id(QosId.of(1)).name("normal").build();
    Qos urgent = Qos.builder().id(QosId.of(2)).name("top").preempts(List.of(normal.id())).build();
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).qos(List.of(normal, urgent)).build());
    planned(normal, first);
    JobId preemptor = planned(urgent, second);
    site.passMinute();
    assertEquals(JobState.RUNNING, cluster.job(preemptor).state());
    assertEquals(victims, site.victims().size());
  }

  private JobId planned(Qos qos, String where) {
    Job job = cluster.job(cluster.accepted(request(where)));
    cluster.show(state -> state.with(job.toBuilder().qosId(qos.id()).build()));
    cluster.schedule();
    return job.id();
  }

  @Test
  void gangSchedulingKeepsItsOwnRule() {
    configure(1, PreemptMode.SUSPEND.bit() | PreemptFlag.GANG.bit());
    assertLastIs(JobState.PENDING, "main peer");
  }

  @ParameterizedTest
  @CsvSource({"main, peer", "peer, low", "low, bottom", "bottom, high"})
  void aJobPrefersTheCoresOfTheSecond(String first, String second) {
    configure(2, 0);
    site.planned(request(first).requiredNodes("n1"));
    site.planned(request(second).requiredNodes("n2"));
    JobId id = site.planned(request("main"));
    assertEquals("n2", cluster.job(id).allocation().get(0).nodes().get(0).node().value());
  }

  @Test
  void backfillExpectsAStartBesideALongerJobOfAnotherPartition() {
    configure(1, 0);
    site.planned(request("main").timeLimitMinutes(600));
    JobId first = site.planned(request("one").timeLimitMinutes(10));
    JobId next = site.planned(request("one"));
    assertEquals(cluster.job(first).endTime(), cluster.job(next).expectedStart());
  }
}
