package baton.controller.sim;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Partition;
import baton.controller.rules.preemption.PreemptMode;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A bug in preemption: the controllers follow other settings than the auditor expects. */
record TierPlant(UnaryOperator<ClusterConfig> misread) implements Plant {
  static Plant withoutGang() {
    return new TierPlant(
        config -> config.toBuilder().preemptMode(PreemptMode.CANCEL.bit()).build());
  }

  static Plant reversed() {
    return inPartitions(one -> one.toBuilder().priorityTier(10 - one.priorityTier()).build());
  }

  static Plant withoutGrace() {
    return inPartitions(one -> one.toBuilder().graceTimeSeconds(0).build());
  }

  private static Plant inPartitions(UnaryOperator<Partition> misread) {
    return new TierPlant(config ->
        config.toBuilder().partitions(config.partitions().stream().map(misread).toList()).build());
  }

  @Override
  public Set<Feature> needs() {
    return Set.of(Feature.PREEMPT);
  }

  @Override
  public ClusterConfig config(ClusterConfig sound) {
    return misread.apply(sound);
  }
}
