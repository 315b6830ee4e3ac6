package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Preemptors arrive together in a busy cluster with random features. If an idle cluster would start
 * one, one must start. Each job that has victims starts without a second wave.
 */
class RandomPreemptionTest {
  private static final int NODES = 6;

  private enum Feature {
    LINEAR,
    TREE,
    BLOCKS,
    MCS,
    EXCLUSIVE_USER,
    GANG,
    GRACE,
    SHARED_LOW,
    SHARED_HIGH,
    LICENSES,
    HETEROGENEOUS,
    ARRAY,
    REBOOTS,
    OLD_RELEASE,
    GPUS,
    CONTIGUOUS
  }

  private final Set<Feature> features = EnumSet.noneOf(Feature.class);
  private Random random;
  private TieredCluster site;
  private Fixture cluster;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void oneWaveOfVictimsStartsAPreemptor(int preemptors) {
    assertNoFault(
        preemptors, IntStream.range(0, Integer.getInteger("preemption.seeds", 300)).toArray());
  }

  @Test
  void aWaitingHeterogeneousJobReservesNoRoomThatOthersClear() {
    assertNoFault(3, 540);
  }

  private void assertNoFault(int preemptors, int... seeds) {
    List<String> faults = new ArrayList<>();
    for (int seed : seeds) {
      random = new Random(new SplittableRandom(seed).nextLong());
      features.clear();
      Arrays.stream(Feature.values()).filter(any -> random.nextInt(5) == 0).forEach(features::add);
      configure();
      cluster.configure(c -> c.hasEpilog(seed % 2 == 1));
      String fault = run(preemptors);
      if (fault != null) {
        faults.add("seed " + seed + " " + features + ": " + fault);
      }
    }
    assertEquals(List.of(), faults);
  }

  private void configure() {
    site =
        new TieredCluster(
            NODES,
            "Licenses=a:2",
            "PreemptParameters=reclaim_licenses",
            "MCSParameters=ondemand,select",
            "GresTypes=gpu",
            "ResumeTimeout=3600");
    cluster = site.cluster;
    if (features.contains(Feature.LINEAR)) {
      // It reclaims no licenses. A job that waits for one may rightly preempt later, or never.
      features.removeAll(List.of(Feature.TREE, Feature.BLOCKS, Feature.LICENSES));
    }
    features.forEach(this::enable);
    registerNodes();
  }

