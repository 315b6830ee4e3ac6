package baton.controller.rules.limit;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Two nodes where limits count. Alice's association stands below an account and the root; her jobs
 * have one QOS, their partition another.
 */
public final class LimitedCluster {
  static final AssociationId ALICE = AssociationId.of(3);
  private static final int LIMITS = 0x3;
  private static final List<TresKind> TRES =
      List.of(
          TresKind.builder().id(1).type("cpu").build(),
          TresKind.builder().id(2).type("mem").build(),
          TresKind.builder().id(4).type("node").build(),
          TresKind.builder().id(5).type("billing").build(),
          TresKind.builder().id(1001).type("license").name("a").build(),
          TresKind.builder().id(1002).type("gres").name("gpu:a100").build(),
          TresKind.builder().id(1003).type("gres").name("gpu").build());
  private static final Parameter LICENSES =
      Parameter.builder().name("Licenses").value("a:9").build();

  public final Fixture cluster = Fixture.withNodes(2).accounted();
  private Association.Builder account =
      Association.builder().id(AssociationId.of(2)).parentId(AssociationId.of(1)).account("lab");
  private Association.Builder alice =
      Association.builder()
          .id(ALICE)
          .parentId(AssociationId.of(2))
          .account("lab")
          .user("alice")
          .userId(Uid.of(2001))
          .isDefault(true)
          .qos(List.of(QosId.of(1)));
  private Qos.Builder qos = Qos.builder().id(QosId.of(1)).name("normal");
  private Qos.Builder partitionQos = Qos.builder().id(QosId.of(2)).name("ofmain");

  public LimitedCluster() {
    configure(config ->
        config
            .accountingStorageEnforce(LIMITS)
            .schedulerType("sched/backfill")
            .parameters(List.of(Fixture.SLURMDBD, LICENSES)));
    apply();
  }

  public LimitedCluster account(UnaryOperator<Association.Builder> limits) {
    account = limits.apply(account);
    return apply();
  }

  LimitedCluster alice(UnaryOperator<Association.Builder> limits) {
    alice = limits.apply(alice);
    return apply();
  }

  public LimitedCluster qos(UnaryOperator<Qos.Builder> limits) {
    qos = limits.apply(qos);
    return apply();
  }

  public LimitedCluster partitionQos(UnaryOperator<Qos.Builder> limits) {
    partitionQos = limits.apply(partitionQos);
    return partition(partition -> partition.qos("ofmain")).apply();
  }

  public LimitedCluster partition(UnaryOperator<Partition.Builder> changes) {
    List<Partition> partitions = new ArrayList<>();
    for (Partition one : cluster.state().config().partitions()) {
      partitions.add(changes.apply(one.toBuilder()).build());
    }
    return configure(config -> config.partitions(partitions));
  }

  LimitedCluster configure(UnaryOperator<ClusterConfig.Builder> changes) {
    cluster.configure(changes);
    return this;
  }

  private LimitedCluster apply() {
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .tres(TRES)
            .qos(List.of(qos.build(), partitionQos.build()))
            .associations(
                List.of(
                    Association.builder().id(AssociationId.of(1)).account("root").build(),
                    account.build(),
                    alice.build()))
            .build());
    return this;
  }

  /** What keeps a job from starting; null for nothing. */
  JobReason reason(JobId id) {
    Job job = cluster.job(id);
    return limits().of(job, job.partition());
  }

  /** They judge requests alone. */
  StartLimits limits() {
    return new StartLimits(cluster.state(), cluster.now(), (job, partition) -> Optional.empty());
  }
}
