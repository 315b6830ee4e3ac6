package baton.controller.forecast;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.RandomSite;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A site's settings for preemption, power saving and the scheduler, all from one seed. */
final class RandomPolicy {
  private static final int QOS_COUNT = 3;

  private enum Feature {
    BY_QOS,
    GANG,
    GRACE,
    EXEMPT,
    RECLAIM,
    LINEAR,
    BUILTIN,
    POWER
  }

  private final Set<Feature> features = EnumSet.noneOf(Feature.class);
  private final SplittableRandom random;

  RandomPolicy(long seed) {
    random = new SplittableRandom(seed);
    Arrays.stream(Feature.values()).filter(any -> random.nextInt(3) == 0).forEach(features::add);
  }

  ClusterConfig.Builder configure(ClusterConfig.Builder config) {
    List<Partition> partitions = config.partitions().stream().map(this::ranked).toList();
    List<Parameter> parameters = new ArrayList<>(config.parameters());
    parameters.addAll(Fixture.parameters(lines().stream()));
    return (has(Feature.LINEAR) ? RandomSite.LINEAR : RandomSite.DEFAULT)
        .configure(config)
        .schedulerType(has(Feature.BUILTIN) ? "sched/builtin" : "sched/backfill")
        .preemptMode(PreemptMode.REQUEUE.bit() | (has(Feature.GANG) ? PreemptFlag.GANG.bit() : 0))
        .partitions(partitions)
        .parameters(parameters);
  }

  private Partition ranked(Partition partition) {
    return partition.toBuilder()
        .priorityTier(1 + random.nextInt(5))
        .preemptMode(mode())
        .graceTimeSeconds(grace())
        .build();
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("PreemptType=preempt/" + (has(Feature.BY_QOS) ? "qos" : "partition_prio"));
    if (has(Feature.EXEMPT)) {
      lines.add("PreemptExemptTime=10:00");
    }
    if (has(Feature.RECLAIM)) {
      lines.add("PreemptParameters=reclaim_licenses");
    }
    if (has(Feature.POWER)) {
      lines.addAll(
          List.of(
              "SuspendProgram=/off", "ResumeProgram=/on", "SuspendTime=60", "ResumeTimeout=3600"));
    }
    return lines;
  }

  /** Gives each new job a QOS, which preempts all that have a lower id. */
  void assignQos(Fixture fixture) {
    if (!has(Feature.BY_QOS)) {
      return;
    }
    if (fixture.state().accounting().qos().isEmpty()) {
      List<Qos> all = IntStream.rangeClosed(1, QOS_COUNT).mapToObj(this::qos).toList();
      fixture.apply(AccountingChanged.builder().time(fixture.now()).qos(all).build());
    }
    for (Job job : fixture.state().pendingJobs()) {
      if (job.qosId().equals(QosId.NONE)) {
        QosId qos = QosId.of(1 + random.nextInt(QOS_COUNT));
        fixture.show(state -> state.with(job.toBuilder().qosId(qos).build()));
      }
    }
  }

  private Qos qos(int id) {
    return Qos.builder()
        .id(QosId.of(id))
        .name("q" + id)
        .priority(id)
        .preempts(IntStream.range(1, id).mapToObj(QosId::of).toList())
        .preemptMode(mode())
        .graceSeconds(grace())
        .build();
  }

  private int mode() {
    List<PreemptMode> modes =
        List.of(
            PreemptMode.REQUEUE,
            PreemptMode.CANCEL,
            has(Feature.GANG) ? PreemptMode.SUSPEND : PreemptMode.REQUEUE,
            has(Feature.GANG) ? PreemptMode.SUSPEND : PreemptMode.OFF);
    return modes.get(random.nextInt(modes.size())).bit();
  }

  private long grace() {
    return has(Feature.GRACE) ? 100L * random.nextInt(4) : 0;
  }

  private boolean has(Feature feature) {
    return features.contains(feature);
  }

  @Override
  public String toString() {
    return features.toString();
  }
}