  private void enable(Feature feature) {
    int twoRows = OverSubscribeFlag.FORCE.bit() | 2;
    switch (feature) {
      case LINEAR ->
          cluster.configure(c ->
              c.selectType("select/linear")
                  .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
      case TREE -> cluster.configure(c -> c.topologies(List.of(TestTopologies.tree(NODES, 2, 2))));
      case BLOCKS -> cluster.configure(c -> c.topologies(List.of(TestTopologies.blocks(NODES, 3))));
      case MCS -> cluster.configure(c -> c.mcsPlugin("mcs/label"));
      case EXCLUSIVE_USER ->
          site.change(
              random.nextBoolean() ? "low" : "high",
              p -> p.flags(PartitionFlag.EXCLUSIVE_USER.bit()));
      case GANG ->
          cluster.configure(c -> c.preemptMode(PreemptMode.CANCEL.bit() | PreemptFlag.GANG.bit()));
      case GRACE -> site.change("low", p -> p.graceTimeSeconds(100));
      case SHARED_LOW -> site.change("low", p -> p.maxShare(twoRows));
      case SHARED_HIGH -> site.change("high", p -> p.maxShare(twoRows));
      case OLD_RELEASE -> cluster.configure(c -> c.release("23.11"));
      case REBOOTS ->
          cluster.configure(c ->
              c.featureHelpers(FeatureHelpers.builder().changeable(List.of("a", "b")).build()));
      case GPUS -> {
        List<NodeDefinition> nodes =
            cluster.state().config().nodes().stream()
                .map(node -> node.toBuilder().gres("gpu:2").build())
                .toList();
        cluster.configure(c -> c.nodes(nodes));
      }
      case LICENSES, HETEROGENEOUS, ARRAY, CONTIGUOUS -> {}
    }
  }

  private void registerNodes() {
    GresLine two = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    List<GresLine> gpus = features.contains(Feature.GPUS) ? List.of(two) : List.of();
    for (NodeName node : cluster.state().order().names()) {
      cluster.register(node, said -> said.featuresAvailable("a,b").featuresActive("a").gres(gpus));
    }
  }

  private boolean sometimes(Feature feature) {
    return features.contains(feature) && random.nextInt(3) == 0;
  }

  private JobRequest.Builder request(String partition) {
    JobRequest.Builder job =
        TieredCluster.job(partition, 1 + random.nextInt(random.nextBoolean() ? 4 : 10))
            .userId(Uid.of(2001 + random.nextInt(2)))
            .memoryMiB(100 + 300L * random.nextInt(3))
            .timeLimitMinutes(30 + random.nextInt(60))
            .tresPerNode(sometimes(Feature.GPUS) ? "gres/gpu:" + (1 + random.nextInt(2)) : null)
            .contiguous(features.contains(Feature.CONTIGUOUS) && partition.equals("high"))
            .licenses(sometimes(Feature.LICENSES) ? "a" : null)
            .mcsLabel(sometimes(Feature.MCS) ? "label" + random.nextInt(2) : null);
    if (sometimes(Feature.BLOCKS)) {
      job.shareMode(ShareMode.FOR_TOPOLOGY);
    } else if (random.nextInt(6) == 0) {
      job.shareMode(0);
    }
    if (sometimes(Feature.TREE)) {
      job.nodeSwitches(1).waitForSwitchesSeconds(300);
    }
    if (partition.equals("high") && sometimes(Feature.REBOOTS)) {
      job.features("b").prefer(random.nextBoolean() ? "a" : null);
    }
    return job;
  }

  private void submit(String partition) {
    if (sometimes(Feature.HETEROGENEOUS)) {
      site.submitTogether(
          request(partition).userId(Fixture.ALICE.uid()),
          request(partition).userId(Fixture.ALICE.uid()));
    } else {
      JobRequest request =
          request(partition).arrayIndexes(sometimes(Feature.ARRAY) ? "1-2" : null).build();
      cluster.apply(
          SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(request).build());
    }
  }

  private static boolean isHigh(Job job) {
    return job.partition().value().equals("high");
  }

  private boolean isShielded(Job low) {
    ClusterState state = cluster.state();
    NodeExclusivity exclusivity = new NodeExclusivity(state);
    return !low.allocation().isEmpty()
        && state.jobs().values().stream()
            .filter(RandomPreemptionTest::isHigh)
            .anyMatch(high ->
                exclusivity.shields(
                    low, high.request(), state.partitions().require(high.partition())));
  }

  private boolean hasLostItsRoom(Job preemptor) {
    return preemptor.clearedRooms().stream()
        .flatMap(room -> room.nodes().stream())
        .flatMap(share -> cluster.state().holdingsOn(share.node()).stream())
        .map(held -> cluster.job(held.jobId()))
        .anyMatch(job -> isHigh(job) && job.priority() > preemptor.priority());
  }

  /** What went wrong; null for nothing. */
  private String run(int preemptors) {
    for (int i = 0; i < 14; i++) {
      submit("low");
    }
    cluster.schedule();
    for (int i = 0; i < preemptors; i++) {
      submit("high");
    }
    ClusterState idle = cluster.state();
    for (Job job : cluster.state().jobs().values()) {
      idle = isHigh(job) || isShielded(job) ? idle : idle.without(job.id());
    }
    boolean fits = !Scheduler.starts(idle, cluster.now(), Budget.unlimited()).isEmpty();
    NodePool all = NodePool.exhaustive(cluster.state(), cluster.now());
    Plan expected =
        new SchedulingCycle(cluster.state(), cluster.now(), all).goOn(Budget.unlimited());
    Plan plan = cluster.schedule();
    List<JobId> victims = site.victims();
    if (!plan.failures().isEmpty()) {
      return plan.failures().toString();
    }
    if (!plan.toCommand(cluster.now()).equals(expected.toCommand(cluster.now()))) {
      return "shortcuts changed the plan";
    }
    if (victims.isEmpty() && !plan.preemptions().isEmpty()) {
      return "apply refused a current plan";
    }
    List<Job> first =
        cluster.state().jobs().values().stream()
            .filter(job -> job.preemptorTime() != null)
            .toList();
    for (int i = 0; i < 3; i++) {
      site.passMinute();
    }
    if (cluster.state().jobs().values().stream()
        .noneMatch(job -> isHigh(job) && !job.allocation().isEmpty())) {
      return !site.victims().isEmpty() ? "victims in vain" : fits ? "no preemption" : null;
    }
    if (features.contains(Feature.MCS) || features.contains(Feature.EXCLUSIVE_USER)) {
      // a job in front may start in room that it could not have cleared itself
      if (first.stream().anyMatch(this::hasLostItsRoom)) {
        return null;
      }
    }
    for (Job before : first) {
      Job after = cluster.job(before.id());
      if (!before.preemptorTime().equals(after.preemptorTime())) {
        return "a second wave for job " + before.id();
      }
      if (!after.clearedRooms().isEmpty()) {
        return "victims in vain for job " + before.id();
      }
    }
    // among several, one that found no room at first may have its wave later
    return preemptors > 1 || victims.equals(site.victims()) ? null : "more victims than " + victims;
  }
}
